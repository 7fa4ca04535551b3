"""The figures of a played year, against sums made from its rows one by one; what the pages show of them."""

from __future__ import annotations

import csv
import io
from collections import Counter
from statistics import median_low

import pytest
from flask import Flask
from sqlalchemy import select

from micro_projects.community.people.models import RollEntry
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.periods.models import NoticeExtension
from micro_projects.execution.funds.models import LedgerAccount, Posting
from micro_projects.execution.milestones.models import Milestone
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.neighbourhood.indicators.models import TurnoutCell
from micro_projects.neighbourhood.indicators.rules import FEWEST
from micro_projects.neighbourhood.service_requests.models import Matter
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.rounds.models import RollMark, RoundVoter
from micro_projects.web.formatting import ZONE
from support.client import Client

pytestmark = pytest.mark.played
DECIDED = "approved not_funded screened_out not_seconded not_advanced referred refused_finally lapsed".split()


def rows(model: type) -> list:
    return list(db.session.scalars(select(model)))


def by_hand() -> dict[str, str]:
    """Each figure as the file says it, added up one row at a time."""
    projects, proposals = rows(Project), {one.id: one for one in rows(Proposal)}
    days = [
        (one.in_use_on - proposals[one.proposal_id].submitted_at.astimezone(ZONE).date()).days
        for one in projects
        if one.in_use_on
    ]
    decided = [one for one in proposals.values() if one.state in DECIDED and one.number]
    periods = [one for one in rows(Notice) if one.ends_at]
    late = {one.notice_id for one in rows(NoticeExtension) if one.reason in ("unposted", "posted_late")}
    done = [
        one.verified_at.astimezone(ZONE).date() <= one.due_on for one in rows(Milestone) if one.verified_at
    ]
    first = [one for one in rows(Evaluation) if one.number == 1 and one.solved is not None]
    matters = [one for one in rows(Matter) if not one.joined_id]
    kinds, held = {one.id: one.kind for one in rows(LedgerAccount)}, Counter()
    for one in rows(Posting):
        held[kinds[one.debit_id]] += one.amount.fen
        held[kinds[one.credit_id]] -= one.amount.fen
    return {
        "approved": f"{len(projects)}/{len(decided)}",
        "days_to_use": f"{median_low(days)}/{len(days)}",
        "notices_in_time": f"{len([one for one in periods if one.id not in late])}/{len(periods)}",
        "milestones_in_time": f"{sum(done)}/{len(done)}",
        "solved": f"{len([one for one in first if one.solved])}/{len(first)}",
        "matters_solved": f"{len([one for one in matters if one.state in ('solved', 'closed')])}/{len(matters)}",
        "turnout": f"{len(rows(RollMark))}/{len(rows(RoundVoter))}",
        "granted": f"{yuan(-held['grant'] - held['brought'])}/",
        "committed": f"{yuan(held['committed'] + held['contracted'])}/",
        "paid": f"{yuan(held['paid'])}/",
        "retention": f"{yuan(held['retention'])}/",
        "returned": f"{yuan(held['returned'] + held['carried'])}/",
    }


def yuan(fen: int) -> str:
    return f"{fen / 100:.2f}"


def test_every_figure_is_a_sum_made_by_hand(client: Client, inside: Flask) -> None:
    text = client.get("/c/FT-LH/indicators.csv").get_data().decode("utf-8-sig")
    told = {row["indicator"]: f"{row['value']}/{row['of']}" for row in csv.DictReader(io.StringIO(text))}
    expected = by_hand()
    assert {code: told[code] for code in expected} == expected
    assert told.keys() - expected.keys() == {"contributed", "refunded", "total", "unallocated"}


def test_the_page_of_a_year_shows_them_and_who_voted(client: Client, inside: Flask) -> None:
    page = client.get("/c/FT-LH/2026/indicators").get_data(as_text=True)
    voted, roll = len(rows(RollMark)), len(rows(RoundVoter))
    assert f"（{voted}/{roll}）" in page
    voters = {one.entry_id for one in rows(RoundVoter)}
    grids = Counter(entry.grid_id for entry in rows(RollEntry) if entry.id in voters)
    cells = [one for one in rows(TurnoutCell) if one.part == "grid"]
    assert sorted(cell.on_roll for cell in cells) == sorted(grids.values())
    shown = [cell for cell in cells if cell.voted is not None]
    assert all(min(cell.voted, cell.on_roll - cell.voted) >= FEWEST for cell in shown)
    assert all(f"{cell.voted}/{cell.on_roll}" in page for cell in shown)
    assert client.get("/indicators/2026").status_code == 200
    assert client.get("/indicators/2019").status_code == 404
    assert client.get("/c/FT-LH/2019/indicators").status_code == 404
