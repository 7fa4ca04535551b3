#!/bin/sh
# Install, restore or upgrade a council's server from this source: sh server.sh install DOMAIN | restore | upgrade.
# See docs/admin/server.md (中文：docs/admin/server.zh-CN.md). The logic is in micro_projects/ops/hosting/.
set -eu

fail() {
    printf '%s\n%s\n' "$1" "$2" >&2
    exit 1
}

[ "$(id -u)" = 0 ] || fail "请以 root 身份运行：在命令前加上 sudo。" "Run this as root: put sudo before the command."
if ! grep -qx ID=debian /etc/os-release || ! grep -qxE 'VERSION_ID="(12|13)"' /etc/os-release; then
    fail "需要 Debian 12 或 13。请在云服务商的控制台重装系统。" \
        "This needs Debian 12 or 13. Reinstall the system in your provider's console."
fi
if ! /usr/bin/python3 -c 'import sqlite3' 2>/dev/null; then
    # A new cloud server is often still running its own first update.
    for _ in $(seq 60); do
        LC_ALL=C apt-get -qq update 2>&1 </dev/null | grep 'Could not get lock' || break
        sleep 10
    done
    DEBIAN_FRONTEND=noninteractive apt-get -qq -oDPkg::Lock::Timeout=600 install python3 </dev/null ||
        fail "未能安装 Python。请检查网络后重新运行。" "Python could not be installed. Check the network and run this again."
fi
cd -- "$(dirname -- "$0")/.."
exec /usr/bin/python3 -B -X utf8 -m micro_projects.ops.hosting "$@"
