"""The pages that a dossier writes itself: cover and summary, the proposal, the register and the rating."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from datetime import date, datetime

from flask_babel import gettext as _

from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.disclosure.corrections.links import build_history_url
from micro_projects.disclosure.corrections.queries import list_notes
from micro_projects.execution.facts.rules import KINDS as PAPER_KINDS
from micro_projects.execution.papers.public import Entry, Remark
from micro_projects.execution.project.description_queries import apply_description
from micro_projects.execution.project.machine import STATES
from micro_projects.execution.project.models import Project
from micro_projects.proposals.proposal.redacted_text import redact_version
from micro_projects.reports.compliance.export import describe_cell
from micro_projects.reports.compliance.queries import ComplianceRow
from micro_projects.reports.compliance.rules import Cell
from micro_projects.reports.dossier import fact_sheets, queries
from micro_projects.reports.dossier.gaps import list_gaps
from micro_projects.reports.dossier.records import Records
from micro_projects.reports.scope import Scope
from micro_projects.supervision.evaluations.display import describe_round
from micro_projects.supervision.evaluations.queries import list_rounds
from micro_projects.web.formatting import day, last_minute, money
from micro_projects.web.i18n.messages import translate_message
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Data


def format_day(when: date | None) -> str:
    return day(when, weekday=False) if when else ""


def describe_front(records: Records, scope: Scope, row: ComplianceRow, *, with_scans: bool) -> Data:
    """Return the data of the cover and the one-page summary."""
    project, standing = records.project, records.standing
    cover = [
        (_("项目名称"), project.title),
        (_("项目编号"), project.code),
        (_("社区"), scope.place.name),
        (_("年度"), scope.year),
        (_("类别"), _(KINDS[project.kind])),
        (_("状态"), _(STATES[project.state])),
    ]
    figures = [
        (_("立项金额"), money(project.approved)),
        (_("合同金额"), money(standing.contracted) if standing.contracts else ""),
        (_("变更"), money(standing.changes) if standing.changes else ""),
        (_("已拨付"), money(standing.paid)),
        (_("暂扣的质保金"), money(standing.retention) if standing.retention else ""),
        (_("尚未支付"), money(standing.owed) if standing.owed else ""),
        (_("决算总额"), "" if standing.final is None else money(standing.final)),
    ]
    columns = [(label, "text") for label in (_("环节"), _("日期"), _("方式或公示期"), _("核查结果"))]
    steps = [
        [_(step), format_day(cell.at), _describe_form(cell), describe_cell(cell)] for step, cell in row.steps
    ]
    marks = [
        f"{_name_entry(entry)}：{_describe_breach(remark)}"
        for entry in records.papers
        for remark in entry.remarks
        if remark.outcome.is_breach
    ]
    gaps = [translate_message(gap.name) for gap in list_gaps(records) if gap.is_due]
    remarks = [
        (_("标注"), "\n".join(marks) or _("无")),
        (_("例外事项"), "、".join(dict.fromkeys(_(record.label) for record in records.exceptions))),
        (_("缺少的材料"), "、".join(gaps) or _("无")),
        *((_("补充说明"), text) for text, _published in list_notes(project.code)),
        (_("更正记录"), build_history_url(project.code) if project.subject.is_corrected else ""),
    ]
    outline = [
        (_("项目名称"), project.title),
        (_("地点"), project.location),
        (_(project.payee_label), "、".join(standing.parties)),
        (_("立项日期"), format_day(project.born_at)),
        (_("验收日期"), format_day(standing.accepted_on)),
    ]
    return documents.frame(_("项目档案"), scope.place.name, project.code) | {
        "cover": documents.facts(cover)["lines"],
        "outline": documents.facts(outline)["lines"],
        "steps": documents.listing("", columns, steps),
        "money": documents.facts(figures)["lines"],
        "remarks": documents.facts(remarks)["lines"],
        "with_scans": with_scans,
    }


def _describe_breach(remark: Remark) -> str:
    outcome = remark.outcome
    words = (_(outcome.label), money(outcome.amount) if outcome.amount else "", remark.explanation)
    return " · ".join(filter(None, words))


def _describe_form(cell: Cell) -> str:
    if cell.parts:
        return "、".join(dict.fromkeys(_(part.form) for part in cell.parts))
    if cell.closes_at:
        return str(_("居民投票至%(end)s", end=last_minute(cell.closes_at)))
    ends = [notice.ends_at for notice in cell.notices if notice.ends_at]
    return _("公示至%(end)s", end=last_minute(max(ends))) if ends else _(cell.form) if cell.form else ""


def _name_entry(entry: Entry) -> str:
    number = _("第%(number)d号单据", number=entry.number) if entry.number else ""
    return f"{number} {name_kind(entry)}".strip()


def name_kind(entry: Entry) -> str:
    """A transfer that bounced is filed as a refund, but nothing was given back."""
    return str(_("转账被退回，仍须支付") if entry.fact.is_bounced else _(entry.label))


def describe_proposal(project: Project, signers: dict[str, list[Data]]) -> list[Data]:
    """Return the proposal's final text, as corrected and redacted, with who proposed and approved it."""
    version = queries.find_final_text(project)
    if version is None:
        return []
    text = apply_description(project, redact_version(version))
    lines = [(_("项目名称"), text.title), *((_(field.label), field.value) for field in text.shown())]
    lines.append((_("立项金额"), money(project.approved)))
    return [documents.facts([*lines, *_join_lines(signers, "proposal", "approval")])]


def describe_register(records: Records, signers: dict[str, list[Data]], *, with_scans: bool) -> list[Data]:
    """Return the table of papers and steps on screen, then the payments on screen and the exceptions."""
    columns = [(_("日期"), "text"), (_("单据"), "text"), (_("金额"), "money"), (_("说明"), "text")]
    rows = [
        [
            format_day(entry.fact.day),
            _name_entry(entry).replace(" ", "\n"),
            money(entry.fact.amount) if entry.fact.amount else "",
            "\n".join(filter(None, _describe_entry(entry))),
        ]
        for entry in records.entries
    ]
    pieces = [documents.table("", columns, rows)] if rows else []
    if payees := records.standing.payees:
        figures = {
            "agreed": _("合同金额"),
            "paid": _("已支付"),
            "refunded": _("已退回"),
            "retained": _("质保金"),
            "owed": _("尚未支付"),
        }
        columns = [(_("承接单位或收款人"), "text"), *((label, "money") for label in figures.values())]
        sums = [
            [row.party, *(money(getattr(row, name)) for name in figures)]
            for row in payees
            if not row.is_claimant
        ]
        pieces += [documents.table(_("各方账目"), columns, sums)] if sums else []
    if signed := _join_lines(signers, "procurement", "acceptance"):
        pieces += [documents.heading(_("经办人")), documents.facts(signed)]
    payments = fact_sheets.describe_payments(records.project, records.payments, for_staff=with_scans)
    return [
        *pieces,
        *print_sheets(payments),
        *print_sheets(fact_sheets.describe_exceptions(records.exceptions)),
    ]


def _describe_entry(entry: Entry) -> Iterator[str]:
    if entry.withdrawal:
        yield f"{_('已撤回')}：{entry.withdrawal.reason}"
    # On screen, the payment's sheet has a claimant's name as redacted.
    if entry.number or not PAPER_KINDS[entry.fact.kind].is_claim:
        yield " · ".join(filter(None, (entry.party, entry.text)))
    yield {True: _("合格"), False: _("不合格"), None: ""}[entry.fact.is_passed]
    yield "、".join(f"{name} {money(amount)}" for name, amount in entry.lines)
    if entry.fact.withheld:
        yield f"{_('暂扣的质保金')}：{money(entry.fact.withheld)}"
    if entry.signers:
        yield f"{_('签字人')}：{'、'.join(entry.signers)}"
    if entry.number:
        yield _("%(typist)s录入，%(checker)s核对", typist=entry.entered_by, checker=entry.confirmed_by)
    else:
        yield _("在本系统办理或导入")


def describe_rating(project: Project, now: datetime) -> list[Data]:
    """Return the evaluations that have not ended. A result has its notice."""
    rounds = [
        describe_round(one, now)
        for one in list_rounds(project.id)
        if not (one.evaluation and one.evaluation.closed_at)
    ]
    return print_sheets(
        {"title": shown.title, "lines": [(_("状态"), shown.state), (_("结果"), shown.sentence)]}
        for shown in rounds
    )


def _join_lines(signers: dict[str, list[Data]], *keys: str) -> Sequence[tuple[str, str]]:
    return [line for key in keys for sheet in signers.get(key, ()) for line in sheet["lines"]]


def print_sheets(sheets: Iterable[Data]) -> list[Data]:
    return [
        piece
        for sheet in sheets
        for piece in (documents.heading(sheet["title"]), documents.facts(sheet["lines"]))
    ]
