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
