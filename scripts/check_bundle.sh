#!/bin/sh
# Install an offline bundle with no package index, and check that it serves the demo: sh scripts/check_bundle.sh FILE
set -eu
scripts=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

tar -xf "${1:?give the file that make offline-bundle wrote}" -C "$scratch"
cd "$scratch"
unset PYTHONPATH
sh micro-projects-*/install.sh "$scratch/venv"
MICRO_PROJECTS_HOME=$scratch/data venv/bin/python "$scripts/check_demo.py" venv/bin/micro-projects serve
