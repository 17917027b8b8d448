# The developer's entry, and the only one that CI uses.
SHELL := /bin/bash
.DEFAULT_GOAL := help
export DOTNET_CLI_TELEMETRY_OPTOUT := 1
export DOTNET_NOLOGO := 1
VERSION_HERE = $(shell sed -n 's/.*<Version>\(.*\)<.*/\1/p' Directory.Build.props)

.PHONY: help build tools binaries github-api browser demo demo-in-cluster check test test-long test-storm bench test-kube kube lint format image sandbox-image release clean

help: ## list these commands
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-16s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

build: ## build the program to out/gitops-operator
	dotnet publish src/Operator/Operator.csproj -c Release -o out --nologo -v quiet
	@echo "built: out/gitops-operator"

tools: ## build the sandbox and the demo to out/tools/
	dotnet publish demo/Demo.csproj -c Release -o out/tools --nologo -v quiet
	@echo "built: out/tools/gitops-sandbox, out/tools/gitops-demo"

binaries: ## fetch etcd, Prometheus, Alertmanager, kubectl, helm and bubblewrap into .cache/ (unpacked, never installed)
	scripts/binaries.sh

github-api: ## fetch GitHub's API description into .cache/, for the tests of pull requests (skipped without it)
	@scripts/github-api.sh || echo "the tests that need it will be skipped"

browser: ## fetch a browser without a window and axe-core into .cache/, for the tests of the page (skipped without it)
	@scripts/browser.sh || echo "the tests that need it will be skipped"

demo: build tools binaries ## git commits in, real etcd follows, status comes back: two minutes on this machine (ALL=1: all twelve steps; KEEP=1 leaves it running)
	out/tools/gitops-demo local $(if $(ALL),--all) $(if $(KEEP),--keep)

demo-in-cluster: build tools binaries ## the operator as deploy/ deploys it: two pods, a leader killed, removed, deployed again (KUBECONFIG=FILE IMAGE=NAME, SANDBOX_IMAGE=NAME: on a cluster of yours)
	out/tools/gitops-demo in-cluster $(if $(filter command,$(origin KUBECONFIG)),--kubeconfig $(KUBECONFIG) --image $(or $(IMAGE),$(error IMAGE=the operator's image as that cluster pulls it: make image builds it)) $(if $(SANDBOX_IMAGE),--sandbox-image $(SANDBOX_IMAGE)))

check: ## run the linters and the in-process tests; use it before each commit
	@scripts/test.sh --tier check

test: ## run make check's tests, one case of each mechanism with real programs, and the end-to-end stories
	@scripts/test.sh

test-long: ## run the long tier in shards, resuming an earlier run (AREA=EndToEnd, SHARD=3, RESUME=none)
	@scripts/test-shards.sh long

test-storm: ## run the storms and the largest model checks, with the options of test-long
	@scripts/test-shards.sh storm

kube: ## fetch a real kube-apiserver from conda-forge, cached; KUBERNETES=1.21.2 is another version
	scripts/kube.sh

test-kube: binaries kube ## the API contract tests and the end-to-end tests on the real kube-apiserver (KUBEBUILDER_ASSETS names another; TIER=long)
	@TEST_KUBERNETES=real KUBEBUILDER_ASSETS=$${KUBEBUILDER_ASSETS:-$$(scripts/kube.sh)} scripts/test.sh \
		--tier "$${TIER:-check,test}" EndToEnd Sandbox Operator/InstallTests

bench: binaries ## measure, each figure beside a baseline of the same run where there is one; see docs/performance.md
	dotnet run --project bench/Bench.csproj -c Release

lint: ## whether sources and scripts are as the rules say; what analyzers have to say, the build says
	scripts/lint.sh

format: ## format the sources
	dotnet tool restore --verbosity quiet
	dotnet csharpier format .

image: ## build the container image with whichever builder is there
	scripts/image.sh

sandbox-image: ## build the image of the sandbox's tools, which make demo-in-cluster runs a client of on a cluster of yours
	IMAGE=$(or $(SANDBOX_IMAGE),gitops-sandbox:$(VERSION_HERE)) scripts/image.sh --file sandbox/Dockerfile

release: ## make what a release consists of in out/release/: VERSION=1.2.3, IMAGE=NAME@sha256:… of an image that was pushed, PINS as scripts/release.sh says
	scripts/release.sh "$(VERSION)"

clean: ## remove what was built; .cache/ stays
	rm -rf out {src,tests}/{,Domains/}*/{bin,obj} {sandbox,demo,bench}/{bin,obj}
