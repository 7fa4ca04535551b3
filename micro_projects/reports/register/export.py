"""The register of findings as text and as a worksheet."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import date, datetime

from flask_babel import gettext as _

from micro_projects.kernel.money import Money
from micro_projects.reports.queries import get_local_date
from micro_projects.reports.register.queries import Entry, Totals
from micro_projects.reports.spreadsheet import Link, Row, Sheet, build_history_link
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.supervision.oversight.findings.rules import ANY_HANDLER, OFFICES
from micro_projects.supervision.oversight.machine import FINDING_STATES
from micro_projects.supervision.oversight.outside.display import name_raiser
from micro_projects.supervision.oversight.rules import SEVERITIES
from micro_projects.web.formatting import get_place_name, moment


def get_deadline(finding: Finding) -> date | None:
    """Return the last day for rectification as first set. Early findings kept it only until they were answered."""
    return _get_last_day(finding.deadline_at or (None if finding.answers else finding.due_at))


def _get_last_day(end: datetime | None) -> date | None:
    return get_local_date(end - datetime.resolution) if end else None


def name_addressees(finding: Finding) -> str:
    """Return every addressee, the responsible office first."""
    return str(_("；")).join(_(OFFICES[office]) for office in finding.offices)


def describe_responses(responses: Mapping[str, str]) -> str:
    """Return a finding's answers and review, from `load_responses`, as labelled lines."""
    labels = {"": _("复查意见"), ANY_HANDLER: _("书面答复")}
    return "\n".join(
        (labels.get(office) or _("%(office)s答复", office=_(OFFICES[office]))) + _("：") + text
        for office, text in responses.items()
    )


def describe_progress(finding: Finding, now: datetime, outstanding: Money | None = None) -> str:
    """Return a finding's state, with who has yet to answer, how late it is, or that it left money `outstanding`."""
    if finding.dropped:
        return str(_("已撤回"))
    if finding.state == "closed" and outstanding:
        return str(_("已办结，有款项尚未追回"))
    state: str = _(FINDING_STATES[finding.state])
    if finding.pending and len(finding.offices) > 1:
        state += _("：") + _("；").join(_(OFFICES[office]) for office in finding.pending)
    if finding.due_at and finding.is_late(now):
        state = _("已逾期%(n)d天，%(state)s", n=(now - finding.due_at).days + 1, state=state)
    return state


def build_sheet(
    title: str,
    entries: Sequence[Entry],
    totals: Totals,
    base_url: str,
    now: datetime,
    *,
    responses: Mapping[int, Mapping[str, str]] | None = None,
    corrected_ids: Collection[int] = (),
) -> Sheet:
    columns = [
        (_("编号"), 22),
        (_("辖区"), 14),
        (_("项目名称"), 24),
        (_("发现的问题"), 36),
        (_("严重程度"), 12),
        (_("提出方"), 14),
        (_("提出日期"), 12),
        (_("责任方"), 16),
        (_("期限"), 12),
        (_("状态"), 16),
        (_("涉及金额"), 14),
        (_("已追回"), 14),
        (_("尚未追回"), 14),
        (_("下一步期限"), 12),
        (_("答复和复查"), 34),
        (_("更正记录"), 9),
    ]
    rows = []
    for entry in entries:
        finding = entry.finding
        values = (
            Link(finding.code, f"{base_url}/findings/{finding.code}"),
            get_place_name(entry.place),
            entry.title,
            finding.told,
            _(SEVERITIES[finding.severity]),
            name_raiser(finding),
            finding.raised_on,
            name_addressees(finding),
            get_deadline(finding),
            describe_progress(finding, now, entry.outstanding),
            None if finding.dropped else finding.amount,
            entry.recovered,
            entry.outstanding,
            finding.last_day,
            describe_responses((responses or {}).get(finding.id, {})),
            build_history_link(finding.about_code) if finding.about_id in corrected_ids else None,
        )
        rows.append(Row(values))
    amounts = (totals.amount, totals.recovered, totals.outstanding)
    total = Row([_("合计"), *[None] * 9, *amounts, *[None] * 3], highlighted=True)
    return Sheet(_("整改台账"), title, _("数据截至%(at)s。", at=moment(now)), columns, [*rows, total])
