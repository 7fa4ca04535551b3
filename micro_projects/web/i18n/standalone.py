"""A standalone council's words for the sub-district and the district: its own approver and reviewer.

`doctor` renders signed log entries again with `_CHINESE`, so existing replacements there must not change.
"""

from __future__ import annotations

import re

_DISTRICT = "(?<![社小辖地片时])区"  # zh only
_CHINESE = (
    (f"(街道、)?{_DISTRICT}里的(?=管理员|审计员)|街道(?=财务)", ""),  # zh only
    (f"{_DISTRICT}财政", "出资方"),  # zh only
    (f"{_DISTRICT}(里的专员|专员|里)|(?<=街道[和或])区|^区$", "复核人"),  # zh only
    ("街道(?=会议)", "审批"),  # zh only
    ("街道(?!司法所|市政科)(的?专员|办事处)?", "审批人"),  # zh only
)
_ENGLISH = (
    (r"\b([Aa]) (?=sub-district)", r"\1n "),
    (r"(sub-)?district('s)? (?=finance|administrator|auditor)", ""),
    (r"[Dd]istrict('s)? treasury", "funder"),
    (r"sub-district(('s)? officer?)?", "approver"),
    (r"Sub-district( officer?)?", "Approver"),
    (r"district(('s)? officer?)?", "reviewer"),
    (r"District( officer?)?", "Reviewer"),
)


def reword_chinese(text: str) -> str:
    """Replace the authorities in a Chinese message."""
    for pattern, word in _CHINESE:
        text = re.sub(pattern, word, text)
    return text


def reword_english(text: str) -> str:
    """Replace the authorities in an English message, leaving placeholder names alone."""
    for pattern, word in _ENGLISH:
        text = re.sub(rf"(?<!%\(){pattern}", word, text)
    return text
