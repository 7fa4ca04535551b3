"""Closing steps for the twenty scenarios: acceptance, settlement, evaluation and retention (X8–X11)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, time, timedelta
from typing import TYPE_CHECKING

from micro_projects.cycles import queries as cycle_queries
from micro_projects.demo import batches, evaluating, neighbours
from micro_projects.demo.founding import COMMUNITY
from micro_projects.demo.pictures import picture
from micro_projects.execution.project import queries as project_queries
from micro_projects.supervision.evaluations import queries as evaluation_queries
from micro_projects.web.formatting import ZONE
from support.project_scenarios import SimulatedProject, SimulatedProjects, with_incident
from support.scenario_construction import (
    NEXT_CONTRACT,
    deliver_milestone,
    inspect_milestone,
    pay,
    remaining_milestones,
)
from support.scenario_procurement import default_contractor

if TYPE_CHECKING:
    from micro_projects.demo.stage import Stage

DAYS_LATE = 10
LAST_PAID = {"儿童活动角软垫": "19800", "楼道扶手椅": "13865"}
"""The last part less the penalty: ten days at 0.05 % of ¥40,000 are ¥200, of ¥27,000 ¥135."""
ANSWERS = 10
"""The minimum number of responses for a published result."""


def accept(stage: Stage, cast: SimulatedProjects) -> None:
    """Accept the projects, `DAYS_LATE` days after the late ones were due, and make the last payments (X8)."""
    going = _finishing(cast)
    with stage.app.app_context():
        signed = project_queries.contract(project_queries.project(with_incident(cast, "late")[0].code).id)
        assert signed is not None
    stage.go(datetime.combine(signed.ends_on + timedelta(days=DAYS_LATE), time(10), ZONE))
    for project in with_incident(going, "late"):
        last = remaining_milestones(project)[-1]
        deliver_milestone(stage, project, last)
        inspect_milestone(stage, project, last)
    for project in going:
        stage.by(project.contractor).submit(
            f"{project.path}/acceptance/request", text="全部完成，现场已清理。"
        )
        _inspect_acceptance_items(stage, project, 2 if project.life.has("fails_acceptance") else 0)
    for project in going:
        today = f"{stage.clock.at.astimezone(ZONE):%Y-%m-%d}"
        stage.by("officer").submit(
            f"{project.path}/acceptance/accept",
            "/accept",
            signed_by="管养单位经办人",
            signed_on=today,
            in_use_on=today,
        )
        pay(stage, project, f"milestone:{remaining_milestones(project)[-1]}", _last_payment(project))


def _finishing(cast: SimulatedProjects) -> SimulatedProjects:
    """Return the projects that are completed rather than terminated."""
    return [project for project in cast if not project.life.has("given_up", "nobody_quotes")]


def _last_payment(project: SimulatedProject) -> str:
    """Return a project's last payment in yuan, allowing for replacement, variations and penalties."""
    if project.life.has("replaced"):
        return str(NEXT_CONTRACT)
    varied = project.life.yuan("vary") if project.life.has("vary") else 0
    return LAST_PAID.get(project.life.title, str(project.life.parts[-1] + varied))


def _inspect_acceptance_items(stage: Stage, project: SimulatedProject, faults: int) -> None:
    """Inspect all acceptance items, failing and rectifying `faults` of them, the first twice."""
    supervisor, path = stage.by(project.supervisors[0]), f"{project.path}/acceptance"
    listed = supervisor.get(f"{path}/cosign")
    items = sorted(listed.form("/cosign").choices, key=lambda name: int(name.removeprefix("item")))
    wrong = items[:faults]
    supervisor.send(listed, "/cosign", **{name: "failed" if name in wrong else "passed" for name in items})
    for name in wrong:
        _fail_item(stage, project, f"{path}/items/{name.removeprefix('item')}", "/fail")
    for again, name in enumerate(wrong):
        item = f"{path}/items/{name.removeprefix('item')}"
        _rectify_item(stage, project, item)
        if not again:
            _fail_item(stage, project, item, "/again", passed="no")
            _rectify_item(stage, project, item)
        supervisor.submit(f"{item}/again", "/again", passed="yes")


def _fail_item(stage: Stage, project: SimulatedProject, item: str, how: str, **more: str) -> None:
    """Fail an acceptance item with a photo, through the form ending in `how`."""
    photo = {"photo": ("fault.jpg", picture(project.code, 3), "image/jpeg")}
    stage.by(project.supervisors[0]).submit(
        f"{item}{how}", how, files=photo, text="盖板翘边，会绊倒人。", alt="翘起的盖板", **more
    )


def _rectify_item(stage: Stage, project: SimulatedProject, item: str) -> None:
    """Report an acceptance item as rectified, with a photo."""
    photo = {"photo": ("mended.jpg", picture(project.code, 7), "image/jpeg")}
    stage.by(project.contractor).submit(
        f"{item}/mend", "/mend", files=photo, text="已压平固定。", alt="压平的盖板"
    )


def settle(stage: Stage, cast: SimulatedProjects) -> None:
    """Settle the final accounts, including one with a silent contractor and one disputed (X9)."""
    going = _finishing(cast)
    stage.until(
        lambda: all(_state(stage, project) == "settling" for project in going), 20, "accounts are drafted"
    )
    for project in going:
        if project.life.has("disputed"):
            _dispute(stage, project)
        elif not project.life.has("silent_firm"):
            stage.by(project.contractor).submit(f"{project.path}/account/agree", "/agree")
    for project in going:
        if not project.life.has("silent_firm"):
            stage.by("finance").submit(f"{project.path}/settle", text="按合同和核实的工作决算。")
    stage.pass_days(16)  # wait out the contractor's time to respond
    for project in with_incident(going, "silent_firm"):
        stage.by("finance").submit(f"{project.path}/settle", text="承接单位逾期没有回复，照草案决算。")


def _state(stage: Stage, project: SimulatedProject) -> str:
    """Return the project's current state."""
    with stage.app.app_context():
        return project_queries.project(project.code).state


def _dispute(stage: Stage, project: SimulatedProject) -> None:
    """Dispute a ¥135 delay penalty, have the district reduce it to ¥100 and pay the difference."""
    path, contractor = f"{project.path}/account", stage.by(project.contractor)
    contractor.submit(f"{path}/dispute", "/dispute", delay="有三天是等住户腾地方。")
    stage.by("officer").submit(f"{path}/answer", "/answer", delay="合同写明由承接单位协调。")
    contractor.submit(f"{path}/insist", "/insist", text="住户可以作证。")
    stage.by("district").submit(
        f"{path}/decide", "/decide", how="decision", text="两天半属实，相应减少违约金。", penalty="100"
    )
    pay(stage, project, f"milestone:{remaining_milestones(project)[-1]}", "35")


def evaluate_and_end_cycle(stage: Stage, cast: SimulatedProjects) -> None:
    """Evaluate the projects, including one unsolved and one with too few responses, and end the cycle (X10)."""
    going = _finishing(cast)
    evaluating.draw(stage, going)  # type: ignore[arg-type]  # it asks for their codes
    stage.until(
        lambda: all(_state(stage, project) == "evaluating" for project in going), 60, "residents are asked"
    )
    for project in going:
        few = 3 if project.life.has("few_answers") else ANSWERS
        path, worker = f"{project.path}/evaluation/enter", stage.by("worker1")
        page = worker.get(path)
        for n, slip in enumerate(_slips(stage, project)[:few]):
            solved = "no" if project.life.has("not_solved") and n < 5 else "yes"
            page = worker.send(page, "/enter", who=slip, solved=solved, satisfaction="4")
        stage.by("moderator").submit(f"{project.path}/evaluation/confirm", "/confirm")
    for project in with_incident(cast, "defect"):
        neighbours.mend(stage, project.code, project.contractor)
    stage.until(lambda: _is_ended(stage), 60, "the year ends")
    batches.close_year(stage, f"/c/{COMMUNITY}/2026")


def _slips(stage: Stage, project: SimulatedProject) -> Sequence[str]:
    """Return the questionnaire numbers of drawn residents who have not evaluated the project."""
    with stage.app.app_context():
        evaluation = evaluation_queries.newest(project_queries.project(project.code).id)
        assert evaluation is not None
        return [line.asked.slip for line in evaluation_queries.list_pending_invitees(evaluation.id)]


def _is_ended(stage: Stage) -> bool:
    """Return whether the 2026 cycle has ended."""
    with stage.app.app_context():
        return cycle_queries.cycle(COMMUNITY, 2026).state == "ended"


def pay_retentions(stage: Stage, cast: SimulatedProjects) -> None:
    """Advance past the warranties and pay each retention to the contractor that earned it (X11)."""
    waiting = with_incident(cast, "retention_back")
    with stage.app.app_context():
        until = max(project_queries.project(project.code).retention_until for project in waiting)  # type: ignore[type-var]
    assert until is not None
    stage.go(datetime.combine(until, time(10), ZONE), timedelta(days=20))
    for project in waiting:
        if project.life.has("replaced"):
            page = stage.by(project.contractor).tries(
                f"{project.path}/payments/new", what="retention", amount="954", number="ALL"
            )
            assert "质保金余额仅¥570.00" in page.text, page.text  # ¥384 of it are the first firm's
            pay(stage, project, "retention", "384", by=f"contractor{default_contractor(project.life)}")
            pay(stage, project, "retention", "570")
        else:
            pay(stage, project, "retention", str(project.life.money.kept))


SCENES = (accept, settle, evaluate_and_end_cycle, pay_retentions)
