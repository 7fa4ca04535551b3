"""An evaluation from its reproducible draw to its result, which is suppressed if few answer."""

from __future__ import annotations

from typing import Any

import pytest
import sqlalchemy as sa

from builders.projects import Works
from builders.proposals import TEXT
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.models import RollEntry
from micro_projects.disclosure.log.models import ContentPart, DrawEntrant, LogEntry, RandomDraw
from micro_projects.execution.pages import list_stages
from micro_projects.execution.project import page_queries
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.random_draw import Draw, redraw
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.supervision.evaluations import integrity, queries
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


def disclosed_facts(kind: str) -> list[dict[str, Any]]:
    """The facts of every disclosure of a kind, oldest first."""
    query = (
        sa.select(ContentPart.body)
        .join(LogEntry, sa.and_(LogEntry.log_id == ContentPart.log_id, LogEntry.index == ContentPart.index))
        .where(LogEntry.kind == kind, ContentPart.name == "facts")
        .order_by(LogEntry.index)
    )
    return [canonical.load(body or b"") for body in db.session.scalars(query)]  # type: ignore[misc]


def test_respondent_draw_is_reproducible_from_public_log(works: Works) -> None:
    (draw_row,) = works.lots()
    population = set(
        db.session.scalars(sa.select(DrawEntrant.member_id).where(DrawEntrant.lot_id == draw_row.id))
    )
    assert not population & {works.as_(login).id for login in ("resident01", "contractor1")}
    left = next(iter(population))
    works.draw_lots()
    (prepared, drawn) = disclosed_facts("lot.prepared")[-1], disclosed_facts("lot.drawn")[-1]
    digests = (bytes.fromhex(drawn[key]) for key in ("population", "log_root", "seed"))
    population_hash, root, seed = digests
    draw = Draw(population_hash, root, drawn["number"], seed, tuple(drawn["order"]))
    assert redraw(draw, prepared["codes"])
    assert not redraw(draw, [*prepared["codes"][1:], "0" * 16])

    gone = sa.update(RollEntry).where(RollEntry.person_id == left)
    db.session.execute(gone.values(removed_at=works.now, removed_reason="moved"))
    db.session.commit()
    works.pass_days(31)
    (asked,) = disclosed_facts("evaluation.asked")
    codes = {row[0]: row[1] for row in db.session.execute(sa.select(DrawEntrant.code, DrawEntrant.member_id))}
    assert {codes[code] for code in asked["gone"]} <= {left}
    first = [code for code in drawn["order"] if codes[code] != left][: len(asked["drawn"])]
    assert asked["drawn"] == first
    assert len(first) == min(60, len(drawn["order"]) - 1)


def test_one_public_number_draws_all_evaluations_of_the_month(works: Works) -> None:
    first = works.code
    works.born(who="resident02").to_the_end()
    draws = works.lots()
    assert {draw.subject_id for draw in draws} >= {works.project.id}
    same = [draw for draw in draws if draw.number_source == draws[0].number_source]
    works.draw_lots()
    drawn = db.session.scalars(
        sa.select(RandomDraw).where(RandomDraw.id.in_([draw.id for draw in same]))
    ).all()
    assert {draw.number for draw in drawn} == {"582"}
    assert first != works.code


@pytest.mark.each_database
@pytest.mark.fast
def test_evaluation_closes_project_and_publishes_confidence_interval(works: Works) -> None:
    works.evaluating().answered(9, 3, mark=4)
    works.pass_days(8)
    reminded = sa.select(sa.func.count()).where(Notification.msgid.contains("此后不再提醒"))
    assert db.session.scalar(reminded) == len(works.drawn()) - 12
    works.pass_days(8)
    assert works.project.state == "closed"
    (result,) = disclosed_facts("notice.E5")
    assert (result["asked"], result["answers"], result["yes"]) == (len(works.drawn()), 12, 9)
    assert (result["marks"], result["satisfaction"], result["good"]) == (48, 40, True)
    assert (result["share_low"], result["share_high"]) == (4676, 9111)
    assert [finding for check in integrity.CHECKS for finding in check()] == []


def list_unsolved_requests() -> list[Any]:
    """The matters opened for what was not solved: about which project, and whose."""
    return list(
        db.session.execute(
            sa.select(ServiceRequest.about_id, ServiceRequest.reporter_id).where(
                ServiceRequest.kind == "unsolved"
            )
        )
    )


def test_too_few_answers_hide_figures_and_close_with_reservations(works: Works) -> None:
    works.evaluating().answered(9)
    works.pass_days(16)
    assert works.project.state == "closed_with_reservations"
    (result,) = disclosed_facts("notice.E5")
    assert result["answers"] == 9
    assert not {"yes", "marks", "satisfaction", "share_low"} & set(result)
    evaluation = queries.newest(works.project.id)
    assert evaluation is not None
    assert (evaluation.yes, evaluation.satisfaction, evaluation.solved) == (None, None, None)
    assert list_unsolved_requests() == []  # nobody knows that it was not solved


def test_unsolved_result_opens_service_request_for_author(works: Works) -> None:
    works.evaluating().answered(5, 6)
    works.pass_days(16)
    assert works.project.state == "closed_with_reservations"
    assert list_unsolved_requests() == [(works.project.id, works.project.author_id)]


def test_missing_public_draw_number_is_disclosed_as_overdue(works: Works) -> None:
    works.pass_days(60)
    assert works.project.state == "settled"
    page = works.app.test_client().get(f"/projects/{works.code}")
    assert "录入公开抽签的号码" in page.get_data(as_text=True)
    works.pass_days(5)
    assert any(facts["what"] == "draw_evaluation" for facts in disclosed_facts("project.overdue"))
    works.evaluating()
    assert works.project.state == "evaluating"


def test_author_of_merged_proposal_is_excluded_from_sample(works: Works) -> None:
    other = works.draft(TEXT, "resident02")
    with begin_write():
        other.merged_into_id = works.project.proposal_id
    assert works.as_("resident02").id not in queries.population(works.project, 60).people
    assert works.as_("resident03").id in queries.population(works.project, 60).people


def test_second_evaluation_keeps_closing_date_in_project_timeline(works: Works) -> None:
    def step() -> dict[str, Any]:
        with works.app.test_request_context():
            return list_stages(page_queries.load_project_page(works.code))[-1]

    works.evaluating().answered(10).pass_days(16)
    closed = step()["when"]
    works.pass_days(300)
    works.evaluating()
    assert step().get("when") == closed
