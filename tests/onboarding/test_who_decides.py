"""The wizard and the plan ask outright whether residents vote or the council decides."""

import pytest

from builders.sole_community import PLACE, run_wizard
from micro_projects.cycles import queries as cycle_queries

PLAN = f"/c/{PLACE}/cycles/new"


def read_deciders(app):
    with app.app_context():
        ruleset = cycle_queries.cycle(PLACE, 2026).pack
    return ruleset.simplified_resolve_by, ruleset.resolve_by


@pytest.mark.parametrize(
    ("answers", "deciders"),
    [
        ({"decided_by": "residents"}, ("residents", "residents")),
        ({"preset": "simplified", "decided_by": "council"}, ("council", "council")),
        ({"preset": "simplified"}, ("council", "residents")),
    ],
)
def test_wizard_answer_overrides_the_preset(app, answers, deciders):
    run_wizard(app, **answers)
    assert read_deciders(app) == deciders


def test_plan_asks_before_its_folded_rules(app):
    moderator = run_wizard(app)
    assert read_deciders(app) == ("council", "council")
    unfolded = moderator.get(PLAN).text.partition("规则调整")[0]
    assert 'name="resolve_by"' in unfolded
    assert 'name="simplified_resolve_by"' in unfolded
    moderator.submit(moderator.submit(PLAN, simplified_resolve_by="residents", preview="1"), confirm="1")
    assert read_deciders(app) == ("residents", "council")
