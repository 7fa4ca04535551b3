"""Demo steps for delivery problems: a suspension, a returned payment and a rushed payment."""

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
    """Demo step: suspend a project for rain for the duration of the block, then resume it (X5)."""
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
    """Demo step: reverse a project's latest payment as returned by the bank, then pay it again (X7)."""
    path = f"/projects/{work.code}/payments/{work.payments}"
    stage.by("finance").submit(
        f"{path}/reverse", "/reverse", cause="bank", reason="收款账号少写一位，银行第二天退回。"
    )
    page = stage.by("officer").submit(f"{path}/reverse/confirm", "/confirm")
    stage.step("X7", f"银行退回{amount}，两人确认后冲回", page)
    executing.pay(stage, [(work, what, amount)])


def unread(stage: Stage, work: Work, what: str, amount: Money) -> None:
    """Demo step: make a payment with no pause between its three steps, so that the audit flags it (X7)."""
    executing.pay(stage, [(work, what, amount)], timedelta(0))
