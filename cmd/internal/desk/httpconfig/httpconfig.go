// Package httpconfig makes HTTP clients from files in the format of Prometheus' HTTP client configuration.
package httpconfig

import (
	"fmt"
	"net/http"
	"regexp"

	"github.com/prometheus/common/config"

	"github.com/flowhound/flowhound/internal/smallfile"
)

// yamlError matches the errors of the parser, which quote the file, and so perhaps a password.
var yamlError = regexp.MustCompile(`(?s)^yaml: (?:.*?(line \d+: ))?.*`)

// NewClient returns the default client if path is "". An error starts with the path.
func NewClient(path string) (*http.Client, error) {
	if path == "" {
		return config.NewClientFromConfig(config.DefaultHTTPClientConfig, "flowhound")
	}
	if err := smallfile.CheckSize(path); err != nil {
		return nil, err
	}
	how, _, err := config.LoadHTTPConfigFile(path)
	if err != nil && yamlError.MatchString(err.Error()) {
		return nil, fmt.Errorf("%s: %s", path, yamlError.ReplaceAllString(err.Error(), "${1}invalid YAML, an unknown key or a wrong type"))
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	client, err := config.NewClientFromConfig(*how, "flowhound")
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return client, nil
}
