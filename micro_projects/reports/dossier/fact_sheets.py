"""A dossier's payments, signers and exceptions, each as a titled list of facts for print."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from datetime import date, datetime

from flask_babel import gettext as _
from sqlalchemy import Date, cast, literal, null, select, union_all

from micro_projects.community.people.models import Person
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.on_screen.procurement.models import Award
from micro_projects.execution.on_screen.sending.queries import load_statuses
from micro_projects.execution.on_screen.sending.rules import STATES as SENDING_STATES
from micro_projects.execution.project.machine import PAYMENT_KINDS, PAYMENT_STATES
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Decision, Proposal
from micro_projects.proposals.proposal.real_days import FIRST_ENTERED_AT
from micro_projects.reports.dossier.payment_queries import PaymentRecord
from micro_projects.supervision.audits.exceptions.rows import ExceptionRecord
from micro_projects.web.formatting import ZONE, day, moment, money
from micro_projects.web.pdf.documents import Data


def describe_payments(project: Project, payments: Sequence[PaymentRecord], *, for_staff: bool) -> list[Data]:
    """Return a sheet for each payment. The public gets what the payment's own page shows to a visitor."""
    sending = {key: _(SENDING_STATES[status.state]) for key, status in load_statuses(project.id).items()}
    sheets = []
    for payment in payments:
        request = payment.request
        requester = payment.requested_by if for_staff or project.purchase else _("姓名不公开")
        signers = (
            (_("申请付款"), requester, request.requested_at),
            (_("核对"), payment.verified_by, request.verified_at),
            (_("拨付"), payment.released_by, request.released_at),
        )
        lines = [
            (_("付款事项"), _("报销单") if project.purchase else _(PAYMENT_KINDS[request.kind])),
            (_("收款方"), payment.payee),
            (_("金额"), money(request.amount)),
            (_("其中暂扣质保金"), money(request.withheld) if request.withheld else ""),
            *_describe_invoices(payment, for_staff=for_staff),
            *((label, _join(name, moment(at))) for label, name, at in signers if at),
            (_("状态"), _join(_(PAYMENT_STATES[request.state]), sending.get(request.id, ""))),
        ]
        sheets.append(build_sheet(_("第%(n)d号付款申请", n=request.number), lines))
    return sheets


def describe_signers(project: Project) -> dict[str, list[Data]]:
    """Return who proposed, approved, awarded and accepted the work, by chapter."""
    is_proposal = Proposal.id == project.proposal_id
    is_approval = (Decision.proposal_id == project.proposal_id) & Decision.approved
    is_acceptance = Acceptance.project_id == project.id
    roles = (
        ("proposal", _("提案人"), Proposal.author_id, FIRST_ENTERED_AT, is_proposal),
        ("approval", _("审定人"), Decision.by_id, Decision.at, is_approval),
        ("procurement", _("定标人"), Award.by_id, Award.at, Award.project_id == project.id),
        ("acceptance", _("验收共同签署人"), Acceptance.cosigned_by, Acceptance.cosigned_at, is_acceptance),
        ("acceptance", _("验收确认人"), Acceptance.confirmed_by, Acceptance.confirmed_at, is_acceptance),
    )
    real_days = {"proposal": Proposal.handed_in_on, "approval": Decision.meeting_on}
    selects = (
        select(literal(index).label("role"), Person.public_name, at.label("at"))
        .add_columns(real_days.get(chapter, cast(null(), Date)))
        .where(Person.id == by, is_own)
        for index, (chapter, _label, by, at, is_own) in enumerate(roles)
    )
    lines: dict[str, list[tuple[str, str]]] = {}
    for index, name, signed_at, done_on in db.session.execute(union_all(*selects).order_by("role", "at")):
        chapter, label = roles[index][:2]
        when = format_real_day(done_on, signed_at) if done_on and signed_at else moment(signed_at)
        lines.setdefault(chapter, []).append((label, _join(name, when)))
    return {chapter: [build_sheet(_("经办人"), signed)] for chapter, signed in lines.items()}


def describe_exceptions(records: Sequence[ExceptionRecord]) -> list[Data]:
    return [
        build_sheet(
            _join(_(record.label), day(record.at, weekday=False)),
            [
                (_("提出人"), record.asked_by),
                (_("同意人"), record.agreed_by),
                (_("金额"), money(record.amount) if record.amount else ""),
                (_("原因"), record.reason),
            ],
        )
        for record in records
    ]


def _describe_invoices(payment: PaymentRecord, *, for_staff: bool) -> Iterator[tuple[str, str]]:
    for number, receipt in enumerate(payment.receipts, 1):
        issued_on = day(receipt.issued_on, weekday=False)
        yield (
            _("第%(number)d张票据", number=number),
            _join(receipt.seller_told, receipt.title_told, receipt.number, issued_on, money(receipt.amount)),
        )
        if receipt.share:
            yield _("本项目分摊"), money(receipt.share)
    if not payment.receipts:
        reused = _("质保金从这些发票的款项中暂扣，无需另行开票") if payment.request.used_before else ""
        yield _("发票号码"), _join(*payment.request.invoice_number.split(","), reused)
    if for_staff and payment.invoice:
        yield _("开票日期"), day(payment.invoice.right_day, weekday=False)
        yield _("税额"), money(payment.invoice.right_tax)


def format_real_day(on: date | None, entered_at: datetime) -> str:
    """Return the day on which something happened and, if it was entered on another, that day too."""
    entered = day(entered_at, weekday=False)
    if on is None or on == entered_at.astimezone(ZONE).date():
        return entered
    return day(on, weekday=False) + str(_("（%(day)s录入）", day=entered))


def build_sheet(title: str, lines: Iterable[tuple[str, str]]) -> Data:
    return {"title": title, "lines": [[label, value] for label, value in lines if value]}


def _join(*values: str) -> str:
    return " · ".join(filter(None, values))
