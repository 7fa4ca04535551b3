"""An isolated test network of hosts in network namespaces, joined by a bridge.

The test's thread and its children are the front host. Needs root on Linux.
"""

from __future__ import annotations

import ctypes
import os
import shutil
import socket
import subprocess
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from functools import cache

FRONT = "10.0.0.3"
OWN: set[str] = set()
"""Addresses that tests may reach at this moment, beside the loopback."""
_NEW_NETWORK = 0x40000000


@cache
def can_create_namespaces() -> bool:
    """Return whether this user can create network namespaces here."""
    asked = ["unshare", "--net", "ip", "link", "add", "lan", "type", "bridge"]
    there = all(map(shutil.which, ("ip", "unshare")))
    return there and subprocess.run(asked, capture_output=True, check=False).returncode == 0


class Network:
    """An isolated network whose hosts are removed when it closes."""

    def __init__(self, until_the_end: ExitStack, outside: ThreadPoolExecutor) -> None:
        self._end, self._outside = until_the_end, outside

    def machine(self, address: str) -> tuple[str, ...]:
        """Create a host at `address` and return the command prefix that runs a process on it."""
        name, wire = f"micro-projects-{os.getpid()}-{address}", f"to{address.rpartition('.')[2]}"
        _ip(f"netns add {name}")
        self._end.callback(_ip, f"netns delete {name}")
        _ip(f"link add {wire} type veth peer name eth0 netns {name}", f"link set {wire} master lan up")
        _ip(
            *(
                f"-n {name} {command}"
                for command in (f"address add {address}/24 dev eth0", "link set eth0 up", "link set lo up")
            )
        )
        OWN.add(address)
        return "ip", "netns", "exec", name

    def brought_in(self, server: str) -> str:
        """Forward a port in this network to a loopback server outside it, and return the new ``host:port``."""
        listening = self._end.enter_context(socket.create_server((FRONT, 0)))
        self._end.callback(listening.shutdown, socket.SHUT_RDWR)
        port = int(server.rpartition(":")[2])

        def accept() -> None:
            """Accept connections and relay each to the outside server."""
            with suppress(OSError, RuntimeError):
                while True:
                    near = self._end.enter_context(listening.accept()[0])
                    far = self._outside.submit(socket.create_connection, ("127.0.0.1", port)).result()
                    self._end.enter_context(far)
                    for ends in ((near, far), (far, near)):
                        threading.Thread(target=_relay, args=ends, daemon=True).start()

        threading.Thread(target=accept, daemon=True).start()
        return f"{FRONT}:{listening.getsockname()[1]}"


@contextmanager
def isolated_network() -> Iterator[Network]:
    """Move this thread into a new isolated network for the duration of the block."""
    libc = ctypes.CDLL(None)
    with (
        ThreadPoolExecutor(1) as outside,
        open("/proc/thread-self/ns/net", "rb") as before,
        ExitStack() as end,
    ):
        outside.submit(int).result()  # start its thread in the original namespace
        assert libc.unshare(_NEW_NETWORK) == 0
        end.callback(libc.setns, before.fileno(), _NEW_NETWORK)
        end.callback(OWN.clear)
        _ip(
            "link set lo up", "link add lan type bridge", f"address add {FRONT}/24 dev lan", "link set lan up"
        )
        yield Network(end, outside)


def _ip(*commands: str) -> None:
    """Run each string as the arguments of an ``ip`` command."""
    for command in commands:
        subprocess.run(["ip", *command.split()], check=True)


def _relay(source: socket.socket, target: socket.socket) -> None:
    """Copy data from one socket to another until the source closes."""
    with suppress(OSError):
        while data := source.recv(65536):
            target.sendall(data)
        target.shutdown(socket.SHUT_WR)
