#!/usr/bin/env bash
# The steps that the parts of a release share. A part sources this file, and then runs at the top of
# the repository. Its arguments are the architectures, by default that of this machine.
#
# The same commit gives the same files on the same system. On another system, the binaries may
# differ, because they contain its C library. The files contain no path of this machine, and all
# their time stamps are the time of the commit.
#
# packaging/rehearse sets KRABKA_FORMAT_REHEARSAL to its folder. Then the programs come from there
# instead of from cargo, and the files go there instead of into dist/.

# shellcheck disable=SC2034 # The parts use the variables.
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit
umask 022
export LC_ALL=C

# The name of each architecture in Debian and OCI.
declare -rA short=([x86_64]=amd64 [aarch64]=arm64)
architectures=("$@")
(($#)) || architectures=("$(uname -m)")

version=$(sed -n 's/^version = "\(.*\)"/\1/p' Cargo.toml | head -n 1)
readonly name=krabka-format-$version
readonly rehearsal=${KRABKA_FORMAT_REHEARSAL-}
if [[ $rehearsal ]]; then
    # The debug programs are large, and at the usual levels their compression would take most of the time.
    readonly out=$rehearsal/files work=$rehearsal/work gzip_level=1 xz_level=0
else
    readonly out=dist work=target/dist gzip_level=9 xz_level=6
fi
readonly manual=$work/manual papers=$work/papers licences=$work/licences
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct)}
export SOURCE_DATE_EPOCH
mkdir -p "$out"

say() { printf 'dist: %s\n' "$*" >&2; }

die() {
    say "FAILED: $*"
    exit 1
}

require() {
    local tool
    for tool in "$@"; do
        command -v "$tool" >/dev/null || die "$tool is not installed"
    done
}

# report NEXT_COMMAND FILE…: ends a part.
report() {
    printf '\nBuilt:\n'
    printf '    %s\n' "${@:2}"
    printf 'Next:\n    %s\n' "$1"
}

# binary ARCHITECTURE [NAME]
binary() {
    local folder=target/dist/$1-unknown-linux-gnu/dist
    [[ ! $rehearsal ]] || folder=$rehearsal/programs
    echo "$folder/${2:-krabka-format}"
}

# encoded FLAG…: prints the flags for CARGO_ENCODED_RUSTFLAGS, which allows blanks in paths.
encoded() {
    local IFS=$'\x1f'
    printf '%s' "$*"
}

# A binary must not depend on which others are built. So each has a call of its own, and all have the
# feature with which the guest is compiled for another architecture.
build_binaries() {
    local architecture cargo_home=${CARGO_HOME:-$HOME/.cargo}
    for architecture in "${architectures[@]}"; do
        [[ -v short[$architecture] ]] || die "the architecture $architecture is not one of: ${!short[*]}"
        require "$architecture-linux-gnu-gcc"
    done
    say "building the static binaries"
    scripts/rust-target wasm32-wasip1
    for architecture in "${architectures[@]}"; do
        scripts/rust-target "$architecture-unknown-linux-gnu"
        [[ ! $rehearsal ]] || continue
        # A container may have no /dev, so random bytes have to come from the system call getrandom.
        CARGO_TARGET_AARCH64_UNKNOWN_LINUX_GNU_LINKER=aarch64-linux-gnu-gcc \
            CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_LINKER=x86_64-linux-gnu-gcc \
            CARGO_ENCODED_RUSTFLAGS=$(encoded -Ctarget-feature=+crt-static \
                '--cfg=getrandom_backend="linux_getrandom"' \
                "--remap-path-prefix=$PWD=/krabka-format" "--remap-path-prefix=$cargo_home=/cargo") \
            cargo build --profile dist --locked --target "$architecture-unknown-linux-gnu" \
            --features krabka-format-sandbox/all-arch --target-dir target/dist
        if readelf -l "$(binary "$architecture")" | grep -q INTERP; then
            die "the binary for $architecture is not static"
        fi
    done
}

collect_manual() {
    rm -rf "$manual"
    packaging/copy-manual "$manual"
    packaging/check-links "$manual"
}

collect_licences() {
    rm -rf "$licences"
    mkdir -p "$licences"
    cp LICENSE "$licences"
    packaging/packages licences >"$licences/THIRD-PARTY-LICENSES.txt"
}

# Writes the man pages and the completions.
write_papers() {
    local writer=(cargo run --quiet --locked --no-default-features --example papers --target-dir target/dist --)
    [[ ! $rehearsal ]] || writer=("$rehearsal/programs/papers")
    rm -rf "$papers"
    "${writer[@]}" "$papers"
    cat >>"$papers/krabka-format.1" <<'MAN'
.SH FILES
Paths that begin with docs/ refer to the manual, whose index is docs/README.md.
They are relative to /usr/share/doc/krabka\-format, or to the unpacked archive.
MAN
}

# pack FOLDER ENTRY: prints an archive of ENTRY in FOLDER. The same files give the same bytes, with
# any umask.
pack() {
    tar --sort=name --mode=u=rwX,go=rX,ug-s --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner -C "$1" -cf - "$2"
}

# stand_in ARCHITECTURE FOLDER: installs kafka-storage under both of its names. No PATH has the
# folder, so the program shadows Kafka's own only where a user links it.
stand_in() {
    install -D -m 755 "$(binary "$1" kafka-storage)" "$2/kafka-storage"
    ln -s kafka-storage "$2/kafka-storage.sh"
}

# image SUFFIX PATH_IN_IMAGE PLATFORM=PROGRAM… [OPTION…]: writes the image krabka-formatSUFFIX:VERSION.
image() {
    rm -rf "$work/image"
    packaging/oci-image "$work/image" "$licences" "krabka-format$1:$version" "${@:2}" --gzip-level "$gzip_level"
    pack "$work/image" . >"$out/$name$1-image.tar"
}
