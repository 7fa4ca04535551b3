"""A simulated year's indicators match totals computed from its rows, and appear on the pages."""

from __future__ import annotations

import csv
import io
from collections import Counter
from statistics import median_low

import pytest
from flask import Flask
from sqlalchemy import select

from micro_projects.community.people.models import RollEntry
from micro_projects.disclosure.extensions.models import NoticeExtension
from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.neighbourhood.indicators.models import TurnoutCell
from micro_projects.neighbourhood.indicators.rules import FEWEST
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.rounds.models import RollMark, RoundVoter
from micro_projects.web.formatting import ZONE
from support.client import Client

pytestmark = pytest.mark.played
DECIDED = "approved not_funded screened_out not_seconded not_advanced referred refused_finally lapsed".split()


def rows(model: type) -> list:
    return list(db.session.scalars(select(model)))


def compute_expected_indicators() -> dict[str, str]:
    """Each figure as the file says it, added up one row at a time."""
    projects, proposals = rows(Project), {row.id: row for row in rows(Proposal)}
    days = [
        (row.in_use_on - proposals[row.proposal_id].submitted_at.astimezone(ZONE).date()).days
        for row in projects
        if row.in_use_on
    ]
    decided = [row for row in proposals.values() if row.state in DECIDED and row.number]
    periods = [row for row in rows(Notice) if row.ends_at]
    late = {row.notice_id for row in rows(NoticeExtension) if row.reason in ("unposted", "posted_late")}
    done = [
        row.delivered_at.astimezone(ZONE).date() <= row.due_on for row in rows(Milestone) if row.verified_at
    ]
    first = [row for row in rows(Evaluation) if row.number == 1 and row.solved is not None]
    matters = [row for row in rows(ServiceRequest) if not row.joined_id]
    kinds, balances = {row.id: row.kind for row in rows(LedgerAccount)}, Counter()
    for row in rows(Posting):
        balances[kinds[row.debit_id]] += row.amount.fen
        balances[kinds[row.credit_id]] -= row.amount.fen
    return {
        "approved": f"{len(projects)}/{len(decided)}",
        "days_to_use": f"{median_low(days)}/{len(days)}",
        "notices_in_time": f"{len([row for row in periods if row.id not in late])}/{len(periods)}",
        "milestones_in_time": f"{sum(done)}/{len(done)}",
        "solved": f"{len([row for row in first if row.solved])}/{len(first)}",
        "matters_solved": f"{len([row for row in matters if row.state in ('solved', 'closed')])}/{len(matters)}",
        "turnout": f"{len(rows(RollMark))}/{len(rows(RoundVoter))}",
        "granted": f"{yuan(-balances['grant'] - balances['brought'])}/",
        "committed": f"{yuan(balances['committed'] + balances['contracted'])}/",
        "paid": f"{yuan(balances['paid'])}/",
        "retention": f"{yuan(balances['retention'])}/",
        "returned": f"{yuan(balances['returned'] + balances['carried'])}/",
        "unspent": f"{yuan(balances['unspent'])}/",
    }


def yuan(fen: int) -> str:
    return f"{fen / 100:.2f}"


def test_indicators_csv_matches_independently_computed_values(client: Client, inside: Flask) -> None:
    text = client.get("/c/FT-LH/indicators.csv").get_data().decode("utf-8-sig")
    actual = {row["indicator"]: f"{row['value']}/{row['of']}" for row in csv.DictReader(io.StringIO(text))}
    expected = compute_expected_indicators()
    assert {code: actual[code] for code in expected} == expected
    assert actual.keys() - expected.keys() == {"contributed", "finished", "refunded", "total", "unallocated"}


def test_indicators_page_shows_turnout_overall_and_by_grid(client: Client, inside: Flask) -> None:
    page = client.get("/c/FT-LH/2026/indicators").get_data(as_text=True)
    voted, roll = len(rows(RollMark)), len(rows(RoundVoter))
    assert f"（{voted}/{roll}）" in page
    voters = {row.entry_id for row in rows(RoundVoter)}
    grids = Counter(entry.grid_id for entry in rows(RollEntry) if entry.id in voters)
    cells = [row for row in rows(TurnoutCell) if row.part == "grid"]
    assert sorted(cell.on_roll for cell in cells) == sorted(grids.values())
    shown = [cell for cell in cells if cell.voted is not None]
    assert all(min(cell.voted, cell.on_roll - cell.voted) >= FEWEST for cell in shown)
    assert all(f"{cell.voted}/{cell.on_roll}" in page for cell in shown)
    assert client.get("/indicators/2026").status_code == 200
    assert client.get("/indicators/2019").status_code == 404
    assert client.get("/c/FT-LH/2019/indicators").status_code == 404
