#!/bin/sh
# Build the Dockerfile without a container engine, and check that the image serves the demo.
# Run as root on Debian, with buildah and debootstrap: sh scripts/check_image.sh [ROOTFS]
# ROOTFS is a Debian 12 tree to use as the base image; by default a new one is made.
# It gets a copy of python3.15, which must have a folder of its own.
set -eu
root=$(CDPATH='' cd -- "$(dirname -- "$0")/.." && pwd)
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
chmod 755 "$scratch"
export BUILDAH_ISOLATION=chroot STORAGE_DRIVER=vfs
export BUILDAH_FORMAT=docker # the OCI format has no health check

buildah() {
    command buildah --root "$scratch/images" --runroot "$scratch/run" "$@"
}

rootfs=${1:-$scratch/rootfs}
[ -d "$rootfs" ] || debootstrap --variant=minbase bookworm "$rootfs"
base=$(buildah from scratch)
buildah add --quiet "$base" "$rootfs" /
buildah add --quiet "$base" "$(python3.15 -c 'import os, sys; print(os.path.realpath(sys.base_prefix))')" /usr/local
if [ -n "${PIP_CERT:-}" ]; then # trust the certificates that this host's pip trusts
    buildah add --quiet "$base" "$PIP_CERT" /etc/pip-certificates.pem
    buildah config --env PIP_CERT=/etc/pip-certificates.pem "$base"
fi
buildah commit --quiet --rm "$base" localhost/base

buildah build --pull-never --build-arg BASE_IMAGE=localhost/base --tag localhost/micro-projects "$root"
container=$(buildah from --pull-never localhost/micro-projects)
health_check=$(buildah inspect --format '{{index .Docker.Config.Healthcheck.Test 1}}' "$container")
start=$(buildah inspect --format '{{range .Docker.Config.Cmd}}{{.}} {{end}}' "$container")

# shellcheck disable=SC2016 # expanded in the container
buildah run "$container" -- sh -ec '[ "$(id -u)" != 0 ]; [ ! -w /opt/micro-projects ]; id; pg_dump --version'
# shellcheck disable=SC2086 # $start is several words
buildah run "$container" -- python3 - --health-check "$health_check" $start <"$root/scripts/check_demo.py"
