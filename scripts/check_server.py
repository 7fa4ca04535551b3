"""Release check: install, back up, damage, lose, restore and upgrade a server (docs/development/releasing.md).

It needs root, debootstrap, systemd-container, pebble, dpkg-dev and iproute2, and SeaweedFS.
"""

from __future__ import annotations

import argparse
import os
import re
import shutil
import signal
import sys
from pathlib import Path

import throwaway_debian as debian
from server_story import play_story


def wait_for_person(network: debian.Network) -> None:
    """Leave the server running, with scripts to reach and to wipe it, until the check is interrupted."""
    signals = {signal.SIGUSR1, signal.SIGTERM, signal.SIGINT}
    folder = network.folder
    network.write_script("visit", f'exec nsenter --net --mount --wd="$PWD" -t {os.getpid()} "$@"')
    network.write_script(
        "wipe",
        f"rm {folder}/enter && kill -USR1 {os.getpid()} && until [ -x {folder}/enter ]; do sleep 1; done",
    )
    network.write_script("stop", f"kill {os.getpid()}")
    print(
        f"A fresh server is running. Its domain is {debian.DOMAIN}, and both releases are in root's home folder.\n"
        f"  {folder}/enter [-c COMMAND]   a root shell, in place of scp and ssh\n"
        f"  {folder}/visit PROGRAM…   run a browser on its network; the site's authority is {network.authority}\n"
        f"  {folder}/wipe   replace the server by a fresh one; the storage stays\n"
        f"  {folder}/stop   end everything\n"
        f"S3 address, account and password: {debian.S3}\nSFTP: {debian.SFTP}",
        flush=True,
    )
    while True:
        signal.pthread_sigmask(signal.SIG_BLOCK, signals)
        received = signal.sigwait(signals)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, signals)  # child processes would inherit the mask
        if received != signal.SIGUSR1:
            return
        network.replace_server()


def find_previous_release() -> str:
    """Return the last commit on the compatibility page, where the release in the making has none yet."""
    page = (debian.ROOT / "docs/reference/compatibility.md").read_text(encoding="utf-8")
    return str(re.findall(r"(?m)^\| [\d.]+ \| `([0-9a-f]+)` \|", page)[-1])


def main() -> None:
    """Download what is missing, then run again in private namespaces."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--suite", choices=debian.PYTHONS, default="bookworm")
    parser.add_argument("--folder", type=Path, default=debian.ROOT / ".cache/server-check")
    parser.add_argument("--previous", default=find_previous_release(), help="the commit to upgrade from")
    parser.add_argument(
        "--by-hand", action="store_true", help="only boot a fresh server, for a person to try"
    )
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    asked = parser.parse_args()
    cache = asked.folder.resolve() / asked.suite
    if not asked.isolated:
        if os.geteuid() or not all(map(shutil.which, debian.PROGRAMS)):
            sys.exit(f"This needs root and these programs: {' '.join(debian.PROGRAMS)}")
        cache.mkdir(parents=True, exist_ok=True)
        debian.download_system(cache, asked.suite, asked.previous)
        sys.exit(debian.run_isolated([sys.executable, *sys.argv, "--isolated"]))
    if debian.run("ip", "-oneline", "link", "show", "up"):
        sys.exit("--isolated is only for the check's own, empty network namespace.")
    folder = cache / ("by-hand" if asked.by_hand else "run")
    with debian.start_network(cache, folder, asked.previous) as network:
        (wait_for_person if asked.by_hand else play_story)(network)


if __name__ == "__main__":
    main()
