"""What goes otherwise while work is done: rain stops a site, a bank sends money back, somebody signs unread."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta

from micro_projects.demo import executing
from micro_projects.demo.executing import Work
from micro_projects.demo.stage import Stage
from micro_projects.kernel.money import Money
from micro_projects.web.formatting import ZONE


@contextmanager
def standing_still(stage: Stage, work: Work) -> Iterator[None]:
    """X5: the officer suspends the work with a reason and an expected end; it goes on when this block is left."""
    until = stage.clock.at.astimezone(ZONE).date() + timedelta(days=20)
    stage.by("officer").submit(
        f"/projects/{work.code}/suspend",
        reason="连续下雨，地面没有干，不能施工。",
        until_on=f"{until:%Y-%m-%d}",
    )
    yield
    page = stage.by("officer").submit(f"/projects/{work.code}/resume", reason="天晴，地面已经干透。")
    stage.step("X5", "因下雨暂停，恢复后期限顺延", page)


def came_back(stage: Stage, work: Work, what: str, amount: Money) -> None:
    """X7: the newest payment is sent back; finance says so, an officer sees the money, and it is asked for again."""
    path = f"/projects/{work.code}/payments/{work.payments}"
    stage.by("finance").submit(
        f"{path}/reverse", "/reverse", cause="bank", reason="收款账号少写一位，银行第二天退回。"
    )
    page = stage.by("officer").submit(f"{path}/reverse/confirm", "/confirm")
    stage.step("X7", f"银行退回{amount}，两人确认后冲回", page)
    executing.pay(stage, [(work, what, amount)])


def unread(stage: Stage, work: Work, what: str, amount: Money) -> None:
    """X7: three people pay within a minute. The rules let it through; the auditor's desk names it."""
    executing.pay(stage, [(work, what, amount)], timedelta(0))
