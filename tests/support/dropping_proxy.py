"""A loopback TCP proxy to PostgreSQL that drops the connection at a chosen commit."""

from __future__ import annotations

import socket
import threading
from pathlib import Path

COMMIT = b"COMMIT\x00"


class DroppingProxy:
    """A proxy to PostgreSQL's socket that cuts the next COMMIT according to `at_commit`.

    ``unsent``: the server never gets it. ``unanswered``: the server commits but its reply is lost.
    """

    def __init__(self, server: Path) -> None:
        self.server = server
        self.at_commit = ""
        self.then_down = False
        """Whether the server stays unreachable after the cut, until `down` is reset."""
        self.down = False
        self.ends: list[socket.socket] = []
        self.listening = socket.create_server(("127.0.0.1", 0))
        self.port = self.listening.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def url(self, database: str) -> str:
        """Return the database URL that goes through this proxy."""
        return f"postgresql+psycopg://tests@127.0.0.1:{self.port}/{database}"

    def close(self) -> None:
        """Stop listening and close all connections."""
        self.listening.shutdown(socket.SHUT_RDWR)
        self.listening.close()
        for end in self.ends:
            _close_socket(end)

    def _accept(self) -> None:
        """Accept clients and start two relay threads for each; drop them while `down` is set."""
        while True:
            try:
                near, _ = self.listening.accept()
            except OSError:
                return
            self.ends.append(near)
            if self.down:
                _close_socket(near)
                continue
            far = socket.socket(socket.AF_UNIX)
            far.connect(str(self.server))
            self.ends.append(far)
            heard = threading.Event()
            heard.set()
            threading.Thread(target=self._ask, args=(near, far, heard), daemon=True).start()
            threading.Thread(target=self._answer, args=(near, far, heard), daemon=True).start()

    def _ask(self, near: socket.socket, far: socket.socket, heard: threading.Event) -> None:
        """Relay client data to the server, cutting the connection at a COMMIT if `at_commit` is set."""
        while data := _read(near):
            if self.at_commit and data.endswith(COMMIT):
                how, self.at_commit, self.down = self.at_commit, "", self.then_down
                heard.clear()
                if how == "unanswered" and _try_send(far, data):
                    return  # `_answer` closes it when the reply arrives
                break
            if not _try_send(far, data):
                break
        _close_socket(near)
        _close_socket(far)

    def _answer(self, near: socket.socket, far: socket.socket, heard: threading.Event) -> None:
        """Relay server data to the client until `heard` is cleared, then close both sockets."""
        while (data := _read(far)) and heard.is_set() and _try_send(near, data):
            pass
        _close_socket(near)
        _close_socket(far)


def _read(end: socket.socket) -> bytes:
    """Receive data from a socket; return empty bytes if it is closed or fails."""
    try:
        return end.recv(65536)
    except OSError:
        return b""


def _try_send(end: socket.socket, data: bytes) -> bool:
    """Send all data on a socket and return whether that succeeded."""
    try:
        end.sendall(data)
    except OSError:
        return False
    return True


def _close_socket(end: socket.socket) -> None:
    """Shut down and close a socket, ignoring errors from the shutdown."""
    try:
        end.shutdown(socket.SHUT_RDWR)
    except OSError:
        pass  # already closed by the peer
    end.close()
