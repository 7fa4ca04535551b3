"""State machines and labels for projects, milestones, payments, variations and suspensions (X1-X11)."""

from __future__ import annotations

from micro_projects.execution.facts.fact import STAGES
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.state_machine import CLOCK, Machine, step

PROVIDER = "contractor worker officer"
"""Staff took a provider's steps before 2.0, and `doctor` checks those audit entries against these roles."""
_STOPPABLE = ("funded", "procuring", "contracted", "executing", "suspended", "acceptance", "rectifying")
_OBJECTABLE = ("accepted", "settling")
"""A timely written objection may turn up after the final account has been drafted."""
FOLLOWS_PAPERS = (*STAGES, "suspended", "acceptance", "settling")
"""The states that papers can change: all between funding and the evaluation."""
PAPER_STEPS = tuple(
    step(
        source, f"paper_{target}", target, "worker officer finance moderator committee affairs district", "X"
    )
    for source in FOLLOWS_PAPERS
    for target in STAGES
    if source != target
)
"""A project on paper goes straight to the stage that its confirmed papers show, even backwards."""

MACHINE = Machine(
    "project",
    (
        # The scheduler funds urgent projects once their notice period ends.
        step("approved", "fund", "funded", f"officer district {CLOCK}", "X1"),
        # An imported project continues from the stage that it had reached elsewhere.
        step("approved", "import_funded", "funded", "officer finance", "X1"),
        step("approved", "import_contracted", "contracted", "officer finance", "X1"),
        step("approved", "import_executing", "executing", "officer finance", "X1"),
        step("funded", "procure", "procuring", "officer", "X3"),
        step("procuring", "withdraw_invitation", "funded", "finance", "X3"),
        step("procuring", "contract", "contracted", "officer", "X4"),
        step("contracted", "start", "executing", "officer worker", "X5"),
        step("executing", "suspend", "suspended", "officer", "X5"),
        step("suspended", "resume", "executing", "officer", "X5"),
        *(
            step(state, "replace", "procuring", "finance", "X3")
            for state in ("contracted", "executing", "suspended")
        ),
        step("executing", "request_acceptance", "acceptance", PROVIDER, "X8"),
        step("acceptance", "rectify", "rectifying", "supervisor officer", "X8"),
        # The last failed item was rectified and passed reinspection.
        step("rectifying", "rectified", "acceptance", "supervisor", "X8"),
        step("acceptance", "accept", "accepted", "officer", "X8"),
        # After an upheld objection to notice E3.
        *(
            step(source, "return_to_rectify", "rectifying", "officer district panel", "E3")
            for source in _OBJECTABLE
        ),
        *(
            step(source, "accept_again", "acceptance", "officer district panel", "E3")
            for source in _OBJECTABLE
        ),
        step("accepted", "begin_settling", "settling", CLOCK, "E3"),
        step("settling", "settle", "settled", "finance", "X9"),
        step("settled", "begin_evaluation", "evaluating", CLOCK, "X10"),
        step("evaluating", "close", "closed", CLOCK, "X10"),
        step("evaluating", "close_with_reservations", "closed_with_reservations", CLOCK, "X10"),
        *(step(state, "terminate", "terminated", "officer", "X") for state in _STOPPABLE),
        *PAPER_STEPS,
    ),
    finals=("closed", "closed_with_reservations", "terminated"),
    # Former transition: the entire acceptance was requested again after rectification.
    past=[
        step("funded", "purchase", "contracted", "worker", "X3"),
        step("rectifying", "request_acceptance", "acceptance", "contractor", "X8"),
        # Former transition: an officer could replace a contractor without finance.
        step("executing", "replace", "procuring", "officer", "X3"),
    ],
)
STATES = {
    "approved": N_("已立项"),
    "funded": N_("资金已预留"),
    "procuring": N_("正在选定承接单位"),
    "contracted": N_("已签合同"),
    "executing": N_("正在实施"),
    "suspended": N_("暂停实施"),
    "acceptance": N_("正在验收"),
    "rectifying": N_("正在整改"),
    "accepted": N_("验收合格，待决算"),
    "settling": N_("正在决算"),
    "settled": N_("已决算"),
    "evaluating": N_("居民正在评价"),
    "closed": N_("已结项"),
    "closed_with_reservations": N_("保留意见结项"),
    "terminated": N_("已终止"),
}
TONES = {
    "approved": "waiting",
    "funded": "waiting",
    "procuring": "running",
    "contracted": "running",
    "executing": "running",
    "suspended": "held",
    "acceptance": "running",
    "rectifying": "running",
    "accepted": "running",
    "settling": "running",
    "settled": "running",
    "evaluating": "running",
    "closed": "done",
    "closed_with_reservations": "ended",
    "terminated": "ended",
}
"""The status indicator shown beside each state's label (`_parts/status.html`)."""
assert MACHINE.states == set(STATES) == set(TONES)

MILESTONE = Machine(
    "milestone",
    (
        step("planned", "deliver", "delivered", PROVIDER, "X5"),
        step("delivered", "inspect", "inspected", "supervisor", "X5"),
        step("delivered", "return", "planned", "supervisor", "X5"),
        step("inspected", "verify", "verified", "worker officer", "X5"),
        step("inspected", "return", "planned", "worker officer", "X5"),
        *(
            step(source, "drop", "dropped", "officer finance", "X3")
            for source in ("planned", "delivered", "inspected")
        ),
    ),
    finals=("verified", "dropped"),
)
MILESTONE_STATES = {
    "planned": N_("未完成"),
    "delivered": N_("待监督员查验"),
    "inspected": N_("待社区核实"),
    "verified": N_("已核实"),
    "dropped": N_("不再实施"),
}
assert MILESTONE.states == set(MILESTONE_STATES)

PAYMENT = Machine(
    "payment",
    (
        step("requested", "verify", "verified", "supervisor worker officer", "X7"),
        step("requested", "return", "returned", "supervisor worker officer finance", "X7"),
        step("verified", "release", "released", "finance", "X7"),
        step("verified", "return", "returned", "finance", "X7"),
        step("released", "reverse", "reversed", "finance officer", "X7"),
    ),
    finals=("released", "returned", "reversed"),
)
PAYMENT_STATES = {
    "requested": N_("待核对"),
    "verified": N_("待财务拨付"),
    "released": N_("已拨付"),
    "returned": N_("已退回"),
    "reversed": N_("已冲回"),
}
assert PAYMENT.states == set(PAYMENT_STATES)
PAYMENT_KINDS = {
    "advance": N_("预付款"),
    "milestone": N_("节点款"),
    "retention": N_("质保金"),
    "mending": N_("代修费"),
}
KEPT = ("retention", "mending")
"""Payment kinds that are paid from the retention."""

VARIATION = Machine(
    "variation",
    (
        step("proposed", "carry", "moved", "moderator", "X6"),
        step("proposed", "lose", "lost", "moderator", "X6"),
        step("proposed", "confirm", "effective", "officer", "X6"),
        step("proposed", "refuse", "refused", "officer", "X6"),
        step("moved", "post", "noticed", "officer", "X6"),
        step("moved", "refuse", "refused", "officer", "X6"),
        step("noticed", "take_effect", "effective", CLOCK, "X6"),
        step("noticed", "void", "void", "officer district panel", "E6"),
        # The project was terminated, or the amount can no longer be posted.
        *(
            step(source, "lapse", "lapsed", f"officer {CLOCK}", "X6")
            for source in ("proposed", "moved", "noticed")
        ),
    ),
    finals=("effective", "lost", "refused", "void", "lapsed"),
)
SUSPENSION = Machine(
    "suspension",
    (
        step("noticed", "impose", "imposed", CLOCK, "E7"),
        step("noticed", "void", "void", "officer district panel", "E7"),
        *(step(source, "lift", "void", "district", "E7") for source in ("noticed", "imposed")),
    ),
    finals=("imposed", "void"),
)
"""The state machine of a contractor's suspension (X3); an imposed one expires by date, unless it is lifted."""

VARIATION_STATES = {
    "proposed": N_("已提出"),
    "moved": N_("动议已通过，待街道确认"),
    "noticed": N_("已公示，尚未生效"),
    "effective": N_("已生效"),
    "lost": N_("动议未通过"),
    "refused": N_("街道未确认"),
    "void": N_("异议成立，作废"),
    "lapsed": N_("已无法生效"),
}
assert VARIATION.states == set(VARIATION_STATES)
LAPSES = {
    "over_reserve": N_("变更预备金余额不足。"),
    "over_cap": N_("追加后将超过此类项目的金额上限。"),
    "over_reduced": N_("拟核减的金额已申请付款或已支付。"),
    "verified_already": N_("节点已核实，金额不得再变更。"),
    "terminated": N_("项目已经终止。"),
    "on_paper": N_("项目已改为按单据登记。"),
}
"""Labels for why a variation lapsed, keyed by error code."""
TERMINABLE = tuple(state for state in STATES if MACHINE.can(state, "terminate"))
