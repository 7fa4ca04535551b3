"""The proposal state machine (P1–P14) and its state labels."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_
from micro_projects.kernel.state_machine import CLOCK, Machine, step

COUNT = "count"
"""The actor for transitions made by the vote count (P11)."""

_BEFORE_BALLOT = ("submitted", "seconded", "screened_in", "deliberating", "deferred", "advanced")

MACHINE = Machine(
    "proposal",
    (
        step("draft", "submit", "submitted", "resident worker committee", "P2"),
        step("draft", "withdraw", "withdrawn", "resident worker committee", "P2"),
        step("draft", "lapse", "lapsed", CLOCK, "P2"),
        step("draft", "pool", "pooled", "resident worker committee", "P2"),
        step("pooled", "admit", "submitted", CLOCK, "P2"),
        step("pooled", "withdraw", "withdrawn", "resident worker committee", "P2"),
        step("pooled", "lapse", "lapsed", CLOCK, "P2"),
        # By the scheduler: if it collected enough seconds in the pool.
        step("submitted", "second", "seconded", f"resident worker {CLOCK}", "P3"),
        step("submitted", "skip_seconding", "seconded", f"committee worker {CLOCK}", "P3"),
        step("seconded", "lose_seconds", "submitted", "resident worker", "P3"),
        step("submitted", "fail_seconding", "not_seconded", CLOCK, "P3"),
        step("seconded", "screen_in", "screened_in", "officer district", "P4"),
        step("seconded", "screen_out", "screened_out", "officer district", "P4"),
        # Returned at prior review. It is appealed like a screening decision.
        step("screened_in", "send_back", "screened_out", "committee worker officer district", "P4"),
        step("screened_out", "readmit", "screened_in", "moderator", "P4"),
        step("screened_in", "begin", "deliberating", CLOCK, "P6"),
        step("screened_in", "merge", "merged", "resident committee", "P7"),
        step("deliberating", "merge", "merged", "resident committee", "P7"),
        # By a member: when summarising an open discussion in the moderator's place.
        step("deliberating", "advance", "advanced", "moderator council_member", "P8"),
        step("deliberating", "not_advance", "not_advanced", "moderator", "P8"),
        # By the scheduler: if the vote is counted before deliberation begins, or is final before it ends.
        step("deliberating", "defer", "deferred", f"moderator {CLOCK}", "P8"),
        step("deliberating", "refer", "referred", "moderator", "P8"),
        step("deferred", "advance", "advanced", "moderator council_member", "P8"),
        step("deferred", "not_advance", "not_advanced", "moderator", "P8"),
        step("deferred", "refer", "referred", "moderator", "P8"),
        step("deferred", "return", "deliberating", "officer district panel", "D2"),
        step("advanced", "return", "deliberating", "officer district panel", "D2"),
        # The vote that rejected it fell with a corrected attendance.
        step("not_advanced", "return", "deliberating", "officer district", "P8"),
        # Rejected at the deciding vote while a ballot condition was unmet, and so outside any round.
        step("advanced", "vote_down", "not_advanced", "moderator", "P10"),
        step("advanced", "ballot", "on_ballot", CLOCK, "P10"),
        # Still blocked by an objection or an unmet condition (P10) when the ballot is frozen.
        step("advanced", "defer", "deferred", CLOCK, "P10"),
        step("on_ballot", "select", "selected", COUNT, "P11"),
        step("on_ballot", "not_fund", "not_funded", COUNT, "P11"),
        step("selected", "void", "on_ballot", "moderator", "P12"),
        step("not_funded", "void", "on_ballot", "moderator", "P12"),
        step("selected", "defer", "deferred", "officer district panel", "D3"),
        step("selected", "approve", "approved", "officer district", "P14"),
        step("selected", "refuse", "refused", "officer district", "P14"),
        step("refused", "ask_district", "reconsidering", "moderator", "P14"),
        step("refused", "lapse", "refused_finally", CLOCK, "P14"),
        step("reconsidering", "approve", "approved", "district", "P14"),
        step("reconsidering", "refuse", "refused_finally", "district", "P14"),
        # Urgent projects: ordered, on notice for a day, then put to the council's next session.
        step("draft", "urge", "urgent", "officer district", "urgent"),
        step("urgent", "stop", "withdrawn", "officer district panel", "urgent"),
        step("urgent", "ratify", "ratified", "moderator", "urgent"),
        step("urgent", "not_ratify", "not_ratified", "moderator", "urgent"),
        # A new version demanded by an upheld objection was not written in time.
        step("screened_in", "expire", "lapsed", CLOCK, "D1"),
        step("deliberating", "expire", "lapsed", CLOCK, "D2"),
        *(
            step(source, "withdraw", "withdrawn", "resident worker committee", "P14")
            for source in _BEFORE_BALLOT
        ),
        *(step(source, "lapse", "lapsed", CLOCK, "C3") for source in _BEFORE_BALLOT),
    ),
    finals=(
        "not_seconded screened_out not_advanced referred merged not_funded approved refused_finally "
        "withdrawn lapsed ratified not_ratified"
    ).split(),
)

STATES = {
    "draft": N_("草稿"),
    "pooled": N_("在项目库"),
    "submitted": N_("征集附议"),
    "seconded": N_("等待初审"),
    "not_seconded": N_("附议不足"),
    "screened_in": N_("初审通过"),
    "screened_out": N_("初审未通过"),
    "deliberating": N_("商议中"),
    "merged": N_("已合并"),
    "advanced": N_("商议结束，待交付表决"),
    "not_advanced": N_("议事会未同意"),
    "deferred": N_("顺延"),
    "referred": N_("转为诉求办理"),
    "on_ballot": N_("居民投票"),
    "selected": N_("入选，待街道审定"),
    "not_funded": N_("未入选"),
    "approved": N_("已立项"),
    "refused": N_("未予审定"),
    "reconsidering": N_("区里复议"),
    "refused_finally": N_("不予审定（最终决定）"),
    "withdrawn": N_("已撤回"),
    "lapsed": N_("到期终止"),
    "urgent": N_("应急立项，待议事会追认"),
    "ratified": N_("应急立项，已追认"),
    "not_ratified": N_("应急立项，未获追认"),
}
"""Display labels by state."""

assert MACHINE.states == set(STATES)
