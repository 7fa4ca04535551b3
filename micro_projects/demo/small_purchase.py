"""Demo steps for projects on paper: a worker types the signed papers, and finance confirms them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date

from micro_projects.community.people import queries as people_queries
from micro_projects.demo import executing
from micro_projects.demo.invoices import build_invoice_pdf, draw_receipt, make_number
from micro_projects.demo.stage import Stage
from micro_projects.demo.visitor import Value
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.money.invoices.contents import InvoiceContents
from micro_projects.execution.money.invoices.queries import find_paying_bodies
from micro_projects.execution.project import queries as project_queries
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.formatting import ZONE

EXPENSES = (("街坊茶点铺", "茶叶、点心和水果", 62), ("青禾文体用品店", "桌布和音响租用", 35))
"""Seller, purpose and percentage of the approved amount."""
_DONE = "已按提案办好。"
"""Fits whatever a visitor proposed."""
_HANDYMAN = "何师傅"
_LAG = 7
"""Days between the work and the typing."""
Papers = dict[str, dict[str, Value]]
"""The fields of one paper of each kind."""


def settle(stage: Stage, code: str) -> executing.Work:
    """Take an approved small service to settlement. The worker paid for it, and is reimbursed."""
    work = executing.known(stage, code)
    day = _find_supervisors(stage, code)
    work.supervisors = executing.supervisors(stage, code)
    stage.pass_days(_LAG)
    expenses = [(seller, title, Money(work.approved.fen * share // 100)) for seller, title, share in EXPENSES]
    worker_id = _get_person_id(stage, "worker1")
    with stage.app.app_context():
        worker = people_queries.names([worker_id])[worker_id]
    total = Money.sum(amount for _seller, _title, amount in expenses).plain()
    papers: Papers = {
        "application": {},
        "delivery": {"text": "在党群服务中心办了一场，志愿者接送行动不便的老人。"},
        "acceptance": {"is_passed": "yes"},
        "reimbursement": {"party": worker, "amount": total},
        "account": {"amount": total},
    }
    _record(stage, work, day, papers, {"reimbursement": build_invoices(stage, code, day, expenses)})
    return work


def settle_repair(stage: Stage, code: str) -> None:
    """Take an approved small repair to settlement. The handyman only signs a receipt."""
    work = executing.known(stage, code)
    _find_supervisors(stage, code)
    work.supervisors = executing.supervisors(stage, code)
    finish(stage, work)


def finish(stage: Stage, work: executing.Work) -> None:
    """Record the papers that any project still lacks, dated today and in words that fit any idea."""
    today = stage.clock.at.astimezone(ZONE).date()
    with stage.app.app_context():
        standing = load_standing(project_queries.project(work.code).id)
    total = standing.cost or Money(work.approved.fen * (100 if work.kind == "works" else 94) // 100)
    papers: Papers = {"account": {"amount": total.plain()}}
    invoices = {}
    if "delivery" not in standing.days:
        papers["delivery"] = {"text": _DONE}
    if not standing.accepted_on:
        papers["acceptance"] = {"is_passed": "yes"}
    if (owed := total - standing.paid - standing.retention) > ZERO:
        seller = standing.party or (_HANDYMAN if work.kind == "works" else "青禾百货商店")
        papers["payment"] = {"party": seller, "amount": owed.plain()}
        if seller == _HANDYMAN:  # who writes a receipt by hand
            papers["payment"] |= {"lines-0-day": today.isoformat(), "lines-0-amount": owed.plain()}
        else:
            bought = "所需物料" if work.kind == "service" else work.title
            invoices["payment"] = build_invoices(stage, work.code, today, [(seller, bought, owed)])
    _record(stage, work, today, papers, invoices)


def confirm(stage: Stage, code: str) -> None:
    """Confirm the papers that wait, as finance."""
    page = stage.by("finance").submit(f"/projects/{code}/papers", "/papers/confirm")
    stage.step("X9", "财务对照原件确认单据，结余退回", page)


def _record(
    stage: Stage, work: executing.Work, day: date, papers: Papers, invoices: Mapping[str, Sequence[bytes]]
) -> None:
    """Enter the papers in one submission, each with its scan, and have them confirmed."""
    fields: dict[str, Value] = {"button": "enter"}
    files = []
    for kind, values in papers.items():
        logins = ("officer", *(work.supervisors if kind == "acceptance" else ("worker2", "finance")))
        signers = [str(_get_person_id(stage, login)) for login in logins]
        typed = {"day": day.isoformat(), "signers": signers, **values}
        fields |= {f"{kind}1-{name}": value for name, value in typed.items()}
        scans = [("invoice.pdf", invoice, "application/pdf") for invoice in invoices.get(kind, ())]
        scans.append(("signed.jpg", draw_receipt(f"{work.code}/{kind}"), "image/jpeg"))
        files += [(f"{kind}1-scans", scan) for scan in scans]
    page = stage.by("worker1").submit(f"/projects/{work.code}/papers", "/papers", files, **fields)
    stage.step("X5", "社区照签字的单据录入完工、验收、付款和决算", page)
    confirm(stage, work.code)


def _get_person_id(stage: Stage, login: str) -> int:
    with stage.app.app_context():
        account = people_queries.account(stage.cast.login(login))
        assert account is not None
        return account.person_id


def build_invoices(
    stage: Stage, code: str, day: date, expenses: Sequence[tuple[str, str, Money]]
) -> list[bytes]:
    with stage.app.app_context():
        buyer = find_paying_bodies(project_queries.project(code).path)[-1].name
    return [
        build_invoice_pdf(
            InvoiceContents(
                make_number(f"{code}/{row}", day.year), day, total, seller=seller, buyer=buyer, items=(title,)
            )
        )
        for row, (seller, title, total) in enumerate(expenses)
    ]


def _find_supervisors(stage: Stage, code: str) -> date:
    """Have residents volunteer unless the batch has its panel, then advance to the day of the work and return it."""
    executing.form_panel(stage, code)
    stage.to_hour(16, days=1)
    return stage.clock.at.astimezone(ZONE).date()
