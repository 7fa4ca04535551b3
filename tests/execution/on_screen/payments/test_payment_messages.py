"""The wording of payment lists and contractors' notifications."""

from __future__ import annotations

import pytest

from builders.project_pages import ProjectPages
from builders.projects import Works
from micro_projects.disclosure.log import queries as log_queries

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_paid_in_full_is_shown_only_for_completed_contract(works: Works, pages: ProjectPages) -> None:
    works.born()
    assert "付清" not in pages.read("", "/payments")
    works.to_execution().replaced()
    assert "当前无待付合同款" in pages.read("", "/payments")
    works.born().to_the_end()
    assert "合同款已经付清" in pages.read("", "/payments")


def test_release_notification_states_net_amount(works: Works, pages: ProjectPages) -> None:
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1)
    notifications = pages.letters("contractor1")
    assert "第1号付款申请已拨付¥4,000.00。" in notifications
    assert "第2号付款申请已拨付¥2,910.00，另有质保金¥90.00暂扣。" in notifications


@pytest.mark.parametrize("cause", ["bank", "mistake"])
def test_reversal_disclosure_states_net_amount_and_retention(
    works: Works, pages: ProjectPages, cause: str
) -> None:
    works.to_execution().verified(1).paid("milestone", 3_000, 1)
    pages.press("finance", "/payments/1/reverse", cause=cause, reason="已经退回")
    pages.press("officer", "/payments/1/reverse/confirm")
    entry = next(
        candidate
        for candidate in log_queries.entries_of(works.project.ref)
        if candidate.kind == "money.reverse"
    )
    text = next(part.body or b"" for part in log_queries.parts(entry) if part.name == "text").decode()
    assert "付款¥2,910.00" in text
    assert "质保金¥90.00" in text
