"""A community's approved projects, each station from wherever the one before was left: built, accepted, evaluated."""

from __future__ import annotations

from collections.abc import Sequence

from micro_projects.cycles import queries as cycles
from micro_projects.demo import evaluating, executing, watching
from micro_projects.demo.executing import Work
from micro_projects.demo.stage import Stage
from micro_projects.execution.project import queries as projects

LESSON = "开工前先和住在旁边的人说好时间，少了很多抱怨。"
"""What is written of a project that nobody wrote a lesson for, such as a visitor's own."""


def build(stage: Stage, codes: Sequence[str]) -> None:
    """X1–X5: supervisors drawn, firms chosen and contracted; work begins."""
    works = [executing.known(stage, code) for code in codes]
    executing.draw_supervisors(stage, works)
    executing.procure(stage, works)
    executing.contract(stage, works)


def hand_over(stage: Stage, codes: Sequence[str]) -> None:
    """X5–X9: the work is done, looked at, accepted and settled."""
    works = [recalled(stage, code) for code in codes]
    stage.pass_days(15)
    for number in (1, 2):
        for work in works:
            executing.milestone(stage, work, number)
        if number == 1:  # the last part waits for the acceptance
            executing.pay(stage, [(work, "milestone:1", work.parts[0]) for work in works])
    executing.accept(stage, works, rectified=None)
    watching.report(stage, works)
    executing.settle(stage, works)


def look_back(stage: Stage, codes: Sequence[str], lessons: dict[str, str], year: int) -> None:
    """X10 and C3: residents say whether it solved the problem; the year ends."""
    works = [recalled(stage, code) for code in codes]
    evaluating.evaluate(stage, works, {code: lessons[code] or LESSON for code in codes})
    stage.until(lambda: has_ended(stage, year), 60, "the cycle ends")
    stage.step("C3", "年度结束，余款退回", f"/c/{stage.cast.code}/{year}")


def has_ended(stage: Stage, year: int) -> bool:
    """Whether the clock ended the cycle."""
    with stage.app.app_context():
        return cycles.cycle(stage.cast.code, year).state == "ended"


def recalled(stage: Stage, code: str) -> Work:
    """A project under contract, as the database knows it."""
    contractor, _ = executing.awarded(stage, code)
    supervisors = executing.supervisors(stage, code)
    with stage.app.app_context():
        project = projects.project(code)
        signed = projects.contract(project.id) or projects.newest_contract(project.id)
        assert signed is not None, f"{code} has no contract"
        first, last = (one.amount for one in projects.milestones(signed.id))
        return Work(
            code,
            project.title,
            project.approved,
            contractor,
            supervisors,
            signed.amount,
            signed.advance,
            (first, last),
            len(projects.payments(project.id)),
        )
