#!/bin/sh
# Compile requirements/*.in into hash-locked requirements/*.txt, for all platforms and without index URLs.
# By default, existing pins change only as the .in files require; `--upgrade` updates everything.
set -eu
cd "$(dirname "$0")/../requirements"
lock() {
    ../.venv/bin/uv pip compile --quiet --universal --python-version 3.15 --generate-hashes \
        --no-emit-index-url --no-header --no-annotate --no-strip-extras "$@"
}
# dev.txt comes first: it has the SMS extras, which must fit what run.txt locks.
lock dev.in --overrides overrides.in -o dev.txt "$@"
lock run.in -c dev.txt -o run.txt "$@"
lock test.in -c dev.txt -o test.txt "$@"
lock docs.in -c dev.txt -o docs.txt "$@"
lock installer.in -c dev.txt -o installer.txt "$@"
lock build.in -c dev.txt -o build.txt "$@"
