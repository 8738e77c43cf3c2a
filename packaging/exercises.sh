#!/usr/bin/env bash
# The runs with which a check tries a packaged program. A check sources this file, and then runs at the
# top of the repository, with the scratch folder $work.

cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit
# The program in an image runs as another user, who has to be able to read the extracted files.
umask 022
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/wasm"

say() { printf '%s: %s\n' "${0##*/}" "$*" >&2; }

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

# expect CODE COMMAND…: runs a command that has to end with this exit code.
expect() {
    local wanted=$1 code=0
    shift
    "$@" >"$work/log" 2>&1 || code=$?
    ((code == wanted)) && return
    cat "$work/log" >&2
    die "exit code $code instead of $wanted: $*"
}

# format_node DIRECTORY PROGRAM…: formats a node in DIRECTORY. The first run fails, and the second run
# finishes its job. Then there is a refused run, and a run with --ignore-formatted.
# DIRECTORY is the path that the program sees.
format_node() {
    local node=$1/node
    shift
    expect 0 "$@" --version
    local format=("$@" --log-dir "$node" --node-id 1 --standalone --controller-listener localhost:9093)
    KRABKA_FORMAT_FAIL_AFTER=bootstrap.json expect 4 "${format[@]}"
    expect 0 "${format[@]}"
    expect 3 "${format[@]}"
    expect 0 "${format[@]}" --ignore-formatted
}

# exercise DIRECTORY PROGRAM…: formats a node, and verifies it.
exercise() {
    format_node "$@"
    expect 0 "${@:2}" dump --verify "$1/node"
}

# in_both_forms FOLDER DIRECTORY PROGRAM…: exercises the program without and with --sandbox. FOLDER
# is the same directory, by the path that this script sees.
in_both_forms() {
    exercise "${@:2}"
    rm -r "$1/node"
    exercise "${@:2}" --sandbox
    rm -r "$1/node"
}

# stand_in FOLDER DIRECTORY PROGRAM…: formats a node with kafka-storage. FOLDER is DIRECTORY, by the
# path that this script sees.
stand_in() {
    printf '%s\n' process.roles=broker node.id=1 controller.listener.names=CONTROLLER \
        controller.quorum.bootstrap.servers=localhost:9093 "log.dirs=$2/node" >"$1/server.properties"
    expect 1 "${@:3}" info -c "$2/server.properties"
    expect 0 "${@:3}" format -t my-cluster -r 4.1 -c "$2/server.properties"
    expect 0 "${@:3}" info -c "$2/server.properties"
    rm -r "$1/node" "$1/server.properties"
}

# under_node [OPTION…] MODULE ARGUMENT…: runs a WASI module, which sees $work/wasm as /data.
under_node() {
    node --no-turbo-fast-api-calls tests/runners/node_run.mjs --env "KRABKA_FORMAT_FAIL_AFTER=${KRABKA_FORMAT_FAIL_AFTER-}" \
        --dir "$work/wasm::/data" "$@"
}
