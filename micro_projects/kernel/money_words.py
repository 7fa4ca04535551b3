"""Amounts in Chinese financial numerals (大写), as used on receipts and contracts."""

from __future__ import annotations

from micro_projects.kernel.money import Money

_DIGITS = "零壹贰叁肆伍陆柒捌玖"  # zh only
_PLACES = ("", "拾", "佰", "仟")  # zh only
_GROUPS = ("", "万", "亿", "兆")  # zh only


def in_words(amount: Money) -> str:
    """Return an amount in Chinese financial numerals, such as ``壹万贰仟元伍角整``."""
    yuan, fen = divmod(amount.fen, 100)
    jiao, rest = divmod(fen, 10)
    text = f"{_spell_yuan(yuan)}元" if yuan else ""  # zh only
    if jiao:
        text += f"{_DIGITS[jiao]}角"  # zh only
    elif rest and yuan:
        text += _DIGITS[0]
    if rest:
        return f"{text}{_DIGITS[rest]}分"  # zh only
    return f"{text or '零元'}整"  # zh only


def _spell_yuan(number: int) -> str:
    groups = []
    while number:
        number, group = divmod(number, 10_000)
        groups.append(group)
    text = ""
    for place in range(len(groups) - 1, -1, -1):
        group = groups[place]
        if not group:
            continue
        if text and (group < 1000 or not groups[place + 1]):
            text += _DIGITS[0]
        text += _spell_group(group) + _GROUPS[place]
    return text


def _spell_group(number: int) -> str:
    text = ""
    skipped = False
    for place in range(3, -1, -1):
        digit = number // 10**place % 10
        if digit:
            text += (_DIGITS[0] if skipped and text else "") + _DIGITS[digit] + _PLACES[place]
        skipped = not digit
    return text
