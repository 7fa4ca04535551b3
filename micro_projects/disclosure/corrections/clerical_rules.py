"""Pure rules for whether a correction is merely clerical."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Collection, Sequence
from difflib import SequenceMatcher

MAX_CLERICAL_CHARACTERS = 6
_FIGURE = re.compile(r"-?\d+(?:[.,:/-]\d+)*")
_DECISIVE = frozenset(
    "两俩半双倍元圆角分块毛%¥$年月日号周天时点米斤吨今明昨早晚上下前后东西南北"  # zh only
    "不未无没非否勿禁免增减多少加仅全拆停废撤拒驳反赞弃缺败"  # zh only
    "别莫毋欠难只均都各每或约近超逾余买卖收付借还男女左右内外里旁甲乙丙丁幺仨"  # zh only
)
"""Units, directions, negations and outcomes: one such character can reverse a sentence."""
_DECISIVE_WORDS = ("同意", "通过", "合格", "可行", "成立", "必须", "可以", "取消", "终止", "收费")  # zh only
_PLACE = re.compile(r"\w{1,2}(?:路(?![灯面])|街(?![道坊])|[巷村苑栋幢]|小区|花园|公园|广场)")  # zh only
_LOOK_ALIKES = (
    "己已巳 人入 土士 侯候 拨拔 设没 治冶 辨辩 籍藉 暑署 帐账 建键健 栏拦烂 椅倚 梯涕 灯订"  # zh only
)
_TOKEN = re.compile(r"[a-z]+|\w")
_SHORTEST_WORD = 4
_SIMILAR_SPELLING = 0.75


def list_figures(text: str) -> list[str]:
    """Return the numbers and dates in a text, in order."""
    return _FIGURE.findall(unicodedata.normalize("NFKC", text))


def keeps_meaning(old: str, new: str, names: Collection[str] = ()) -> bool:
    """Return whether an edit leaves every figure, unit, negation, outcome and one of `names` as it was."""
    old = unicodedata.normalize("NFKC", old)
    new = unicodedata.normalize("NFKC", new)
    terms = [unicodedata.normalize("NFKC", term) for term in (*names, *_DECISIVE_WORDS) if term]
    pattern = re.compile("|".join(map(re.escape, sorted(terms, key=len, reverse=True))))
    edited = "".join(removed + added for removed, added in _list_edits(old, new))
    return (
        list_figures(old) == list_figures(new)
        and re.findall(r"\d[A-Za-z]+", old) == re.findall(r"\d[A-Za-z]+", new)
        and pattern.findall(old) == pattern.findall(new)
        and not any(character.isnumeric() or character in _DECISIVE for character in edited)
    )


def is_minor(old: str, new: str, names: Collection[str] = ()) -> bool:
    """Return whether an edit is a typo's worth, at most half the text, and keeps its meaning."""
    size = sum(max(len(removed), len(added)) for removed, added in _list_edits(old, new))
    return size <= min(MAX_CLERICAL_CHARACTERS, len(old) // 2) and keeps_meaning(old, new, names)


def is_clerical(old: str, new: str, names: Collection[str] = ()) -> bool:
    """Return whether an edit is minor, leaves places alone, and consists of recognisable slips of the pen."""
    old_tokens, new_tokens = (
        _TOKEN.findall(unicodedata.normalize("NFKC", text).lower()) for text in (old, new)
    )
    return (
        is_minor(old, new, names)
        and _PLACE.findall(old) == _PLACE.findall(new)
        and all(_is_slip(removed, added) for removed, added in _list_edits(old_tokens, new_tokens))
    )


def _is_slip(removed: str, added: str) -> bool:
    if re.search("[a-z]", removed + added):  # "B" for "A" and "unsafe" for "safe" are no misspellings
        return (
            min(len(removed), len(added)) >= _SHORTEST_WORD
            and removed[0] == added[0]
            and abs(len(removed) - len(added)) <= 1
            and SequenceMatcher(None, removed, added).ratio() >= _SIMILAR_SPELLING
        )
    if len(removed) != len(added):
        return len(removed + added) == 1
    return all(
        _list_sounds(wrong) & _list_sounds(right)
        or any(wrong in group and right in group for group in _LOOK_ALIKES.split())
        for wrong, right in zip(removed, added, strict=True)
    )


def _list_sounds(character: str) -> set[str]:
    """Return a character's readings, without the tones and the differences that dialects blur (zh/z, ng/n)."""
    from pypinyin import Style, pinyin  # imported lazily to keep start-up fast

    return {
        re.sub("(?<=[zcs])h|(?<=n)g", "", sound)
        for sound in pinyin(character, Style.NORMAL, heteronym=True)[0]
    }


def _list_edits(old: Sequence[str], new: Sequence[str]) -> list[tuple[str, str]]:
    return [
        ("".join(old[old_start:old_end]), "".join(new[new_start:new_end]))
        for tag, old_start, old_end, new_start, new_end in SequenceMatcher(
            None, old, new, False
        ).get_opcodes()
        if tag != "equal"
    ]
