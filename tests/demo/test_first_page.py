"""The demo opens on a community at work."""

import re

from flask import Flask
from sqlalchemy import func, select

from micro_projects.community.inbox.models import Notification
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.discussion.comments.models import Comment
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.demo.browsing import browser
from micro_projects.demo.visitor import Visitor
from micro_projects.execution.money.funds.year.queries import load_year_totals
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.rounds import queries as round_queries
from support.overdue import list_overdue_steps


def test_the_home_page_has_money_a_notice_a_session_a_vote_and_a_proposal_form(app: Flask) -> None:
    with browser(app) as client:
        visitor = Visitor(client, "")
        assert 'href="/rounds/FT-LH-2026B2-R1' in visitor.get("/").html
        visitor.submit("/", "/demo/enter", demo_role="resident")
        home = visitor.get("/")
        for path in (
            "/notices/FT-LH-2026-003-E1",
            "/sessions/FT-LH-2026-S06",
            "/rounds/FT-LH-2026B2-R1/vote",
            "/c/FT-LH/2026B3/proposals/new",
        ):
            assert f'href="{path}"' in home.html
            assert visitor.get(path).path == path
    with app.app_context():
        totals = load_year_totals(place_queries.place("FT-LH").id, 2026)
    assert (totals.paid, totals.committed) == (Money(131_007_55), Money.yuan(62_093))
    assert totals.total == Money.yuan(450_000)


def test_the_first_lead_is_the_hasty_payment_and_nothing_is_overdue(app: Flask) -> None:
    with browser(app) as client:
        queue = Visitor(client, "").submit("/", "/demo/enter", demo_role="auditor")
    assert re.findall(r'data-case="([^"]*)"', queue.html)[0] == "FT-LH-2025-003"
    assert "不超过1分钟" in queue.text
    assert list_overdue_steps(app) == []


def test_projects_differ_are_all_on_the_map_and_no_money_lies_unspent(app: Flask) -> None:
    with browser(app) as client:
        visitor = Visitor(client, "")
        projects = visitor.get("/c/FT-LH/projects")
        proposals = visitor.get("/c/FT-LH/2026B2/proposals").text
    assert projects.html.count('class="map-dot"') == 10
    assert projects.text.count("已完成60%") == 1
    assert len(set(re.findall(r"(\d+)人附议", proposals))) >= 4
    with app.app_context():
        assert [project_queries.project(f"FT-LH-2026-00{n}").state for n in (1, 2, 3)] == [
            "settled",
            "accepted",
            "procuring",
        ]
        assert {project_queries.project(f"FT-LH-2025-00{n}").state for n in (1, 2, 3, 5, 6)} == {"closed"}
        for place in ("FT-LH", "FT-ML"):
            assert load_year_totals(place_queries.place(place).id, 2025).unspent == Money(0)


def test_voters_must_choose_neighbours_comment_and_the_council_is_divided(app: Flask) -> None:
    with app.app_context():
        ballot = round_queries.round_or_404("FT-LH-2026B2-R1")
        listed = proposal_queries.of_cycle(ballot.cycle_id)
        assert (ballot.most, len(listed)) == (3, 6)
        assert Money.sum(opinion_queries.price(proposal.id) for proposal in listed) > ballot.budget
        silent = db.session.scalars(select(Proposal).where(Proposal.id.not_in(select(Comment.proposal_id))))
        assert [proposal.code for proposal in silent if "2025" not in proposal.code] == []
    with browser(app) as client:
        minutes = Visitor(client, "").get("/sessions/FT-LH-2026-S02/minutes").text
    assert len(set(re.findall(r"赞成\D{0,2}(\d+)", minutes))) >= 4


def test_nobody_starts_with_more_than_three_unread_notifications(app: Flask) -> None:
    unread = select(func.count()).where(Notification.read_at.is_(None)).group_by(Notification.person_id)
    with app.app_context():
        assert 1 <= max(db.session.scalars(unread)) <= 3
