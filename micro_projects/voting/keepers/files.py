"""Key shares on the server: until a keeper has theirs on paper, and from giving back until the key is made again.

Files 0600 in the key folder, beside the key: never in the database or its back-ups.
"""

from __future__ import annotations

from nacl.public import PrivateKey

from micro_projects.kernel import atomic_file
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.voting.keepers import words as keeper_words
from micro_projects.voting.keepers.rules import SEATS
from micro_projects.voting.keepers.words import Share
from micro_projects.voting.rounds import keys as round_keys

WAITING, RETURNED = "waiting", "returned"
GONE = Refusal(
    "key_files_gone",
    N_("服务器上的钥匙文件不见了，份额无法显示。"),
    N_("请提出作废这一轮，重新冻结。已经领走的份额不能再用。"),
)


def split(code: str) -> dict[str, Share]:
    """Split the round's key; each seat's share waits in a file of its own."""
    require(round_keys.has_private_key(code), GONE)
    shares = dict(zip(SEATS, keeper_words.split(bytes(round_keys.private(code))), strict=True))
    for seat, share in shares.items():
        _keep(code, seat, WAITING, share)
    return shares


def waiting(code: str, seat: str) -> Share:
    """A share that is not on paper yet; refused when its file is gone."""
    return _read(code, seat, WAITING)


def forget(code: str, seat: str) -> None:
    """The keeper has it on paper: it goes."""
    atomic_file.shred(round_keys.path(code, f"{seat}.{WAITING}"))


def give_up(code: str) -> None:
    """The key and whatever shares are left go from the server."""
    round_keys.destroy(code)


def keep_returned(code: str, seat: str, share: Share) -> None:
    """A keeper gave theirs back."""
    _keep(code, seat, RETURNED, share)


def is_back(code: str, seat: str) -> bool:
    """Whether a share that was given back is there."""
    return round_keys.path(code, f"{seat}.{RETURNED}").exists()


def restore(code: str, seats: list[str], public_key: bytes) -> None:
    """Make the key again from the shares of `seats`; the shares' files go. ValueError when it is not the round's."""
    if not round_keys.has_private_key(code):
        shares = [_read(code, seat, RETURNED) for seat in seats if is_back(code, seat)]
        require(len(shares) >= keeper_words.NEEDED, GONE)
        key = PrivateKey(keeper_words.combine(shares[: keeper_words.NEEDED]))
        if bytes(key.public_key) != public_key:
            raise ValueError("the shares make another round's key")
        atomic_file.write_atomically(round_keys.path(code), key.encode())
    for seat in SEATS:
        atomic_file.shred(round_keys.path(code, f"{seat}.{RETURNED}"))


def _keep(code: str, seat: str, what: str, share: Share) -> None:
    atomic_file.write_atomically(
        round_keys.path(code, f"{seat}.{what}"), " ".join(keeper_words.words(share)).encode("ascii")
    )


def _read(code: str, seat: str, what: str) -> Share:
    try:
        return keeper_words.read(round_keys.path(code, f"{seat}.{what}").read_text("ascii"))
    except FileNotFoundError:
        raise Refused(GONE) from None
