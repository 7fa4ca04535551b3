"""The outside inspections of a year, in a report's draft."""

from flask_babel import gettext as _

from micro_projects.reports.scope import Scope
from micro_projects.reports.word_document import Draft
from micro_projects.supervision.oversight.outside import display, queries
from micro_projects.web.formatting import get_place_name


def add_outside_inspections(draft: Draft, scope: Scope) -> None:
    """List them all, also those that found nothing. The chapter on findings follows each notice to rectify."""
    inspections = queries.list_for_year(scope.select_cycles())
    if not inspections:
        return
    draft.add_heading(_("上级检查"))
    rows = [
        [
            display.describe_days(inspected.inspection.happened_on, inspected.inspection.entered_at),
            f"{get_place_name(scope.areas[inspected.inspection.place_id])}\n"
            f"{display.name_inspection(inspected.inspection)}",
            display.describe_result(inspected)[0],
            inspected.text or "—",
        ]
        for inspected in reversed(inspections)
    ]
    draft.add_table([_("检查日期"), _("事项"), _("检查结果"), _("检查意见")], rows, widths=(5, 7, 5, 12))
