"""A council founded on an earlier release is offered what its preset has gained since."""

import json
from dataclasses import replace

import pytest
from journeys.test_small_council_year import Year
from sqlalchemy import select

from builders.sole_community import PLACE
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.presets import build_ruleset, offer_new_rules
from micro_projects.extensions import db

CURRENT = build_ruleset("standalone")
EARLIER = replace(CURRENT, evaluation_for_all=False)


@pytest.mark.parametrize(
    ("preset", "plans", "is_offered"),
    [
        ("standalone", [EARLIER], True),
        ("standalone", [EARLIER, CURRENT], False),
        ("simplified", [EARLIER], False),
    ],
)
def test_rule_is_offered_only_to_a_standalone_council_that_never_had_it(preset, plans, is_offered):
    assert offer_new_rules(EARLIER, preset, plans) == replace(EARLIER, evaluation_for_all=is_offered)


def test_stored_rules_with_the_former_vote_check_switch_still_open():
    stored = json.loads(CURRENT.frozen()) | {"vote_check": True}
    assert type(CURRENT).said(stored) == CURRENT


@pytest.mark.integration
def test_next_plan_has_the_rule_ticked_and_the_open_batch_keeps_its_rules(app, clock):
    year = Year(app, clock)
    with app.app_context():
        cycle = db.session.scalars(select(Cycle)).one()
        cycle.pack_json = replace(cycle.pack, evaluation_for_all=False).frozen().decode()
        db.session.commit()
    year.open()
    for query in ("", "?batch_of=2026"):
        form = year.staff["moderator"].get(f"/c/{PLACE}/cycles/new{query}").form()
        assert form.values["evaluation_for_all"] == ["y"]
    with app.app_context():
        assert "evaluation_for_all" not in db.session.scalars(select(Cycle.pack_json)).one()
