"""Nobody who was removed returns to the roll unremarked, and restoring them keeps the person."""

import pytest
from sqlalchemy import select

from micro_projects.community.people import actions, queries, rules
from micro_projects.community.people.models import Account
from micro_projects.community.people.roll.actions import remove_from_roll
from micro_projects.community.people.roll.growth_models import RollGrowth
from micro_projects.community.people.roll.removed_queries import find_removed
from micro_projects.community.people.roll.restore_actions import restore_resident
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def removed(app, clock):
    """A worker, the community, and the entry of a resident with an account whom the worker removed."""
    with app.test_request_context():
        place = place_queries.place("FT-LH")
        worker = queries.actor(queries.account("worker1").person_id, clock.now())
        with begin_write() as now:
            person = actions.add_person(worker, "刘芳", now)
            entry = actions.enrol(place.id, None, person.id, "66栋302", now)
            db.session.add(Account(person_id=person.id, login="liufang", password_hash="hash", epoch=1))
            remove_from_roll(worker, place, entry, "迁出本社区", now)
        yield worker, place, entry


def test_removed_resident_is_found_under_any_spelling_of_name_and_flat(removed):
    _worker, place, entry = removed
    claims = [("劉芳", "66-302"), ("刘芳", "66栋1单元302"), ("刘芳", "66栋303"), ("张明", "66栋302")]

    found = find_removed(place.id, claims)

    assert [len(found[claim]) for claim in claims] == [1, 1, 0, 0]
    resident = found[claims[0]][0]
    assert (resident.entry_id, resident.reason, resident.removed_at) == (
        entry.id,
        "迁出本社区",
        entry.removed_at,
    )


def test_restoring_keeps_the_entry_counts_as_an_addition_and_revives_no_sign_in(removed):
    worker, place, entry = removed

    with begin_write() as now:
        restore_resident(worker, place, entry, now)

    account = queries.account("liufang")
    assert queries.entry_of(entry.person_id).id == entry.id
    assert (account.password_hash, account.epoch) == ("", 2)
    growth = db.session.scalars(select(RollGrowth).order_by(RollGrowth.id.desc())).first()
    assert (growth.issuer_id, growth.added) == (worker.person_id, 1)
    assert find_removed(place.id, [("刘芳", "66栋302")]) == {("刘芳", "66栋302"): []}


def test_merged_duplicate_cannot_be_restored(removed):
    worker, place, entry = removed
    with begin_write():
        entry.removed_reason = rules.VOTE_JOINED

    with pytest.raises(Refused, match="not_restorable"), begin_write() as now:
        restore_resident(worker, place, entry, now)
