# Who may import what. `make lint` checks it; tests may import anything.
#
# An import is matched by prefix, or exactly if the entry ends in $. Within one allow or deny
# list no entry may be a prefix of another: depguard looks only at the nearest one.

# Layers, from the bottom up (docs/design.md). A new package belongs to the layer of its folder.
internal:
  files: ["**/internal/*/*.go", "!**/cmd/internal/*/*.go", "!**/testbench/internal/*/*.go", "!**/collector/**", "!**/detector/**"]
  listMode: lax
  deny: {github.com/flowhound/flowhound/: internal is the lowest layer}
  allow:
    - github.com/flowhound/flowhound/internal/
federation:
  files: ["**/federation/**"]
  listMode: lax
  deny: {github.com/flowhound/flowhound/: federation imports only internal}
  allow:
    - github.com/flowhound/flowhound/internal/
    - github.com/flowhound/flowhound/federation/
collector:
  files: ["**/collector/**"]
  listMode: lax
  deny: {github.com/flowhound/flowhound/: the collector imports only its steps and lower layers}
  allow:
    - github.com/flowhound/flowhound/internal/
    - github.com/flowhound/flowhound/federation/
    - github.com/flowhound/flowhound/collector/
detector:
  files: ["**/detector/**"]
  listMode: lax
  deny: {github.com/flowhound/flowhound/: the detector imports only its steps and lower layers}
  allow:
    - github.com/flowhound/flowhound/internal/
    - github.com/flowhound/flowhound/federation/
    - github.com/flowhound/flowhound/detector/
league:
  files: ["**/league/*.go", "!**/detector/league/*.go", "!**/cmd/internal/league/*.go"]
  listMode: lax
  deny: {github.com/flowhound/flowhound/: the league imports only steps and lower layers}
  allow:
    - github.com/flowhound/flowhound/internal/
    - github.com/flowhound/flowhound/federation/
    - github.com/flowhound/flowhound/collector/
    - github.com/flowhound/flowhound/detector/
steps:
  files: ["**/collector/*/**", "**/detector/*/**"]
  deny: {github.com/flowhound/flowhound/federation/log$: a step takes the log as an interface}
# An epoch ends in a result, which the later steps only read.
epoch:
  files: ["**/detector/epoch/*.go", "**/detector/result/*.go"]
  deny:
    github.com/flowhound/flowhound/detector/cases: the cases come after the result
    github.com/flowhound/flowhound/detector/score: the score comes after the result
readers:
  files: ["**/detector/result/*.go", "**/detector/cases/*.go", "**/detector/score/*.go", "**/detector/roster/*.go"]
  deny: {github.com/flowhound/flowhound/detector/epoch: later steps read only the result}
desk:
  files: ["**/cmd/internal/desk/**", "**/cmd/internal/backup/*.go", "**/cmd/internal/defaults/*.go"]
  listMode: lax
  deny:
    github.com/flowhound/flowhound/cmd/: the appliance and the commands are higher layers
    github.com/flowhound/flowhound/testbench: the testbench is a higher layer
  allow:
    - github.com/flowhound/flowhound/cmd/internal/desk/
    - github.com/flowhound/flowhound/cmd/internal/defaults$
appliance:
  files: ["**/cmd/flowhound/*/*.go"]
  listMode: lax
  deny:
    github.com/flowhound/flowhound/cmd/internal/: the commands are a higher layer
    github.com/flowhound/flowhound/testbench: the testbench is a higher layer
  allow:
    - github.com/flowhound/flowhound/cmd/internal/desk/
    - github.com/flowhound/flowhound/cmd/internal/backup$
    - github.com/flowhound/flowhound/cmd/internal/defaults$
commands:
  files: ["**/cmd/flowhound/*.go", "**/cmd/internal/**"]
  listMode: lax
  deny: {github.com/flowhound/flowhound/testbench/: no benchmark is linked into flowhound}
  allow: # for flowhound demo and flowhound testbench traffic
    - github.com/flowhound/flowhound/testbench/botnet$
    - github.com/flowhound/flowhound/testbench/exporter$
    - github.com/flowhound/flowhound/testbench/subscriber$
    - github.com/flowhound/flowhound/testbench/traffic$

# Algorithm packages and codecs are pure: values in, values out. They import only each other
# and what reaches no network, file or environment. A new package below detector/ is pure.
# .ci/pure reads these globs, one a line, and forbids the clock and unseeded randomness there.
pure:
  files:
    - "**/detector/*/**"
    - "!**/detector/api/**"
    - "!**/detector/chart/**"
    - "!**/detector/console/**"
    - "!**/detector/report/**"
    - "!**/detector/state/**"
    - "**/collector/contact/*.go"
    - "**/collector/decode/*.go"
    - "**/collector/decode/packet/*.go"
    - "**/collector/decode/clock/*.go"
    - "**/collector/decode/sequence/*.go"
    - "**/collector/filter/*.go"
    - "**/collector/quality/*.go"
    - "**/collector/template/*.go"
    - "**/collector/template/lru/*.go"
    - "**/collector/transition/*.go"
    - "**/collector/visit/*.go"
    - "**/federation/wire/*.go"
    - "**/internal/bitset/*.go"
    - "**/internal/cidr/*.go"
    - "**/internal/cover/*.go"
    - "**/internal/flow/*.go"
    - "**/internal/packed/*.go"
    - "**/internal/parallel/*.go"
    - "**/internal/prefetch/*.go"
    - "**/internal/profile/*.go"
    - "**/internal/steady/*.go"
    - "**/internal/textfile/*.go"
    - "**/testbench/botnet/*.go"
    - "**/testbench/traffic/*.go"
  listMode: strict
  deny:
    github.com/flowhound/flowhound/detector/api: it is not pure
    github.com/flowhound/flowhound/detector/chart: it is not pure
    github.com/flowhound/flowhound/detector/console: it is not pure
    github.com/flowhound/flowhound/detector/report: it is not pure
    github.com/flowhound/flowhound/detector/state: it is not pure
  allow: [
    github.com/flowhound/flowhound/detector/,
    github.com/flowhound/flowhound/collector/contact$,
    github.com/flowhound/flowhound/collector/decode$,
    github.com/flowhound/flowhound/collector/decode/packet$,
    github.com/flowhound/flowhound/collector/decode/clock$,
    github.com/flowhound/flowhound/collector/decode/sequence$,
    github.com/flowhound/flowhound/collector/filter$,
    github.com/flowhound/flowhound/collector/quality$,
    github.com/flowhound/flowhound/collector/template$,
    github.com/flowhound/flowhound/collector/template/lru$,
    github.com/flowhound/flowhound/collector/transition$,
    github.com/flowhound/flowhound/federation/wire$,
    github.com/flowhound/flowhound/internal/bitset$,
    github.com/flowhound/flowhound/internal/cidr$,
    github.com/flowhound/flowhound/internal/cover$,
    github.com/flowhound/flowhound/internal/flow$,
    github.com/flowhound/flowhound/internal/packed$,
    github.com/flowhound/flowhound/internal/huge$, # its one system call is advice on pages
    github.com/flowhound/flowhound/internal/parallel$,
    github.com/flowhound/flowhound/internal/prefetch$,
    github.com/flowhound/flowhound/internal/profile$,
    github.com/flowhound/flowhound/internal/steady$,
    github.com/flowhound/flowhound/internal/textfile$,
    github.com/flowhound/flowhound/testbench/botnet$,
    github.com/flowhound/flowhound/testbench/traffic$,
    bufio, bytes, cmp, container/, crypto/aes, crypto/cipher, crypto/sha256, encoding, errors, fmt, hash, io$, iter, maps,
    math$, math/bits, math/cmplx, math/rand/v2, net/netip, regexp, slices, sort, strconv, strings, time$, unicode,
    # Loops share work among cores within one call. Memory, prefetching and profiler labels change no value.
    context, runtime$, runtime/debug, runtime/pprof, sync, unsafe,
    # Decompressors, character sets, number formats, the parser of templates, and tables of prefixes.
    archive/zip, compress/, github.com/klauspost/compress/, github.com/mikelolasagasti/xz, golang.org/x/text/,
    github.com/netsampler/goflow2/v2/decoders, github.com/gaissmai/bart,
  ]

# Which packages alone may import a module, so that replacing it, or its next flaw, is a
# matter of one place.
goflow2:
  files: ["!**/collector/template/*.go"]
  deny: {github.com/netsampler/goflow2: see .depguard.yaml}
bart:
  files: ["!**/internal/cidr/*.go"]
  deny: {github.com/gaissmai/bart: see .depguard.yaml}
nats:
  files: ["!**/federation/log/*.go", "!**/federation/former/*.go"]
  deny: {github.com/nats-io: see .depguard.yaml}
yaml:
  files: ["!**/internal/config/*.go"]
  deny: {github.com/goccy/go-yaml: see .depguard.yaml}
yaml-positions:
  files: ["!**/internal/config/edit/*.go"]
  deny: {go.yaml.in/yaml/v3: see .depguard.yaml}
systemd:
  files: ["!**/internal/lifecycle/*.go"]
  deny: {github.com/coreos/go-systemd: see .depguard.yaml}
fastcache:
  files: ["!**/detector/api/*.go"]
  deny: {github.com/VictoriaMetrics: see .depguard.yaml}
kafka:
  files: ["!**/collector/input/kafka/*.go"]
  deny: {github.com/twmb: see .depguard.yaml}
radius:
  files: ["!**/collector/subscribers/radius/*.go", "!**/testbench/exporter/*.go"]
  deny: {layeh.com/radius: see .depguard.yaml}
mail:
  files: ["!**/cmd/internal/desk/report/smtp/*.go"]
  deny: {github.com/wneessen/go-mail: see .depguard.yaml}
mail-decoder:
  files: ["!**/collector/internal/email/*.go"]
  deny:
    github.com/emersion/go-message: see .depguard.yaml
    golang.org/x/net/html: see .depguard.yaml
mail-server:
  files: ["!**/cmd/internal/desk/report/smtp/smtptest/*.go"]
  deny:
    github.com/emersion/go-sasl: see .depguard.yaml
    github.com/emersion/go-smtp: see .depguard.yaml
    github.com/flowhound/flowhound/cmd/internal/desk/report/smtp/smtptest: it is only for tests
ristretto:
  files: ["!**/collector/blind/*.go"]
  deny: {github.com/gtank/ristretto255: see .depguard.yaml}
cobra:
  files: ["!**/cmd/flowhound/*.go", "!**/cmd/testbench/*.go", "!**/cmd/internal/*/*.go"]
  deny: {github.com/spf13: see .depguard.yaml}
progress:
  files: ["!**/cmd/internal/cli/*.go", "!**/testbench/*.go"]
  deny: {github.com/schollz/progressbar: see .depguard.yaml}
grpc:
  files: ["!**/federation/exchange/*.go", "!**/detector/console/*.go"]
  deny: {google.golang.org/grpc: see .depguard.yaml}
protobuf:
  files: ["!**/collector/input/kafka/*.go"]
  deny: {google.golang.org/protobuf: see .depguard.yaml}
prometheus:
  files: ["!**/internal/metric/*.go", "!**/cmd/flowhound/app/*.go", "!**/cmd/internal/desk/report/*.go", "!**/collector/*.go", "!**/detector/*.go", "!**/federation/log/*.go", "!**/testbench/*.go", "!**/testbench/load/*.go", "!**/testbench/internal/cost/*.go"]
  deny: {github.com/prometheus/client_golang: see .depguard.yaml}
prometheus-model:
  files: ["!**/internal/metric/*.go"]
  deny: {github.com/prometheus/client_model: see .depguard.yaml}
