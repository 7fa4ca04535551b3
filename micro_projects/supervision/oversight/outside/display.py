"""An outside inspection in words, for pages, dossiers and reports."""

from datetime import date, datetime

from flask_babel import gettext as _

from micro_projects.supervision.oversight.blueprint import bp
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.supervision.oversight.machine import FINDING_STATES, FINDING_TONES
from micro_projects.supervision.oversight.outside import rules
from micro_projects.supervision.oversight.outside.models import OutsideInspection
from micro_projects.supervision.oversight.outside.queries import Inspected
from micro_projects.supervision.oversight.rules import RAISED_AS
from micro_projects.web.formatting import ZONE, day


@bp.app_template_filter()
def name_raiser(finding: Finding) -> str:
    """Return the office that raised a finding: an outside one by its own name."""
    return finding.outside.office_name_told if finding.outside else str(_(RAISED_AS[finding.raised_as]))


@bp.app_template_filter()
def name_inspection(inspection: OutsideInspection) -> str:
    office = inspection.office_name_told
    if inspection.is_whole_year:
        return str(_("%(office)s对%(year)d年度工作的检查", office=office, year=inspection.year))
    return str(_("%(office)s的检查", office=office))


def describe_days(happened_on: date | None, entered_at: datetime) -> str:
    """Return the real day and, if it differs, the day of typing."""
    typed_on = entered_at.astimezone(ZONE).date()
    typed = day(typed_on, weekday=False)
    if happened_on is None or happened_on == typed_on:
        return typed
    return day(happened_on, weekday=False) + str(_("（%(day)s录入）", day=typed))


@bp.app_template_filter()
def describe_result(inspected: Inspected) -> tuple[str, str]:
    """Return where it stands, and that status's tone."""
    inspection, finding = inspected
    if inspection.confirmed_at is None:
        return (_("已退回") if inspection.returned_reason else _("待确认")), "waiting"
    if inspection.is_withdrawn:
        return _("已撤回"), "ended"
    result = _(rules.RESULTS[inspection.result])
    if finding is None:
        return result, "done"
    return result + _("：") + _(FINDING_STATES[finding.state]), FINDING_TONES[finding.state]
