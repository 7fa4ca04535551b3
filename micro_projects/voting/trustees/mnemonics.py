"""Split a key into SLIP-39 word shares (two of three restore it) and parse typed shares. Pure.

The words are English, so each also has a number from 1 to 1024 for people who do not write English. A share may be
typed as words, four-letter prefixes, numbers or a mix.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Sequence
from unicodedata import normalize

from shamir_mnemonic import MnemonicError, combine_mnemonics, generate_mnemonics, rs1024
from shamir_mnemonic.constants import CHECKSUM_LENGTH_WORDS, CUSTOMIZATION_STRING_EXTENDABLE
from shamir_mnemonic.wordlist import WORD_INDEX_MAP, WORDLIST

from micro_projects.kernel.refusal import N_, Refusal, Refused, require

LENGTH = 33
"""The number of words in a share of a 256-bit key."""
NEEDED = 2
SHARES = 3
_PREFIX_LENGTH = 4
"""The prefix length that identifies a word in the list."""
_BY_PREFIX = {word[:_PREFIX_LENGTH]: index for index, word in enumerate(WORDLIST)}
_SYMBOL_BITS = 10
Share = tuple[int, ...]
"""A share as word-list indexes, from 0."""

NOT_A_WORD = Refusal(
    "not_a_share_word",
    N_("第%(at)d个词“%(typed)s”不在词表中。"),
    N_("请对照纸质记录，输入第%(at)d个词或对应的数字（1至1024）。"),
    422,
)
TOO_FEW_WORDS = Refusal(
    "share_length",
    N_("每份密钥份额有%(length)d个词，您输入了%(typed)d个。"),
    N_("请对照纸质记录，检查是否有遗漏或重复。"),
    422,
)
ONE_WRONG = Refusal(
    "share_word_wrong",
    N_("第%(at)d个词与原份额不符。"),
    N_("请核对纸上的第%(at)d个词，更正后再提交。其余各词均正确。"),
    422,
)
SOME_WRONG = Refusal(
    "share_words_wrong",
    N_("至少两个词与原份额不符，或顺序有误。"),
    N_("请对照纸质记录，从第1个词起逐个核对。"),
    422,
)


def split(secret: bytes) -> list[Share]:
    """Split a secret into three shares. Any two restore it; one alone reveals nothing."""
    (group,) = generate_mnemonics(1, [(NEEDED, SHARES)], secret, iteration_exponent=0)
    return [tuple(WORD_INDEX_MAP[word] for word in text.split()) for text in group]


def combine(shares: Sequence[Share]) -> bytes:
    """Restore the secret from two shares. Raises ValueError if they do not belong together."""
    try:
        return bytes(combine_mnemonics([" ".join(words(share)) for share in shares]))
    except MnemonicError as error:
        raise ValueError(str(error)) from error


def words(share: Share) -> list[str]:
    return [WORDLIST[index] for index in share]


def fingerprint(share: Share) -> bytes:
    """Return the SHA-256 of a share's words. With 256 secret bits, the share cannot be guessed from it."""
    return hashlib.sha256(" ".join(words(share)).encode()).digest()


def read(typed: str) -> Share:
    """Parse words or numbers into indexes and verify the checksum, naming a wrong word if possible."""
    tokens = [token for token in re.split(r"[\s,.;，。；、]+", typed) if token]
    share = tuple(read_word(token, position) for position, token in enumerate(tokens, start=1))
    require(len(share) == LENGTH, TOO_FEW_WORDS, length=LENGTH, typed=len(share))
    syndrome = _compute_syndrome(share)
    if syndrome:
        suspects = [position for position in range(LENGTH) if _could_be_wrong_word(syndrome, position)]
        raise Refused(ONE_WRONG, at=suspects[0] + 1) if len(suspects) == 1 else Refused(SOME_WRONG)
    return share


def read_word(typed: str, at: int) -> int:
    """Accept a word in full, as a prefix or as its number from 1; a refusal names position `at`."""
    normalized = normalize("NFKC", typed).strip().lower()
    if normalized.isascii() and normalized.isdigit() and 1 <= int(normalized[:5]) <= len(WORDLIST):
        return int(normalized) - 1
    number: int | None = WORD_INDEX_MAP.get(normalized)
    if number is None and len(normalized) == _PREFIX_LENGTH:
        number = _BY_PREFIX.get(normalized)
    if number is None:
        raise Refused(NOT_A_WORD, at=at, typed=typed[:20])
    return number


# Locating a wrong word. The checksum is linear over bits, so each position can be tested for a single error.


def _compute_syndrome(share: Share) -> int:
    """Return the XOR of the share's computed and stored checksums; 0 if it is valid."""
    data = share[:-CHECKSUM_LENGTH_WORDS]
    stored = share[-CHECKSUM_LENGTH_WORDS:]
    computed: list[int] = rs1024.create_checksum(data, CUSTOMIZATION_STRING_EXTENDABLE)
    return _join_symbols(computed) ^ _join_symbols(stored)


def _join_symbols(symbols: Sequence[int]) -> int:
    """Concatenate fixed-width symbols into one integer, most significant first."""
    value = 0
    for symbol in symbols:
        value = value << _SYMBOL_BITS | symbol
    return value


def _could_be_wrong_word(syndrome: int, position: int) -> bool:
    """Return whether one wrong word at `position` could produce the checksum difference `syndrome`."""
    zero_syndrome = _compute_syndrome((0,) * LENGTH)
    basis: list[int] = []
    for bit in range(_SYMBOL_BITS):
        vector = tuple(1 << bit if index == position else 0 for index in range(LENGTH))
        basis.append(_reduce_by_basis(_compute_syndrome(vector) ^ zero_syndrome, basis))
    return _reduce_by_basis(syndrome, basis) == 0


def _reduce_by_basis(value: int, basis: Sequence[int]) -> int:
    """Reduce `value` by an XOR basis; the result is 0 if it lies in the basis's span."""
    for vector in basis:
        value = min(value, value ^ vector)
    return value
