"""Demo steps for evaluation (X10): the random draw, responses and lessons learned."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import timedelta

from sqlalchemy import select

from micro_projects.community.people.models import Account
from micro_projects.demo.executing import Work, state
from micro_projects.demo.stage import Stage
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.supervision.evaluations import queries
from micro_projects.supervision.evaluations.actions import needs_public_draw

ANSWERS = 12
"""How many of the drawn residents answer online."""


def evaluate(
    stage: Stage, works: Sequence[Work], lessons: Mapping[str, str], caller: str = "worker1"
) -> None:
    """Demo step: draw respondents, collect evaluations over three channels, wait for the projects to close and
    record lessons. `caller` is the worker who telephones.
    """
    draw(stage, works)
    stage.until(lambda: state(stage, works[-1].code) == "evaluating", 60, "residents are asked")
    for n, work in enumerate(works):
        base = f"/projects/{work.code}"
        logins = _list_respondent_logins(stage, work.code)[:ANSWERS]
        for k, login in enumerate(logins):
            satisfied = k > n % 3
            stage.by(login).submit(
                f"{base}/evaluate",
                solved="yes" if satisfied else "no",
                satisfaction="5" if satisfied else "3",
            )
        if n == 0:
            _evaluate_by_telephone(stage, base, caller)
            _evaluate_on_paper(stage, work.code)
        # The draw may pick too few residents who have accounts.
        on_paper = 6 + 2 * n if stage.app.extensions["settings"].demo else ANSWERS - len(logins)
        for _ in range(on_paper):
            _evaluate_on_paper(stage, work.code)
        if n == 0 or on_paper:
            page = stage.by("moderator").submit(f"{base}/evaluation/confirm", "/confirm")
            stage.step("X10", "另一人确认代录的回答", page)
        stage.step("X10", "受邀的居民评价", f"{base}/evaluation")
    closed_states = ("closed", "closed_with_reservations")
    stage.until(lambda: all(state(stage, w.code) in closed_states for w in works), 40, "projects are closed")
    for work in works:
        page = stage.by("worker1").submit(
            f"/library/{work.code}/lesson", "/lesson", lesson=lessons[work.code]
        )
        stage.step("X10", "写下经验，列入资料库", page)


def draw(stage: Stage, works: Sequence[Work]) -> None:
    """Demo step: enter the public numbers for the random draws of the projects' evaluators."""
    with stage.app.app_context():
        works = [work for work in works if needs_public_draw(project_queries.project(work.code))]
    stage.until(lambda: len(_list_pending_draws(stage, works)) >= len(works), 60, "the lots are prepared")
    while draws := _list_pending_draws(stage, works):
        stage.go(max(stage.clock.at, draws[0].number_due_at + timedelta(hours=12)))
        draw_url = f"/lots/{draws[0].code}"
        for login in ("worker1", "affairs"):
            stage.by(login).submit(draw_url, "/number", number="582")
        drawn_count = len(draws) - len(_list_pending_draws(stage, works))
        stage.step("X10", f"一个公开号码抽出{drawn_count}个项目的评价居民", draw_url)


def _list_pending_draws(stage: Stage, works: Sequence[Work]) -> Sequence[RandomDraw]:
    """Return the projects' evaluation draws that still await their number."""
    with stage.app.app_context():
        project_ids = [project_queries.project(work.code).id for work in works]
        query = select(RandomDraw).where(
            RandomDraw.purpose == "evaluation",
            RandomDraw.second_entered_by.is_(None),
            RandomDraw.subject_id.in_(project_ids),
        )
        return db.session.scalars(query.order_by(RandomDraw.id)).all()


def _list_respondent_logins(stage: Stage, code: str) -> list[str]:
    """Return the script logins of the residents drawn to evaluate a project, in draw order."""
    with stage.app.app_context():
        evaluation = queries.newest(project_queries.project(code).id)
        assert evaluation is not None
        people = [line.person_id for line in queries.list_invitees(evaluation.id)]
        logins = {account.person_id: account.login for account in db.session.scalars(select(Account))}
        parts = [logins.get(person, "").removeprefix(stage.cast.mark) for person in people]
        return [part for part in parts if part.startswith("resident")]


def _evaluate_by_telephone(stage: Stage, base: str, caller: str) -> None:
    """Demo step: record two evaluations collected by telephone."""
    page = stage.by(caller).submit(f"{base}/evaluation/asked", "/call")
    for _ in range(2):
        page = stage.by(caller).send(page, "/note", solved="yes", satisfaction="4")
    stage.step("X10", "社区工作者打电话问没有回答的人", page)


def _evaluate_on_paper(stage: Stage, code: str) -> None:
    """Demo step: enter one paper evaluation questionnaire."""
    with stage.app.app_context():
        evaluation = queries.newest(project_queries.project(code).id)
        assert evaluation is not None
        slip = queries.list_pending_invitees(evaluation.id)[-1].asked.slip
    page = stage.by("worker2").submit(
        f"/projects/{code}/evaluation/enter", "/enter", who=slip, solved="yes", satisfaction="4"
    )
    stage.step("X10", "录入交回的纸质问卷", page)
