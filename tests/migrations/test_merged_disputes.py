"""The disputes of meetings join the others, each in the state that it had."""

from __future__ import annotations

from datetime import timedelta

import pytest
import sqlalchemy as sa
from sqlalchemy.orm import Session

from micro_projects.community.inbox.disputes.models import Dispute
from micro_projects.db.engine import create_engine
from micro_projects.ops import migrations
from support.downgrades import downgrade
from support.old_rows import AT, old_rows
from support.one_migration import find_revision

SESSION, EXAMINER, MEMBER = 7, 50, 51
UPHELD_AT, DECIDED_AT = AT + timedelta(days=1), AT + timedelta(days=2)
UPHELD = {"upheld_at": UPHELD_AT, "decided_by": EXAMINER}
DECIDED = {"decided_at": DECIDED_AT, "decided_by": EXAMINER}
ANSWERED = {"answered_at": UPHELD_AT, "answered_by": EXAMINER}
# By disputer: the stored columns, and then the outcome, ending, end, examiners and waiting member.
OF_MEETINGS = {
    1: ({}, (None, None, None, [], None)),
    2: ({"proposed_by": MEMBER, "proposed_outcome": "void"}, (None, None, None, [], MEMBER)),
    3: (UPHELD, ("upheld", None, None, [EXAMINER], None)),
    4: (
        UPHELD | {"proposed_by": MEMBER, "proposed_outcome": "marked"},
        ("upheld", None, None, [EXAMINER], MEMBER),
    ),
    5: (
        DECIDED | {"outcome": "stands", "proposed_by": MEMBER, "proposed_outcome": "stands"},
        ("stands", None, DECIDED_AT, [MEMBER, EXAMINER], None),
    ),
    6: (UPHELD | DECIDED | {"outcome": "corrected"}, ("upheld", "corrected", DECIDED_AT, [EXAMINER], None)),
    7: (DECIDED | {"outcome": "marked"}, ("upheld", "marked", DECIDED_AT, [EXAMINER], None)),
    8: ({"outcome": "void", "decided_at": DECIDED_AT}, ("upheld", "void", DECIDED_AT, [], None)),
}
OF_OTHERS = {
    11: ({"proposed_by": MEMBER, "proposed_outcome": "upheld"}, (None, None, None, [], MEMBER)),
    12: (ANSWERED | {"outcome": "stands"}, ("stands", None, UPHELD_AT, [EXAMINER], None)),
    13: (
        ANSWERED | {"outcome": "upheld", "proposed_by": MEMBER},
        ("upheld", None, None, [MEMBER, EXAMINER], None),
    ),
    14: (
        ANSWERED | {"outcome": "upheld", "closed_at": DECIDED_AT},
        ("upheld", "corrected", DECIDED_AT, [EXAMINER], None),
    ),
    15: (
        ANSWERED | {"outcome": "upheld", "closed_at": DECIDED_AT, "is_marked": True},
        ("upheld", "marked", DECIDED_AT, [EXAMINER], None),
    ),
}


def store_disputes(rows):
    rows.put("place", id=1, level="community", path="SQ/")
    rows.put("subject", id=SESSION, kind="session", code="SQ-S01", place_id=1)
    rows.put("council_session", id=SESSION, kind="ordinary", form="council", state="stood")
    for person_id in (*OF_MEETINGS, *OF_OTHERS, EXAMINER, MEMBER):
        rows.put("person", id=person_id, token=str(person_id))
    for person_id in (1, *OF_OTHERS):
        told = {"url": "/sessions/SQ-S01/minutes", "facts": '{"dispute":"meeting"}'}
        rows.put("letter", id=person_id, person_id=person_id, **told)
    for person_id, (columns, _state) in OF_MEETINGS.items():
        asked = {
            "about": "others",
            "fact_hash": None if person_id == 8 else b"x",
            "holds_approval": person_id < 3,
        }
        rows.put(
            "record_dispute", session_id=SESSION, person_id=person_id, reason="我没有去", **asked, **columns
        )
    for person_id, (columns, _state) in OF_OTHERS.items():
        rows.put(
            "own_dispute", id=person_id, letter_id=person_id, person_id=person_id, kind="meeting", **columns
        )
    changes = '{"present:3": [false, true], "cast:9:12": ["yes", "no"]}'
    rows.put("correction", kind="attendance", subject_id=SESSION, requested_by=5, changes=changes, barred="5")


@pytest.mark.each_database
def test_every_state_is_kept_and_a_member_cannot_confirm_their_own_pending_correction(
    databases, database_kind
):
    revision = find_revision("merge_disputes")
    engine = create_engine(
        databases.at_schema(database_kind, f"{int(revision) - 1:04}"), poolclass=sa.NullPool
    )
    with old_rows(engine) as rows:
        store_disputes(rows)
    migrations.upgrade(engine, find_revision("keep_each_opinion"))
    with Session(engine) as session:
        disputes = {dispute.person_id: dispute for dispute in session.scalars(sa.select(Dispute))}
        waiting = {key: row.opinions[0].examiner_id for key, row in disputes.items() if row.opinions}
        assert [opinion.outcome for opinion in disputes[2].opinions] == ["void"]
        assert session.scalar(sa.text("SELECT barred FROM correction")) == "3 5 12"
    assert {
        key: (row.outcome, row.ending, row.closed_at, row.examiner_ids, waiting.get(key))
        for key, row in disputes.items()
    } == {key: state for key, (_columns, state) in (OF_MEETINGS | OF_OTHERS).items()}
    assert {(row.session_id, row.place_id) for row in disputes.values()} == {(SESSION, 1)}
    assert {
        key for key, row in disputes.items() if (row.kind, row.reason) == ("paper_record", "我没有去")
    } == set(OF_MEETINGS)
    assert {key for key, row in disputes.items() if row.holds_approval} == {1, 2}
    assert [(disputes[key].letter_id, disputes[key].about) for key in (1, 8)] == [(1, "others"), (None, "")]
    assert [disputes[key].id for key in OF_OTHERS] == list(OF_OTHERS)  # notifications link to these numbers

    downgrade(engine, f"{int(revision) - 1:04}")
    with engine.connect() as connection:
        outcomes = connection.execute(sa.text("SELECT person_id, outcome FROM record_dispute")).all()
        waiters = connection.scalars(sa.text("SELECT person_id FROM record_dispute WHERE proposed_by > 0"))
        assert set(waiters) == {2, 4}
    assert dict(outcomes) == {key: columns.get("outcome") for key, (columns, _state) in OF_MEETINGS.items()}
