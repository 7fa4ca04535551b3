"""What a chat line says beside its check number. A nickname proves nothing, but may show that a neighbour sent it."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field

from micro_projects.community.people.requests.join_rules import MOST_COMPARED
from micro_projects.community.people.roll.flat_rules import FlatMatch, compare_flats, index_roll
from micro_projects.kernel.chinese import to_simplified
from micro_projects.kernel.rare_characters import fold_letters

_PART = "(?:[A-Z]?[0-9]+|(?<![A-Z])[A-Z](?![A-Z])|[零〇一二三四五六七八九十]+)"  # zh only
_JOINT = "(?:(?:号楼|单元|[栋幢座楼期区弄巷号门层#]) ?|[-_/.·—~])"  # zh only
_WRITTEN_FLAT = re.compile(f"{_PART}(?:{_JOINT}{_PART}){{0,4}}")
_ENDS_IN_DOOR = re.compile("[^0-9][0-9]{3,4}$")
_CHINESE_WORD = re.compile(r"[^\W\d_A-Za-z]{2,}")
_MENTION = re.compile(r"(?<!\S)@\S+")
_COMMON_WORDS = re.compile(
    "业主|[住租]户|我是|本人|姓名|报名|加入|申请|接龙|单元|[栋幢座号楼室]|[0-9]"  # zh only
)
_LONGEST_NAME = 6


@dataclass(frozen=True, slots=True)
class Sender:
    """What a line's words show about the applicant whose number it gives."""

    gives_name: bool = True
    other_home: str = ""
    """Another listed flat that the line names, or its resident."""
    nickname: str = field(default="", compare=False)
    """The letters before the applicant's name, unless they only say who lives in that flat."""


class Directory:
    """A roll's names and flats, to be looked for in chat lines."""

    def __init__(self, residents: Collection[tuple[str, str]]) -> None:
        self._homes: defaultdict[str, list[str]] = defaultdict(list)
        for name, flat in residents:
            self._homes[_fold_name(name)].append(flat)
        self._flats = index_roll(tuple(dict.fromkeys(flat for _name, flat in residents)))

    def read_sender(self, words: str, name: str, flat: str) -> Sender:
        """Read a `ChatLine`'s words for an applicant. Whoever lives in the same flat may send it for them."""
        own_name = _fold_name(name)
        others = [
            other
            for other in self._find_names(words)
            if other not in own_name and other not in to_simplified(flat)
        ]
        for other in others:
            if own_name in other:  # 张明华's line does not name 张明
                words = words.replace(other, " ")
        letters = r"\W*".join(map(re.escape, own_name))
        words = words.casefold()
        named = re.search(f"(?<![a-z]){letters}(?![a-z])" if own_name.isascii() else letters, words)
        strangers = (
            f"{other} {self._homes[other][0]}"
            for other in others
            if all(compare_flats(flat, home) is FlatMatch.DIFFERENT for home in self._homes[other])
        )
        other_home = next(strangers, "") or next(self._find_other_flats(words, flat), "")
        return Sender(bool(named), other_home, _read_nickname(words[: named.start()], flat) if named else "")

    def _find_names(self, words: str) -> Iterator[str]:
        """Yield the listed names in a text, the longest at each place. Chinese has no spaces to go by."""
        for word in _CHINESE_WORD.findall(_MENTION.sub(" ", words)):
            start = 0
            while start < len(word):
                parts = (word[start : start + length] for length in range(_LONGEST_NAME, 1, -1))
                name = next((part for part in parts if len(part) > 1 and part in self._homes), "")
                if name:
                    yield name
                start += len(name) or 1

    def _find_other_flats(self, words: str, own_flat: str) -> Iterator[str]:
        """Yield listed flats other than the applicant's. A year or a lucky number only resembles one."""
        for written in _WRITTEN_FLAT.findall(_MENTION.sub(" ", words).upper()):
            if compare_flats(written, own_flat) is FlatMatch.DIFFERENT:
                for listed in self._flats.find_alike(written, MOST_COMPARED)[:1] if len(written) > 2 else ():
                    if _ENDS_IN_DOOR.search(written) or compare_flats(written, listed) is FlatMatch.SAME:
                        yield listed


def _read_nickname(prefix: str, flat: str) -> str:
    """Return what tells a sender apart. Many groups ask everybody for a nickname such as ``6-302业主``."""  # zh only
    for written in _WRITTEN_FLAT.findall(prefix.upper()):
        if len(written) > 2 and compare_flats(written, flat) is not FlatMatch.DIFFERENT:
            return ""
    nickname = _COMMON_WORDS.sub("", fold_letters(prefix))
    return nickname if len(nickname) > 1 and nickname not in _COMMON_WORDS.sub("", fold_letters(flat)) else ""


def _fold_name(name: str) -> str:
    return fold_letters(to_simplified(name))
