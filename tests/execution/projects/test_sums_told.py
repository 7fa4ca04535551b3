"""A sum in a letter, an entry or on paper is the one that the ledger has.

¥18,000 resolved, ¥16,000 signed, with an advance of ¥4,000 and parts of ¥3,000 (30 %) and ¥7,000.
"""

from __future__ import annotations

import pytest
from execution.projects.test_advance_back import back

from makers.project_pages import ProjectPages
from makers.projects import Works

pytestmark = pytest.mark.founded


def test_a_firm_is_not_reminded_of_what_it_has_asked_for(works: Works, pages: ProjectPages) -> None:
    works.to_execution().paid("advance", 4_000).verified(1, 2).accepted().requested("milestone", 7_000, 2)
    works.pass_days(14)
    assert "还有¥3,000.00没有请款" in pages.letters("contractor1")


def test_nor_is_that_said_to_be_left_for_a_replaced_one(works: Works, pages: ProjectPages) -> None:
    works.to_execution().verified(1).replaced().requested("advance", 1_200)
    works.pass_days(31)
    assert "有您单位的¥3,000.00，一直没有请款" in pages.letters("contractor1")


@pytest.mark.parametrize("done", [(), (1,)])
def test_of_a_returned_advance_a_replaced_firm_is_promised_only_what_it_earned(
    works: Works, pages: ProjectPages, done: tuple[int, ...]
) -> None:
    works.to_execution().paid("advance", 4_000).verified(*done)
    back(pages, 1)
    works.replaced()
    assert "request_again" not in pages.waits()
    works.pass_days(31)
    assert pages.letters("contractor1").count("一直没有请款") == len(done)
