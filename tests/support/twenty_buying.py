"""Procurement steps for the twenty scenarios: contributions, supervisors, bids and contracts (X1–X4)."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import TYPE_CHECKING

from makers.projects import credit
from micro_projects.community.people.models import Account
from micro_projects.demo.visitor import Page
from micro_projects.disclosure.log import queries as notices
from micro_projects.execution import hookspecs as project_hooks
from micro_projects.execution.firms.models import Contractor
from micro_projects.execution.procurement import actions as procurement_actions
from micro_projects.execution.project import queries as projects
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE
from support.twenty import Cast, Life, Played, among

if TYPE_CHECKING:
    from micro_projects.demo.stage import Stage

FIRMS = (1, 2, 3, 4)
WEIGHTS = {1: (100,), 2: (40, 60), 3: (30, 30, 40)}
LASTS, LATE = 80, 30
"""Contract durations in days: normal, and for projects that finish late on day 40 (`twenty_ending`)."""


def register_firms(stage: Stage, cast: Cast) -> None:
    """Register four unrelated contractors."""
    for n in FIRMS:
        stage.by(f"contractor{n}").submit(
            "/contractor",
            name=f"青禾{n}号工程有限公司",
            credit_code=credit(n),
            address=f"青禾路 {n} 号",
            phone=f"0000-200000{n}",
            owner=f"周法人{n}",
        )


def invite(stage: Stage, cast: Cast) -> None:
    """Drop refused projects, add volunteers and contributions, invite bids and submit them."""
    cast[:] = [one for one in cast if not one.life.has("refused")]
    for n, one in enumerate(cast):
        for k in (21 + 2 * n, 22 + 2 * n):
            stage.by(f"resident{k:02d}").submit(f"{one.path}/supervise", "/supervise", declared="y")
    for one in among(cast, "contributed"):
        base = f"{one.path}/sources"
        terms = {"party": "organisation", "name": "莲花药店", "amount": "10000", "document": "莲社出资1号"}
        stage.by("worker1").submit(f"{base}/new", **terms)
        stage.by("finance").submit(f"{base}/1/arrived", amount="10000", reference="回单1")
    opens = _opening(stage, cast)
    for one in cast:
        _invite(stage, one, f"{one.path}/procure", opens)
        _quote(stage, one, _quotes(one))
    stage.go(opens + timedelta(minutes=5))


def _opening(stage: Stage, cast: Cast) -> datetime:
    """Return a bid opening time late enough for all bidding and volunteering periods."""
    with stage.app.app_context():
        last = max(procurement_actions.earliest(projects.project(o.code), stage.clock.at) for o in cast)
    return max(last, stage.clock.at + timedelta(days=5)) + timedelta(hours=10)


def _invite(stage: Stage, one: Played, path: str, opens: datetime) -> None:
    """Submit the invitation to bid at `path` as the officer."""
    text = f"{one.life.title}：按立项文本报价，含材料、人工和一年质保。金额较小的只向一家询价。"
    stage.by("officer").submit(path, text=text, opens_at=f"{opens.astimezone(ZONE):%Y-%m-%dT%H:%M}")


def _quotes(one: Played) -> dict[int, int]:
    """Return a scenario's bids as contractor number to price."""
    price, life = one.life.contract, one.life
    if life.has("nobody_quotes"):
        return {}
    if life.has("award_falls"):
        return {1: price - 1_000, 2: price, 3: price + 1_000}
    if life.has("too_few"):
        return {1: price + 500, 2: price}
    if life.has("several"):
        return {1: price + 2_000, 2: price, 3: price + 1_000}
    return {usual_firm(life): price}


def usual_firm(life: Life) -> int:
    """Return the number of the contractor used for a single-bid scenario."""
    return 4 if life.has("given_up") else len(life.title) % 3 + 1


def _quote(stage: Stage, one: Played, quotes: dict[int, int]) -> None:
    """Submit each contractor's bid for a project."""
    for firm, amount in quotes.items():
        stage.by(f"contractor{firm}").submit(
            f"{one.path}/quote", "/quote", amount=str(amount), days="40", text="含材料、人工和一年质保。"
        )


def award(stage: Stage, cast: Cast) -> None:
    """Open the bids and award the projects, inviting again where there are too few."""
    for one in cast:
        stage.by("worker1").submit(f"{one.path}/procurement", "/procurement/open")
        if one.life.has("too_few"):
            page = stage.by("officer").tries(
                f"{one.path}/award", "/award", contractor=_choices(stage, one)[0]
            )
            assert "规定至少3份" in page.text, page.text
        elif not one.life.has("nobody_quotes"):
            choose(stage, one)
    few = among(cast, "too_few")
    opens = _opening(stage, few)
    for one in few:
        invite_again(stage, one, {2: one.life.contract}, opens)


def invite_again(stage: Stage, one: Played, quotes: dict[int, int], opens: datetime) -> None:
    """Invite bids again for a project and submit `quotes`."""
    _invite(stage, one, f"{one.path}/reinvite", opens)
    _quote(stage, one, quotes)


def _choices(stage: Stage, one: Played) -> list[str]:
    """Return the bidder choices on a project's award form."""
    page = stage.by("officer").get(f"{one.path}/award")
    return page.form("/award", frozenset({"contractor"})).choices["contractor"]


def choose(stage: Stage, one: Played, which: int = 0) -> Page:
    """Award the project to the bid at index `which` in price order."""
    return stage.by("officer").submit(
        f"{one.path}/award", "/award", contractor=_choices(stage, one)[which], reason="符合要求，价格合理。"
    )


def draw_supervisors(stage: Stage, cast: Cast) -> None:
    """Draw every project's supervisors with one public number (X2)."""
    due = stage.clock.at + timedelta(days=1)
    lots = [
        stage.by("worker1").submit(
            f"{one.path}/supervise/lot",
            "/lot",
            number_source="福利彩票 3D 次日开奖号码",
            number_due_at=f"{due.astimezone(ZONE):%Y-%m-%dT%H:%M}",
        )
        for one in cast
    ]
    stage.go(due + timedelta(hours=1))
    for one, lot in zip(cast, lots, strict=True):
        for login in ("worker1", "affairs"):
            stage.by(login).submit(lot.path, "/number", number="407")
        with stage.app.app_context():
            drawn = sorted(project_hooks.find_project_supervisors(projects.project(one.code).id))
            one.supervisors = [db.session.get_one(Account, person).login for person in drawn]


def object_to_awards(stage: Stage, cast: Cast) -> None:
    """Uphold an objection to an award and choose the next bid; then award the re-invited projects."""
    for one in among(cast, "award_falls"):
        page = stage.by("contractor3").submit(
            f"/notices/{one.code}-E1/object",
            "/object",
            about=one.code,
            text="中选单位的报价没有包含质保。",
        )
        stage.by("officer2").submit(page.path, "/acknowledge")
        stage.by("officer2").submit(
            page.path, "/decide", outcome="substance", answer="核对属实：报价不含质保，不能中选。"
        )
        choose(stage, one, 1)
    few = among(cast, "too_few")
    with stage.app.app_context():
        opens = [projects.procurement(projects.project(one.code).id) for one in few]
    stage.go(max(one.opens_at for one in opens if one) + timedelta(minutes=5))
    for one in few:
        stage.by("worker1").submit(f"{one.path}/procurement", "/procurement/open")
        choose(stage, one)


def sign(stage: Stage, cast: Cast) -> None:
    """Wait for the award notices, sign the contracts and start work the next day (X4)."""
    signing = [one for one in cast if not one.life.has("nobody_quotes")]
    stage.until(lambda: all(let_go(stage, one, "E1") for one in signing), 20, "E1 lets go")
    for one in signing:
        contract(stage, one, one.life.contract, one.life.advance, one.life.parts)
    stage.pass_days(1)
    for one in signing:
        stage.by("worker1").submit(f"{one.path}/start")


def let_go(stage: Stage, one: Played, kind: str) -> bool:
    """Return whether the newest notice of `kind` has released the project."""
    with stage.app.app_context():
        found = notices.newest(projects.project(one.code).id, kind)
        return found is not None and found[1].released_at is not None


def contract(stage: Stage, one: Played, amount: int, advance: int, parts: tuple[int, ...]) -> None:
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
        made = projects.award(projects.project(one.code).id)
        assert made is not None
        firm = db.session.get_one(Contractor, made.contractor_id)
        one.contractor = db.session.get_one(Account, firm.person_id).login


SCENES = (register_firms, invite, award, draw_supervisors, object_to_awards, sign)
