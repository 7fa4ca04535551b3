"""Demo steps for a free agenda item: a motion, an amendment and a secret vote."""

from __future__ import annotations

from datetime import timedelta

from micro_projects.demo.meeting import first, record
from micro_projects.demo.stage import Stage

TOPIC = "社区会议室晚上开放给居民"
MOVED = "社区会议室每天晚上开放，由值班员管钥匙。"
AMENDED = "社区会议室每周二、周四晚上开放到九点，由值班员管钥匙。"
SECRETLY = ("yes",) * 10 + ("no",) * 3
"""What the members vote on their phones; the others do not vote."""


def debate(stage: Stage, code: str) -> None:
    """Demo step: take the open agenda item through a motion, an amendment and a secret vote."""
    _submit_motion(stage, code, "council02", MOVED, "main")
    _submit_motion_action(stage, code, "council03", "/second")
    _submit_motion(stage, code, "council04", AMENDED, "amendment")
    _submit_motion_action(stage, code, "council05", "/second")
    chair = f"/sessions/{code}/chair"
    moderator = stage.by("moderator")
    page = moderator.submit(chair, "/call", form="open")
    record(stage, code, page, (13, 1, 1))
    _submit_motion_action(stage, code, "council06", "/ask-secret")
    moderator.submit(chair, "/call", form="secret")
    for n, choice in enumerate(SECRETLY, 2):
        stage.by(f"council{n:02d}").submit(f"/sessions/{code}/seat", "/vote", choice=choice)
    stage.clock.forward(timedelta(minutes=3))  # wait out the three who do not vote
    page = moderator.submit(chair, "/declare")
    stage.step("P8", "修正案先表决，动议无记名表决", page)


def _submit_motion(stage: Stage, code: str, login: str, text: str, kind: str) -> None:
    """Demo step: submit a motion or amendment as the council member `login`."""
    stage.by(login).submit(f"/sessions/{code}/seat", "/motions", text=text, kind=kind)


def _submit_motion_action(stage: Stage, code: str, login: str, url_suffix: str) -> None:
    """Demo step: submit, as a council member, the first motion form whose URL ends with `url_suffix`."""
    member = stage.by(login)
    page = member.get(f"/sessions/{code}/seat")
    action = first(page, f"/sessions/{code}/motions/", url_suffix)
    assert action is not None, page.text
    member.send(page, action)
