#!/bin/sh
# Install or upgrade from this offline bundle: [PYTHON=…] sh install.sh [FOLDER]. See docs/admin/offline.md.
set -eu
bundle=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
target=${1:-/opt/micro-projects}

fail() {
    echo "$1 Nothing was installed." >&2
    exit 1
}

(cd "$bundle" && sha256sum --check --quiet SHA256SUMS) || fail "The bundle is damaged; copy it again."
for wheel in "$bundle"/wheels/*.whl; do
    grep -qF "  wheels/${wheel##*/}" "$bundle/SHA256SUMS" ||
        fail "${wheel##*/} is not part of the bundle; unpack it into an empty folder."
done

read -r architecture version <"$bundle/PLATFORM"
[ "$(uname -m)" = "$architecture" ] ||
    fail "This bundle is for $architecture; make one with: make offline-bundle ARCH=$(uname -m)."

is_usable() {
    [ "$("$1" -c 'import ensurepip, sys; print("%d.%d" % sys.version_info[:2])' 2>/dev/null)" = "$version" ]
}
python=${PYTHON:-$(command -v "python$version" || echo python3)}
is_usable "$python" || fail "This bundle needs Python $version with venv; install it, or give its path in PYTHON."
[ ! -e "$target/bin/python" ] || is_usable "$target/bin/python" ||
    fail "$target was made with another Python than $version; move it away first."

umask 022 # hardened servers default to 027, and the service runs under another account
"$python" -m venv "$target"
PIP_CONFIG_FILE=/dev/null "$target/bin/python" -m pip --isolated install --quiet --no-index \
    --disable-pip-version-check --force-reinstall "$bundle"/wheels/*.whl
echo "Installed $("$target/bin/micro-projects" --version) in $target."
