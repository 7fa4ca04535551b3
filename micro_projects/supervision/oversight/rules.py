"""Supervision constants, business-rule errors and pure rules for findings and holds (X2, X7)."""

from __future__ import annotations

from micro_projects.community.people import independence
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require

SEATS = 2
"""The number of supervisors per project."""
POPULATION = 4
"""The target size of a draw, so that each seat has a reserve."""
CONSENT_DAYS = 3
"""The working days in which residents can volunteer."""
LOT_DAYS = 5
"""The further working days in which the draw must be prepared."""
ANSWER_DAYS = {"serious": 2, "defect": 5, "note": 5, "question": 5}
"""The working days to answer a finding, by severity (X7)."""
REVIEW_DAYS = 5
"""The working days to review an answer."""
HOLDING_ANSWERS = 2
"""A hold ends at this many answers, accepted or not, so that one supervisor cannot block payments indefinitely."""
MEND_ANEW = 2
"""The number of rejected answers that restart a contractor's rectification period."""
HOLDS_EACH = 2
"""The maximum holds per supervisor and project."""
REPORT_DAYS = 7
"""The days until the single report reminder."""
REPORT_WITHIN = 90
"""The days after the end of supervision beyond which no report is requested."""
REPORTING = (
    "accepted",
    "settling",
    "settled",
    "evaluating",
    "closed",
    "closed_with_reservations",
    "terminated",
)
"""Project states in which supervisors write their final report."""
VISIT_DAYS = 14
"""The recommended maximum days between site visits. It is not enforced."""

TIER_NAMES = {
    "resident": N_("报名居民"),
    "council": N_("本社区议事会成员"),
    "neighbour": N_("相邻社区议事会成员"),
}
NAMED_TIER = "named"
"""The tier of an office holder who was named to supervise a project because nobody else could."""
NEVER_FREE = frozenset({"contractor", "officer", "finance", "worker", "admin"})
"""Roles that bar even a named supervisor: they handle the money or the user accounts."""
NOT_FREE = NEVER_FREE | {"district", "moderator", "auditor"}
"""Roles that run or audit projects and are therefore barred from supervising."""

SEVERITIES = {
    "note": N_("提醒注意"),
    "defect": N_("需要整改"),
    "serious": N_("严重问题"),
    "question": N_("书面提问"),
}
DEFECTS = ("defect", "serious")
"""Severities that count against a contractor."""
RAISED_AS = {
    "supervisor": N_("居民监督员"),
    "auditor": N_("审计员"),
    "affairs": N_("居务监督委员会"),
    "objection": N_("异议处理人"),
    "paper": N_("单据核查人"),
    "outside": N_("检查单位"),
}
"""Whoever upholds an objection to a project on paper raises a finding, which the roles of `TAKE_OVER` review."""
RAISING_ROLES = ("supervisor", "auditor", "affairs")
CHECKS = {
    "as_resolved": N_("实施内容与立项文本一致"),
    "materials": N_("材料、数量和合同一致"),
    "safety": N_("围挡、警示和用电安全措施到位"),
    "neighbours": N_("不影响老人、孩子和车辆通行"),
    "tidy": N_("工地整洁，垃圾当天清运"),
    "board": N_("公示栏已张贴本项目的公示"),
}
"""The site visit checklist. Each item is answered yes, no or not seen."""
CHECKS_BY_KIND = {
    "works": CHECKS,
    "service": {
        "as_resolved": CHECKS["as_resolved"],
        "on_schedule": N_("按约定的时间、地点开展"),
        "attendance": N_("到场人数和签到一致"),
        "cared_for": N_("老人、孩子有人照应"),
        "free": N_("未向居民收费或推销"),
        "board": CHECKS["board"],
    },
    "goods": {
        "as_resolved": CHECKS["as_resolved"],
        "counted": N_("当面点过，数量、规格和登记的一致"),
        "working": N_("每一件都试过，能用"),
        "stored": N_("存放稳妥，不妨碍通行"),
        "custodian": N_("有人保管，居民可正常使用"),
        "board": CHECKS["board"],
    },
}
"""The checklist for each value of `Project.paperwork`."""
ALL_CHECKS = {item: text for checks in CHECKS_BY_KIND.values() for item, text in checks.items()}
FOUND = {"yes": N_("符合"), "no": N_("不符合"), "unseen": N_("未看到")}
HOLDERS = {
    "raised": N_("社区工作者、承接单位或街道专员"),
    "answered": N_("提出人或接替人"),
}
"""Labels for who must respond to a finding, by its state."""
REVIEWERS = {"raiser": N_("提出人"), **RAISED_AS, "supervisor": N_("在任的居民监督员")}
"""Labels for who reviews an answer."""
TAKE_OVER = ("affairs", "auditor")
"""The roles that take over a review, in order, when nobody is left in the role that raised the finding."""

NO_CALL = Refusal(
    "no_call", N_("该项目尚未开始征集监督员。"), N_("项目立项并预留资金后，系统会自动开始征集。"), 404
)
CALL_OVER = Refusal(
    "call_over", N_("报名已截止，无法报名或撤回。"), N_("如抽中后不愿担任，可以辞任，由候补接替。")
)
CALL_RUNNING = Refusal(
    "call_running", N_("报名尚未截止，无法准备抽签。"), N_("请在%(until)s之后再准备抽签。")
)
INTERESTED = Refusal(
    "interested",
    N_("您是提案人、承接单位人员或上述人员的亲属，与该项目有利害关系，不能担任监督员。"),
    N_("您可报名监督其他项目，也可随时查看公开内容、提出异议。"),
    403,
)
HANDLES_IT = Refusal(
    "handles_it",
    N_("您的职责涉及项目的经办或审计，不能兼任监督员。"),
    N_("请邀请其他居民报名。您经办的各个环节仍按规定公开。"),
    403,
)
ENOUGH = Refusal(
    "enough_projects",
    N_("您正在监督%(most)d个项目，已达上限。"),
    N_("其中一个项目结束后，您可再报名监督其他项目。"),
)
ALREADY_IN = Refusal("already_in", N_("您已报名，无需重复提交。"), N_("报名截止后将公开抽签，结果会通知您。"))
NOT_IN = Refusal("not_in", N_("您尚未报名，无需撤回。"), N_("如有意担任，请在截止前报名。"))
NOBODY = Refusal(
    "nobody",
    N_("没有居民报名，且议事会成员均须回避，无法抽签。"),
    N_(
        "系统将重新开放报名，请邀请居民在项目页报名。待有人报名，或监督员负责的其他项目完成决算后，再准备抽签。"
    ),
)
NO_SEAT = Refusal(
    "no_seat", N_("监督员名额已满，无需再抽签。"), N_("如有人卸任且无人候补，届时可再准备抽签。")
)
LOT_WAITS = Refusal(
    "lot_waits", N_("抽签已准备就绪，尚未录入公开号码。"), N_("请先由两人录入约定的公开号码。")
)
NUMBER_KNOWN = Refusal(
    "number_known",
    N_("须约定尚未产生的公开号码。"),
    N_("请选择尚未开奖的期次，并将录入时间设在开奖之后。"),
    422,
)
NOT_SERVING = Refusal(
    "not_serving",
    N_("您不是该项目的现任居民监督员。"),
    N_("仅本项目的监督员可以办理，其他居民可提出异议或留言。"),
    403,
)
NOT_SERVED = Refusal(
    "not_served",
    N_("您未担任过该项目的居民监督员。"),
    N_("监督小结由本项目的监督员填写，其他居民可评价项目或留言。"),
    403,
)
REPORT_EARLY = Refusal(
    "report_early", N_("项目尚未验收，暂时无需填写监督小结。"), N_("验收确认后，系统会通知您填写。")
)
REPORTED_ALREADY = Refusal(
    "reported_already",
    N_("您的监督小结已公开，无法修改。"),
    N_("如需补充，在任期间可登记问题，卸任后请联系社区工作者。"),
)
FUTURE_VISIT = Refusal(
    "future_visit", N_("查看日期不能晚于今天，也不能早于立项日期。"), N_("请核对日期。"), 422
)
STAGES = {"before": N_("开始之前"), "progress": N_("正在进行"), "after": N_("已经完成")}
"""What a posted photo shows."""
NOTHING_SEEN = Refusal(
    "nothing_seen", N_("尚未填写本次查看的情况。"), N_("请至少勾选一项，或简要填写现场情况。"), 422
)
NOT_FROM_PHONE = Refusal(
    "not_from_phone",
    N_("手机发送的内容不完整，未能保存。"),
    N_("请打开该记录，核对后重新发送。如仍失败，请到社区服务窗口登记。"),
    422,
)
NO_FINDING = Refusal("no_finding", N_("未找到该发现事项。"), N_("请从项目的监督页重新查找。"), 404)
NO_INSPECTION = Refusal("no_inspection", N_("未找到该查看记录。"), N_("请从项目的监督页重新查找。"), 404)
NOTHING_THERE = Refusal("nothing_there", N_("未找到该事项。"), N_("请从对应页面重新打开。"), 404)
OWN_FINDING = Refusal(
    "own_finding",
    N_("不得答复本人提出的事项。"),
    N_("请由社区工作者、承接单位或街道专员答复。"),
    403,
)
NOT_YOUR_PROJECT = Refusal(
    "not_your_project", N_("您不是该项目的承接单位。"), N_("请由签订合同的承接单位答复。"), 403
)
NOT_RAISER = Refusal(
    "not_raiser",
    N_("撤回和复查由提出人办理。提出人卸任后，该事项不得撤回，由接替人复查。"),
    N_("当前办理人见发现事项页面。逾期未复查的情况将公开。"),
    403,
)
ANSWERED_ALREADY = Refusal(
    "answered_already", N_("该发现事项已有书面答复，不能再撤回。"), N_("如问题已解决，请在复查时办结。")
)
SAYS_NOTHING = Refusal("says_nothing", N_("尚未填写内容。"), N_("请简要写明情况。"), 422)
NOT_ON_PROJECT = Refusal(
    "not_on_project", N_("只能依据针对项目的发现事项暂缓付款。"), N_("请在项目的监督页提出。")
)
ALREADY_HELD = Refusal(
    "already_held", N_("该发现事项已用于暂缓付款。"), N_("依据同一条发现事项，只能暂缓付款一次。")
)
NOT_OPEN = Refusal(
    "no_finding",
    N_("该发现事项已办结，不能再用于暂缓付款。"),
    N_("如仍有问题，请另行登记。"),
    404,
)
REVIEW_FIRST = Refusal(
    "review_first",
    N_("该事项的答复逾期未复查，目前不能据此暂缓付款。"),
    N_("请先完成复查，复查人见发现事项页面。如复查未通过，可暂缓付款。"),
)
HELD_ENOUGH = Refusal(
    "held_enough",
    N_("该发现事项已有两次书面答复，不能再用于暂缓付款。"),
    N_("该事项仍会公开。如未办结，项目结项时将附保留意见。"),
)
HELD_TWICE = Refusal(
    "held_twice",
    N_("您已两次暂缓该项目的付款，不能再次暂缓。"),
    N_("您仍可登记问题。如其他监督员也认为应暂缓付款，可由其办理。"),
)


def hold_ends(answers: int) -> bool:
    """Return whether a finding with this many answers can no longer hold payments."""
    return answers >= HOLDING_ANSWERS


def office_of(by: Actor, path: str) -> str:
    """Return the role held there: `auditor` (if independent), `affairs` or an empty string."""
    if independence.audits(by, path):
        return "auditor"
    return "affairs" if by.holds(frozenset({"affairs"}), path) else ""


def raises_as(by: Actor, path: str) -> str:
    """Return the role in which the actor raises findings in an area.

    The role defaults to `supervisor`. An auditor who is not independent is refused.
    """
    office = office_of(by, path)
    require(office or not by.holds(frozenset({"auditor"}), path), independence.NOT_INDEPENDENT)
    return office or "supervisor"
