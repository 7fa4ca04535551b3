"""A secret vote: docs/decisions/secret-vote.md and docs/security/confidential-data.md, sentence by sentence where one can be tested."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from datetime import datetime
from pathlib import Path

import pytest
import sqlalchemy as sa
from nacl.exceptions import CryptoError
from sqlalchemy import text

from builders.council import Council, FakeAgendaSource
from micro_projects import registry
from micro_projects.community.audit_trail.integrity import transitions
from micro_projects.deliberation.ballot_box.queries import list_ballots
from micro_projects.deliberation.council import integrity
from micro_projects.deliberation.council.live import state_updates
from micro_projects.deliberation.council.motions import actions as motion_actions
from micro_projects.deliberation.council.motions import vote_actions
from micro_projects.deliberation.council.motions.vote_rules import PATIENCE
from micro_projects.deliberation.council.secret_votes import actions as secret_vote_actions
from micro_projects.deliberation.council.secret_votes import keys as secret_vote_keys
from micro_projects.deliberation.council.sessions import actions
from micro_projects.extensions import Base, db
from micro_projects.kernel.refusal import Refused
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
registry.load_models()
ENDED = ("ballot_box", "secret_slip", "secret_vote")


@contextmanager
def refused(code: str) -> Iterator[None]:
    """Refused by that code."""
    with pytest.raises(Refused) as caught:
        yield
    assert caught.value.refusal.code == code


@contextmanager
def rejected_by_trigger(name: str) -> Iterator[None]:
    """The database refuses, by that trigger."""
    with pytest.raises(Exception, match=name), begin_write():
        yield


def sql(statement: str, **values: object) -> None:
    """Plain SQL, as whoever owns the database might type it."""
    db.session.execute(text(statement), values)


class TakenBackError(Exception):
    """Nothing of the act stays."""


@contextmanager
def rolled_back() -> Iterator[datetime]:
    """An act that fails at its very end."""
    with suppress(TakenBackError), begin_write() as now:
        yield now
        raise TakenBackError


@pytest.fixture
def secret(council: Council, waiting: FakeAgendaSource) -> Council:
    """A free motion in a secret vote: 1 to 14 in the room, 15 by phone, 16 online."""
    waiting.due = False
    council.convene("楼道", "停车")
    council.begin()
    council.come(*range(1, 15))
    council.come(15, channel="phone")
    council.come(16, channel="online")
    with begin_write() as now:
        actions.open_session(council.moderator, council.session, now)
    council.open_item(1)
    council.move("main", "由物业清理。")
    council.second(1)
    assert council.call(1, form="secret") == "voting"
    return council


def rows(table: str) -> list[tuple[object, ...]]:
    """A table, in the order in which the database gives it."""
    return [tuple(row) for row in db.session.execute(text(f"SELECT * FROM {table}"))]


def files() -> list[Path]:
    """The keys kept of votes."""
    return sorted(secret_vote_keys.pairs().folder.glob("*"))


def slip(council: Council, n: int) -> str:
    """A code for a member."""
    with begin_write() as now:
        return secret_vote_actions.give_slip(
            council.moderator, council.session, council.motion(), council.member(n).id, now
        )


def by_slip(council: Council, code: str, choice: str) -> None:
    """Typed on the tablet."""
    with begin_write() as now:
        secret_vote_actions.vote_by_slip(
            secret_vote_actions.VISITOR, council.session, council.motion(), code.replace("-", ""), choice, now
        )


def test_secret_vote_can_be_cast_once_and_counted(secret: Council) -> None:
    secret.vote(yes=range(2, 10), no=(1, 10, 11, 12), abstain=[16])
    with refused("voted_already"):
        secret.vote(yes=[1])
    with refused("secret_by_phone"):
        secret.vote(yes=[15])
    with refused("secret_is_own"), begin_write() as now:
        people = [secret.member(15).id]
        vote_actions.record_votes(secret.moderator, secret.session, secret.motion(), people, "yes", now)
    assert len(secret.hall.voted(secret.motion())) == 13
    assert secret.declare() == "lost"
    motion = secret.motion()
    assert (motion.ayes, motion.noes, motion.abstentions, motion.entitled, motion.needed) == (8, 4, 1, 16, 9)
    assert [row[2] for row in rows("secret_ballot")].count("yes") == 8
    assert len(rows("secret_mark")) == 13
    assert list(integrity.results()) == list(integrity.secret_votes()) == []


def test_secret_vote_needs_five_voters(council: Council, waiting: FakeAgendaSource) -> None:
    waiting.due = False
    council.convene("楼道")
    council.open(16)
    for n in range(7, 22):
        council.recuse(n)
    council.open_item()
    council.move("main", "x")
    council.second(1)
    council.go(5, 6)
    with refused("too_few_for_secret"):
        council.call(form="secret")
    council.come(5)
    council.call(form="secret")
    council.vote(yes=range(1, 5))
    with refused("too_few_ballots"):
        council.declare()
    council.vote(yes=[5])
    with refused("not_called_off"):
        council.call_off()
    assert council.declare() == "carried"


def test_cancelled_secret_vote_stays_unread_and_allows_another_form(secret: Council) -> None:
    secret.vote(yes=range(1, 5))
    (key,) = files()
    secret.call_off()
    assert not key.exists()
    assert secret.motion().state == "seconded"
    assert not any(rows(table) for table in (*ENDED, "secret_mark", "secret_ballot"))
    secret.call(form="roll_call")
    assert whose_turn_is(secret, 1)


def whose_turn_is(council: Council, n: int) -> bool:
    """Whether a member's name is called."""
    turn = council.hall.turn(council.motion())
    return turn is not None and turn.person_id == council.member(n).id


@pytest.mark.parametrize("way_out", ["go", "recuse"])
def test_vote_is_repeated_only_if_a_member_who_has_voted_drops_out(secret: Council, way_out: str) -> None:
    secret.vote(yes=range(1, 10), no=(10, 11))
    slip(secret, 12)
    secret.go(12)
    assert (len(list_ballots(secret.session.id)), rows("secret_slip")) == (11, [])
    getattr(secret, way_out)(2)
    assert (secret.motion().state, files()) == ("seconded", [])
    assert rows("ballot_box") == rows("secret_mark") == rows("secret_ballot") == []
    assert list(integrity.secret_votes()) == list(transitions()) == []


@pytest.mark.each_database
def test_adjournment_discards_sealed_votes_and_key(secret: Council) -> None:
    secret.vote(yes=range(1, 10))
    secret.go(14, 16, 15)
    assert secret.declare() == "adjourned"
    assert secret.motion().state == "lapsed"
    assert not any(rows(table) for table in (*ENDED, "secret_mark", "secret_ballot"))
    assert files() == []


def test_failed_action_preserves_vote_and_key(secret: Council) -> None:
    secret.vote(yes=range(1, 10))
    with rolled_back() as now:
        vote_actions.declare(secret.moderator, secret.session, secret.motion(), now + PATIENCE)
    assert len(files()) == 1
    assert secret.declare() == "carried"
    assert files() == []


def test_tick_deletes_orphan_key_and_keeps_active_one(secret: Council) -> None:
    secret_vote_keys.pairs().make()
    assert len(files()) == 2
    tick(secret.app)
    (kept,) = files()
    assert kept.stat().st_mode & 0o777 == 0o600
    assert secret_vote_keys.pairs().folder.stat().st_mode & 0o777 == 0o700
    kept.unlink()  # as after a restored back-up, in which no key is
    secret.vote(yes=range(1, 10))
    with refused("secret_key_gone"):
        secret.declare()
    secret.call_off()
    secret.call()
    secret.vote(yes=range(1, 10))
    assert secret.declare() == "carried"


# -- who can learn what -------------------------------------------------------------------------------


def dump_tables(council: Council) -> dict[str, list[str]]:
    """Every row of every table, without what is random and without the key pair."""
    found = {}
    for table in Base.metadata.sorted_tables:
        if table.name in ENDED or table.name.startswith("log_"):
            continue
        columns = [c for c in table.columns if (table.name, c.name) != ("secret_ballot", "id")]
        read = [repr(tuple(row)) for row in db.session.execute(sa.select(*columns))]
        found[table.name] = sorted(read) if table.name == "secret_ballot" else read
    return found


def test_stored_data_does_not_reveal_individual_votes(secret: Council) -> None:
    """The same people vote at the same instants: only the choices change places, and no row tells."""
    seen = []
    for yes, no in ((range(1, 10), range(10, 13)), (range(4, 13), range(1, 4))):
        choice = dict.fromkeys(yes, "yes") | dict.fromkeys(no, "no")
        with rolled_back() as now:  # the other application begins where this one began
            session, motion = secret.session, secret.motion()
            for n in sorted(choice):
                vote_actions.vote(secret.member(n), session, motion, choice[n], now)
            before = dump_tables(secret)
            sealed = [len(ballot) for ballot in list_ballots(session.id)]
            assert vote_actions.declare(secret.moderator, session, motion, now + PATIENCE) == "carried"
            assert rows("ballot_box") == rows("secret_vote") == []
            seen.append((before, set(sealed), dump_tables(secret), state_updates.state(session)))
    assert seen[0] == seen[1]
    assert len(seen[0][1]) == 1


@pytest.mark.each_database
def test_ballots_are_stored_in_random_order(secret: Council) -> None:
    voters = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
    secret.vote(yes=voters[:6])
    secret.vote(no=voters[6:])
    secret.declare()
    ballots = rows("secret_ballot")
    numbers = [row[1] for row in ballots]
    assert numbers == sorted(numbers)
    assert len(set(numbers)) == 12
    assert all(len(str(n)) == 32 for n in numbers)
    columns = {t.name: set(t.columns.keys()) for t in Base.metadata.sorted_tables}
    assert columns["secret_ballot"] == {"motion_id", "id", "choice"}
    assert columns["secret_mark"] == {"motion_id", "person_id"}
    assert columns["ballot_box"] == {"subject_id", "part", "sealed"}


def test_audit_trail_records_participation_but_not_choice(secret: Council) -> None:
    secret.vote(yes=range(1, 10), no=(10, 11))
    written = db.session.execute(text("SELECT facts FROM journal WHERE act = 'motion.vote'"))
    facts = [json.loads(row[0]) if isinstance(row[0], str) else row[0] for row in written]
    assert {frozenset(f) for f in facts} == {frozenset({"motion", "person"})}
    state = json.dumps(state_updates.state(secret.session), ensure_ascii=False)
    voting = next(m for i in json.loads(state)["items"] for m in i["motions"] if m["state"] == "voting")
    assert voting["voted"] == 11
    assert "voters" not in voting
    secret.declare()
    assert secret.hall.votes.get(secret.motion().id, []) == []


def test_sealed_votes_open_only_with_key_that_is_deleted_after_count(
    secret: Council,
) -> None:
    from micro_projects.kernel import sealing

    secret.vote(yes=[1], no=[2])
    sealed = list_ballots(secret.session.id)
    (file,) = files()
    for body in sealed:
        with pytest.raises(CryptoError):
            sealing.unseal(sealing.PrivateKey.generate(), body)
    key = sealing.PrivateKey(file.read_bytes())
    assert {sealing.unseal(key, body) for body in sealed} == {b"yes", b"no"}
    secret.vote(yes=range(3, 9))
    secret.declare()
    assert not file.exists()


# -- codes for the tablet -----------------------------------------------------------------------------


def test_voting_slip_is_single_use_replaceable_and_cannot_override_vote(secret: Council) -> None:
    first = slip(secret, 1)
    second = slip(secret, 1)
    with refused("no_slip"):
        by_slip(secret, first, "yes")
    by_slip(secret, second, "yes")
    with refused("slip_used"):
        by_slip(secret, second, "no")
    with refused("has_voted"):
        slip(secret, 1)
    for n, code in ((15, "slip_in_room"), (16, "slip_in_room"), (20, "not_here")):
        with refused(code):
            slip(secret, n)
    assert secret.hall.voted(secret.motion()) == {secret.member(1).id}
    copied = slip(secret, 2)  # by whoever hands them out
    secret.vote(no=[2])  # on the member's own phone
    with refused("voted_already"):
        by_slip(secret, copied, "yes")
    sql("DELETE FROM secret_slip WHERE person_id = :p", p=secret.member(2).id)
    (kept,) = rows("secret_slip")
    assert second.replace("-", "").encode() not in repr(kept).encode()
    entries = repr(rows("journal"))
    assert second not in entries
    assert second.replace("-", "") not in entries


def test_vote_cast_by_code_is_final(secret: Council) -> None:
    by_slip(secret, slip(secret, 1), "yes")
    (before,) = rows("ballot_box")
    with refused("voted_already"):
        secret.vote(no=[1])
    assert rows("ballot_box") == [before]


# -- what the database refuses ------------------------------------------------------------------------


@pytest.mark.each_database
def test_database_enforces_secret_vote_rules(secret: Council) -> None:
    motion, here, away = secret.motion(), secret.member(1).id, secret.member(20).id
    secret.vote(yes=range(2, 12))
    insert = "INSERT INTO secret_mark (motion_id, person_id) VALUES (:m, :p)"
    for person in (away, secret.member(15).id):
        with rejected_by_trigger("secret_mark_entitled"):
            sql(insert, m=motion.id, p=person)
    with rejected_by_trigger("council_vote_entitled"):
        sql(
            "INSERT INTO council_vote (motion_id, person_id, choice, at, entered_by) "
            "VALUES (:m, :p, 'yes', :at, :p)",
            m=motion.id,
            p=here,
            at=secret.now.isoformat(),
        )
    with rejected_by_trigger("attendance_unvoted"):
        sql("UPDATE attendance SET left_at = came_at WHERE person_id = :p", p=secret.member(2).id)
    with rejected_by_trigger("secret_mark_no_update"):
        sql("UPDATE secret_mark SET person_id = :p WHERE person_id = :q", p=here, q=secret.member(2).id)
    typed = "UPDATE motion SET state = 'carried', ayes = :n, noes = 0, abstentions = 0, entitled = 16, base = 21, quorum = 14, needed = 9"
    with rejected_by_trigger("motion_counted"):
        sql(typed, n=10)
    with rejected_by_trigger("motion_counted"):  # ballots typed in beside the marks
        for n in range(11):
            sql(
                "INSERT INTO secret_ballot (motion_id, id, choice) VALUES (:m, :i, 'yes')",
                m=motion.id,
                i=f"{n:032x}",
            )
        sql("DELETE FROM ballot_box")
        sql(typed, n=11)
    with rejected_by_trigger("motion_called_off"):
        sql("UPDATE motion SET state = 'seconded'")
    with rejected_by_trigger("motion_lapsed_unread"):
        sql("UPDATE motion SET state = 'lapsed'")
    assert secret.declare() == "carried"
    for statement, trigger in (
        ("UPDATE secret_ballot SET choice = 'no'", "secret_ballot_no_update"),
        ("DELETE FROM secret_ballot", "secret_ballot_no_delete"),
        ("DELETE FROM secret_mark", "secret_mark_kept"),
        (
            "INSERT INTO secret_ballot (motion_id, id, choice) SELECT id, 'x', 'yes' FROM motion",
            "secret_ballot_opened",
        ),
    ):
        with rejected_by_trigger(trigger):
            sql(statement)


def test_first_request_for_secret_vote_is_recorded_where_allowed(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene("楼道")
    council.open(16)
    council.open_item(1)
    with refused("not_secret"), begin_write() as now:
        motion_actions.ask_secret(council.member(3), council.session, council.motion(1), now)
    council.put_off(1)
    council.open_item(2)
    council.move("main", "x", item=2)
    with begin_write() as now:
        motion_actions.ask_secret(council.member(3), council.session, council.motion(2), now)
    with begin_write() as now:
        motion_actions.ask_secret(council.member(4), council.session, council.motion(2), now)
    assert council.motion(2).secret_asked_by == council.member(3).id


def test_vote_whose_box_was_left_out_of_a_backup_is_called_again(secret: Council) -> None:
    secret.vote(yes=range(1, 10))
    with begin_write():
        sql("DELETE FROM ballot_box")
    with refused("secret_key_gone"):
        secret.declare()
    secret.call_off()
    assert secret.motion().state == "seconded"
