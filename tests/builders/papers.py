"""Builders that enter and confirm the papers of `works.project`, using real actions."""

from datetime import timedelta
from io import BytesIO
from itertools import count

from builders.projects import SUPERVISOR
from micro_projects.community.files.actions import attach_file, prepare
from micro_projects.execution.facts.outcome_queries import load_outcomes
from micro_projects.execution.papers import actions, confirm_actions, outcome_actions, queries
from micro_projects.execution.papers.models import Paper, PaperLine, PaperScan, PaperSigner
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write

FIRM = "青禾无障碍工程队"
SIGNERS = ("worker1", "officer", SUPERVISOR)
TYPIST, CONFIRMER = "worker1", "finance"
_pages = count()


def scan(label=None):
    """Return a small PDF, unlike any other unless it has the same `label`."""
    return f"%PDF-1.4\n% page {next(_pages) if label is None else label}\n%%EOF\n".encode()


def line(name, yuan, **columns):
    """Return a quotation, invoice or receipt."""
    return PaperLine(name=name, amount=Money.yuan(yuan), **columns)


def paper(
    works, kind, day=None, yuan=0, *, withheld=0, signers=SIGNERS, outsiders=(), content=None, **columns
):
    """Return an unsaved paper with a scan, by default dated today. `signers` are logins, `outsiders` names."""
    project, upload = works.project, prepare(BytesIO(content or scan()))
    with begin_write() as now:
        by = works.as_(TYPIST)
        file_id = attach_file(
            by, upload, project.ref, project.place_id, project.path, kind, now, public=False
        ).id
    if kind in ("comparison", "contract", "payment", "release", "refund"):
        columns.setdefault("party", FIRM)
    if kind == "reimbursement" and "payee_id" not in columns:
        columns.setdefault("party", "李明")
    if kind in ("inspection", "acceptance"):
        columns.setdefault("is_passed", True)
    return Paper(
        kind=kind,
        day=day or works.today(),
        amount=Money.yuan(yuan),
        withheld=Money.yuan(withheld),
        scans=[PaperScan(file_id=file_id)],
        signers=[PaperSigner(person_id=works.as_(login).id) for login in signers]
        + [PaperSigner(name=name) for name in outsiders],
        **columns,
    )


def enter(works, *papers, by=TYPIST):
    with begin_write() as now:
        actions.enter(works.as_(by), works.project, papers, now)
    return papers


def confirm(works, *papers, by=CONFIRMER):
    """Confirm these papers, or else all that wait."""
    with begin_write() as now:
        project = works.project
        papers = papers or queries.list_papers(Paper.project_id == project.id, queries.WAITING)
        confirm_actions.confirm(works.as_(by), project, papers, now)
    return papers


def record(works, *papers):
    """Enter and confirm papers, and return them."""
    return confirm(works, *enter(works, *papers))


def withdraw(works, wrong, replacement=None, reason="金额抄错"):
    with begin_write() as now:
        actions.withdraw(works.as_(TYPIST), works.project, wrong, reason, now, replacement)
    return confirm(works)


def answer(works, about, *codes, is_absent=True, explanation=""):
    """Say of a paper that what could explain it does not exist."""
    answers = [outcome_actions.Answer(about, code, is_absent, explanation) for code in codes]
    with begin_write() as now:
        outcome_actions.answer_and_disclose(works.as_(CONFIRMER), works.project, answers, now)


def load_marks(project_ids):
    """Return the codes of the published breaches and missing papers, by paper id."""
    return {key: [outcome.code for outcome in found] for key, found in load_outcomes(project_ids).items()}


def ramp(works):
    """Return the unsaved papers of a ¥90,000 project approved at least 70 days ago: ¥91,180 paid, ¥2,820 retained."""

    def day(number):
        return works.today() - timedelta(days=70 - number)

    bids = [line(FIRM, 88_000), line("南山建设", 89_500), line("北岭市政", 91_000)]
    invoice = line(FIRM, 94_000, day=day(56), invoice_number=f"{day(56):%y}44{next(_pages):016}")
    return [
        paper(works, "comparison", day(1), 88_000, lines=bids),
        paper(works, "award_notice", day(2), until=day(9)),
        paper(works, "contract", day(12), 88_000, until=day(55), retention_share=300, warranty_months=12),
        paper(works, "payment", day(15), 26_400, payer="街道财务"),
        paper(works, "change", day(30), 6_000, text="增加排水沟"),
        paper(works, "delivery", day(50)),
        paper(works, "acceptance", day(55)),
        paper(works, "payment", day(62), 64_780, withheld=2_820, payer="街道财务", lines=[invoice]),
        paper(works, "account", day(66), 94_000),
    ]


def reimburse(works, yuan=5_800):
    """Finish a small project that the worker paid for: its acceptance, reimbursement and final account."""
    claim = {"payee_id": works.as_(TYPIST).id, "lines": [line("街坊茶点铺", yuan, day=works.today())]}
    return record(
        works,
        paper(works, "acceptance"),
        paper(works, "reimbursement", yuan=yuan, **claim),
        paper(works, "account", yuan=yuan),
    )
