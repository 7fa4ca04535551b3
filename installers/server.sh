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
cd -- "$(dirname -- "$0")/.."
python=$(sh installers/python.sh) ||
    fail "未能安装 Python，原因见上。请检查网络，或按 docs/admin/server.zh-CN.md 设置镜像地址，然后重新运行同一条命令。" \
        "Python could not be installed, as shown above. Check the network, or set up a mirror (docs/admin/server.md). Then run the same command again."
exec "$python" -B -X utf8 -m micro_projects.ops.hosting "$@"
