"""Pure moderation rules: rate limit, grounds for reports, the review state machine and who decides."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from micro_projects.kernel.chinese import to_simplified
from micro_projects.kernel.disclosure import disclosure_codes
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.state_machine import CLOCK, Machine, step
from micro_projects.kernel.text import clean_line, normalize_width

HOUR = timedelta(hours=1)
LONGEST = 500
"""Maximum characters in a report, a decision's reason or an appeal."""
COUNTED_KINDS = {
    "comment": N_("评论"),
    "question": N_("提问"),
    "argument": N_("赞成或反对的理由"),
    "statement": N_("观点"),
    "matter": N_("反映的问题"),
    "impression": N_("使用感受"),
}
"""Kinds of post that count towards the hourly limit and the public statistics."""
OVERSIGHT_KINDS = (
    *("finding", "finding_answer", "finding_review", "audit_response", "outside_inspection"),
    *("inspection", "supervisor_report", "milestone_check", "file"),
)
"""Kinds of post that may examine an office's work."""
GROUNDS = {
    "personal": N_("泄露他人个人信息"),
    "insult": N_("辱骂、攻击他人"),
    "advertising": N_("广告，或与议题无关"),
    "unlawful": N_("违反法律法规"),
}
"""Grounds for reporting and hiding. Being mistaken or unwelcome is deliberately not one."""
WITHHELD_FOR = ("personal", "unlawful")
"""Grounds that also allow redacting the public log."""
QUOTED_IN = ("notice.D2", "conversation.closed")
"""Kinds of public log entry that quote contributions."""
OFFICES = {
    "moderator": N_("召集人"),
    "affairs": N_("居务监督委员会"),
    "officer": N_("街道专员"),
    "district": N_("区专员"),
}
"""Roles that decide reports, in escalation order. An appeal goes to a later role than the one that decided."""
CHAIN = tuple(OFFICES)
MEMBER = "council_member"
AUTHOR = "author"
REVIEWERS = OFFICES | {MEMBER: N_("无利害关系的议事会成员"), AUTHOR: N_("作者本人")}
"""The offices, and who takes their place when a finding, supervisor's report or audit concerns them all."""
_DECIDERS = " ".join((*CHAIN, MEMBER))
HIDING = ("held", "suspended", "hidden", "appealed", "confirmed")
"""Review states in which the public cannot read the post."""
UNDECIDED = ("open", "held", "suspended")
"""Review states before the first decision: reported, held before publication, or hidden in the interim."""
WAITING = (*UNDECIDED, "appealed")
"""Review states in which an office owes a decision."""
MASKING = (*HIDING, "abridged")
"""Review states in which some or all of the text is kept aside."""
SHOWN_AGAIN = ("released", "restored")
HOLD_REVIEWERS = ("moderator", "officer")
"""Roles that may decide on a held post, whichever office it is assigned to."""
HOLD_MODES = {
    "off": N_("不审核，发表后立即公开"),
    "words": N_("含敏感词的内容先审核再公开"),
    "all": N_("全部先审核再公开"),
}
"""The operator's choices for review before publication, from the least strict."""
LONGEST_PASSAGES = 3_000
LONGEST_WORD_LIST = 50_000
SHORTEST_QUOTATION = 6
"""Shorter lines of a post may appear in a public reason by chance."""

MACHINE = Machine(
    "words_review",
    (
        step("open", "keep", "kept", _DECIDERS, "conduct"),
        step("open", "hide", "hidden", _DECIDERS, "conduct"),
        step("open", "hold", "held", CLOCK, "conduct"),
        # The scheduler only hides again what a restored backup shows.
        step("open", "suspend", "suspended", f"{_DECIDERS} {CLOCK}", "conduct"),
        step("held", "keep", "released", _DECIDERS, "conduct"),
        step("held", "hide", "hidden", _DECIDERS, "conduct"),
        step("suspended", "keep", "released", _DECIDERS, "conduct"),
        step("suspended", "hide", "hidden", _DECIDERS, "conduct"),
        # The author of a proposal writes a new version instead of appealing.
        step("hidden", "rewrite", "confirmed", "resident worker", "conduct"),
        step("hidden", "appeal", "appealed", "resident worker", "conduct"),
        # The appeal period expired, so the decision becomes final.
        step("hidden", "close", "confirmed", CLOCK, "conduct"),
        step("appealed", "confirm", "confirmed", "affairs officer district council_member", "conduct"),
        step("appealed", "restore", "restored", "affairs officer district council_member", "conduct"),
        # Nobody impartial is left, so the author publishes it without the passage.
        *(
            step(state, "abridge", "abridged", "resident", "conduct")
            for state in ("open", "suspended", "appealed")
        ),
    ),
    finals=("kept", "released", "confirmed", "restored", "abridged"),
)

TOO_MANY = Refusal(
    "too_many_said",
    N_("您一小时内已发表%(most)d条，达到上限，本条未能发表。"),
    N_("%(opens)s后可再次发表。已填内容仍保留，请勿关闭页面。"),
    429,
)
# Limits on reports without an account within `people.rules.WINDOW`.
GUEST_REPORTS_PER_ADDRESS = 6
GUEST_REPORTS_IN_ALL = 120
TOO_MANY_GUEST_REPORTS = Refusal(
    "too_many_guest_reports",
    N_("目前未登录用户提交的举报过多，您的举报未能提交。"),
    N_("请%(minutes)d分钟后重试，已填内容仍保留在本页。如情况紧急，请直接拨打社区电话。"),
    429,
)
TOO_MANY_REPORTS = Refusal(
    "too_many_reports",
    N_("您一小时内已举报%(most)d条，达到上限，本条未能提交。"),
    N_("%(opens)s后可再次举报，已填说明仍保留在本页。"),
    429,
)
NO_WORDS = Refusal("no_words", N_("未找到该发言。"), N_("请从讨论页查找。"), 404)
NO_REVIEW = Refusal("no_review", N_("未找到该举报处理记录。"), N_("请在公开的发言管理页面查找。"), 404)
NO_GROUND = Refusal("no_ground", N_("尚未选择理由。"), N_("请从列表中选择理由。"), 422)
NO_REASON = Refusal("no_reason", N_("尚未填写原因。"), N_("请简要填写后再提交。"), 422)
TOO_LONG = Refusal("reason_too_long", N_("内容不得超过%(most)d个字。"), N_("请精简内容。"), 422)
OWN_WORDS = Refusal(
    "own_words", N_("这是您自己的发言。"), N_("如需改动，请使用“修改”或“更正”。原文将保留，所有人可见。")
)
REPORTED = Refusal(
    "already_reported", N_("您已经举报过这条发言。"), N_("每条发言每人限举报一次，处理结果将通过消息通知您。")
)
DECIDED = Refusal(
    "already_decided",
    N_("该发言此前已被举报，并已作出处理决定。"),
    N_("该发言予以保留。如内容有改动，可再次举报。"),
)
ALREADY_HIDDEN = Refusal("already_hidden", N_("这条发言已经隐藏。"), N_("隐藏理由显示在原发言位置。"))
NOT_YOURS = Refusal(
    "not_yours_to_decide",
    N_("您不是该举报的处理人。"),
    N_("作者、举报人、被提及者和此前的处理人均须回避，请交由页面所列的处理人办理。"),
    403,
)
NOT_AUTHOR = Refusal("not_words_author", N_("仅发言作者可申诉。"), N_("请用本人的账号登录。"), 403)
APPEAL_OVER = Refusal(
    "words_appeal_over", N_("已过申诉期限。"), N_("隐藏决定及理由仍然公开。如有异议，可书面反映。")
)
NOT_OVERDUE = Refusal("review_not_overdue", N_("该举报仍在处理期限内。"), N_("请在期限届满后查看。"))
OVERRULED = Refusal(
    "hiding_overruled",
    N_("该内容曾由您隐藏，经复核已经恢复显示。"),
    N_("如有新的理由，请由其他召集人或专员隐藏。"),
    403,
)
OWN_OVERSIGHT = Refusal(
    "own_oversight",
    N_("这项监督记录涉及您的岗位或您经办的工作，不能由您隐藏。"),
    N_("如内容不当，请举报，由无利害关系的人员处理。"),
    403,
)
NO_IMPARTIAL_CONFIRMER = Refusal(
    "no_impartial_confirmer",
    N_("这项监督记录涉及负责确认遮盖的部门，不能直接遮盖。"),
    N_("请先举报，由无利害关系的人员隐藏后再遮盖。如已有法院裁判，请选择“法院裁判”作为遮盖理由。"),
)
NO_PASSAGE = Refusal(
    "no_passage",
    N_("第%(line)d行不是原文中的语句，或者少于%(least)d个字。"),
    N_("请从原文复制要略去的语句，每行一处。"),
    422,
)
QUOTES_POST = Refusal(
    "reason_quotes_post", N_("说明中引用了拟隐藏的内容。"), N_("说明将公开，请删除引用的内容。"), 422
)
UNDER_REVIEW = Refusal(
    "proposal_under_review",
    N_("该提案的内容正在审核，暂无法修改。"),
    N_("请在审核结束后修改，处理人和期限见提案页。"),
)
NO_HOLD_MODE = Refusal("no_hold_mode", N_("尚未选择审核方式。"), N_("请从三种方式中选择一种。"), 422)
NO_WORD_LIST = Refusal("no_word_list", N_("词表为空。"), N_("请每行填写一个词，或改用其他审核方式。"), 422)


class PostKey(NamedTuple):
    """Identifies a post of any kind."""

    kind: str
    said_id: int

    @property
    def token(self) -> str:
        """The post's identifier in URLs. It opens only public posts."""
        return f"{self.kind}.{self.said_id}"


class ContributionText(NamedTuple):
    """A contribution's author, text and location, as returned by the `get_contributions` hook."""

    author_id: int
    text: str
    """The current text."""
    url: str
    place_id: int
    path: str
    edition: int = 1
    """Version number of the current text, from 1."""


class Oversight(NamedTuple):
    """The people whom a finding, supervisor's report or audit is about."""

    concerned_ids: frozenset[int]
    """Those whose office or work it examines. They neither hide it nor review its hiding."""
    addressee_ids: frozenset[int] = frozenset()
    """Those who answer it, and so may read it while it is hidden."""


class Hidden(NamedTuple):
    """Details of a hidden contribution: the review's token, the ground and reason, and which role hid it when."""

    token: str
    ground: str
    reason: str
    at: datetime
    office: str
    author_id: int
    state: str
    """One of `HIDING`. A ``held`` post has no ground or reason."""

    @property
    def ground_word(self) -> str:
        """The label of the ground on which the post was hidden, as an untranslated message id."""
        return GROUNDS[self.ground]

    @property
    def office_word(self) -> str:
        """The label of the role that hid the post, as an untranslated message id."""
        return REVIEWERS[self.office]


def next_allowed_time(newest: Sequence[datetime], most: int, now: datetime) -> datetime | None:
    """Return when the hourly limit next allows a post.

    Return None if a post is allowed now; `newest` holds earlier posts' times, newest first.
    """
    recent = [at for at in newest if at > now - HOUR]
    return recent[most - 1] + HOUR if len(recent) >= most else None


def mentions_any_name(words: str, names: Collection[str]) -> bool:
    """Return whether the text contains any of these public names, ignoring one-character names."""
    return any(len(name) > 1 and name in words for name in names)


def about_office(words: str, office: str) -> bool:
    """A text that mentions the moderator's title bars moderators, and no other role, from review."""
    return office == "moderator" and OFFICES["moderator"] in words


def choose_deciding_role(
    holders: Mapping[str, Collection[int]], apart: Collection[int], after: str = ""
) -> str:
    """Return the role that should decide a moderation review: the first after `after` in the escalation order with
    a holder who is not among the recused person ids `apart`.

    Falls back to the last role, so the review is shown publicly as waiting for the district.
    """
    chain = CHAIN[CHAIN.index(after) + 1 :] if after else CHAIN
    eligible = [office for office in chain if set(holders.get(office, ())) - set(apart)]
    return eligible[0] if eligible else CHAIN[-1]


def choose_oversight_reviewer(
    holders: Mapping[str, Collection[int]], apart: Collection[int], after: str = ""
) -> str:
    """Return who reviews oversight: the first impartial office after `after`, else a member, else its author."""
    later = CHAIN[list(REVIEWERS).index(after) + 1 :] if after else CHAIN
    return next((role for role in (*later, MEMBER) if set(holders.get(role, ())) - set(apart)), AUTHOR)


def parse_post_token(token: str) -> PostKey | None:
    match = re.fullmatch(r"([a-z_]+)\.([0-9]{1,9})", token)
    return PostKey(match[1], int(match[2])) if match and disclosure_codes.word("words", match[1]) else None


def quotes_post(reason: str, text: str) -> bool:
    """Return whether a public reason repeats a line of the post."""
    return any(len(line) >= SHORTEST_QUOTATION and line in reason for line in text.splitlines())


def split_word_list(typed: str) -> list[str]:
    """Return the distinct entries of a list separated by lines, commas or semicolons."""
    words = (clean_line(word) for word in re.split(r"[\r\n\t,;|，；、]", typed))  # zh only
    return list(dict.fromkeys(word for word in words if word))


def find_listed_words(text: str, words: Sequence[str]) -> list[str]:
    """Return the listed words in a text, ignoring case, width, traditional forms, spaces and punctuation.

    A word of Latin letters matches only whole, so that "ass" does not hold "class".
    """
    folded_text = _fold(text)
    squeezed_text = _squeeze(folded_text)

    def is_present(word: str) -> bool:
        letters = _squeeze(word)
        if not letters:  # an emoji or another symbol
            return word in folded_text
        if letters not in squeezed_text:
            return False
        if letters.isascii() and letters.isalpha():
            return bool(re.search("(?<![a-z])" + r"[\W_]*".join(letters) + "(?![a-z])", folded_text))
        return True

    return [word for word in words if is_present(_fold(word))]


def _fold(text: str) -> str:
    return to_simplified(clean_line(normalize_width(text))).casefold()


def _squeeze(text: str) -> str:
    return "".join(filter(str.isalnum, text))
