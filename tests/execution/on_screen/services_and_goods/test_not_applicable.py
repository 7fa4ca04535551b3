"""Answering a ballot condition with "not applicable"."""

from dataclasses import replace

import pytest

from builders.proposals import TEXT
from micro_projects.demo.visitor import Stuck
from micro_projects.extensions import db
from micro_projects.proposals.conditions import queries, rules


@pytest.mark.founded
def test_service_conditions_can_be_marked_not_applicable_with_reason(works, forms):
    proposal = works.deliberating(replace(TEXT, kind="service"))
    worker, path = forms.sign_in("worker1"), f"/proposals/{proposal.code}/conditions"
    for condition in rules.WRITTEN:
        form = worker.get(path).link(f"{condition}/not-applicable")
        with pytest.raises(Stuck, match="422"):
            worker.submit(form, reason=" ")
        assert rules.USUAL_REASONS[condition, "service"] in worker.submit(form, "/not-applicable").text
    db.session.rollback()
    assert not set(queries.unmet(proposal)) & set(rules.WRITTEN)


@pytest.mark.parametrize(("kind", "by_kind"), [("works", True), ("service", False)])
def test_maintainer_is_required_for_works_and_under_legacy_rules(kind, by_kind):
    assert not rules.may_not_apply("maintainer", kind, by_kind)
