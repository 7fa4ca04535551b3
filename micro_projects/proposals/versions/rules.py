"""Pure rules for correcting a submitted proposal: anything before the first second, then only typos."""

from __future__ import annotations

from dataclasses import fields
from difflib import SequenceMatcher

from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS, Text

STATES = ("pooled", "submitted", "seconded")
"""The states before screening."""
MOST = 12
"""Characters per field that may change once the proposal has a second."""
TOO_LATE = Refusal(
    "correct_too_late",
    N_("提案已经初审或者已经办结，不能在这里改字。"),
    N_("商议期间可以改文本：会成为新的一版，重新给出专业意见。"),
)
MORE_THAN_TYPING = Refusal(
    "more_than_typing",
    N_("已经有邻居附议，现在只能改错别字，每项最多改 %(most)d 个字。"),
    N_("想改内容，请等到商议时修改文本；或者撤回这件，重新提一件。"),
)
UNCHANGED = Refusal("unchanged", N_("文字没有变。"), N_("改好再按“改好了”。"), 422)


def is_typo_fix(old: Text, new: Text) -> bool:
    """Return whether the new text differs from the old by no more than small typo fixes."""
    same = all(
        getattr(old, field.name) == getattr(new, field.name)
        for field in fields(Text)
        if field.name not in FIELD_SPECS
    )
    return same and all(
        _count_changed_characters(getattr(old, name), getattr(new, name)) <= MOST for name in FIELD_SPECS
    )


def _count_changed_characters(old: str, new: str) -> int:
    """Return the number of characters that differ between two strings."""
    steps = SequenceMatcher(None, old, new, autojunk=False).get_opcodes()
    return sum(max(i2 - i1, j2 - j1) for tag, i1, i2, j1, j2 in steps if tag != "equal")
