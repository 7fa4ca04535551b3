"""Demo steps for works on paper: each form is printed, photographed with its signatures, entered and confirmed."""

from __future__ import annotations

from datetime import date, timedelta
from typing import Any

from micro_projects.demo import monthly_table, sheets, small_purchase
from micro_projects.demo.executing import FIRMS, Work
from micro_projects.demo.stage import Stage
from micro_projects.demo.visitor import Page, Value
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.queries import list_unconfirmed
from micro_projects.execution.project import queries as project_queries
from micro_projects.kernel.money import Money
from micro_projects.web.formatting import ZONE


def compare(stage: Stage, work: Work, shares: tuple[int, int, int]) -> None:
    """File the application, and the comparison of bids at these percentages of the approved amount."""
    file_form(stage, work, "application")
    bids = sorted(
        (Money(work.approved.fen * share // 100), login) for share, login in zip(shares, FIRMS, strict=True)
    )
    work.contract, work.contractor = bids[0]
    others: dict[str, Value] = {}
    for row, (amount, login) in enumerate(bids[1:]):
        others |= {f"lines-{row}-seller": FIRMS[login][0], f"lines-{row}-amount": amount.plain()}
    file_form(
        stage, work, "comparison", party=FIRMS[work.contractor][0], amount=work.contract.plain(), **others
    )


def sign_contract(stage: Stage, work: Work) -> None:
    """Enter the contractor's own agreement, which has no QR code."""
    firm, *_details, owner = FIRMS[work.contractor]
    until = (_get_today(stage) + timedelta(days=work.days)).isoformat()
    terms = {"项目名称": work.title, "承接单位": firm, "合同金额": str(work.contract), "完工日期": until}
    terms |= {"付款方式": "验收合格后一次付清。", "质保期": "自验收合格之日起12个月。"}
    rows = [[(name, 4), (text, 20)] for name, text in terms.items()]
    signature = "（签字）：\n\n\n\n（盖章）\n年\u3000\u3000月\u3000\u3000日"
    rows.append([(f"审批单位{signature}", 12), (f"承接单位{signature}", 12)])
    with stage.app.app_context():
        project = project_queries.project(work.code)
        photo, signers = sheets.photograph(
            project, [stage.cast.name, "施工合同", rows], stage.clock.at, owner
        )
    typed = _describe_signing(stage, signers) | {"until": until, "warranty_months": "12", "outsiders": owner}
    fields = {f"contract1-{name}": value for name, value in typed.items()}
    files = {"contract1-scans": ("contract.jpg", photo, "image/jpeg")}
    stage.by("worker1").submit(f"/projects/{work.code}/papers", "/papers", files, button="enter", **fields)
    small_purchase.confirm(stage, work.code)


def pay(stage: Stage, work: Work) -> None:
    """File the request to pay the whole contract, with the contractor's invoice."""
    bought = [(FIRMS[work.contractor][0], work.title, work.contract)]
    (invoice,) = small_purchase.build_invoices(stage, work.code, _get_today(stage), bought)
    file_form(stage, work, "payment", {"payment1-scans": ("invoice.pdf", invoice, "application/pdf")})


def file_form(stage: Stage, work: Work, kind: str, files: Any = None, **values: Value) -> None:
    """Take one form from the printer to its confirmation. `values` are typed before it is printed."""
    worker = stage.by("worker1")
    fields = {f"{kind}1-{name}": value for name, value in values.items()}
    worker.submit(f"/projects/{work.code}/papers/forms/{kind}", f"/{kind}", files, button="print", **fields)
    stage.spend_minutes(50)
    pile, signers = upload_sheet(stage, work.code, kind, FIRMS[work.contractor][-1])
    typed = _describe_signing(stage, signers) | ({"is_passed": "yes"} if kind == "acceptance" else {})
    prefix = next(name for name in pile.form("/scans").offered if name.endswith(f"-{kind}1-day"))[:-3]
    worker.send(pile, "/scans", button="enter", **{prefix + name: value for name, value in typed.items()})
    stage.spend_minutes(40)
    small_purchase.confirm(stage, work.code)


def upload_sheet(stage: Stage, code: str, kind: str, owner: str = "") -> tuple[Page, dict[int, str]]:
    """Upload a project's printed form, signed, as the worker. Return the pile's page and the signers."""
    with stage.app.app_context():
        project = project_queries.project(code)
        draft = list_unconfirmed(project.id, Paper.kind == kind)[0]
        photo, signers = sheets.photograph_form(project, draft, stage.clock.at, owner)
    files = {"files": ("signed.jpg", photo, "image/jpeg")}
    return stage.by("worker1").submit(f"/c/{stage.cast.code}/scans", "/upload", files), signers


def set_up_table(stage: Stage) -> None:
    """As the officer, upload the sub-district's blank table and accept what was found in it."""
    officer = stage.by("officer")
    file = {"file": (monthly_table.FILE_NAME, monthly_table.build_blank())}
    subdistrict = stage.cast.code.partition("-")[0]
    found = officer.submit(f"/reports/{subdistrict}/tables", "/tables", file)
    officer.send(found, "/tables", name=monthly_table.NAME)


def _describe_signing(stage: Stage, signers: dict[int, str]) -> dict[str, Value]:
    return {"day": _get_today(stage).isoformat(), "signers": [str(key) for key in signers]}


def _get_today(stage: Stage) -> date:
    return stage.clock.at.astimezone(ZONE).date()
