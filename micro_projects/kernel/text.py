"""Normalisation of user input, masking of names, and search tokenisation.

Text is normalised once, on input, and never changed afterwards because it is hashed.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import groupby, pairwise
from unicodedata import category, normalize

from micro_projects.kernel.rare_characters import is_letter

CJK = (
    "\u2e80-\u2fff\u3005-\u3007\u3041-\u3096\u309d-\u309f\u30a1-\u30fa\u30fc-\u30ff"
    "\u3400-\u4dbf\u4e00-\u9fff\uf900-\ufaff\U00020000-\U0003ffff"
)
"""Regex character ranges of the scripts written without spaces: Chinese characters and kana."""

# Invisible letters, which would make a name look empty.
_BLANKS = frozenset("\u034f\u115f\u1160\u17b4\u17b5\u2800\u3164\uffa0")
_JOINER = "\u200d"
_SELECTORS = re.compile("[\ufe00-\ufe0f\U000e0100-\U000e01ef]")
_ORDINARY = re.compile("[ -~\u4e00-\u9fff\u3001\u3002\uff08\uff09\uff0c\uff1a\uff1b]*")
_BREAKS = re.compile("\r\n|[\r\x0b\x0c\x85\u2028\u2029]")
_WORD_BULLET = re.compile("^[\uf020-\uf0ff] ")  # Word's list markers are private characters of a symbol font
_SYMBOLS = {
    chr(0xF000 + code): sign
    for code, sign in zip(
        bytes.fromhex("25 2b 2d 3c 3d 3e 44 46 57 66 6d 70 7e a2 a3 ae b0 b1 b2 b3 b4 b8 b9 bb"),
        "%+−<=>ΔΦΩφμπ∼′≤→°±″≥×÷≠≈",
        strict=True,
    )
}
"""The signs of Word's Symbol font. Rare characters in names share these codes, so only formulas are converted."""
_SYMBOL = f"[{''.join(_SYMBOLS)}]"
_SYMBOL_IN_FORMULA = re.compile(f"(?<=[0-9A-Za-z]){_SYMBOL}|{_SYMBOL}(?=[0-9A-Za-z])|(?<= ){_SYMBOL}(?= )")
_LIKE_DIGITS = "¹²³¼-¾\u2070\u2074-\u2079\u2080-\u2089\u2150-\u215f\u2189①-⒛⓪㉑-㉟㊱-㊿"
_BESIDE_DIGITS = re.compile(
    rf"((?<=[\d.{_LIKE_DIGITS}])[{_LIKE_DIGITS}]|[{_LIKE_DIGITS}](?=[\d{_LIKE_DIGITS}]))"
)


def normalize_width(typed: str) -> str:
    """Apply NFKC, but keep superscripts, fractions and circled numbers by digits: 10² is not 102."""
    parts = _BESIDE_DIGITS.split(typed)
    return "".join(part if index % 2 else normalize("NFKC", part) for index, part in enumerate(parts))


def clean_line(typed: str) -> str:
    """Return the text as one NFC line with collapsed whitespace and no control, bidi or zero-width characters."""
    if _ORDINARY.fullmatch(typed):
        return " ".join(typed.split())  # fast path: imports can have millions of plain cells
    line = normalize("NFC", " ".join(_strip_invisible(typed).split()))
    return _SYMBOL_IN_FORMULA.sub(lambda match: _SYMBOLS[match[0]], line)


def clean_paragraphs(typed: str) -> str:
    """Apply `clean_line` to each line, collapsing runs of blank lines and trimming them at both ends."""
    typed_lines = _mark_empty_cells(_BREAKS.sub("\n", typed).split("\n"))
    lines = [_WORD_BULLET.sub("• ", clean_line(line)) for line in typed_lines]
    return re.sub(r"\n{3,}", "\n\n", "\n".join(lines)).strip("\n")


def _mark_empty_cells(lines: Sequence[str]) -> Iterator[str]:
    """Put a dash in the empty cells of a pasted table, or the next value would read as that column's."""
    for _tabs, block in groupby(lines, lambda line: line.count("\t")):
        rows = [line.split("\t") for line in block]
        # Only under headings: a list of people and phone numbers is parsed, and must stay as it is.
        is_table = sum(bool(cell.strip()) for cell in rows[0]) > 1 and not re.search(
            r"\d\d", "".join(rows[0])
        )
        is_used = [is_table and any(map(str.strip, column)) for column in zip(*rows, strict=True)]
        for row in rows:
            is_blank = not "".join(row).strip()
            yield " ".join(
                "—" if used and not is_blank and not cell.strip() else cell
                for cell, used in zip(row, is_used, strict=True)
            )


_NOTHING = frozenset({"", "无", "暂无", "没有", "不涉及", "不适用", "no", "none", "na"})  # zh only


def adds_nothing(typed: str | None, *alike: str) -> bool:
    """Return whether the text is empty, a filler such as 无, or one of `alike`, ignoring punctuation."""
    return _fold_alphanumerics(typed or "") in _NOTHING.union(map(_fold_alphanumerics, alike))


def _fold_alphanumerics(typed: str) -> str:
    return "".join(char for char in clean_line(normalize_width(typed)).casefold() if char.isalnum())


def _strip_invisible(text: str) -> str:
    visible: list[str] = []
    for index, char in enumerate(text):
        if char.isspace():
            visible.append(char)
        elif char == _JOINER:
            # Keep the joiner only within emoji; elsewhere it would hide a difference.
            if _is_emoji(text[index - 1 : index]) and _is_emoji(text[index + 1 : index + 2]):
                visible.append(char)
        elif _SELECTORS.match(char):
            # One selector picks a glyph variant; a run of them can smuggle hidden text.
            if visible and not visible[-1].isspace() and not _SELECTORS.match(visible[-1]):
                visible.append(char)
        elif category(char) not in ("Cc", "Cf", "Cs") and char not in _BLANKS:
            visible.append(char)
    return "".join(visible)


def _is_emoji(char: str) -> bool:
    return char != "" and (category(char) in ("So", "Sk") or char == "\ufe0f")


_COMPOUND = frozenset(
    re.findall(
        r"\S+",
        """
    欧阳 歐陽 太史 端木 上官 司马 司馬 东方 東方 独孤 獨孤 南宫 南宮 万俟 闻人 聞人 夏侯
    诸葛 諸葛 尉迟 尉遲 公羊 赫连 赫連 澹台 皇甫 宗政 濮阳 濮陽 公冶 太叔 申屠 公孙 公孫
    慕容 仲孙 仲孫 钟离 鍾離 长孙 長孫 宇文 司徒 鲜于 鮮于 司空 闾丘 子车 亓官 司寇 巫马
    公西 颛孙 壤驷 公良 漆雕 乐正 宰父 谷梁 榖梁 拓跋 夹谷 轩辕 軒轅 令狐 段干 百里 呼延
    东郭 東郭 南门 羊舌 微生 梁丘 左丘 西门 西門 第五 东里 南荣 达奚 即墨 纳兰 納蘭 完颜
    完顏 爱新觉罗 叶赫那拉
        """,  # zh only
    )
)


def public_name(name: str) -> str:
    """Mask 张三丰 as 张**, keeping compound surnames; there are always two stars, to hide the length."""
    letters = "".join(char for char in clean_line(name) if is_letter(char))
    for size in (4, 2):
        if letters[:size] in _COMPOUND and len(letters) > size:
            return f"{letters[:size]}**"
    return f"{letters[:1].upper()[:1]}**"


def is_masked(name: str) -> bool:
    """Return whether a name was masked by `public_name`."""
    return name.endswith("**")


def disambiguate_names(names: Sequence[str], marks: Sequence[str]) -> list[str]:
    """Return the names, appending the corresponding mark to any that occur more than once: ``王伟（第3席）``."""
    counts = Counter(names)
    return [
        name if counts[name] == 1 else f"{name}（{mark}）" for name, mark in zip(names, marks, strict=True)
    ]


_WORD = f"(?:(?![{CJK}])[^\\W_])+"
_CHINESE_CHARACTER = re.compile(f"[{CJK}]")
_TERM = re.compile(f"[{CJK}]+|{_WORD}")


def bigrams(text: str) -> list[str]:
    """Split text into search terms: overlapping pairs of Chinese characters, and words of other scripts.

    Case, width and compatibility forms are folded, and a lone Chinese character is its own term. Terms have no
    whitespace or punctuation, so input cannot inject query syntax.
    """
    terms: list[str] = []
    for run in _TERM.findall(normalize("NFKC", normalize("NFKC", text).casefold())):
        if len(run) > 1 and _CHINESE_CHARACTER.match(run):
            terms += [a + b for a, b in pairwise(run)]
        else:
            terms.append(run)
    return terms
