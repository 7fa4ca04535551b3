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
    N_("提案已初审或已办结，无法在此修改文字。"),
    N_("商议期间可以修改文本。修改后将形成新版本，须重新征求专业意见。"),
)
MORE_THAN_TYPING = Refusal(
    "more_than_typing",
    N_("已有邻居附议，只能修改错别字，每项最多改 %(most)d 个字。"),
    N_(
        "估算填错的，请告知工作人员，在初审时核定金额或添加补充说明。如需修改实质内容，请在商议期间修改，或撤回后重新提交。"
    ),
)
UNCHANGED = Refusal("unchanged", N_("文字未作修改。"), N_("请修改文字后再保存。"), 422)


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
    steps = SequenceMatcher(None, old, new, autojunk=False).get_opcodes()
    return sum(max(i2 - i1, j2 - j1) for tag, i1, i2, j1, j2 in steps if tag != "equal")
