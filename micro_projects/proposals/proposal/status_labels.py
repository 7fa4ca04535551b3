"""Labels and status sentences for a proposal's timeline and page."""

from __future__ import annotations

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal.machine import STATES

NOT_VOTED_ON = "proposal.not_fund.unvoted"
"""The step key for ``proposal.not_fund`` without a round, when a voided vote was not repeated."""
OFFICE = ".by_office"
"""Suffix of a step key when the sub-district decided in the council's place."""
WITHDRAWN_BY_STAFF = "proposal.withdraw_by_staff"
STEPS = {
    "proposal.submit": N_("提案已提交"),
    "proposal.pool": N_("提案进入项目库"),
    "proposal.admit": N_("从项目库纳入批次"),
    "proposal.second": N_("附议人数已达标"),
    "proposal.lose_seconds": N_("修改后有人撤回附议，继续征集"),
    "proposal.fail_seconding": N_("附议人数不足，未进入初审"),
    "proposal.screen_in": N_("初审通过"),
    "proposal.screen_out": N_("初审未通过"),
    "proposal.skip_seconding": N_("居委会提案，无须附议"),
    "proposal.prior_review": N_("前置审议"),
    "proposal.send_back": N_("前置审议退回"),
    "proposal.appeal": N_("提案人向议事会申诉"),
    "proposal.not_readmit": N_("申诉不成立"),
    "proposal.readmit": N_("申诉成立，改为初审通过"),
    "proposal.begin": N_("开始商议"),
    "proposal.amend": N_("文本已修改，形成新版本"),
    "proposal.merge": N_("并入其他提案"),
    "proposal.advance": N_("商议结束，待交付表决"),
    "proposal.not_advance": N_("议事会未同意交付表决"),
    "proposal.vote_down": N_("议事会否决"),
    "proposal.defer": N_("顺延"),
    "proposal.defer_again": N_("再次顺延"),
    "proposal.refer": N_("转为诉求办理"),
    "proposal.return": N_("退回商议"),
    "proposal.objection_upheld": N_("对公示的异议成立"),
    "proposal.ballot": N_("列入居民投票"),
    "proposal.select": N_("居民投票入选"),
    "proposal.not_fund": N_("居民投票未入选"),
    NOT_VOTED_ON: N_("未重新表决，本批次不予实施"),
    "proposal.void": N_("投票作废，待重新投票"),
    "proposal.approve": N_("审定立项"),
    "proposal.refuse": N_("不予审定"),
    "proposal.ask_district": N_("议事会提请区里复议"),
    "proposal.not_ask_district": N_("议事会不提请复议"),
    "proposal.overdue": N_("到期未登记，已公开"),
    "proposal.withdraw": N_("提案人撤回"),
    WITHDRAWN_BY_STAFF: N_("提案人撤回"),
    "proposal.lapse": N_("因期限届满或批次结束而终止"),
    "proposal.expire": N_("逾期未提交新版本，已失效"),
    "proposal.urge": N_("街道应急立项"),
    "proposal.stop": N_("异议成立，应急立项作废"),
    "proposal.ratify": N_("议事会追认"),
    "proposal.not_ratify": N_("议事会未予追认"),
    f"proposal.select{OFFICE}": N_("街道代为决定：入选"),
    f"proposal.not_fund{OFFICE}": N_("街道代为决定：未入选"),
    f"proposal.ratify{OFFICE}": N_("街道代为决定：追认"),
    f"proposal.not_ratify{OFFICE}": N_("街道代为决定：不追认"),
    f"proposal.readmit{OFFICE}": N_("街道代为决定：申诉成立"),
    f"proposal.not_readmit{OFFICE}": N_("街道代为决定：申诉不成立"),
    f"proposal.vote_down{OFFICE}": N_("街道代为决定：不予实施"),
    f"proposal.ask_district{OFFICE}": N_("街道代为决定：提请区里复议"),
    f"proposal.not_ask_district{OFFICE}": N_("街道代为决定：不提请复议"),
}
"""Timeline labels by audit action; other actions are not shown."""

TONES = {
    "submitted": "running",
    "seconded": "running",
    "screened_in": "running",
    "deliberating": "running",
    "advanced": "running",
    "on_ballot": "running",
    "selected": "done",
    "approved": "done",
    "ratified": "done",
    "urgent": "running",
    "not_ratified": "held",
    "deferred": "held",
    "refused": "held",
    "reconsidering": "held",
    "pooled": "running",
    "draft": "waiting",
}
"""Badge style by state; unlisted states count as ended."""

GROUPS = {
    "seconding": (N_("征集附议"), ("submitted",)),
    "screening": (N_("初审"), ("seconded", "screened_in")),
    "deliberating": (N_("商议"), ("deliberating", "deferred", "advanced")),
    "voting": (N_("投票"), ("on_ballot",)),
    "chosen": (N_("入选"), ("selected", "approved", "refused", "reconsidering")),
    "urgent": (N_("应急立项"), ("urgent", "ratified", "not_ratified")),
    "ended": (
        N_("已结束"),
        (
            "not_seconded",
            "screened_out",
            "not_advanced",
            "referred",
            "merged",
            "not_funded",
            "refused_finally",
            "withdrawn",
            "lapsed",
        ),
    ),
}
"""List filters: URL name to (label, states)."""

ANSWERS_NOW = {
    "draft": N_("本草稿尚未提交，仅提案人和社区工作者可见。"),
    "pooled": N_("提案在项目库中征集附议，需%(needed)d人，已有%(seconds)d人。%(next_batch)s"),
    "submitted": N_("正在征集附议：已有%(seconds)d人，需要%(needed)d人，%(until)s截止。"),
    "seconded": N_("附议人数已达标，街道将在%(until)s前完成初审。"),
    "not_seconded": N_("附议人数不足，未进入本批次初审。"),
    "screened_in": N_("您现在就可以评论。本批提案公示期满后，正式进入商议。"),
    "screened_out": N_("初审未通过，理由如下。"),
    "deliberating": N_("正在商议，欢迎评论、提问。商议结束后，由居民议事会决定是否交付表决。"),
    "merged": N_("已并入另一件提案，请查看合并后的提案。"),
    "advanced": N_("商议已结束。公示期满且所需意见和材料齐备后，即可表决。"),
    "not_advanced": N_("居民议事会未同意交付表决，理由见会议纪要。"),
    "deferred": N_("已顺延至下次会议审议。如未能列入本批次，可连同附议转入下一批。"),
    "referred": N_("议事会已将本提案转为居民诉求，不再作为项目办理。"),
    "on_ballot": N_("已列入居民投票。"),
    "selected": N_("本提案经居民投票入选，正在等待决议公开期满，之后由街道审定。"),
    "not_funded": N_("经居民投票未入选，原因见投票结果页。"),
    "approved": N_("已审定立项。"),
    "refused": N_("不予审定，依据和理由如下。议事会可在%(until)s前提请区里复议一次。"),
    "reconsidering": N_("议事会已提请区里复议，等待区里决定。"),
    "refused_finally": N_("最终决定不予审定，依据和理由如下。"),
    "withdrawn": N_("提案人已经撤回。"),
    "lapsed": N_("本提案未进入投票环节，已随本批次结束而终止。"),
    "urgent": N_("因情况紧急、无法等待投票，街道使用应急预备金先行办理，议事会下次会议将决定是否追认。"),
    "ratified": N_("因情况紧急、无法等待投票，街道使用应急预备金先行办理，议事会已追认。"),
    "not_ratified": N_("街道已应急立项，议事会未予追认。"),
}
"""State → the first sentence of the page."""

IN_OPEN_DISCUSSION = N_("正在公开讨论，您可以在网上或到窗口评论、提问。召集人完成小结后交付表决。")
ASK_WITH_OFFICE = N_(
    "不予审定，依据和理由如下。因议事会应到不足五人，由街道在%(until)s前代为决定是否提请区里复议。"
)
AFTER = {
    ("withdrawn", WITHDRAWN_BY_STAFF): N_("工作人员已代提案人撤回。"),
    **dict.fromkeys(
        ((state, "proposal.stop") for state in ("withdrawn", "ratified", "not_ratified")),
        N_("对应急立项的异议成立，立项作废。原反映事项继续按诉求办理。"),
    ),
    ("lapsed", "proposal.expire"): N_("异议成立后未按期提交新文本，提案已失效。"),
    ("refused", "proposal.not_ask_district"): N_(
        "不予审定，依据和理由如下。议事会经表决，决定不提请区里复议。"
    ),
    ("refused", f"proposal.not_ask_district{OFFICE}"): N_(
        "不予审定，依据和理由如下。因议事会应到不足五人，街道代为决定不提请区里复议。"
    ),
    ("not_advanced", "proposal.vote_down"): N_("居民议事会否决了该提案，理由见会议纪要。"),
    ("not_advanced", f"proposal.vote_down{OFFICE}"): N_("议事会应到不足五人，街道代为决定不予实施。"),
    ("reconsidering", f"proposal.ask_district{OFFICE}"): N_(
        "因议事会应到不足五人，由街道代为决定。现已提请区里复议，尚待复议结果。"
    ),
    ("screened_out", f"proposal.not_readmit{OFFICE}"): N_(
        "初审未通过，提案人提出申诉。因议事会应到不足五人，街道代为决定维持原结果。"
    ),
    ("on_ballot", "proposal.void"): N_("上一轮投票作废，本提案重新交付表决。"),
}
"""Overrides of the status sentence, by (state, step taken)."""

BY_COUNCIL = {
    STATES["on_ballot"]: N_("居民议事会逐项表决"),
    STEPS["proposal.ballot"]: N_("交付议事会表决"),
    STEPS["proposal.select"]: N_("议事会表决入选"),
    STEPS["proposal.not_fund"]: N_("议事会表决未入选"),
    STEPS["proposal.void"]: N_("表决作废，待重新表决"),
    AFTER["on_ballot", "proposal.void"]: N_("上一轮表决作废，本提案重新交付表决。"),
    ANSWERS_NOW["on_ballot"]: N_("由居民议事会逐项表决。"),
    ANSWERS_NOW["selected"]: N_("本提案经议事会表决入选，正在等待决议公开期满，之后由街道审定。"),
    ANSWERS_NOW["not_funded"]: N_("经议事会表决未入选，原因见结果页。"),
}
"""Replacement wording for cycles in which the council decides instead of a residents' vote."""

BY_OFFICE = {
    ANSWERS_NOW["selected"]: N_(
        "因议事会应到成员不足五人，由街道代为决定。本提案已入选，正在等待决议公开期满和街道审定。"
    ),
    ANSWERS_NOW["not_funded"]: N_("因议事会应到成员不足五人，由街道代为决定。本提案未入选，原因见结果页。"),
    ANSWERS_NOW["ratified"]: N_(
        "因情况紧急，来不及投票，街道使用应急预备金先行办理。议事会应到成员不足五人，已由街道代为追认。"
    ),
    ANSWERS_NOW["not_ratified"]: N_(
        "街道已应急立项。因议事会应到成员不足五人，由街道代为决定，结果为不予追认。"
    ),
}
"""Replacement status sentences for when the sub-district decided in the council's place."""
DECIDING = ("proposal.select", "proposal.not_fund", "proposal.ratify", "proposal.not_ratify")
"""The steps to which `BY_OFFICE` applies."""

PROVISIONAL = N_("暂定入选，结果待确认")
"""The label of a winner until its result is adopted."""

OF_ANY_CYCLE = STATES | {"on_ballot": N_("已交付表决")}
"""State labels for lists that span cycles, neutral about who decides."""


def get_state_label(state: str, prior_review: str | None, is_provisional: bool = False) -> str:
    """Return a proposal's label in a list that spans cycles, telling a return from a failed screening."""
    if is_provisional:
        return PROVISIONAL
    returned = (state, prior_review) == ("screened_out", "returned")
    return STEPS["proposal.send_back"] if returned else OF_ANY_CYCLE[state]


def get_list_labels(pack: Ruleset) -> dict[str, str]:
    """Return the state labels for a cycle's lists: neutral ones if its two procedures are decided differently."""
    mixed = pack.procedure == "simplified" and pack.simplified_resolve_by != pack.resolve_by
    return OF_ANY_CYCLE if mixed else state_names(pack.resolve_by)


def state_names(resolve_by: str) -> dict[str, str]:
    """Return the state labels for a cycle decided by residents or, if `resolve_by` is ``council``, by the council."""
    return (
        {state: BY_COUNCIL.get(text, text) for state, text in STATES.items()}
        if resolve_by == "council"
        else STATES
    )


HELD = {
    "screened_in": ("D1", N_("有异议尚未办结，暂时不能进入商议：%(who)s")),
    "deliberating": ("D1", N_("正在商议，但有异议尚未办结，议事会暂时不能表决：%(who)s")),
    "advanced": ("D2", N_("商议已结束，但有异议尚未办结，暂时不能列入投票：%(who)s")),
    "deferred": ("D2", N_("已顺延，且有异议尚未办结：%(who)s")),
    "selected": ("D1 D2 D3", N_("已入选，但有异议尚未办结，街道暂时不能审定：%(who)s")),
    "urgent": ("E8", N_("街道已应急立项，但有异议尚未办结，暂时不能付款或追认：%(who)s")),
}
"""By state: the notice kinds whose open objections block a proposal, and the status sentence then."""
FREE = frozenset({"draft", "pooled", "submitted", "seconded", "not_seconded", "on_ballot"})
"""States in which no notice can block a proposal."""
OWED = N_("异议成立，提案人须在%(until)s前修改文本。修改后将补充公示，在此之前暂停办理。")
OWED_FOR_VOTE = N_("异议成立，提案人须在%(until)s前修改文本。修改后须重新征求意见，才能再交议事会表决。")

UNSENT = N_("本草稿长期未提交，现已过期。内容保留在下方，仅提案人和社区工作者可见。")
POOL_LAPSED = N_("存入项目库满一年仍未纳入批次，现已终止，可重新提出。")
SCREENING_LATE = N_("附议人数已达标。街道应在%(until)s前完成初审，现已逾期。")
AWAITS_ADOPTION = N_("本提案暂定入选，本轮结果全部确定后公示。")
ADOPTION_IN_DOUBT = N_("本提案暂定入选。相关表决正在核查或须重新进行，结果尚未确定。")
APPROVAL_DUE = N_("已入选，决议公开已期满，街道将在%(until)s前完成审定。")
APPROVAL_LATE = N_("提案已入选，决议公开期满。街道应于%(until)s前审定，现已逾期。")
MAY_BE_CARRIED = N_("提案顺延后，已随本批次结束而终止。提案人可在下一批征集时再次提出，原有附议保留。")
VOTE_OVER = N_("已顺延。本批次表决已结束，议事会不再审议。提案人可在下一批征集时再次提出，原有附议保留。")
NOT_CARRIED = N_("已顺延。本批次表决已结束，转入下一批的期限也已过，可在今后征集时重新提出。")
CARRIED_ON = N_("顺延后已由提案人转入后续批次，本批次不再审议。")
APPEALED = N_("初审未通过，提案人已申诉，待居民议事会决定。")
APPEAL_LOST = N_("初审未通过。提案人申诉后，居民议事会决定维持原结果。")

AWAITS_REVIEW = N_("待%(body)s审议，审议同意后将在“提议公开”环节公示。")
WHEN_RETURNED = {
    ANSWERS_NOW["screened_out"]: N_("%(body)s审议后退回，理由如下。"),
    APPEALED: N_("%(body)s审议后退回，提案人已申诉，待居民议事会决定。"),
    **dict.fromkeys(
        (APPEAL_LOST, AFTER["screened_out", f"proposal.not_readmit{OFFICE}"]),
        N_("%(body)s审议后退回，提案人的申诉不成立。"),
    ),
}
"""Replacement status sentences for a proposal that was returned at prior review."""
WITHOUT_SECONDERS = {
    ANSWERS_NOW["pooled"]: N_("居委会提案，已存入项目库等待下一批。%(next_batch)s"),
    ANSWERS_NOW["seconded"]: N_("居委会提案，无须附议，将在%(until)s前完成初审。"),
    SCREENING_LATE: N_("居委会提案，等待初审。初审应于%(until)s前办结，现已逾期。"),
}
"""Replacement status sentences for a proposal of the residents' committee."""
