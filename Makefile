# FlowHound needs only Go to build, run and `make test`. `make test-all` also uses real peers
# (softflowd, Prometheus, Chromium, systemd): `make deps` installs what is
# missing where it may, and a test whose peer is absent says so and skips,
# unless FLOWHOUND_REQUIRE_TOOLS=1 (or CI=true) turns that into a failure.

SHELL       := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
MAKEFLAGS   += --no-print-directory

# softflowd and ip live where only root's PATH looks.
export PATH := $(PATH):/usr/sbin:/sbin

GO      ?= go
TIME    ?= 10s
METRIC  := github.com/flowhound/flowhound/internal/metric
# The release number from the source. A clone adds the count and the hash of its commits,
# as in 0.4.0+812.1a2b3c4, so that the packages of a later commit are an upgrade.
RELEASE := $(shell sed -n 's/^var version = "\(.*\)"/\1/p' internal/metric/metric.go)
COMMIT  := $(shell git rev-list --count HEAD 2>/dev/null && git describe --always --dirty=.dirty --exclude '*')
VERSION ?= $(RELEASE)$(if $(COMMIT),+$(word 1,$(COMMIT)).$(word 2,$(COMMIT)))
LDFLAGS := -s -w -buildid= -X $(METRIC).version=$(VERSION)

# Everything is compiled as the released binary is, so that the build, the tests, the
# programs that they build and the linters share Go's build cache, also between clones.
export CGO_ENABLED := 0
export GOFLAGS     := $(filter-out -trimpath,$(shell $(GO) env GOFLAGS)) -trimpath

# With fewer garbage collections the compiler, the linker and the linters need less CPU time.
COMPILE := -toolexec 'env GOGC=1000 GOMEMLIMIT=2GiB'
ANALYZE := GOGC=300

# These packages take longest and wait for processes and timeouts most of that time. They
# start first, and more packages run at once than there are cores; not so under the race
# detector, where the log's own timeouts leave less margin.
SLOW    := ./cmd/flowhound ./grafana ./federation/log ./league ./detector
CROWDED := -p $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 2)))
TIMEOUT := 45m
TEST     = $(GO) test $(COMPILE) $(UNCACHED) -exec '"$(CURDIR)/.ci/exec"' -vet=off -timeout $(TIMEOUT)

# At full size, the testbench's lists, rings and browsers start early too, and four appliances run side by side.
FULL     = $(TEST) $(CROWDED) -parallel 4 $(SLOW) ./testbench/lists ./testbench/ring ./testbench ./systemd

# The components whose goroutines share state. A release runs the race detector on all packages.
RACED   := ./federation/log ./cmd/flowhound ./detector ./cmd/flowhound/app ./cmd/internal/desk/report \
	./collector ./collector/input/... ./collector/subscribers ./collector/subscribers/radius \
	./detector/api ./federation/exchange ./internal/lifecycle ./cmd/flowhound/replay

ifeq ($(CI),true)
export FLOWHOUND_REQUIRE_TOOLS := 1
UNCACHED := -count=1
endif

.PHONY: help build run demo test test-changed test-long test-all race vet fuzz hostile bench cost figures pictures lint api compare generate check-generated units prometheus dashboards deps collectors mail-servers kernel kernel-packages kernel-test check check-release packages check-packages check-debian13 install clean

help: ## show these targets
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | awk -F ':.*## ' '{ printf "  make %-16s %s\n", $$1, $$2 }'

build: ## build bin/flowhound, one static binary
	$(GO) build $(COMPILE) -buildvcs=false -ldflags '$(LDFLAGS)' -o bin/flowhound ./cmd/flowhound

run: build ## build and start the appliance: UDP 2055, 4739, 6343, http://127.0.0.1:8470/
	bin/flowhound run $(ARGS)

demo: build ## play the whole job at a made-up ISP; ARGS=--keep leaves its console open
	bin/flowhound demo $(ARGS)

test: ## the unit tests of the product, the short stories and one journey from packet to notice; needs only Go
	packages=$$($(GO) list ./... | grep -v /testbench); $(TEST) $(CROWDED) -short $(SLOW) $$packages

test-changed: ## the short tests of what changed since BASE (the upstream, or main) and of its importers; ARGS=-short=false for full size
	@packages=$$(.ci/affected $(BASE)); \
	if [ -z "$$packages" ]; then echo "no package is affected"; else $(TEST) $(CROWDED) -short $(ARGS) $$packages; fi

test-long: deps ## at full size, the tests that make test shrinks or leaves out; SKIP_RACED=1 without those that make race runs in full
	tests=$$(.ci/long $(if $(SKIP_RACED),$(RACED))); $(FULL) $$tests

test-all: deps ## every test at full size, with faults and real peers, which it installs
	$(FULL) ./...

# By default, each process with the race detector sleeps for a second when it exits.
RACE = CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 $(TEST) -race -short

race: ## the short tests and the fault tests under the race detector, where goroutines share state
	$(RACE) $(RACED)
	$(RACE) -run '^TestCores' ./cmd/internal/files

vet: ## go vet
	$(GO) vet $(COMPILE) ./...

fuzz: ## run every fuzz target for TIME (10s); with SINCE=COMMIT only those whose inputs changed
	@.ci/fuzz $(TIME) $(SINCE)

hostile: ## a million hostile packets on the live socket, beside a good exporter
	FLOWHOUND_HOSTILE=1000000 $(GO) test -count=1 -timeout 10m -run '^TestHostilePackets$$' -v ./cmd/flowhound

bench: ## run every benchmark once; compare ten runs with benchstat
	$(GO) test -run '^$$' -bench . -benchtime 1x -timeout 45m ./...

cost: ## count instructions and allocations per flow, link and hostile datagram; fail 2 % above .ci/cost.txt, which ARGS=-update rewrites
	@.ci/deps valgrind
	$(GO) run $(COMPILE) ./testbench/internal/cost $(ARGS)

figures: build deps ## measure the figures of the README, docs/accuracy.md and docs/performance.md, and write them there
	$(GO) run -ldflags '$(LDFLAGS)' ./cmd/testbench figures $(ARGS)

pictures: deps ## take the pictures of the demo's console in docs
	FLOWHOUND_REQUIRE_TOOLS=1 $(GO) test -count=1 -run '^TestDemoStory$$' ./cmd/flowhound -pictures $(CURDIR)/docs

lint: bin/staticcheck bin/revive bin/depguard bin/forbidigo bin/govulncheck ## gofmt, a tidy go.mod, staticcheck, revive, layers, purity, importable packages, and govulncheck where its database can be reached
	$$($(GO) env GOROOT)/bin/gofmt -d $(filter-out bin/ node_modules/,$(wildcard */))
	$(GO) mod tidy -diff
	$(ANALYZE) bin/staticcheck ./...
	$(ANALYZE) bin/revive -config internal/tools/revive.toml -set_exit_status ./...
	$(ANALYZE) bin/depguard -test=false ./...
	$(ANALYZE) .ci/pure
	$(GO) test -run '^TestImportable$$' ./internal/lint
	@$(ANALYZE) .ci/vulncheck

api: bin/apidiff ## compare the stable packages with all releases, and the other importable ones with the last; ARGS=--last for that alone
	@$(ANALYZE) .ci/api $(ARGS)

# Each is a commit or a binary.
OLD = $(shell .ci/releases | tail -n 1)
NEW = bin/flowhound

compare: build ## list the hosts whose result differs between the last release (OLD) and this build (NEW), and fail on a worse one; ARGS='--only floods'
	old=$$(.ci/binary '$(OLD)'); new=$$(.ci/binary '$(NEW)'); \
	$(GO) run $(COMPILE) ./cmd/testbench compare "$$old" "$$new" --accept .ci/result-changes.txt $(ARGS)

# The tools have a module of their own: their dependencies are not ours.
# Each is built when a target needs it. Its package is in the tool block of that module.
TOOLS := bin/staticcheck bin/revive bin/depguard bin/forbidigo bin/govulncheck bin/nfpm bin/image bin/sbom bin/apidiff
$(TOOLS): bin/%: $(wildcard internal/tools/go.* internal/tools/*/*.go)
	$(GO) -C internal/tools build $(COMPILE) -o $(CURDIR)/$@ $$(sed -n '/^tool (/,/^)/p' internal/tools/go.mod | grep -E '/$*(/v[0-9]+)?$$')
	@touch $@

generate: ## write docs/configuration.md, docs/metrics.md, docs/glossary.md, docs/thresholds.md and the kinds in docs/openapi.yaml from the source
	$(GO) test -count=1 -run '^Test(Configuration|Metrics|Words|Thresholds|OpenAPI)Document$$' ./cmd/flowhound/app ./cmd/internal/thresholds ./detector/console -update

check-generated: generate ## fail if the generated documents were not current
	git diff --exit-code -- docs cmd/flowhound/app

units: ## systemd's own opinion of the units: verify, and exposure at most 1.3
	$(GO) test -count=1 -v ./systemd

prometheus: ## rules, dashboards and every query against a real Prometheus
	$(GO) test -count=1 -v ./grafana

# Go leaves directories alone that begin with an underscore: npm's packages have
# Go files in them.
PANELS := $(CURDIR)/bin/_panels

dashboards: deps ## draw every panel with Grafana's own code, into bin/_panels/*.png (500 MB from npm)
	@if ! npm ping >/dev/null 2>&1; then echo "skipped: there is no npm, or it does not reach its registry"; else \
	  $(MAKE) $(PANELS)/panels.js && \
	  FLOWHOUND_PANELS=$(PANELS) $(GO) test -count=1 -v -run '^Test(QueriesReturnData|ScoreboardPanels)$$' ./grafana; fi

$(PANELS)/panels.js: grafana/testdata/panels.tsx $(PANELS)/node_modules
	NODE_PATH=$(PANELS)/node_modules $(PANELS)/node_modules/.bin/esbuild $< --outfile=$@ --bundle --minify --format=esm \
	  --jsx=automatic --loader:.ttf=empty --define:process.env.NODE_ENV='"production"' --log-level=warning

$(PANELS)/node_modules:
	npm install --prefix $(PANELS) --ignore-scripts --no-audit --no-fund --loglevel=error \
	  @grafana/data@13.2.2 @grafana/ui@13.2.2 react@19.3.1 react-dom@19.3.1 esbuild@0.28.2

deps: ## install the peers that the tests use, where root and apt are at hand
	@.ci/deps

collectors: ## install nfcapd, nfacctd and goflow2, which testbench measures beside FlowHound
	@.ci/deps collectors

mail-servers: ## install Postfix and Request Tracker, which the release checks of the mail output start
	@.ci/deps mail

kernel: ## build bin/kernel: ebpf_exporter, and programs that tell what Linux knows of FlowHound
	@.ci/deps kernel
	@mkdir -p bin/kernel
	clang -target bpf -mcpu=v3 -g -O2 -Wall -Werror -ffile-prefix-map=$(CURDIR)/= -idirafter /usr/include/$$(gcc -print-multiarch) \
	  -c systemd/kernel/bpf/flowhound.bpf.c -o bin/kernel/flowhound.bpf.o
	CGO_ENABLED=1 CGO_CFLAGS='-O2 -I$(CURDIR)/systemd/kernel/compat' CGO_LDFLAGS='-lbpf -lelf -lz' \
	  $(GO) -C systemd/kernel build $(COMPILE) -buildvcs=false -tags netgo,osusergo \
	  -ldflags '-s -w -buildid= -extldflags "-static"' -o $(CURDIR)/bin/kernel/ tool
	cp systemd/kernel/bpf/flowhound.yaml systemd/kernel/flowhound-kernel.* bin/kernel

kernel-packages: kernel bin/nfpm ## make deb and rpm of them in bin/kernel-packages
	@VERSION='$(VERSION)' systemd/kernel/package

kernel-test: kernel ## load these programs, and compare what they say with /proc
	cd systemd/kernel && $(GO) vet . && $(GO) test -count=1 -v .

check: test-all race vet lint api cost ## everything before a change lands

check-release: export FLOWHOUND_REQUIRE_TOOLS := 1
check-release: export FLOWHOUND_RELEASE := 1
check-release: TIMEOUT := 90m
check-release: RACED := ./...
check-release: mail-servers kernel-packages kernel-test check compare hostile fuzz check-packages ## make check, and all that CI skips or runs only after a change

packages: build bin/nfpm bin/image bin/sbom ## make deb, rpm, container image and SBOM in bin/packages
	@VERSION='$(VERSION)' systemd/packages/build

check-packages: deps ## install, upgrade and remove the packages in a container; compare two builds
	@.ci/deps packages
	@.ci/packages

# What the tests of the units run inside their container, and what the deb depends on.
DEBIAN13       := $(CURDIR)/bin/_debian13
DEBIAN13_PEERS := systemd,ca-certificates,curl,openssl,iproute2,python3,nfdump,softflowd,freeradius-utils,kea-dhcp4-server,rpm

check-debian13: $(DEBIAN13) ## test the units and packages under Debian 13's systemd 257 (root, 500 MB in bin)
	FLOWHOUND_ROOTFS=$(DEBIAN13) $(GO) test -count=1 -timeout 20m -run '^Test(Manual|FeedsUnit|ReportUnit|Distribution)$$' -v ./systemd
	FLOWHOUND_ROOTFS=$(DEBIAN13) $(MAKE) check-packages

$(DEBIAN13):
	@.ci/deps debootstrap
	rm -rf $@.new
	mkdir -p $@.new
	unshare --mount debootstrap --variant=minbase --include=$(DEBIAN13_PEERS) trixie $@.new
	mv $@.new $@

install: build ## install binary, units and example configuration below DESTDIR
	install -D -m 755 bin/flowhound $(DESTDIR)/usr/bin/flowhound
	install -D -m 644 -t $(DESTDIR)/usr/lib/systemd/system systemd/flowhound*.service systemd/flowhound*.socket systemd/flowhound*.timer
	install -D -m 644 systemd/flowhound.yaml $(DESTDIR)/etc/flowhound/flowhound.yaml

clean: ## remove what was built
	rm -rf bin
	$(GO) clean -testcache
