#!/bin/sh
# Install the programs that `make test-integration` needs: Chromium and a Chinese font, PostgreSQL with PgBouncer
# and libfaketime, nginx, venv, SeaweedFS (S3-compatible storage), systemd-analyze, ShellCheck and restic.
# The part `webkit` is only for the release check.
# Installs as root on Debian. Elsewhere it lists what is missing, and the tests that need it are skipped.
#   scripts/system_packages.sh browser postgres nginx venv storage systemd server
set -u

wanted=""
for part in "$@"; do
    case "$part" in
        browser)
            if grep -q "^ID=debian" /etc/os-release 2>/dev/null; then
                # Also beside full Chromium, which needs twice the CPU.
                command -v chromium-headless-shell >/dev/null 2>&1 || wanted="$wanted chromium-headless-shell"
            else
                command -v chromium >/dev/null 2>&1 || command -v chromium-browser >/dev/null 2>&1 ||
                    command -v google-chrome >/dev/null 2>&1 ||
                    [ -x "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome" ] ||
                    wanted="$wanted chromium"
            fi
            # Without a Chinese font every character is an empty box.
            if [ "$(uname)" = Linux ] && ! { command -v fc-list >/dev/null 2>&1 && fc-list :lang=zh | grep -q .; }; then
                wanted="$wanted fonts-noto-cjk"
            fi
            ;;
        webkit)
            command -v WebKitWebDriver >/dev/null 2>&1 || wanted="$wanted webkit2gtk-driver"
            command -v xvfb-run >/dev/null 2>&1 || wanted="$wanted xvfb"
            command -v xauth >/dev/null 2>&1 || wanted="$wanted xauth"
            ;;
        postgres)
            ls /usr/lib/postgresql/*/bin/initdb >/dev/null 2>&1 || command -v initdb >/dev/null 2>&1 ||
                wanted="$wanted postgresql"
            [ -x /usr/sbin/pgbouncer ] || command -v pgbouncer >/dev/null 2>&1 || wanted="$wanted pgbouncer"
            ls /usr/lib/*/faketime/libfaketime.so.1 >/dev/null 2>&1 || wanted="$wanted libfaketime"
            ;;
        nginx)
            command -v nginx >/dev/null 2>&1 || [ -x /usr/sbin/nginx ] || wanted="$wanted nginx-light"
            # The tests put each upstream server in its own network namespace.
            [ "$(uname)" != Linux ] || command -v ip >/dev/null 2>&1 || wanted="$wanted iproute2"
            ;;
        venv)
            python3 -c 'import ensurepip, venv' >/dev/null 2>&1 || wanted="$wanted python3-venv"
            ;;
        systemd)
            command -v systemd-analyze >/dev/null 2>&1 || wanted="$wanted systemd"
            ;;
        server)
            for program in shellcheck restic; do
                command -v $program >/dev/null 2>&1 || wanted="$wanted $program"
            done
            ;;
        storage)
            # Not in Debian.
            if command -v weed >/dev/null 2>&1; then
                continue
            elif [ "$(id -u)" = 0 ] && command -v micromamba >/dev/null 2>&1 &&
                micromamba create -y -q -p /usr/local/lib/seaweedfs -c conda-forge seaweedfs >/dev/null 2>&1 </dev/null; then
                ln -sf /usr/local/lib/seaweedfs/bin/weed /usr/local/bin/weed
                echo "Installed SeaweedFS for the tests."
            else
                echo "Missing here: SeaweedFS (conda-forge: seaweedfs). Tests that need it will be skipped."
            fi
            ;;
        *)
            echo "$0: unknown part $part" >&2
            exit 2
            ;;
    esac
done

[ -n "$wanted" ] || exit 0
if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null 2>&1; then
    echo "Missing here, and not ours to install:$wanted. Tests that need them will be skipped."
    exit 0
fi

echo "Installing Debian packages for the tests:$wanted …"
case "$wanted" in
    *postgresql*)
        # The tests start their own servers, so the package need not create a cluster.
        mkdir -p /etc/postgresql-common
        [ -e /etc/postgresql-common/createcluster.conf ] ||
            echo "create_main_cluster = false" >/etc/postgresql-common/createcluster.conf
        ;;
esac
if [ ! -e /usr/sbin/policy-rc.d ]; then
    trap 'rm -f /usr/sbin/policy-rc.d' EXIT
    printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
    chmod +x /usr/sbin/policy-rc.d
fi
export DEBIAN_FRONTEND=noninteractive
log=$(mktemp)
# shellcheck disable=SC2086
if { apt-get -q update && apt-get -q install -y --no-install-recommends $wanted; } >"$log" 2>&1 </dev/null; then
    echo "Installed."
else
    tail -n 5 "$log"
    echo "Could not install$wanted. Tests that need them will be skipped."
fi
rm -f "$log"
