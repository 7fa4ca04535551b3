"""Conversion of internationalised domain names between Unicode and ASCII (``xn--…``)."""

from __future__ import annotations

from collections.abc import Callable
from urllib.parse import urlsplit, urlunsplit


def to_ascii_url(address: str) -> str:
    """Return the URL with its host in IDNA (ASCII) form. Raises `ValueError` if the host is invalid."""
    return _replace_host(address, lambda name: name.encode("idna").decode("ascii"))


def readable(address: str) -> str:
    """Return the URL with an IDNA host decoded to Unicode."""
    return _replace_host(address, _decode_idna)


def host_of(asked: str) -> str:
    """Return a Host header's host name without the port, or "" if it is invalid."""
    try:
        return urlsplit(f"//{asked}").hostname or ""
    except ValueError:
        return ""


def _decode_idna(name: str) -> str:
    try:
        return name.encode("ascii").decode("idna")
    except ValueError:
        return name


def _replace_host(address: str, rename: Callable[[str], str]) -> str:
    """Return the URL with `rename` applied to its host; IPv6 addresses are left alone."""
    parts = urlsplit(address)
    name = parts.hostname
    if not name or ":" in name:
        return address
    port = f":{parts.port}" if parts.port else ""
    return urlunsplit(parts._replace(netloc=rename(name) + port))
