# Builds, tests and packages krabka-format. `make help` lists the main targets.

.PHONY: help run build wasm wasm-programs wasm-target clean
.PHONY: test test-slow test-programs test-release test-component test-containers test-runtimes test-krabka
.PHONY: test-kafka test-kafka-releases test-doctor test-recovery test-cluster test-keys test-upgrades
.PHONY: test-starts test-platforms
.PHONY: lint lint-format lint-clippy lint-guest lint-docs lint-scripts lint-packages advisories
.PHONY: check-compatible check-consumers check-semver
.PHONY: check-release dist dist-here check-dist check-packages check-reproducible
.PHONY: size bench bench-wasm fuzz troubleshooting

CARGO ?= cargo
# The latest release.
RELEASED := e6c78285
TARGET := $(or $(CARGO_TARGET_DIR),target)
WASM := $(TARGET)/krabka-format.wasm
GUEST := $(TARGET)/guest/wasm32-wasip1/wasm/krabka-format-guest.wasm
# The WASI programs of a release, without the rest of dist/.
WASM_PROGRAMS := $(TARGET)/wasm-programs
MACHINE := $(shell uname -m)
DIST_BINARY := $(CURDIR)/target/dist/$(MACHINE)-unknown-linux-gnu/dist/krabka-format
# Another choice of packages would give the dependencies other features, and compile them again.
SHARED := --locked --workspace
OPTIMISED := --release $(SHARED)
# `make test TEST_PROFILE=release` tests the programs of `make build`.
TEST_PROFILE ?= dev
TESTED := --profile $(TEST_PROFILE) $(SHARED)
PROGRAMS := --bin krabka-format --bin kafka-storage
WITHOUT_JVM := $(TESTED) --no-fail-fast --exclude krabka-format-kafka-tests
# The suites whose cases run in a WASI runtime.
RUNTIME_SUITES := commands decisions disk_trouble divergences dump golden_bytes regressions report seeds wasi

help:
	@echo "make run ARGS='…'   build what is missing, and run krabka-format with these arguments"
	@echo "make test           run the test suites that need no JVM, without their slow tests"
	@echo "make test-slow      run those slow tests: long tables, and long searches"
	@echo "make test-release   run some of the test suites on the release build"
	@echo "make test-component run the suites that depend on the runtime on the component in dist/"
	@echo "make test-containers      run the images in dist/ in crun, and Kafka on the volume; needs root"
	@echo "make test-platforms run deploy/ under systemd, Kubernetes and Compose, in qemu; needs root"
	@echo "make test-runtimes  run the .wasm in a dozen WASI runtimes"
	@echo "make test-kafka     compare krabka-format with Apache Kafka; needs a JDK and Maven"
	@echo "make test-kafka-releases  compare with the nodes and the tools of many Kafka releases"
	@echo "make test-doctor    compare doctor with real nodes on every recorded state of a disk"
	@echo "make test-upgrades  compare doctor --kafka-version with nodes that change their release"
	@echo "make test-recovery  restore the quorums of real clusters by the steps of 'quorum'"
	@echo "make test-cluster   follow every advice that involves other nodes on real clusters"
	@echo "make test-keys      compare the check of every key with six releases of Kafka"
	@echo "make test-starts    start real nodes with each recorded configuration"
	@echo "make test-krabka    read the written records with krabka's own crates"
	@echo "make troubleshooting  write docs/TROUBLESHOOTING.md from the table of problems"
	@echo "make wasm           build $(WASM)"
	@echo "make dist           build the files of a release into dist/"
	@echo "make check-release  run the checks that only a release needs; needs root"
	@echo "make check-dist     unpack and run the files in dist/; needs root"
	@echo "make check-packages build a program that uses only the packed crates"
	@echo "make check-reproducible   build dist/ again in another folder, and compare the files"
	@echo "make size           list what the .wasm and the binary consist of"
	@echo "make bench          measure how long formats and dumps take, also with Apache Kafka"
	@echo "make bench-wasm     only compare a run of the .wasm on a formatted node with Kafka's tool"
	@echo "make fuzz FUZZ=…    run this target of tests/fuzz with random bytes, for SECONDS=…"
	@echo "make lint           check formatting, lints, docs and licences"
	@echo "make advisories     fetch the RustSec database, and check the dependencies"
	@echo "make check-compatible     check that programs for earlier releases still work"

# The build is a separate step, which shows its progress. Then only the program prints.
# Most of the time of a build goes into the sandbox, so it is left out unless ARGS needs it. The two
# excluded packages would bring it in. The others stay, so `make test` reuses the libraries.
ifeq ($(filter --sandbox%,$(ARGS)),)
RUN_FEATURES := --no-default-features --exclude krabka-format-consumer --exclude krabka-format-kafka-tests
else
run: wasm-target
endif
run:
	@$(CARGO) build $(SHARED) $(RUN_FEATURES) --bin krabka-format
	@$(TARGET)/debug/krabka-format $(ARGS)

build: wasm-target
	@$(CARGO) build $(OPTIMISED) $(PROGRAMS)

# The WASI program is the guest that the binary embeds.
wasm: build
	cp $(GUEST) $(WASM)

test-programs: wasm-target
	$(CARGO) build $(TESTED) $(PROGRAMS)

test: test-programs
	scripts/test-tools || test -z "$$CI"
	$(CARGO) test $(WITHOUT_JVM) -- --skip slow_
	@echo "test: the tests named slow_* were NOT run: 'make test-slow' does that"

test-slow: test-programs
	scripts/test-tools || test -z "$$CI"
	$(CARGO) test $(WITHOUT_JVM) --tests -- slow_

# The checks that .ci/run leaves out, for this machine's architecture. With CI set, a missing tool
# fails a test instead of skipping it. The runtimes get the .wasm of the release, as users do.
check-release: export CI = true
check-release:
	scripts/require chromium=chromium skopeo=skopeo strace=strace valgrind=valgrind
	KRABKA_FORMAT_ALL_CASES=1 $(MAKE) test test-slow TEST_PROFILE=release
	$(MAKE) test-release
	scripts/check-dist
	scripts/instructions $(DIST_BINARY)
	$(MAKE) test-component
	$(MAKE) test-containers
	scripts/test-runtimes $(TARGET)/release/krabka-format dist
	$(MAKE) check-packages

# Tests the programs that `scripts/dist` packs into dist/. The binary is static, and more optimised
# than the binary of `make build`. The `.wasm` is optimised for size. The suite `smoke` does not run
# this `.wasm`: it needs the guest that the binary embeds.
test-release: export KRABKA_FORMAT_BIN = $(DIST_BINARY)
test-release: dist-here
	$(CARGO) test $(OPTIMISED) --test smoke --test storage
	for wasm in $(CURDIR)/dist/krabka-format-*[0-9].wasm $(CURDIR)/dist/*-init.wasm; do \
		export KRABKA_FORMAT_WASM=$$wasm; \
		$(CARGO) test $(OPTIMISED) --test golden_bytes || exit; \
		$(CARGO) test $(OPTIMISED) --test tidy imports || exit; \
	done

# The form `wasmtime` runs the component. The suite `same_in_all_forms` compares it with the binary.
test-component:
	scripts/test-tools
	export CI=true KRABKA_FORMAT_ALL_CASES=1 KRABKA_FORMAT_WASM="$$(echo $(CURDIR)/dist/*-component.wasm)" && \
	KRABKA_FORMAT_FORMS=native,wasmtime $(CARGO) test $(OPTIMISED) --test same_in_all_forms && \
	KRABKA_FORMAT_FORMS=wasmtime $(CARGO) test $(OPTIMISED) --no-fail-fast $(RUNTIME_SUITES:%=--test %)

test-containers:
	scripts/test-containers $(OPTIMISED)

# Takes the files in dist/. PLATFORM and SCENARIO choose a part: see docs/TESTED.md.
test-platforms:
	tests/platforms/run

# Builds dist/ for this machine only, with the guest of `make build`.
dist-here: build
	KRABKA_FORMAT_GUEST=$(abspath $(GUEST)) scripts/dist $(MACHINE)

# Fetches the runtimes, runs the .wasm and the component of a release in them, and compares the
# results with the table in docs/RUNTIMES.md.
test-runtimes: build wasm-programs
	scripts/test-runtimes $(TARGET)/release/krabka-format $(WASM_PROGRAMS)

# Not part of `make test`: these tests need a JVM, and fetch Apache Kafka.
test-kafka: test-programs
	scripts/kafka 3.9.1 4.3.1 4.4.0
	$(CARGO) test $(TESTED) --no-fail-fast --test conformance --test quorum --test doctor --test swap --test cluster --test keys --test starts

# Starts about a thousand nodes, and prints how often doctor was right. It is not part of CI.
# tests/kafka/tests/doctor/main.rs lists the variables that choose a part.
test-doctor: test-programs
	scripts/kafka 3.9.1 4.1.1 4.3.1 4.4.0
	$(CARGO) test $(TESTED) --test doctor -- --ignored --nocapture --test-threads=1 agreement:: full:: healthy:: used::
	$(CARGO) test $(TESTED) --test quorum -- --ignored dead::

# It is not part of CI, which upgrades once.
test-upgrades: test-programs
	scripts/kafka 3.6.2 3.8.1 3.9.1 4.0.0 4.1.1 4.2.0 4.3.1 4.4.0
	$(CARGO) test $(TESTED) --test doctor -- --ignored --nocapture upgrades::

# It is not part of CI, which recovers once.
test-recovery: test-programs
	scripts/kafka 3.9.1 4.4.0
	$(CARGO) test $(TESTED) --test cluster -- --ignored --nocapture --test-threads=2 recovery::

# It is not part of CI, which runs the suite's other tests.
test-cluster: test-programs
	scripts/kafka 3.9.1 4.4.0
	$(CARGO) test $(TESTED) --test cluster -- --ignored --nocapture --skip recovery::

# CI compares three of these releases, and starts no node.
test-keys: test-programs
	scripts/kafka 3.5.2 3.6.2 3.7.2 3.8.1 3.9.0 3.9.1 4.0.0 4.1.1 4.2.0 4.3.1 4.4.0
	$(CARGO) test $(TESTED) --test keys -- --include-ignored --nocapture --test-threads=1

# Starts about 200 nodes, in some ten minutes. CI starts four of them.
test-starts: test-programs
	scripts/kafka 3.6.2 3.7.2 3.8.1 3.9.1 3.9.2 4.0.0 4.1.1 4.2.0 4.3.1 4.4.0
	$(CARGO) test $(TESTED) --test starts -- --ignored --nocapture --test-threads=1

# Also starts nodes of older releases. This takes some minutes, and is not part of CI.
test-kafka-releases: test-programs
	scripts/kafka 3.6.2 3.7.2 3.8.1 3.9.1 3.9.2 4.0.0 4.1.1 4.2.0 4.3.1 4.4.0
	$(CARGO) test $(TESTED) --test quorum -- --ignored --skip dead::
	$(CARGO) test $(TESTED) --test swap -- --ignored

troubleshooting:
	$(CARGO) build $(SHARED) --example troubleshooting
	$(TARGET)/debug/examples/troubleshooting > docs/TROUBLESHOOTING.md

# tests/krabka is a workspace of its own. krabka's crates declare a newer Rust than they need.
# clippy compiles the tests, since a run of its own would go through all dependencies again.
KRABKA := --manifest-path tests/krabka/Cargo.toml
test-krabka:
	RUSTC_WORKSPACE_WRAPPER=clippy-driver $(CARGO) test $(KRABKA) --locked --ignore-rust-version --target-dir $(TARGET)/krabka

# docs/RELEASING.md lists the files.
dist:
	scripts/dist

check-dist:
	scripts/check-dist

check-reproducible:
	scripts/check-reproducible

check-packages: build
	scripts/check-packages $(GUEST)

# Builds the binary with the profile of `make build`, and the .wasm with the profile of `make dist`.
# Both keep the names of their functions.
SIZED := $(TARGET)/size
size: build
	RUSTFLAGS='--cfg=sha2_backend_soft="compact"' $(CARGO) rustc --locked --target-dir $(SIZED) \
		-p krabka-format-cli --bin krabka-format-guest --target wasm32-wasip1 --profile small -- -C strip=debuginfo
	$(CARGO) rustc --release --locked -p krabka-format --bin krabka-format -- -C strip=debuginfo
	scripts/size $(SIZED)/wasm32-wasip1/small/krabka-format-guest.wasm $(TARGET)/release/krabka-format

bench: build
	scripts/bench $(TARGET)/release/krabka-format
	scripts/kafka 4.3.1
	scripts/bench-large $(TARGET)/release/krabka-format
	scripts/bench-doctor $(TARGET)/release/krabka-format
	scripts/bench-check $(TARGET)/release/kafka-storage
	$(MAKE) bench-wasm
	scripts/bench-restore $(TARGET)/release/krabka-format

bench-wasm: wasm-programs
	scripts/test-tools
	scripts/kafka 4.3.1
	scripts/bench-wasm $(WASM_PROGRAMS)

lint: lint-format lint-clippy lint-guest lint-docs lint-scripts lint-packages
	@echo "lint: advisories were NOT checked: 'make advisories' does that, with a current database"

lint-format:
	$(CARGO) fmt --check
	$(CARGO) fmt --check $(KRABKA)

lint-clippy:
	KRABKA_FORMAT_SKIP_GUEST=1 $(CARGO) clippy $(SHARED) --all-targets --keep-going -- -D warnings

lint-guest: wasm-target
	$(CARGO) clippy --locked -p krabka-format-cli --target wasm32-wasip1 -- -D warnings
	scripts/rust-target wasm32-wasip2
	$(CARGO) clippy --locked -p krabka-format-cli --target wasm32-wasip2 -- -D warnings
	scripts/no-std-check

lint-docs:
	KRABKA_FORMAT_SKIP_GUEST=1 RUSTDOCFLAGS="-D warnings" $(CARGO) doc $(SHARED) --no-deps --keep-going

# The Python scripts that commit 7f3c32c had have no type annotations. All later ones are checked.
TYPED_PYTHON = scripts/big_broker.py tests/platforms/*.py $$(git diff --name-only --diff-filter=A 7f3c32c -- scripts | xargs grep -l '^.!/.*python')
lint-scripts:
	shellcheck .ci/run $$(grep -rl '^.!/.*bash' scripts tests/platforms)
	"$$(scripts/tool ruff)" check --no-cache --extend-select B,I,UP $(TYPED_PYTHON)
	"$$(scripts/tool ruff)" format --no-cache --check $(TYPED_PYTHON)
	"$$(scripts/tool mypy)" --strict --scripts-are-modules --cache-dir $(TARGET)/mypy $(TYPED_PYTHON)

lint-packages:
	$(CARGO) metadata --locked --manifest-path tests/fuzz/Cargo.toml --format-version 1 >/dev/null
	"$$(scripts/tool cargo-deny)" --workspace --locked check licenses bans sources

# Needs the network: an old database would miss the advisories that matter.
advisories:
	"$$(scripts/tool cargo-deny)" --workspace --locked check advisories

check-compatible: check-consumers check-semver

check-consumers: wasm-target
	scripts/check-consumers

check-semver:
	scripts/check-semver $(RELEASED)

FUZZ := runs
SECONDS := 600
fuzz:
	scripts/fuzz $(FUZZ) $(SECONDS)

wasm-programs:
	rm -rf $(WASM_PROGRAMS)
	scripts/dist-wasm $(WASM_PROGRAMS)

wasm-target:
	@scripts/wasm-target

clean:
	$(CARGO) clean
