# Builds, tests and packages krabka-format. `make help` lists the main targets.

.PHONY: help run test test-release test-runtimes test-kafka test-kafka-releases build
.PHONY: test-node test-krabka test-doctor test-recovery
.PHONY: wasm wasm-target dist check-dist check-packages check-reproducible size bench lint fuzz clean
.PHONY: advisories check-compatible dist-here

CARGO ?= cargo
# The latest release.
RELEASED := 7f3c32c
TARGET := $(or $(CARGO_TARGET_DIR),target)
WASM := $(TARGET)/krabka-format.wasm
GUEST := $(TARGET)/guest/wasm32-wasip1/wasm/krabka-format-guest.wasm
# Another choice of packages would give the dependencies other features, and compile them again.
SHARED := --release --locked --workspace

help:
	@echo "make run ARGS='…'   build what is missing, and run krabka-format with these arguments"
	@echo "make test           run the test suites that need no JVM"
	@echo "make test-node      run only the suites that depend on the runtime, in Node.js"
	@echo "make test-release   run some of the test suites on the release build"
	@echo "make test-runtimes  run the .wasm in a dozen WASI runtimes"
	@echo "make test-kafka     compare krabka-format with Apache Kafka; needs a JDK and Maven"
	@echo "make test-kafka-releases  start nodes of four Kafka releases on formatted directories"
	@echo "make test-doctor    compare doctor with real nodes on every recorded state of a disk"
	@echo "make test-recovery  follow the steps of 'quorum' after a lost majority, ten times a release"
	@echo "make test-krabka    read the written records with krabka's own crates"
	@echo "make wasm           build $(WASM)"
	@echo "make dist           build the files of a release into dist/"
	@echo "make check-dist     unpack and run the files in dist/; needs root"
	@echo "make check-packages build a program that uses only the packed crates"
	@echo "make check-reproducible   build dist/ again in another folder, and compare the files"
	@echo "make size           list what the .wasm and the binary consist of"
	@echo "make bench          measure how long formats and dumps take, also with Apache Kafka"
	@echo "make fuzz FUZZ=…    run this target of tests/fuzz with random bytes, for SECONDS=…"
	@echo "make lint           check formatting, lints, docs and licences"
	@echo "make advisories     fetch the RustSec database, and check the dependencies"
	@echo "make check-compatible     check that programs for earlier releases still work"

# The build is a separate step, which shows its progress. Then only the program prints.
run: build
	@$(TARGET)/release/krabka-format $(ARGS)

build: wasm-target
	@$(CARGO) build $(SHARED) --bin krabka-format --bin kafka-storage

# The WASI program is the guest that the binary embeds.
wasm: build
	cp $(GUEST) $(WASM)

test: build
	scripts/test-tools || test -z "$$CI"
	$(CARGO) test $(SHARED) --no-fail-fast --exclude krabka-format-kafka-tests

test-node: build
	KRABKA_FORMAT_FORMS=native,node $(CARGO) test $(SHARED) --no-fail-fast \
		--test wasi --test golden_bytes --test same_in_all_forms --test disk_trouble --test smoke

# Tests the programs that `scripts/dist` packs into dist/. The binary is static, and more optimised
# than the binary of `make test`. The `.wasm` is optimised for size. The suite `smoke` does not run
# this `.wasm`: it needs the guest that the binary embeds.
MACHINE := $(shell uname -m)
test-release: export KRABKA_FORMAT_BIN = $(CURDIR)/target/dist/$(MACHINE)-unknown-linux-gnu/dist/krabka-format
test-release: dist-here
	$(CARGO) test $(SHARED) --test smoke --test storage
	for wasm in $(CURDIR)/dist/krabka-format-*.wasm; do \
		export KRABKA_FORMAT_WASM=$$wasm; \
		$(CARGO) test $(SHARED) --test golden_bytes || exit; \
		$(CARGO) test $(SHARED) --test tidy imports || exit; \
	done

# Builds dist/ for this machine only, with the guest of `make build`.
dist-here: build
	KRABKA_FORMAT_GUEST=$(abspath $(GUEST)) scripts/dist $(MACHINE)

# Fetches the runtimes, runs the .wasm in them, and compares the results with the table in
# docs/RUNTIMES.md.
test-runtimes: build
	scripts/test-runtimes $(TARGET)/release/krabka-format $(GUEST)

# Not part of `make test`: these tests need a JVM, and fetch Apache Kafka.
test-kafka: build
	scripts/kafka 3.9.1 4.3.1 4.4.0
	$(CARGO) test $(SHARED) --no-fail-fast --test conformance --test quorum --test doctor --test swap

# Starts about a thousand nodes, and prints how often doctor was right. It is not part of CI.
# tests/kafka/tests/doctor/main.rs lists the variables that choose a part.
test-doctor: build
	scripts/kafka 3.9.1 4.1.1 4.3.1 4.4.0
	$(CARGO) test $(SHARED) --test doctor -- --ignored --nocapture --test-threads=1 agreement:: full:: healthy::

# It is not part of CI, which recovers once.
test-recovery: build
	scripts/kafka
	$(CARGO) test $(SHARED) --test quorum -- --ignored dead::

# Also starts nodes of older releases. This takes some minutes, and is not part of CI.
test-kafka-releases: build
	scripts/kafka 3.9.1 4.1.1 4.3.1 4.4.0
	$(CARGO) test $(SHARED) --test quorum -- --ignored --skip dead::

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

# The scripts for an interpreter that were added since the latest release.
new_scripts = $$(git diff --name-only --diff-filter=A $(RELEASED) -- scripts | xargs grep -l '^.!/.*$(1)')
lint: wasm-target
	$(CARGO) fmt --check
	KRABKA_FORMAT_SKIP_GUEST=1 $(CARGO) clippy --release --locked --workspace --all-targets -- -D warnings
	$(CARGO) clippy --release --locked -p krabka-format-cli --target wasm32-wasip1 -- -D warnings
	KRABKA_FORMAT_SKIP_GUEST=1 RUSTDOCFLAGS="-D warnings" $(CARGO) doc --release --locked --workspace --no-deps
	$(CARGO) fmt --check $(KRABKA)
	$(CARGO) metadata --locked --manifest-path tests/fuzz/Cargo.toml --format-version 1 >/dev/null
	scripts/no-std-check
	shellcheck $(call new_scripts,bash)
	"$$(scripts/tool ruff)" check --no-cache --extend-select B,I,UP $(call new_scripts,python)
	"$$(scripts/tool ruff)" format --no-cache --check $(call new_scripts,python)
	"$$(scripts/tool mypy)" --strict --scripts-are-modules --cache-dir $(TARGET)/mypy $(call new_scripts,python)
	"$$(scripts/tool cargo-deny)" --workspace --locked check licenses bans sources
	@echo "lint: advisories were NOT checked: 'make advisories' does that, with a current database"

# Needs the network: an old database would miss the advisories that matter.
advisories:
	"$$(scripts/tool cargo-deny)" --workspace --locked check advisories

check-compatible: build
	scripts/check-consumers
	scripts/check-semver $(RELEASED)

FUZZ := runs
SECONDS := 600
fuzz:
	scripts/fuzz $(FUZZ) $(SECONDS)

wasm-target:
	@scripts/wasm-target

clean:
	$(CARGO) clean
