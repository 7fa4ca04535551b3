"""Key share files on the server: held until a trustee confirms their share, and from its return until the key is
rebuilt.

They are mode 0600 in the key folder, never in the database or its backups.
"""

from __future__ import annotations

from nacl.public import PrivateKey

from micro_projects.kernel import atomic_file
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.voting.rounds import keys as round_keys
from micro_projects.voting.trustees import mnemonics
from micro_projects.voting.trustees.mnemonics import Share
from micro_projects.voting.trustees.rules import SEATS

WAITING = "waiting"
RETURNED = "returned"
GONE = Refusal(
    "key_files_gone",
    N_("服务器上的密钥文件已丢失，无法显示份额。"),
    N_("请提出作废动议，待本轮作废后重新组织投票。已领取的密钥份额不再有效。"),
)


def split(code: str) -> dict[str, Share]:
    """Split the round's private key, write each seat's share to its own file, and return the shares by seat."""
    require(round_keys.has_private_key(code), GONE)
    shares = dict(zip(SEATS, mnemonics.split(bytes(round_keys.private(code))), strict=True))
    for seat, share in shares.items():
        _write_share(code, seat, WAITING, share)
    return shares


def read_unconfirmed_share(code: str, seat: str) -> Share:
    """Read the share from the server's key folder."""
    return _read_share(code, seat, WAITING)


def forget(code: str, seat: str) -> None:
    """Shred the file of a share that its trustee has confirmed."""
    atomic_file.shred(round_keys.path(code, f"{seat}.{WAITING}"))


def give_up(code: str) -> None:
    """Destroy the round's private key and any remaining share files."""
    round_keys.destroy(code)


def keep_returned(code: str, seat: str, share: Share) -> None:
    _write_share(code, seat, RETURNED, share)


def is_back(code: str, seat: str) -> bool:
    return round_keys.path(code, f"{seat}.{RETURNED}").exists()


def restore(code: str, seats: list[str], public_key: bytes) -> None:
    """Rebuild the private key from the shares of `seats`, check it, then shred the share files."""
    if not round_keys.has_private_key(code):
        shares = [_read_share(code, seat, RETURNED) for seat in seats if is_back(code, seat)]
        require(len(shares) >= mnemonics.NEEDED, GONE)
        key = PrivateKey(mnemonics.combine(shares[: mnemonics.NEEDED]))
        if bytes(key.public_key) != public_key:
            raise ValueError("the shares make another round's key")
        atomic_file.write_atomically(round_keys.path(code), key.encode())
    for seat in SEATS:
        atomic_file.shred(round_keys.path(code, f"{seat}.{RETURNED}"))


def _write_share(code: str, seat: str, suffix: str, share: Share) -> None:
    atomic_file.write_atomically(
        round_keys.path(code, f"{seat}.{suffix}"), " ".join(mnemonics.words(share)).encode("ascii")
    )


def _read_share(code: str, seat: str, suffix: str) -> Share:
    try:
        return mnemonics.read(round_keys.path(code, f"{seat}.{suffix}").read_text("ascii"))
    except FileNotFoundError:
        raise Refused(GONE) from None
