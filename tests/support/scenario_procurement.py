"""Procurement steps for the twenty scenarios: contributions, supervisors, bids and contracts (X1–X4)."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import TYPE_CHECKING

from builders.projects import credit
from micro_projects.community.people.models import Account
from micro_projects.demo.visitor import Page
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.project import award_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE
from support.project_scenarios import Scenario, SimulatedProject, SimulatedProjects, with_incident

if TYPE_CHECKING:
    from micro_projects.demo.stage import Stage

CONTRACTORS = (1, 2, 3, 4)
WEIGHTS = {1: (100,), 2: (40, 60), 3: (30, 30, 40)}
LASTS, LATE = 80, 30
"""Contract durations in days: normal, and for projects that finish late on day 40 (`scenario_closing`)."""


def register_contractors(stage: Stage, cast: SimulatedProjects) -> None:
    """Register four unrelated contractors."""
    for n in CONTRACTORS:
        stage.by(f"contractor{n}").submit(
            "/contractor",
            name=f"青禾{n}号工程有限公司",
            credit_code=credit(n),
            address=f"青禾路 {n} 号",
            phone=f"0000-200000{n}",
            owner=f"周法人{n}",
        )


def invite(stage: Stage, cast: SimulatedProjects) -> None:
    """Drop refused projects, add volunteers and contributions, invite bids and submit them."""
    cast[:] = [project for project in cast if not project.life.has("refused")]
    for n, project in enumerate(cast):
        for k in (21 + 2 * n, 22 + 2 * n):
            stage.by(f"resident{k:02d}").submit(f"{project.path}/supervise", "/supervise", declared="y")
    for project in with_incident(cast, "contributed"):
        base = f"{project.path}/sources"
        terms = {"party": "organisation", "name": "莲花药店", "amount": "10000", "document": "莲社出资1号"}
        stage.by("worker1").submit(f"{base}/new", **terms)
        stage.by("finance").submit(f"{base}/1/arrived", amount="10000", reference="回单1")
    opens = _opening(stage, cast)
    for project in cast:
        _invite(stage, project, f"{project.path}/procure", opens)
        _quote(stage, project, _quotes(project))
    stage.go(opens + timedelta(minutes=5))


def _opening(stage: Stage, cast: SimulatedProjects) -> datetime:
    """Return a bid opening time late enough for all bidding and volunteering periods."""
    with stage.app.app_context():
        last = max(
            procurement_actions.get_earliest_opening(project_queries.project(o.code), stage.clock.at)
            for o in cast
        )
    return max(last, stage.clock.at + timedelta(days=5)) + timedelta(hours=10)


def _invite(stage: Stage, project: SimulatedProject, path: str, opens: datetime) -> None:
    """Submit the invitation to bid at `path` as the officer."""
    text = f"{project.life.title}：按立项文本报价，含材料、人工和一年质保。金额较小的只向一家询价。"
    stage.by("officer").submit(path, text=text, opens_at=f"{opens.astimezone(ZONE):%Y-%m-%dT%H:%M}")


def _quotes(project: SimulatedProject) -> dict[int, int]:
    """Return a scenario's bids as contractor number to price."""
    price, scenario = project.life.contract, project.life
    if scenario.has("nobody_quotes"):
        return {}
    if scenario.has("award_falls"):
        return {1: price - 1_000, 2: price, 3: price + 1_000}
    if scenario.has("too_few"):
        return {1: price + 500, 2: price}
    if scenario.has("several"):
        return {1: price + 2_000, 2: price, 3: price + 1_000}
    return {default_contractor(scenario): price}


def default_contractor(life: Scenario) -> int:
    """Return the number of the contractor used for a single-bid scenario."""
    return 4 if life.has("given_up") else len(life.title) % 3 + 1


def _quote(stage: Stage, project: SimulatedProject, quotes: dict[int, int]) -> None:
    """Submit each contractor's bid for a project."""
    for contractor, amount in quotes.items():
        stage.by(f"contractor{contractor}").submit(
            f"{project.path}/quote", "/quote", amount=str(amount), days="40", text="含材料、人工和一年质保。"
        )


def award(stage: Stage, cast: SimulatedProjects) -> None:
    """Open the bids and award the projects, inviting again where there are too few."""
    for project in cast:
        stage.by("worker1").submit(f"{project.path}/procurement", "/procurement/open")
        if project.life.has("too_few"):
            _assert_too_few_bids(stage, project)
        elif not project.life.has("nobody_quotes"):
            award_to_bid(stage, project)
    few = with_incident(cast, "too_few")
    opens = _opening(stage, few)
    for project in few:
        invite_again(stage, project, {2: project.life.contract}, opens)


def _assert_too_few_bids(stage: Stage, project: SimulatedProject) -> None:
    """Assert that the award form offers no bid, and that posting one all the same is refused."""
    officer = stage.by("officer")
    page = officer.get(f"{project.path}/award")
    assert "当前没有您可选定的报价" in page.text, page.text
    with stage.app.app_context():
        bidder = db.session.query(Contractor).filter_by(credit_code=credit(2)).one()
        fields = {"contractor": str(bidder.id), "reason": "价格最低。"}
    form = page.form("/award")
    response = officer.client.post(form.action, data={**form.values, **fields})
    refusal = Page(form.action, response.status_code, response.text)
    assert "少于规定的3份" in refusal.text, refusal.text


def invite_again(stage: Stage, one: SimulatedProject, quotes: dict[int, int], opens: datetime) -> None:
    """Invite bids again for a project and submit `quotes`."""
    _invite(stage, one, f"{one.path}/reinvite", opens)
    _quote(stage, one, quotes)


def _choices(stage: Stage, project: SimulatedProject) -> list[str]:
    """Return the bidder choices on a project's award form."""
    page = stage.by("officer").get(f"{project.path}/award")
    return page.form("/award", frozenset({"contractor"})).choices["contractor"]


def award_to_bid(stage: Stage, one: SimulatedProject) -> Page:
    """Award the project to the cheapest bid that the form offers."""
    return stage.by("officer").submit(
        f"{one.path}/award", "/award", contractor=_choices(stage, one)[0], reason="符合要求，价格合理。"
    )


def draw_supervisors(stage: Stage, cast: SimulatedProjects) -> None:
    """Draw every project's supervisors with one public number (X2)."""
    due = stage.clock.at + timedelta(days=1)
    draws = [
        stage.by("worker1").submit(
            f"{project.path}/supervise/lot",
            "/lot",
            number_source="福利彩票 3D 次日开奖号码",
            number_due_at=f"{due.astimezone(ZONE):%Y-%m-%dT%H:%M}",
        )
        for project in cast
    ]
    stage.go(due + timedelta(hours=1))
    for project, draw in zip(cast, draws, strict=True):
        for login in ("worker1", "affairs"):
            stage.by(login).submit(draw.path, "/number", number="407")
        with stage.app.app_context():
            drawn = sorted(
                execution_hookspecs.find_project_supervisors(project_queries.project(project.code).id)
            )
            project.supervisors = [db.session.get_one(Account, person).login for person in drawn]


def object_to_awards(stage: Stage, cast: SimulatedProjects) -> None:
    """Uphold an objection to an award and choose the next bid; then award the re-invited projects."""
    for project in with_incident(cast, "award_falls"):
        page = stage.by("contractor3").submit(
            f"/notices/{project.code}-E1/object",
            "/object",
            about=project.code,
            text="中选单位的报价没有包含质保。",
        )
        stage.by("officer2").submit(page.path, "/acknowledge")
        stage.by("officer2").submit(
            page.path, "/decide", outcome="substance", answer="核对属实：报价不含质保，不能中选。"
        )
        award_to_bid(stage, project)
    few = with_incident(cast, "too_few")
    with stage.app.app_context():
        opens = [project_queries.procurement(project_queries.project(project.code).id) for project in few]
    stage.go(max(procurement.opens_at for procurement in opens if procurement) + timedelta(minutes=5))
    for project in few:
        stage.by("worker1").submit(f"{project.path}/procurement", "/procurement/open")
        award_to_bid(stage, project)


def sign(stage: Stage, cast: SimulatedProjects) -> None:
    """Wait for the award notices, sign the contracts and start work the next day (X4)."""
    signing = [project for project in cast if not project.life.has("nobody_quotes")]
    stage.until(
        lambda: all(is_released_by_notice(stage, project, "E1") for project in signing), 20, "E1 lets go"
    )
    for project in signing:
        contract(stage, project, project.life.contract, project.life.advance, project.life.parts)
    stage.pass_days(1)
    for project in signing:
        stage.by("worker1").submit(f"{project.path}/start")


def is_released_by_notice(stage: Stage, one: SimulatedProject, kind: str) -> bool:
    """Return whether the newest notice of `kind` has released the project."""
    with stage.app.app_context():
        found = log_queries.newest(project_queries.project(one.code).id, kind)
        return found is not None and found[1].released_at is not None


def contract(stage: Stage, one: SimulatedProject, amount: int, advance: int, parts: tuple[int, ...]) -> None:
    """Record a project's contract with its milestones, and remember the contractor's login."""
    today = stage.clock.at.astimezone(ZONE).date()
    ends = today + timedelta(days=LATE if one.life.has("late") else LASTS)
    page = stage.by("officer").get(f"{one.path}/contract")
    rows = {name: "" for name in page.form("/contract").values if name.startswith("milestones-")}
    for k, (part, weight) in enumerate(zip(parts, WEIGHTS[len(parts)], strict=True)):
        rows |= {
            f"milestones-{k}-title": f"第{k + 1}步",
            f"milestones-{k}-evidence": "现场照片",
            f"milestones-{k}-weight": str(weight),
            f"milestones-{k}-amount": str(part),
            f"milestones-{k}-due_on": f"{today + timedelta(days=12 * (k + 1)):%Y-%m-%d}",
        }
    stage.by("officer").send(
        page,
        "/contract",
        amount=str(amount),
        advance=str(advance) if advance else "",
        signed_on=f"{today:%Y-%m-%d}",
        starts_on=f"{today + timedelta(days=1):%Y-%m-%d}",
        ends_on=f"{ends:%Y-%m-%d}",
        **rows,
    )
    with stage.app.app_context():
        award_row = award_queries.award(project_queries.project(one.code).id)
        assert award_row is not None
        contractor = db.session.get_one(Contractor, award_row.contractor_id)
        one.contractor = db.session.get_one(Account, contractor.person_id).login


SCENES = (register_contractors, invite, award, draw_supervisors, object_to_awards, sign)
