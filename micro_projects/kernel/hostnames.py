"""A web address in its two spellings: as computers exchange it (``xn--…``) and as people read and type it."""

from __future__ import annotations

from collections.abc import Callable
from urllib.parse import urlsplit, urlunsplit


def exchanged(address: str) -> str:
    """With its domain name in ASCII, as browsers send it. ValueError when it cannot be a domain name."""
    return _renamed(address, lambda name: name.encode("idna").decode("ascii"))


def readable(address: str) -> str:
    """With its domain name in its own script; unchanged when it has none."""
    return _renamed(address, _decoded)


def host_of(asked: str) -> str:
    """The name in a Host header, without port; empty when there is none."""
    try:
        return urlsplit(f"//{asked}").hostname or ""
    except ValueError:
        return ""


def _decoded(name: str) -> str:
    try:
        return name.encode("ascii").decode("idna")
    except ValueError:
        return name


def _renamed(address: str, rename: Callable[[str], str]) -> str:
    parts = urlsplit(address)
    name = parts.hostname
    if not name or ":" in name:
        return address
    port = f":{parts.port}" if parts.port else ""
    return urlunsplit(parts._replace(netloc=rename(name) + port))
