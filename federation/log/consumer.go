package log

import (
	"context"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/flowhound/flowhound/federation/identity"
)

// leadersConsumer creates a consumer on the server that leads the stream. A
// cluster makes it anywhere, and there the newest messages may be missing.
func (l *Log) leadersConsumer(ctx context.Context, config jetstream.ConsumerConfig) (jetstream.Consumer, error) {
	return l.consumerOn(ctx, config, func(c *jetstream.ClusterInfo, server string) bool { return server == c.Leader })
}

// consumerOn creates consumers until the cluster has put one on a server that suits.
func (l *Log) consumerOn(ctx context.Context, config jetstream.ConsumerConfig, suits func(c *jetstream.ClusterInfo, server string) bool) (jetstream.Consumer, error) {
	for {
		info, err := l.info(ctx)
		if err != nil {
			return nil, err
		}
		consumer, err := l.stream.CreateConsumer(ctx, config)
		if err != nil {
			return nil, err
		}
		if at := consumer.CachedInfo().Cluster; at == nil || info.Cluster == nil || suits(info.Cluster, at.Leader) {
			return consumer, nil
		}
		l.discard(consumer)
	}
}

// discard deletes a consumer without waiting for an answer: a server allows 1,000 of them
// by default. If the request is lost, the consumer expires. So do those of an invited
// collector, which needs a few a minute and may delete none.
func (l *Log) discard(consumer jetstream.Consumer) {
	if id := l.cfg.Identity; l.server == nil && id != nil && id.Role == identity.Collector {
		return
	}
	_ = l.conn.Publish("$JS.API.CONSUMER.DELETE."+streamName+"."+consumer.CachedInfo().Name, nil)
}
