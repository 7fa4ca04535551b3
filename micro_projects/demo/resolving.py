"""Demo steps for the residents' vote and approval (P10–P14)."""

from __future__ import annotations

from datetime import datetime, timedelta
from random import Random

from micro_projects.community.audit_trail import queries as audit_trail_queries
from micro_projects.demo import by_code, on_paper
from micro_projects.demo.ideas import Idea
from micro_projects.demo.stage import Stage
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.web.formatting import ZONE

VOTERS = [f"resident{n:02d}" for n in range(1, 61)] + [f"council{n:02d}" for n in range(1, 22)]


def state_of(stage: Stage, code: str) -> str:
    """Return a voting round's state, or an empty string if it does not exist yet."""
    with stage.app.app_context():
        subject = audit_trail_queries.subject("round", code)
        return round_queries.by_id(subject.id).state if subject else ""


def closing(stage: Stage, code: str) -> datetime:
    """Return a voting round's closing time."""
    with stage.app.app_context():
        return round_queries.round_or_404(code).closes_at


def vote(stage: Stage, code: str, liked: dict[str, Idea], voters: int = 56) -> None:
    """Demo step: simulate a round from opening to count, with online, paper, letter and booth votes (P10, P11)."""
    stage.until(lambda: state_of(stage, code) == "open", 60, f"round {code} opens")
    stage.step("P10", "投票轮次冻结并开放", f"/rounds/{code}")
    stage.go(stage.clock.at + timedelta(hours=10))
    rng = Random(2026)
    for login in VOTERS[:voters]:
        cast(stage, code, login, _pick_random_choices(rng, liked))
    stage.step("P11", f"{voters} 人投票", f"/rounds/{code}")
    on_paper.hand_in(stage, code)
    by_code.vote(stage, code, list(liked)[:2])
    stage.go(closing(stage, code) + timedelta(minutes=1))
    stage.until(lambda: state_of(stage, code) == "entering", 6, f"the box of {code} may be opened")
    stage.to_hour(9)
    on_paper.read(stage, code)
    stage.until(lambda: state_of(stage, code) == "counted", 6, f"round {code} is counted")
    stage.step("P11", "截止、开票、计票", f"/rounds/{code}/result")


def _pick_random_choices(rng: Random, ideas: dict[str, Idea]) -> list[str]:
    """Pick two or three proposal codes at random, weighted by popularity."""
    ranked_codes = sorted(ideas, key=lambda code: rng.random() * (1 + ideas[code].liked), reverse=True)
    return ranked_codes[: rng.choice((2, 3, 3))]


def cast(stage: Stage, code: str, login: str, choices: list[str]) -> None:
    """Demo step: cast and confirm an online ballot as `login`."""
    voter = stage.by(login)
    page = voter.submit(f"/rounds/{code}/vote", "/vote", choices=choices)
    page = voter.send(page, "/ballot")
    assert page.path.endswith("/ballot"), page.text
    assert page.heading == "您的选票已记录", page.text


def approve(stage: Stage, code: str, number: int, *, ground: str = "", reason: str = "") -> None:
    """Demo step: approve a proposal as the officer, or refuse it if `ground` is given (P14)."""
    page = stage.by("officer").submit(
        f"/proposals/{code}/decision",
        approved="no" if ground else "yes",
        meeting_number=f"福街办会纪〔{stage.clock.at.year}〕{number} 号",
        meeting_on=stage.clock.at.astimezone(ZONE).date().isoformat(),
        ground=ground,
        reason=reason,
    )
    stage.step("P14", "街道不予审定" if ground else "街道审定，立项", page)
