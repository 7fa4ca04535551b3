"""Fixed-length public-key encryption with libsodium's sealed box."""

from __future__ import annotations

from nacl.exceptions import CryptoError
from nacl.public import PrivateKey, PublicKey, SealedBox

__all__ = ["CryptoError", "PrivateKey", "seal", "unseal"]

_LENGTH_BYTES = 4


def seal(public_key: bytes, payload: bytes, size: int) -> bytes:
    """Pad `payload` to `size` bytes and encrypt it, so that its length reveals nothing.

    Raises `ValueError` if it does not fit.
    """
    space = size - _LENGTH_BYTES - len(payload)
    if space < 0:
        raise ValueError(f"a payload of {len(payload)} bytes in {size}")
    padded = len(payload).to_bytes(_LENGTH_BYTES, "big") + payload + bytes(space)
    return bytes(SealedBox(PublicKey(public_key)).encrypt(padded))


def unseal(key: PrivateKey, sealed: bytes) -> bytes:
    """Decrypt and unpad the output of `seal`. Raises `CryptoError` for a wrong key or altered data."""
    padded = SealedBox(key).decrypt(sealed)
    length = int.from_bytes(padded[:_LENGTH_BYTES], "big")
    return bytes(padded[_LENGTH_BYTES : _LENGTH_BYTES + length])
