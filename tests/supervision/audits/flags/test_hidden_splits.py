"""Hiding a proposal's text does not remove the warning that it may be split to stay under the limit."""

import pytest

from micro_projects.disclosure.masks.rules import HIDDEN
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags.limit_rules import Part, find_split


@pytest.mark.parametrize(("author_id", "is_warned"), [(1, True), (2, False)])
def test_a_hidden_proposal_is_still_added_to_its_authors_others(author_id, is_warned):
    shown = Part("A-001", "暑期儿童托管", 1, "党群服务中心", Money(18_000_00), Money(20_000_00))
    hidden = Part("A-002", HIDDEN, author_id, HIDDEN, Money(9_000_00), Money(20_000_00))
    assert (find_split(hidden, [shown, hidden]) is not None) == is_warned
