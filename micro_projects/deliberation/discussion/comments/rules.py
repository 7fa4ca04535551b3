"""Pure rules for comments: stances, length limits and the editing window."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.kernel.refusal import N_, Refusal

LONGEST = 1000
CARD_LINE = 140
"""Maximum characters of one argument on the argument card."""
EDITING = timedelta(minutes=10)
"""How long after posting a comment can be edited. Later changes are shown as corrections."""
MOST_EDITIONS = 10
STANCES = {
    "for": N_("赞成"),
    "against": N_("反对"),
    "question": N_("有疑问"),
    "improve": N_("改进建议"),
    "": N_("一般意见"),
}
"""Comment stances with labels; the empty key means no stance."""
OFFERED = tuple(stance for stance in STANCES if stance != "question")
"""Stances offered in the form. ``question`` is retired: questions are now addressed to a role that must answer."""

NO_COMMENT = Refusal("no_comment", N_("未找到该评论。"), N_("请从提案的讨论页查找。"), 404)
ONE_LEVEL = Refusal(
    "one_level", N_("该内容是一条回复，无法再对其回复。"), N_("请回复原评论，或另行发表评论。"), 422
)
NOT_OWN = Refusal(
    "not_own_comment",
    N_("您只能修改自己的发言。"),
    N_("如有不同意见，可以回复；如发现违规内容，可以举报。"),
    403,
)
COMMENT_HIDDEN = Refusal(
    "comment_hidden", N_("该发言已隐藏，无法修改或回复。"), N_("作者可在期限内对隐藏决定申诉一次。")
)
SAME_WORDS = Refusal("same_words", N_("内容未作修改。"), N_("请修改后再提交。"), 422)
EDIT_OVER = Refusal(
    "edit_over",
    N_("发表已满十分钟，无法直接修改，新内容尚未保存。"),
    N_("再次提交将作为更正公开，新旧内容同时显示。"),
)
ENOUGH = Refusal("enough_editions", N_("该评论的修改次数已达上限。"), N_("如需补充，请另行发表评论。"))


def edited_until(said_at: datetime) -> datetime:
    """Return the time from which a change to a comment posted at `said_at` counts as a correction."""
    return said_at + EDITING


def is_correction(said_at: datetime, now: datetime) -> bool:
    """A change counts as a correction once ten minutes have passed."""
    return now >= edited_until(said_at)
