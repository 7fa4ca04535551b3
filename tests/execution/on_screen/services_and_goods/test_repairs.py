"""Small repairs: which works are small, and the lighter contract with a handyman."""

from dataclasses import replace

import pytest

from builders.projects import Works
from micro_projects.community.people import queries as people_queries
from micro_projects.cycles.presets import build_ruleset
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.log.models import ContentPart
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.on_screen.procurement.actions import quote
from micro_projects.execution.on_screen.services_and_goods.rules import adapt_rules
from micro_projects.execution.project import queries
from micro_projects.execution.project.size_rules import may_purchase
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded

COST = Money.yuan(3_400)
RULES = Ruleset(procedure="simplified", by_kind=True, small_repairs=True)


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded).begin(RULES)
    builder.oversee()
    return builder.born(COST, "works", title="修补台阶")


@pytest.mark.parametrize(
    ("ruleset", "fen", "is_small"),
    [
        (build_ruleset(), 20_000_00, True),
        (build_ruleset("standalone"), 3_400_00, True),
        (build_ruleset(), 20_000_01, False),
        (build_ruleset("standard"), 3_400_00, False),
        (replace(RULES, small_repairs=False), 3_400_00, False),
        (replace(RULES, by_kind=False), 3_400_00, False),
    ],
)
def test_only_small_works_under_the_rule_use_receipts_and_skip_retention(ruleset, fen, is_small):
    assert may_purchase("works", Money(fen), ruleset) == is_small
    assert adapt_rules("works", Money(fen), ruleset).retention == (0 if is_small else 300)


def test_rules_without_small_repairs_keep_their_frozen_form():
    assert b"small_repairs" not in Ruleset(procedure="simplified", by_kind=True).frozen()
    assert Ruleset.thawed(RULES.frozen()) == RULES


@pytest.mark.integration
def test_handyman_without_credit_code_gets_one_milestone_without_advance_or_retention(works, forms):
    details = {"name": "何大力", "owner": "何大力", "address": "青禾村 8 号", "phone": "0000-7654321"}
    forms.sign_in("officer").submit("/contractors/invite", individual="y", **details)
    ((handyman, _),) = contractor_queries.listed("何大力", works.now, 0, 2)
    assert (handyman.kind, handyman.phone, handyman.address) == ("individual", "", "")
    works.procuring()
    with begin_write() as now:
        quote(people_queries.actor(handyman.person_id, now), works.project, COST, 1, "", now)
    works.opened()
    forms.submit("officer", "/award", contractor=str(handyman.id), reason="就近维修。")
    works.pass_days(14)
    forms.submit("officer", "/contract")
    contract = queries.contract(works.project.id)
    assert (contract.advance, contract.retention, contract.starts_on) == (ZERO, 0, contract.ends_on)
    assert [milestone.amount for milestone in queries.milestones(contract.id)] == [COST]
    naming = {part.name for part in db.session.query(ContentPart) if "何大力".encode() in part.body}
    assert {name.partition("-")[0] for name in naming} == {"person"}
