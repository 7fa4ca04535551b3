"""Fixed-length public-key encryption with libsodium's sealed box."""

from __future__ import annotations

from nacl.exceptions import CryptoError
from nacl.public import PrivateKey, PublicKey, SealedBox

__all__ = ["CryptoError", "PrivateKey", "seal", "unseal"]

_LENGTH_BYTES = 4


def seal(public_key: bytes, payload: bytes, size: int) -> bytes:
    """Return `payload` encrypted to `public_key`, padded so that the result's length reveals nothing about it.

    The plaintext is `size` bytes: a 4-byte length prefix, the payload and zeros. Raises `ValueError` if the
    payload is longer than `size` - 4 bytes.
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
