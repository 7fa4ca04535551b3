"""Demo steps for paper voting (P11): three ballots, double entry and one resolved difference."""

from __future__ import annotations

from sqlalchemy import select

from micro_projects.community.people.models import Account, RollEntry
from micro_projects.demo.stage import Stage
from micro_projects.extensions import db
from micro_projects.voting.paper import numbers as paper_numbers
from micro_projects.voting.paper import sheet_queries
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import RoundVoter

# The marks typed for each ballot; the last differs between the two entries.
READ_FIRST = ("1 2", "2", "1")
READ_SECOND = ("1 2", "2", "0")
SETTLED = "1"


def without_account(round_id: int, most: int, after: int = 0) -> list[tuple[str, str]]:
    """Return (household, roll code) of up to `most` voters without an account, skipping the first `after`."""
    query = (
        select(RollEntry.household, RollEntry.code)
        .join(RoundVoter, RoundVoter.entry_id == RollEntry.id)
        .outerjoin(Account, Account.person_id == RollEntry.person_id)
        .where(RoundVoter.round_id == round_id, Account.person_id.is_(None))
        .order_by(RollEntry.id)
        .limit(most)
        .offset(after)
    )
    return [(row[0], row[1]) for row in db.session.execute(query)]


def hand_in(stage: Stage, code: str) -> None:
    """Demo step: print paper ballots, issue them to three voters and register their stubs."""
    worker = stage.by("worker1")
    paper = f"/rounds/{code}/paper"
    with stage.app.app_context():
        voters = without_account(queries.round_or_404(code).id, len(READ_FIRST))
    sheets = len(voters)
    run = worker.submit(paper, "/paper", sheets=str(sheets)).path
    worker.submit(run, "/sheets.pdf")
    worker.submit(run, "/count")
    stack = {"first": paper_numbers.stub(1), "last": paper_numbers.stub(sheets)}
    worker.submit(f"{paper}/stacks", "/out", **stack)
    for number, (household, entry) in enumerate(voters, start=1):
        page = worker.submit(f"{paper}/hand-in", "/hand-in", who=household)
        worker.send(page, "/voter", voter=entry, stub=paper_numbers.stub(number))
    stage.step("P11", f"{sheets} 位居民到窗口交纸质选票", paper)


def read(stage: Stage, code: str) -> None:
    """Demo step: enter the paper ballots twice, have a third worker resolve the difference and finish the count."""
    paper = f"/rounds/{code}/paper"
    with stage.app.app_context():
        box = sheet_queries.serials(queries.round_or_404(code).id)
    for login, marks in (("worker1", READ_FIRST), ("worker2", READ_SECOND)):
        for serial, typed in zip(box, marks, strict=True):
            stage.by(login).submit(f"{paper}/entry", "/entry", serial=serial, marks=typed)
        stage.by(login).submit(f"{paper}/entry", "/entry/finish")
    stage.by("worker3").submit(f"{paper}/differences/{box[-1]}", f"/{box[-1]}", marks=SETTLED)
    page = stage.by("worker1").submit(f"{paper}/finish", "/finish", in_box=str(len(box)))
    stage.step("P11", "纸质选票两人录入，一张由第三人裁定", page)
