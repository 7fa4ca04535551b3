"""Pure rules and errors for proposing, seconding, screening and approval (P1–P5, P14)."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime, timedelta

from micro_projects.kernel.batch import Slug
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.proposals.proposal.text_fields import NEEDED, OPEN_TO_STAFF, Text

SURVEY_ANSWERS = 50
"""Answers a needs survey must have when an organisation proposes a service (P2)."""
DRAFTS = 10
"""Maximum number of open drafts per person and cycle."""

NO_PROPOSAL = Refusal(
    "no_proposal", N_("该提案不存在，或为他人尚未提交的草稿。"), N_("请从社区的提案列表查找。"), 404
)
NOT_AUTHOR = Refusal(
    "not_author",
    N_("仅限提案人本人办理。"),
    N_("如提案人不便上网，可以到社区服务窗口由工作人员代办。"),
    403,
)
SUBMITTED_ALREADY = Refusal(
    "submitted_already",
    N_("该草稿已提交，编号%(code)s。本次操作未执行，内容也未保存。"),
    N_("请返回上一页复制刚才填写的内容，再到“我的”打开该提案。"),
)
GONE = ("withdrawn", "merged")
"""States in which no forum or conversation can be started about a proposal."""
IS_GONE = Refusal(
    "proposal_gone",
    N_("该提案已撤回或已并入其他提案。"),
    N_("如已合并，请填写合并后的提案编号；如不涉及提案，请留空。"),
    422,
)
NOT_LISTED = Refusal(
    "not_listed", N_("该居民不在本社区的名册上。"), N_("请核对名册，或先办理登记入册。"), 422
)
NOT_FOR_COMMITTEE = Refusal(
    "not_for_committee",
    N_("该提案不能以居委会名义提出。"),
    N_("此类提案须由有权提出的人员本人提交。如代居民填写，请取消勾选。"),
    422,
)
CYCLE_CLOSED = Refusal(
    "cycle_closed", N_("本批次目前不接受提案。"), N_("请在社区主页查看当前批次和征集时间。")
)
TOO_MANY_DRAFTS = Refusal(
    "too_many_drafts", N_("您已有%(most)d份草稿未提交。"), N_("请先提交或撤回其中一份，再新建草稿。")
)
FIELDS_MISSING = Refusal(
    "fields_missing",
    N_("提案内容不完整，未能提交。"),
    N_("请补全标题、问题、建议做法和地点。初审后，类别和估算金额也不能为空。"),
    422,
)
OPEN_FIELDS = Refusal(
    "open_fields",
    N_("类别或估算金额目前仍为空，须由工作人员补填。"),
    N_("请补填后再作决定。不予通过时也须填写，以备申诉成立后使用。"),
    422,
)
OVER_CAP = Refusal(
    "over_cap",
    N_("估算金额%(estimate)s超过此类项目的上限%(cap)s。"),
    N_("请缩小范围或分期实施，将估算金额降至上限以内。"),
    422,
)
CARRIED_OVER_CAP = Refusal(
    "over_cap", OVER_CAP.why, N_("顺延的提案只能原样转入。请缩小范围或分期实施，在新批次重新提出。"), 422
)
LIMIT_REACHED = Refusal(
    "limit_reached",
    N_("每人每批次最多提交%(most)d件提案，您已达到上限。"),
    N_("您可以附议他人的提案，或撤回一件后再提交。"),
)
SIMILAR_NOT_SHOWN = Refusal(
    "similar_not_shown",
    N_("提交前请先查看是否有相似提案。"),
    N_("请打开草稿，在草稿页提交。"),
)
SURVEY_NEEDED = Refusal(
    "survey_needed",
    N_("单位提出的服务类提案须附需求调查，答卷不少于%(least)d份。"),
    N_("请填写回收的有效答卷数；如数量不足，请先补做调查。"),
    422,
)
KIND_NEEDED = Refusal(
    "kind_needed", N_("单位提出的提案须选择类别。"), N_("请选择类别，服务类还须附需求调查。"), 422
)
SURVEY_FOR_NEW_KIND = Refusal(
    "survey_needed",
    SURVEY_NEEDED.why,
    N_("该提案的答卷数不足，无法改为服务类。请保留原类别，或完成调查后在征集期内重新提出。"),
    422,
)
OWN_PROPOSAL = Refusal(
    "own_proposal", N_("提案人不能附议自己的提案。"), N_("请将提案链接发给邻居，邀请他们附议。")
)
NOT_SECONDED = Refusal("not_seconded", N_("没有可撤回的附议。"), N_("请返回提案页核对。"))
ALREADY_SECONDED = Refusal(
    "already_seconded", N_("该居民已经附议过这件提案。"), N_("每人只需附议一次，无须重复办理。")
)
SECONDING_OVER = Refusal(
    "seconding_over", N_("附议已于%(until)s截止。"), N_("请在“提议公开”中查看该提案的结果。")
)
NOT_YET_OVERDUE = Refusal(
    "not_yet_overdue",
    N_("街道的办理期限未满，区里不得先行办理。"),
    N_("办理期限至%(until)s，逾期未办将予以公开并转区里办理。"),
    403,
)
GROUND_NEEDED = Refusal(
    "ground_needed",
    N_("如不予通过，须选择依据条款并写明事实。"),
    N_("请从所列条款中选择一条，并说明适用理由。"),
    422,
)
REASON_NEEDED = Refusal("reason_needed", N_("须写明理由后方可公开。"), N_("请简要写明依据。"), 422)
OWN_INTEREST = Refusal(
    "own_interest",
    N_("您与该提案有利害关系，应当回避。"),
    N_("请由其他有权限的人员办理；如无其他人员，请管理员在“待办”中指定代理人。"),
    403,
)
APPEAL_USED = Refusal(
    "appeal_used",
    N_("每件提案只能申诉一次，该提案已申诉过。"),
    N_("申诉进度和议事会的决定，请在提案页查看。"),
)
APPEAL_OVER = Refusal(
    "appeal_over",
    N_("申诉已于%(until)s截止。"),
    N_("原结果已生效。您可修改提案，在下一批重新提出。"),
)
TEXT_CHANGED = Refusal(
    "text_changed",
    N_("该提案文本与商议公开、选票、决议公开中的文本不一致，无法审定。"),
    N_("请核对各次公开的文本。系统管理员也无权跳过此项核对。"),
)
RERUN_PENDING = Refusal(
    "rerun_pending",
    N_("异议成立后的纠正工作尚未完成，暂时无法办理。"),
    N_("请等待提案人修改文本，具体要求见提案页。"),
)
NEVER_REWRITTEN = Refusal(
    "never_rewritten",
    N_("该提案列入表决后，针对其文本的异议被认定成立。因未经修改和重新商议，不得立项。"),
    N_("请以决议程序违反本办法为由不予立项。提案人可在下一批重新提出。"),
)
BEING_VOTED_ON = Refusal(
    "being_voted_on",
    N_("议事会正在表决该提案，暂时无法修改。"),
    N_("请待召集人宣布结果后再办理。"),
)
MEETING_NEEDED = Refusal(
    "meeting_needed", N_("审定须写明街道会议的文号和日期。"), N_("请填写会议文号和会议日期。"), 422
)
NOT_DEFERRED = Refusal(
    "not_deferred", N_("只有顺延的提案可以转入下一批。"), N_("其他提案请重新提出，可沿用原文。")
)
ALREADY_CARRIED = Refusal("already_carried", N_("该提案已转入新批次。"), N_("请查看新批次中的提案。"))
NO_NEXT_CYCLE = Refusal(
    "no_next_cycle",
    N_("本社区的下一批次尚未启动。"),
    N_("请在下一批开始征集后办理，已有附议继续有效。"),
)
ASK_OVER = Refusal("ask_over", N_("提请区里复议的期限已过。"), N_("不予审定的决定已经生效。"))

RERUN_DAYS = 10
"""Working days in which an author writes the version an upheld objection asks for (our default)."""


def complete(words: Text, kinds: Iterable[str]) -> bool:
    """Return whether the text has all required fields, a valid kind and a positive estimate (P2)."""
    return (
        all(getattr(words, name) for name in NEEDED) and words.kind in set(kinds) and words.estimate.fen > 0
    )


def list_open_fields(proposal: object) -> tuple[str, ...]:
    """Return the names of the fields of a proposal or its text that staff still have to fill in."""
    return tuple(name for name in OPEN_TO_STAFF if not getattr(proposal, name))


def is_submittable(words: Text, kinds: Iterable[str]) -> bool:
    """Return whether the text is complete apart from the fields that may be left to staff (P2)."""
    is_filled = all(getattr(words, name) for name in NEEDED if name not in OPEN_TO_STAFF)
    return is_filled and words.kind in {"", *kinds} and words.estimate.fen >= 0


def survey_missing(organisation: str, kind: str, answers: int | None) -> bool:
    """Return whether a service proposed by an organisation lacks enough survey responses (P2)."""
    return bool(organisation) and kind == "service" and (answers or 0) < SURVEY_ANSWERS


def code(community: str, year: Slug, number: int) -> str:
    """Return a proposal's public code, such as ``FT-LH-2026-001``."""
    return f"{community}-{year}-{number:03d}"


def window_last(ends_at: datetime) -> datetime:
    """Return the last instant of a period with the exclusive end `ends_at`, for counting working days from."""
    return ends_at - timedelta(microseconds=1)


def get_deciding_roles(until: datetime | None, now: datetime) -> frozenset[str]:
    """Return who may screen or approve: the officer and, once the deadline has passed, the district too."""
    return frozenset({"officer", "district"} if until is not None and until <= now else {"officer"})


def same_text(hashes: Iterable[bytes | None]) -> bool:
    """Return whether the hashes are all present and identical, and there is at least one (invariant 3)."""
    values = list(hashes)
    return len(values) > 0 and None not in values and len(set(values)) == 1


BEFORE_BALLOT = ("submitted", "seconded", "screened_in", "deliberating", "deferred", "advanced")
OPEN_TO_SUPPORT = ("pooled", *BEFORE_BALLOT)
"""States in which residents can second and comment."""
DEFERRALS = ("proposal.defer", "proposal.defer_again")
DEFERRED_FOR_GOOD = (
    '"budget_spent"',
    '"no_money"',
    '"excluded"',
    '"no_list"',
    '"unready"',
    '"from":"selected"',
)
"""Audit facts of a deferral after which the council holds no further round for the proposal."""
UNDER_WAY = ("screened_in", "deliberating", "advanced")
"""States that a repeat round can still take up, and that cannot be carried over."""
MAY_OWE = ("screened_in", "deliberating", "deferred", "advanced")
"""States in which the new version that an upheld objection asks for can be written."""
MAY_BE_APPROVED = ("on_ballot", "selected", "not_funded", "refused", "reconsidering")
"""Later states from which approval is still possible, including after a void round or district review."""
AFTER_BALLOT = ("selected", "not_funded", "approved", "refused", "reconsidering", "refused_finally")
UNFINISHED = ("on_ballot", "selected", "refused", "reconsidering", "urgent")


URGENT_TOO_DEAR = Refusal(
    "urgent_too_dear",
    N_("应急预备金余额为%(left)s，此类项目上限为%(cap)s。本项目需%(estimate)s，无法应急立项。"),
    N_("请单独列出须立即办理的部分，其余转为提案。"),
)
NOT_RATIFIED = Refusal(
    "urgent_not_ratified",
    N_("本年度有应急项目未获追认，不得再应急立项。"),
    N_("请先向议事会说明情况，本事项可转为提案。"),
)


def unfinished(
    states: Iterable[str],
    *,
    disclosed: bool,
    appeals_closed: bool,
    appeal_open: bool,
    result: bool = False,
    void: bool = False,
) -> bool:
    """Return whether proposals in these states keep their cycle from ending.

    After voting, those that never reached the ballot do not count: they lapse with the cycle (C3).
    """
    present_states = set(states)
    if not disclosed or not appeals_closed or appeal_open or present_states & set(UNFINISHED):
        return True
    return not round_over(present_states, result=result, void=void) and bool(
        present_states & set(BEFORE_BALLOT)
    )


def round_over(states: Iterable[str], *, result: bool = False, void: bool = False) -> bool:
    """Return whether a cycle's voting is finished, given its proposals' states.

    None may be on the ballot, and some must be past it or the `result` published. After a `void` round, none may be
    under way.
    """
    present_states = set(states)
    if void and present_states & set(UNDER_WAY):
        return False
    return (result or bool(present_states & set(AFTER_BALLOT))) and "on_ballot" not in present_states


APPEALS_CLOSED = "proposal.close_appeals"
"""The name of the scheduled job that closes screening appeals, once per cycle."""
