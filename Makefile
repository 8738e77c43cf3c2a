# Builds, tests and packages krabka-format. docs/internals/development.md says what each target needs.

.PHONY: help run unit suite test lint build
.PHONY: test-tools test-remaining test-binaries test-programs test-kafka test-krabka test-nodes test-platforms test-volumes advisories
.PHONY: test-power-cuts rehearsal-programs test-packages
.PHONY: init-container npm image deb wheel
.PHONY: dist check-dist check-release wasm bench size fuzz mutants reference

CARGO ?= cargo
# The latest release.
RELEASED := fd37b789
TARGET := $(or $(CARGO_TARGET_DIR),target)
# Another choice of packages would give the dependencies other features, and compile them again.
SHARED := --locked --workspace
# `make test TEST_PROFILE=release` tests the programs of `make build`.
TEST_PROFILE ?= test
TESTED := --profile $(TEST_PROFILE) $(SHARED)
PROGRAMS := --bin krabka-format --bin kafka-storage
WASM_TARGET := scripts/rust-target wasm32-wasip1
WITH_TOOLS := PATH="$(CURDIR)/target/runtimes/bin:$$PATH"
# Runs tests with the programs of `make test-tools`, and prints their summary.
SUMMARIZE := $(WITH_TOOLS) scripts/summarize-tests
# docs/internals/testing.md describes the three tiers of tests.
SKIPPED := $(if $(SLOW),,--skip slow_) $(if $(filter all,$(SLOW)),,--skip exhaustive_)
# The tests that the last `make test` could not run.
REMAINING := $(TARGET)/remaining-tests.tsv

define HELP
Every day:
  make run                build what is missing, and format a node under $(TARGET)/, or run ARGS='…'
  make unit TEST=…        run the core's unit tests with this in their name, or those of one CRATE=…
  make suite SUITE=…      run one suite natively, without building the guest, or only its TEST=…
  make test               run the suites that need no JVM; SLOW=yes adds their long tables
  make test-remaining     as root, run the tests that `make test` could not run
  make lint               check formatting, lints, docs and licences
  make build              build the optimised programs into $(TARGET)/release

Against the real thing:
  make test-kafka         run the comparisons with Apache Kafka that every change needs; needs a JDK and Maven
  make test-nodes         run the tests that CI leaves out, most with real nodes, or one SUITE=…
  make test-platforms     run deploy/ under systemd, Kubernetes and Compose, in qemu; needs root
  make test-volumes       format NFS, SMB and 9p volumes beside Kafka's tool, in qemu, or one VOLUME=…; needs root
  make test-power-cuts    cut the power under each form, on ext4, XFS and Btrfs, or one WORKLOAD=…; needs root
  make test-krabka        read the written records with krabka's own crates
  make test-packages      pack the debug programs as `make dist` does, and try each package; needs root

One user's files, into dist/:
  make init-container     the .wasm that only formats, its component and its image
  make npm                the .wasm with all commands, and its npm package
  make image, deb, wheel  the static binaries in that package, for this machine or one ARCHITECTURE=…

For a release:
  make dist               build its files into dist/, or those for one ARCHITECTURE=…
  make check-dist         unpack and run those files; needs root
  make check-release      run the other checks that only a release needs, or one PART=…; needs root
  make advisories         fetch the RustSec database, and check the dependencies

Now and then:
  make test-tools         fetch the external programs that the tests need into target/runtimes
  make test-programs      build the programs that `cargo test` runs
  make reference          regenerate the pages of flags, codes and warnings, and the list of rules
  make bench              measure times and memory, also of Apache Kafka, or one SUITE=…
  make size               list what the .wasm and the binary consist of
  make wasm               copy the guest that the binary embeds to $(TARGET)/krabka-format.wasm
  make fuzz FUZZ=…        run this target of tests/fuzz with random bytes, for SECONDS=…
  make mutants MODULE=…   disable each condition of a core module, or of a SAMPLE=…, and list those that no test notices
endef

help:
	@: $(info $(HELP))

# The build is a separate step, which shows its progress. Then only the program prints.
# Most of the time of a build goes into the sandbox, so it is left out unless ARGS needs it. The two
# excluded packages would bring it in. The program has a folder of its own, since the tests need
# the whole one, but they share the libraries.
WITHOUT_SANDBOX := --no-default-features --exclude krabka-format-consumer --exclude krabka-format-kafka-tests
ifeq ($(filter --sandbox%,$(ARGS)),)
RUN_FEATURES := $(WITHOUT_SANDBOX)
endif
EXAMPLE_ARGS := --kafka-version 4.3.1 --ignore-formatted --log-dir $(TARGET)/node-1 --node-id 1 \
	--standalone --controller-listener localhost:9093
run:
	@$(if $(RUN_FEATURES),,$(WASM_TARGET))
	@CARGO_BUILD_BUILD_DIR='$(abspath $(TARGET))' \
		$(CARGO) build $(SHARED) $(RUN_FEATURES) --bin krabka-format --target-dir $(TARGET)/run
	$(if $(ARGS),@)$(TARGET)/run/debug/krabka-format $(or $(ARGS),$(EXAMPLE_ARGS))

CRATE := formatter config disks check
unit:
	$(CARGO) test --locked --profile unit $(addprefix -p krabka-format-,$(CRATE)) --lib -- $(TEST)

# After an edit, the guest would take longer to build than all the rest. This shares the libraries of
# `make run`, and compiles the project's own crates incrementally.
SUITE_BUILD := $(SHARED) $(WITHOUT_SANDBOX) --target-dir $(TARGET)/suite
suite: export CARGO_BUILD_BUILD_DIR = $(abspath $(TARGET))
suite: export CARGO_INCREMENTAL = 1
suite: export KRABKA_FORMAT_SKIP_GUEST = 1
suite: test-tools
	@test -n '$(SUITE)' || { echo 'Name a suite, as in: make suite SUITE=format TEST=dry_run' >&2; exit 2; }
	$(CARGO) build $(SUITE_BUILD) $(PROGRAMS)
	KRABKA_FORMAT_FORMS=native KRABKA_FORMAT_BIN='$(abspath $(TARGET))/suite/debug/krabka-format' \
		$(SUMMARIZE) $(CARGO) test $(SUITE_BUILD) --no-fail-fast --test '$(SUITE)' -- $(SKIPPED) $(TEST)

build:
	@$(WASM_TARGET)
	@$(CARGO) build --release $(SHARED) $(PROGRAMS)

wasm: build
	cp $(TARGET)/guest/wasm32-wasip1/wasm/krabka-format-guest.wasm $(TARGET)/krabka-format.wasm

test-binaries:
	@$(WASM_TARGET)
	$(CARGO) build $(TESTED) $(PROGRAMS)

# Only a slow test runs this module.
test-programs: test-binaries
	$(CARGO) build --locked -p krabka-format-wasi-conformance --target wasm32-wasip1

# Outside CI, a program that cannot be fetched only keeps its own tests from running.
test-tools:
	@command -v python3 >/dev/null || { echo 'The tests need Python 3: install python3.' >&2; exit 1; }
	@scripts/test-tools || test -z "$$CI"

test: test-tools $(if $(SLOW),test-programs,test-binaries)
	KRABKA_FORMAT_REMAINING="$(REMAINING)" \
		$(SUMMARIZE) $(CARGO) test $(TESTED) --no-fail-fast --exclude krabka-format-kafka-tests -- $(SKIPPED)

test-remaining:
	$(WITH_TOOLS) scripts/run-remaining-tests "$(REMAINING)"

test-kafka: test-tools test-binaries
	scripts/kafka
	TEST_PROFILE=$(TEST_PROFILE) $(SUMMARIZE) tests/kafka/every-change

test-nodes: test-tools test-programs
	TEST_PROFILE=$(TEST_PROFILE) $(WITH_TOOLS) tests/kafka/nodes $(SUITE)

# Takes the files in dist/. PLATFORM and SCENARIO choose a part: see docs/internals/testing.md.
test-platforms:
	tests/platforms/run

test-volumes: test-programs
	tests/volumes/run $(TARGET)/$(if $(filter release,$(TEST_PROFILE)),release,debug)/krabka-format

# Takes the debug programs. WORKLOAD, FILE_SYSTEM and SEED choose a part: see docs/internals/testing.md.
test-power-cuts: test-tools
	$(MAKE) test-programs TEST_PROFILE=test
	@scripts/rust-target wasm32-wasip2
	$(CARGO) build --locked -p krabka-format-command --target wasm32-wasip2
	tests/power_cuts/run "$(TARGET)"

# tests/krabka is a workspace of its own.
# clippy compiles the tests, since a run of its own would go through all dependencies again.
test-krabka:
	RUSTC_WORKSPACE_WRAPPER=clippy-driver $(CARGO) test --manifest-path tests/krabka/Cargo.toml \
		--locked --target-dir $(TARGET)/krabka

# The rehearsal gets copies, since another run of cargo may replace the originals. It packs them faster
# without their symbols.
REHEARSAL := $(TARGET)/rehearsal
rehearsal-programs:
	@$(WASM_TARGET)
	@scripts/rust-target wasm32-wasip2
	$(CARGO) build --profile test $(SHARED) $(PROGRAMS)
	$(CARGO) build --profile test $(SHARED) --example papers
	install -D --strip -t $(REHEARSAL)/programs $(addprefix $(TARGET)/debug/,krabka-format kafka-storage examples/papers)
	cp $(TARGET)/guest/wasm32-wasip1/wasm-dev/krabka-format-guest.wasm $(REHEARSAL)/programs
	echo 'fn main() {}' | rustc - --target wasm32-wasip2 -C strip=symbols -o $(REHEARSAL)/programs/empty-component.wasm

test-packages: rehearsal-programs
	packaging/rehearse $(REHEARSAL)

lint:
	scripts/lint

# Needs the network: an old database would miss the advisories that matter.
advisories:
	scripts/check-advisories

# docs/internals/releasing.md lists the files.
init-container npm image deb wheel:
	@packaging/parts/$@ $(ARCHITECTURE)

dist:
	packaging/dist $(ARCHITECTURE)

check-dist:
	packaging/check-dist

check-release:
	packaging/check-release $(PART)

reference:
	@$(WASM_TARGET)
	$(CARGO) build --profile test $(SHARED) --bin kafka-storage --example flags --example troubleshooting --example rules --example warnings
	KRABKA_FORMAT_BIN=$(abspath $(TARGET))/debug/krabka-format $(TARGET)/debug/examples/flags > docs/reference/flags.md
	$(TARGET)/debug/examples/troubleshooting > docs/reference/codes.md
	$(TARGET)/debug/examples/rules > tests/data/rule-names.md
	$(TARGET)/debug/examples/warnings > docs/reference/warnings.md

bench: build
	tests/bench/run $(TARGET)/release/krabka-format $(SUITE)

# Builds the binary with the profile of `make build`, and the .wasm with the profile of `make dist`.
# Both keep the names of their functions.
SIZED := $(TARGET)/size
size: build
	RUSTFLAGS='--cfg=sha2_backend_soft="compact"' $(CARGO) rustc --locked --target-dir $(SIZED) \
		-p krabka-format-cli --bin krabka-format-guest --target wasm32-wasip1 --profile small -- -C strip=debuginfo
	$(CARGO) rustc --release --locked -p krabka-format --bin krabka-format -- -C strip=debuginfo
	packaging/size $(SIZED)/wasm32-wasip1/small/krabka-format-guest.wasm $(TARGET)/release/krabka-format

FUZZ := runs
SECONDS := 600
fuzz:
	tests/fuzz/run $(FUZZ) $(SECONDS)

MODULE := core/format
mutants: test-tools
	tests/mutants/find-survivors $(MODULE) $(if $(SAMPLE),--sample $(SAMPLE)) $(if $(SEED),--seed $(SEED)) $(if $(SLOW),--slow) $(ARGS)
