"""The results of an outside inspection, and the errors of copying one."""

from datetime import date

from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.supervision.oversight.findings.rules import LONGEST_DEADLINE_DAYS

RESULTS = {"clean": N_("未发现问题"), "remarks": N_("提出意见，无需答复"), "rectify": N_("要求整改")}
STAFF = ("worker", "officer", "finance", "moderator", "committee", "affairs", "district")
"""Who copies and confirms the papers. As with a project's, not the auditor or the administrator."""
CORRECTORS = ("worker", "officer", "moderator", "finance", "district")
GRACE_DAYS = 10
"""The working days for typing an answer, after its deadline and after the notice itself was confirmed."""
MOST_SCANS = 20
LONGEST_NAME = 60
LONGEST_TEXT = 3000

NO_INSPECTION = Refusal(
    "no_outside_inspection", N_("未找到该检查记录。"), N_("请从上级检查的列表重新查找。"), 404
)
NO_YEAR = Refusal(
    "no_year_to_inspect", N_("本社区没有该年度的计划。"), N_("请改选年度，或先制定年度计划。"), 422
)
NOT_OUR_PROJECT = Refusal("not_our_project", N_("所选项目不属于本社区。"), N_("请从列表中重新选择。"), 422)
NO_SCAN = Refusal(
    "no_inspection_scan", N_("尚未上传原件。"), N_("请上传检查记录或整改通知的照片或扫描件。"), 422
)
NOTHING_FOUND = Refusal("no_inspection_text", N_("尚未填写检查意见。"), N_("请按原件填写。"), 422)
NEEDLESS_DEADLINE = Refusal(
    "needless_deadline",
    N_("只有要求整改的检查才有整改期限。"),
    N_("请将检查结果改为“要求整改”，或清空整改期限。"),
    422,
)
BAD_DEADLINE = Refusal(
    "bad_outside_deadline",
    N_("整改期限不能早于%(day)s，也不能晚于此后一年。"),
    N_("请按原件核对日期。"),
    422,
)
BEFORE_YEAR = Refusal(
    "inspected_before_year", N_("检查日期不能早于%(earliest)s。"), N_("请核对日期和所选的年度或项目。"), 422
)
AFTER_ANSWER = Refusal(
    "inspected_after_answer", N_("检查日期不能晚于已登记的答复日期。"), N_("请核对日期。"), 422
)
PUBLISHED = Refusal(
    "inspection_published", N_("该检查记录已经确认并公开。"), N_("如内容有误，请在其页面提出更正。")
)
RETURNED = Refusal("inspection_returned", N_("该检查记录已被退回。"), N_("请待录入人修改后再确认。"))
NOT_TYPIST = Refusal(
    "not_inspection_typist", N_("只有录入人可以修改或删除。"), N_("如内容有误，请退回给录入人。"), 403
)
OWN_ENTRY = Refusal(
    "own_inspection", N_("该记录由您录入，须由另一人确认。"), N_("请告知同事在“待办”中办理。"), 403
)
OWN_ANSWER = Refusal(
    "own_outside_answer",
    N_("答复由您登记，复查结果须由另一人登记。"),
    N_("请告知同事在“待办”中办理。"),
    403,
)
NO_HOLD = Refusal("outside_hold", N_("不能依据上级的整改通知暂缓付款。"), N_("如您也发现问题，请另行登记。"))
WITHDRAWN = Refusal("inspection_withdrawn", N_("该检查记录已撤回。"), N_("如有需要，请重新登记。"))


def check_deadline(deadline: date | None, set_on: date) -> None:
    """An office's deadline may have passed before it is typed, but it never precedes its paper."""
    require(not deadline or 0 <= (deadline - set_on).days <= LONGEST_DEADLINE_DAYS, BAD_DEADLINE, day=set_on)
