# One entry for everything. Needs the .NET 11 SDK, make, bash and git, and nothing else.
# Works from any directory: make -C /path/to/walrus build.

SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

# Make's own path functions split at spaces.
ROOT := $(shell cd -- "$$(dirname -- '$(strip $(MAKEFILE_LIST))')" && pwd)
OUT := $(ROOT)/out
DOTNET ?= dotnet
CONFIGURATION := Release
# What follows the command: make run ARGS='--client-port 9090', make test ARGS='--filter Subject_Situation', make bench ARGS='append'.
ARGS ?=

export DOTNET CONFIGURATION
export DOTNET_NOLOGO := 1
export DOTNET_CLI_TELEMETRY_OPTOUT := 1
export DOTNET_SKIP_FIRST_TIME_EXPERIENCE := 1
export DOTNET_GENERATE_ASPNET_CERTIFICATE := false

QUIET := --nologo --verbosity quiet
# Profile-guided optimization of the compiler itself would take a third of the build time.
# Write-xor-execute memory makes every JIT compilation map its code pages twice.
COMPILER = DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 $(DOTNET)
# msbuild itself, because dotnet build adds a summary that says nothing when all is well.
COMPILE = $(COMPILER) msbuild -restore -maxcpucount -nologo -verbosity:quiet -property:Configuration=$(CONFIGURATION)

CLUSTER_TESTS := $(addprefix cluster-test-,logs rollover resilience recovery stress multi-topic topics kills)

.PHONY: help build compile test test-quick test-all analyze run bench bench-cluster bench-limits pack standalone simulate \
    simulate-cluster spec screenshots release audit soak fuzz accept-api accept-baseline accept-docs accept-manifest \
    clean cluster-up cluster-bootstrap cluster-down cluster-logs cluster-test $(CLUSTER_TESTS)

help: ## This list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-24s %s\n", $$1, $$2 }' '$(ROOT)/Makefile'
	@printf 'make %-24s Runs that part of cluster-test\n' $(CLUSTER_TESTS)

# Two publishes into one folder: their shared assemblies are the same files, because versions are central.
build: ## Builds out/walrus and out/walrus-cli (Release)
	@$(COMPILER) publish '$(ROOT)/src/Walrus.Node' -c $(CONFIGURATION) -o '$(OUT)' $(QUIET) -p:PublishDocumentationFiles=false -p:PublishReferencesDocumentationFiles=false
	@$(COMPILER) publish '$(ROOT)/src/Walrus.Cli' -c $(CONFIGURATION) -o '$(OUT)' $(QUIET) -p:PublishDocumentationFiles=false -p:PublishReferencesDocumentationFiles=false
	@'$(ROOT)/eng/precompile' '$(OUT)'
	@echo 'built $(OUT)/walrus and $(OUT)/walrus-cli'

compile: ## Builds and analyzes all projects, tests included
	@DOTNET_gcConcurrent=0 $(COMPILE) '$(ROOT)/Walrus.slnx'

test: ## Builds, analyzes and runs all tests except the long ones; ARGS='--filter TEXT' selects tests
	@DOTNET='$(DOTNET)' CONFIGURATION='$(CONFIGURATION)' '$(ROOT)/eng/run-tests' $(ARGS)

test-quick: ## Runs the in-process tests
	@WALRUS_RUN=quick '$(ROOT)/eng/run-tests' $(ARGS)

test-all: ## Runs the proof: every test at full size; ARGS selects other lanes or parts
	@DOTNET='$(DOTNET)' '$(ROOT)/eng/test-all' $(ARGS)

soak: ## Runs every feature on five nodes with faults, as root; ARGS are the minutes (90) and a seed
	@'$(ROOT)/eng/soak' $(ARGS)

fuzz: ## Fuzzes the parsers with AFL++; ARGS are the minutes for each target (10) and the targets
	@'$(ROOT)/eng/fuzz' $(ARGS)

analyze: ## Rebuilds everything with the analyzers
	@$(COMPILE) '$(ROOT)/Walrus.slnx' -target:Rebuild

run: build ## Runs a broker with its data in ./data; ARGS are its flags
	@cd '$(ROOT)' && exec out/walrus $(if $(findstring --data-dir,$(ARGS)),,--data-dir ./data) $(ARGS)

# The headline benchmark measures the Native AOT executable, unless --walrus names another.
NATIVE = $(if $(filter headline,$(ARGS)),$(if $(filter --walrus,$(ARGS)),,$(OUT)/native))

bench: ## Runs the benchmarks (Release); ARGS go to them
	@$(if $(NATIVE),$(COMPILER) publish '$(ROOT)/src/Walrus.Node' -c $(CONFIGURATION) -o '$(NATIVE)' $(QUIET) -p:StandaloneFor=linux-x64 -p:StandaloneAot=true)
	@$(COMPILE) '$(ROOT)/bench/Walrus.Benchmarks'
	@'$(ROOT)/eng/precompile' '$(ROOT)/src/Walrus.Node/bin/$(CONFIGURATION)/net11.0' '$(ROOT)/src/Walrus.Cli/bin/$(CONFIGURATION)/net11.0'
	@cd '$(ROOT)' && $(DOTNET) run --project bench/Walrus.Benchmarks -c $(CONFIGURATION) --no-build -- $(ARGS) $(if $(NATIVE),--walrus '$(NATIVE)/walrus')

bench-cluster: ## Runs walrus-cli bench ARGS against three temporary nodes
	@'$(ROOT)/eng/bench-cluster' $(ARGS)

bench-limits: ## Runs the measurements that fail above a time limit, such as that of a failover
	@'$(ROOT)/eng/bench-limits'

pack: ## Writes the NuGet packages of the libraries and tools to out/packages (Release)
	@rm -rf '$(OUT)/packages'
	@'$(ROOT)/eng/pack' '$(OUT)/packages'

standalone: ## Builds self-contained executables and Debian packages in out/standalone; ARGS selects platforms
	@'$(ROOT)/eng/standalone' '$(OUT)/standalone' $(ARGS)

release: ## Writes all packages, archives and the chart to out/release, with SBOMs and checksums; ARGS selects platforms
	@'$(ROOT)/eng/release' $(ARGS)

audit: ## Fails if a NuGet dependency has a known vulnerability
	@$(DOTNET) restore '$(ROOT)/Walrus.slnx' --force $(QUIET) -p:NuGetAudit=true -p:NuGetAuditMode=all -p:NuGetAuditLevel=low

SEEDS ?= 10000
MINUTES ?= 0
FIRST ?=
SEED ?=

TLA2TOOLS ?=
MODELS ?=

simulate: ## Runs SEEDS Raft simulations from seed FIRST, for at most MINUTES; SEED=n replays one
	@$(COMPILE) '$(ROOT)/tests/Walrus.Simulation'
	@$(DOTNET) run --project '$(ROOT)/tests/Walrus.Simulation' -c $(CONFIGURATION) --no-build -- $(if $(SEED),explain $(SEED),run $(or $(FIRST),1) $(SEEDS) $(MINUTES))

simulate-cluster: ## Runs the cluster simulator, with the same variables; starts at the combined seeds
	@$(COMPILE) '$(ROOT)/tests/Walrus.Simulation'
	@$(DOTNET) run --project '$(ROOT)/tests/Walrus.Simulation' -c $(CONFIGURATION) --no-build -- $(if $(SEED),cluster-explain $(SEED),cluster-run $(or $(FIRST),200000000) $(SEEDS) $(MINUTES))

spec: ## Checks the TLA+ models in spec/ with TLC; TLA2TOOLS names its jar
	@TLA2TOOLS='$(TLA2TOOLS)' MODELS='$(MODELS)' '$(ROOT)/eng/run-spec'

cluster-up: ## Starts three nodes (clients 9091-9093, peers 6001-6003, HTTP 9191-9193) with their data in ./cluster
	@'$(ROOT)/eng/cluster' up

cluster-bootstrap: ## Runs cluster-up and waits until all nodes are voters
	@'$(ROOT)/eng/cluster' bootstrap

cluster-down: ## Stops them; the data stays, CLEAN=1 removes it
	@CLEAN='$(CLEAN)' '$(ROOT)/eng/cluster' down

cluster-logs: ## Follows their logs
	@'$(ROOT)/eng/cluster' logs

cluster-test: ## Runs the tests of clusters under load and faults, at full size and with time limits
	@'$(ROOT)/eng/cluster-tests' all

$(CLUSTER_TESTS): cluster-test-%:
	@'$(ROOT)/eng/cluster-tests' $*

screenshots: ## Updates the screenshots of the console; needs Chromium
	@$(COMPILE) '$(ROOT)/tests/Walrus.Console.Tests'
	@mkdir -p '$(ROOT)/docs/pictures'
	@WALRUS_SCREENSHOTS='$(ROOT)/docs/pictures' $(DOTNET) test '$(ROOT)/tests/Walrus.Console.Tests' -c $(CONFIGURATION) --no-build $(QUIET) --filter Screenshots

accept-api: ## Writes the libraries' public surface to src/*/PublicApi.txt; review it as a diff
	@$(COMPILE) '$(ROOT)/tests/Walrus.ArchitectureTests'
	@WALRUS_ACCEPT=1 $(DOTNET) test '$(ROOT)/tests/Walrus.ArchitectureTests' -c $(CONFIGURATION) --no-build $(QUIET) --filter PublicApi
	@git -C '$(ROOT)' --no-pager diff --stat -- 'src/*/PublicApi.txt'

accept-baseline: ## Lowers the counts of dense statements that older files may keep
	@$(COMPILE) '$(ROOT)/tests/Walrus.ArchitectureTests'
	@WALRUS_ACCEPT=1 $(DOTNET) test '$(ROOT)/tests/Walrus.ArchitectureTests' -c $(CONFIGURATION) --no-build $(QUIET) --filter PlainStatementTests

accept-docs: ## Regenerates the configuration and CLI references, and the table of Kafka's API versions
	@$(COMPILE) '$(ROOT)/tests/Walrus.Cli.Tests'
	@WALRUS_ACCEPT=1 $(DOTNET) test '$(ROOT)/tests/Walrus.Cli.Tests' -c $(CONFIGURATION) --no-build $(QUIET) --filter ReferenceTests

accept-manifest: ## Regenerates the Kubernetes manifest from the chart; needs helm
	@cd '$(ROOT)' && manifest=$$(PATH="$(OUT)/kubernetes/bin:$$PATH" helm template walrus charts/walrus --no-hooks) && \
	    printf '%s\n' '# Generated by make accept-manifest. docs/kubernetes.md explains it.' "$$manifest" >docs/containers/kubernetes.yaml

clean: ## Removes build output; keeps ./data and ./cluster
	@rm -rf '$(OUT)' '$(ROOT)/BenchmarkDotNet.Artifacts'
	@find '$(ROOT)/src' '$(ROOT)/tests' '$(ROOT)/bench' '$(ROOT)/samples' -type d \( -name bin -o -name obj -o -name TestResults \) -prune -exec rm -rf {} + 2>/dev/null || true
