#!/bin/sh
# Install the Python that this source needs, which Debian lacks, and print its path. Run by server.sh, as root.
# The locked uv knows the download's hash, so a release always gets the same build, also from a mirror.
set -eu
cd -- "$(dirname -- "$0")/.."
umask 022 # the service runs under another account

folder=/opt/micro-projects-pythons/$(cat .python-version requirements/installer.txt | sha256sum | cut -c1-8)

install_venv() {
    # A new cloud server is often still running its own first update.
    for _ in $(seq 60); do
        LC_ALL=C apt-get -qq update 2>&1 | grep 'Could not get lock' || break
        sleep 10
    done
    DEBIAN_FRONTEND=noninteractive apt-get -qq -oDPkg::Lock::Timeout=600 install ca-certificates python3-venv
}

install_python() {
    /usr/bin/python3 -m venv --clear "$folder/uv"
    # The hashes make a mirror without HTTPS safe.
    mirror=$("$folder/uv/bin/pip" config list | sed -nE "s#.*\.index-url='http://([^/:']+).*#\1#p" | head -n 1)
    "$folder/uv/bin/pip" install --quiet --require-hashes --only-binary=:all: ${mirror:+"--trusted-host=$mirror"} \
        --requirement=requirements/installer.txt
    "$folder/uv/bin/uv" python install --no-bin --no-cache --compile-bytecode --install-dir="$folder"
    rm -r "$folder/uv"
    sync --file-system "$folder"
    ln -s "$folder"/cpython-*.*.*-linux-*/bin/python3 "$folder/python"
}

if [ ! -x "$folder/python" ]; then
    {
        printf '\n%s\n%s\n' "正在安装 Python……" "Installing Python…"
        /usr/bin/python3 -c 'import ensurepip' 2>/dev/null || install_venv
        install_python
    } </dev/null >&2
fi
readlink "$folder/python"
