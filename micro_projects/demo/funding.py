"""Demo steps for additional funding: top-ups and contributions."""

from __future__ import annotations

from micro_projects.demo.executing import Work
from micro_projects.demo.stage import Stage


def top_up(stage: Stage, base: str, amount: str, document: str, reason: str) -> None:
    """Demo step: submit a district top-up of the budget and have finance confirm it (X1)."""
    page = stage.by("district").submit(
        f"{base}/money/top-ups/new", amount=amount, document=document, reason=reason
    )
    page = stage.by("finance").submit(page.path, "/confirm")
    stage.step("X1", f"区里追加拨款 {amount} 元，两个部门经手", page)


def pledge(stage: Stage, work: Work, name: str, amount: str, condition: str) -> None:
    """Demo step: record an organisation's contribution to a project and its arrival."""
    base = f"/projects/{work.code}/sources"
    stage.by("worker1").submit(
        f"{base}/new",
        party="organisation",
        name=name,
        amount=amount,
        condition=condition,
        document=f"莲社出资{work.code[-3:]}号",
    )
    page = stage.by("finance").submit(f"{base}/1/arrived", amount=amount, reference=f"回单{work.code[-3:]}")
    stage.step("X1", f"{name}为“{work.title}”出资 {amount} 元，已到账", page)
