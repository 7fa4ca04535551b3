"""Demo steps for proposing, seconding and screening (P1–P5), and for completing public notices."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from functools import partial

from micro_projects.demo.commenting import post_comments
from micro_projects.demo.ideas import Idea
from micro_projects.demo.pictures import illustrate, picture
from micro_projects.demo.stage import Stage
from micro_projects.demo.visitor import Page
from micro_projects.disclosure.log import queries as log_queries


def propose(stage: Stage, base: str, author: str, idea: Idea, **behalf: str) -> str:
    """Demo step: draft and submit a proposal as `author` and return its code (P1, P2)."""
    page = stage.by(author).submit(
        f"{base}/proposals/new",
        title=idea.title,
        problem=idea.problem,
        wish=idea.wish,
        location=idea.location,
        beneficiaries=idea.beneficiaries,
        kind=idea.kind,
        estimate=str(idea.estimate),
        go_on="1",
        **behalf,
    )
    stage.step("P1", f"起草《{idea.title}》", page)
    if stage.app.extensions["settings"].demo:
        photo = {"photo": ("idea.jpg", illustrate(idea.title), "image/jpeg")}
        stage.by(author).submit(
            f"{page.path.rpartition('/')[0]}/photos", "/photos", files=photo, shows=f"示意图 · {idea.title}"
        )
    receipt = stage.by(author).send(page, "/submit")
    code = receipt.path.split("/")[2]
    stage.step("P2", f"提交《{idea.title}》", f"/proposals/{code}")
    if stage.app.extensions["settings"].demo:
        post_comments(stage, code, idea.title)
    return code


def second(stage: Stage, code: str, seconders: Sequence[str]) -> None:
    """Demo step: second a proposal as each of the given residents (P3)."""
    for number, login in enumerate(seconders):
        stage.spend_minutes(3 + number * 5 % 13)
        stage.by(login).submit(f"/proposals/{code}", "/second")
    stage.step("P3", f"{len(seconders)} 人附议", f"/proposals/{code}")


def screen(stage: Stage, code: str, *, ground: str = "", reason: str, **fields: str) -> None:
    """Demo step: screen a proposal, rejecting it if `ground` is given (P4). `fields` fill what the author left open."""
    path = f"/proposals/{code}/screening"
    stage.by("worker1").submit(path, "/screening/prepare", ground=ground, note="材料齐全，地点已到现场核对。")
    page = stage.by("officer").submit(
        path, "/screening", None, passed="no" if ground else "yes", ground=ground, reason=reason, **fields
    )
    stage.step("P4", "初审未通过" if ground else "初审通过", page)


def see_through(stage: Stage, *codes: str, board: str = "社区公告栏（莲花路 18 号门口）") -> Page:
    """Demo step: post public notices, wait out their period and record the objection mailbox check, until they take
    effect. Return the last notice's page.
    """
    worker = stage.by("worker1")
    for code in codes:
        stage.until(partial(is_posted, stage, code), 30, f"notice {code}")
        stage.stand(f"/notices/{code}")
    stage.go(stage.clock.at + timedelta(minutes=10))  # time to sign and print them
    for code in codes:
        photo = {"photo": ("board.jpg", picture(code, 0), "image/jpeg")}
        worker.submit(f"/notices/{code}/report", files=photo, board=board, photo_alt=f"贴在{board}的公示")
    for code in codes:
        stage.go(_get_notice_deadlines(stage, code)[0] + timedelta(hours=9))
        if "/letter-box" in (page := worker.get(f"/notices/{code}")).html:
            worker.send(page, "/letter-box")
    for code in codes:
        stage.go(_get_notice_deadlines(stage, code)[1] + timedelta(minutes=1))
    return worker.get(f"/notices/{codes[-1]}")


def is_posted(stage: Stage, code: str) -> bool:
    """Return whether the notice with this code has been posted."""
    with stage.app.app_context():
        return log_queries.posted(code)


def _get_notice_deadlines(stage: Stage, code: str) -> tuple[datetime, datetime]:
    """Return when a public notice's period ends and when what it announces takes effect."""
    with stage.app.app_context():
        notice = log_queries.notice(code)
        assert notice.ends_at is not None
        assert notice.gate_confirmed_at is not None
        return notice.ends_at, notice.gate_confirmed_at
