"""Demo steps for a small activity that staff run themselves and for a small repair, from approval to settlement."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, timedelta

from micro_projects.demo import executing, proposing
from micro_projects.demo.invoices import build_invoice_pdf, draw_receipt, make_number
from micro_projects.demo.stage import Stage
from micro_projects.execution.invoices.contents import InvoiceContents
from micro_projects.execution.invoices.queries import find_paying_bodies
from micro_projects.execution.project import queries as project_queries
from micro_projects.kernel.money import Money
from micro_projects.supervision.oversight import queries as oversight_queries
from micro_projects.supervision.oversight.panel.rules import MIN_SEATS
from micro_projects.web.formatting import ZONE

EXPENSES = (("街坊茶点铺", "茶叶、点心和水果", 62), ("青禾文体用品店", "桌布和音响租用", 35))
"""Seller, purpose and percentage of the approved amount."""
_DONE = "已按提案办好。"
"""Fits whatever a visitor proposed."""


def settle(stage: Stage, code: str) -> executing.Work:
    """Take an approved small service to settlement: supervisors, the activity, acceptance and reimbursement."""
    work = executing.known(stage, code)
    day = _find_supervisors(stage, code)
    _record_invoices(stage, work, day, EXPENSES, "在党群服务中心办了一场，志愿者接送行动不便的老人。")
    _accept_and_reimburse(stage, code, "认识了好几位老邻居，下次还来。")
    return work


def settle_repair(stage: Stage, code: str) -> None:
    """Take an approved small repair to settlement. The handyman only signs a receipt."""
    work = executing.known(stage, code)
    _record_repair(stage, work, _find_supervisors(stage, code), "人工、水泥和防滑砖")
    _accept_and_reimburse(stage, code, "补得平整，不绊脚了。", signed_by="站长")


def record_purchase(stage: Stage, work: executing.Work) -> None:
    """Record any small project as done today, in words that fit any idea."""
    today = stage.clock.at.astimezone(ZONE).date()
    if work.kind == "works":
        _record_repair(stage, work, today, "人工和材料")
    else:
        bought = work.title if work.kind == "goods" else "所需物料"
        _record_invoices(stage, work, today, [("青禾百货商店", bought, 94)], _DONE)


def _accept_and_reimburse(stage: Stage, code: str, impression: str, **handover: str) -> None:
    """Have a recorded claim checked, accepted, posted as notice E3 and paid."""
    path = f"/projects/{code}"
    supervisor = stage.by(executing.supervisors(stage, code)[0])
    checklist = supervisor.get(f"{path}/acceptance/cosign")
    supervisor.send(checklist, "/cosign", **dict.fromkeys(checklist.form("/cosign").choices, "passed"))
    stage.by("resident12").submit(f"{path}/acceptance", "/impressions", text=impression)
    page = stage.by("officer").submit(f"{path}/acceptance/accept", "/accept", None, **handover)
    stage.step("X8", "监督员签署验收单，街道核对票据并验收", page)
    proposing.see_through(stage, f"{code}-E3")
    page = stage.by("finance").submit(f"{path}/purchase/settle", "/settle")
    stage.step("X9", "财务报销并决算，结余退回", page)


def _find_supervisors(stage: Stage, code: str) -> date:
    """Have residents volunteer unless the batch has its panel, then advance to the day of the work and return it."""
    with stage.app.app_context():
        panel = oversight_queries.supervision(project_queries.project(code).id).panel
        call_until = panel.call_until if panel and not panel.formed_at else None
    if panel is None:
        return _draw_supervisors(stage, code)
    if call_until:
        for login in executing.VOLUNTEERS[:MIN_SEATS]:
            stage.by(login).submit(f"/projects/{code}/supervise", "/supervise", declared="y")
        stage.go(call_until + timedelta(hours=10))
        stage.step("X2", "居民报名组成监督小组，轮流监督各个项目", f"/projects/{code}/oversight")
    stage.to_hour(16, days=1)
    return stage.clock.at.astimezone(ZONE).date()


def _draw_supervisors(stage: Stage, code: str) -> date:
    """Draw the supervisors from four volunteers, then advance to the announced day and return it."""
    for login in executing.VOLUNTEERS[:4]:
        stage.by(login).submit(f"/projects/{code}/supervise", "/supervise", declared="y")
    with stage.app.app_context():
        closes = oversight_queries.supervision(project_queries.project(code).id).consent_until
    stage.go(closes + timedelta(hours=10))
    due = (stage.clock.at + timedelta(days=1)).astimezone(ZONE)
    day = due.date() + timedelta(days=1)
    draw_page = stage.by("worker1").submit(
        f"/projects/{code}/supervise/lot",
        "/lot",
        number_source=f"福利彩票 3D {due:%Y%m%d} 期开奖号码",
        number_due_at=f"{due:%Y-%m-%dT%H:%M}",
        planned_on=day.isoformat(),
    )
    stage.go(due + timedelta(hours=1))
    for login in ("worker1", "affairs"):
        stage.by(login).submit(draw_page.path, "/number", number="407")
    stage.step("X2", "公开抽签产生监督员，预告活动日期", draw_page)
    stage.to_hour(16, days=1)
    return day


def _record_invoices(
    stage: Stage, work: executing.Work, day: date, expenses: Sequence[tuple[str, str, int]], text: str
) -> None:
    """Enter the activity or delivery, a photo and the receipts in one form."""
    fields = {
        "lines-0-delivered_on": day.isoformat(),
        "lines-0-quantity": "6",
        "declared": "y",
    }
    if work.kind == "service":
        fields |= {"lines-0-quantity": "58", "asked": "45", "satisfied": "43"}
    files = {"photo1": ("activity.jpg", work.illustrate("after"), "image/jpeg")}
    with stage.app.app_context():
        buyer = find_paying_bodies(project_queries.project(work.code).path)[-1].name
    for row, (seller, title, percent) in enumerate(expenses):
        number = make_number(f"{work.code}/{row}", day.year)
        total = Money(work.approved.fen * percent // 100)
        invoice = InvoiceContents(number, day, total, seller=seller, buyer=buyer, items=(title,))
        files[f"receipts-{row}-scan"] = ("invoice.pdf", build_invoice_pdf(invoice), "application/pdf")
    page = stage.by("worker1").submit(
        f"/projects/{work.code}/purchase",
        "/purchase",
        files,
        text=text,
        **fields,
    )
    stage.step("X5", "社区自办，登记场次、反馈和票据", page)


def _record_repair(stage: Stage, work: executing.Work, day: date, bought: str) -> None:
    """Enter the photos before and after, and the handyman's receipt, in one form."""
    files = {
        moment: (f"{moment}.jpg", work.illustrate(moment), "image/jpeg") for moment in ("before", "after")
    }
    files["receipts-0-scan"] = ("receipt.jpg", draw_receipt(work.code), "image/jpeg")
    fields = {
        "text": _DONE,
        "receipts-0-seller": "何师傅",
        "receipts-0-title": bought,
        "receipts-0-amount": work.approved.plain(),
        "receipts-0-issued_on": day.isoformat(),
        "declared": "y",
    }
    page = stage.by("worker1").submit(f"/projects/{work.code}/purchase", "/purchase", files, **fields)
    stage.step("X5", "请师傅施工，登记前后照片和收据", page)
