"""Confirming a repair on site, for a fault whose reporter does not."""

from datetime import date, datetime

from micro_projects.community.files.uploads import StoredUpload
from micro_projects.execution.project.models import Project
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.neighbourhood.service_requests.fault_queries import Fault, list_faults
from micro_projects.supervision.oversight.visits.actions import post_update, require_poster
from micro_projects.supervision.oversight.visits.update_rules import Progress
from micro_projects.web.formatting import ZONE

NOT_AWAITED = Refusal(
    "repair_not_awaited",
    N_("该报修事项尚未登记修复，或已经确认。"),
    N_("请在“质保和报修”页查看目前的情况。"),
)
OWN_REPAIR = Refusal(
    "repair_own",
    N_("修复情况是您登记的，不能由您确认。"),
    N_("请反映人、居民监督员或另一位工作人员确认。"),
    403,
)


def require_checker(by: Actor, project: Project, code: str) -> Fault:
    """Return the fault with this code, if `by` may confirm its repair."""
    require_poster(by, project)
    awaited = (
        fault for fault in list_faults(project.id) if fault.request.code == code and fault.awaits_check
    )
    fault = require_found(next(awaited, None), NOT_AWAITED)
    require(by.id not in fault.answerer_ids, OWN_REPAIR)
    return fault


def confirm_repair(
    by: Actor,
    project: Project,
    code: str,
    text: str,
    now: datetime,
    *,
    day: date | None = None,
    photo: StoredUpload | None = None,
) -> None:
    """Publish the confirmation as an update. The reporter is still asked, and can reopen the fault."""
    fault = require_checker(by, project, code)
    assert fault.repair is not None
    day = check_real_day(day, now.astimezone(ZONE).date(), fault.repair.day)
    post_update(by, project, Progress(text, day), now, photo=photo, repair_of=fault.request.subject)
