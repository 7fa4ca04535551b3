"""What the list of payments and the firm's letters say of the money."""

from __future__ import annotations

import pytest

from makers.project_pages import ProjectPages
from makers.projects import Works

pytestmark = pytest.mark.founded


def test_only_a_contract_that_was_carried_out_is_paid_in_full(works: Works, pages: ProjectPages) -> None:
    works.born()
    assert "付清" not in pages.read("", "/payments")
    works.to_execution().replaced()
    assert "现在没有待付的合同款" in pages.read("", "/payments")
    works.born().to_the_end()
    assert "合同款已经付清" in pages.read("", "/payments")


def test_the_firm_is_told_the_sum_that_it_gets(works: Works, pages: ProjectPages) -> None:
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1)
    letters = pages.letters("contractor1")
    assert "第1号已拨付¥4,000.00。" in letters
    assert "第2号已拨付¥2,910.00，另有质保金¥90.00暂扣。" in letters
