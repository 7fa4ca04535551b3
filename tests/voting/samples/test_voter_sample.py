"""The auditor's random sample covers all voters, asks only whether they voted and publishes only totals."""

from __future__ import annotations

from typing import Any

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.inbox.models import Notification
from micro_projects.community.inbox.rules import DEADLINE
from micro_projects.community.people.models import RollEntry
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.models import ContentPart, LogEntry, RandomDraw
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.tlog import merkle
from micro_projects.ops import migrations
from micro_projects.voting.rounds import households
from micro_projects.voting.samples import actions as sample_actions
from micro_projects.voting.samples import queries as sample_queries
from micro_projects.voting.samples.models import MarkSample
from micro_projects.voting.trustees import integrity as trustee_integrity
from micro_projects.web.transactions import begin_write
from support import papers, voids
from support.one_migration import downgrade_alone
from support.terms import takes_office
from support.voting import VotingScenario

pytestmark = pytest.mark.integration


def list_drawn_people(sample):
    return [db.session.get_one(RollEntry, row.entry_id).person_id for row in sample_queries.asked(sample.id)]


@pytest.fixture
def closed(voting: VotingScenario) -> VotingScenario:
    """Twenty ballots; closed and counted."""
    voting.cast_many([[voting.codes[0]]] * 20)
    voting.close()
    return voting


def draw_sample(story: VotingScenario, size: int) -> MarkSample:
    """A sample whose lot was drawn."""
    with begin_write() as now:
        sample = sample_actions.draw(story.actor("auditor"), story.round, size, now)
    draw = db.session.get_one(RandomDraw, sample.lot_id)
    story.to(draw.number_due_at)
    for login in ("moderator", "affairs"):
        with begin_write() as now:
            random_draws.enter_number(
                story.actor(login), db.session.get_one(RandomDraw, sample.lot_id), "4711", now
            )
    return sample


def facts(kind: str) -> dict[str, Any]:
    query = select(ContentPart.body).join(
        LogEntry, (LogEntry.log_id == ContentPart.log_id) & (LogEntry.index == ContentPart.index)
    )
    body = db.session.scalars(
        query.where(LogEntry.kind == kind, ContentPart.name == "facts").order_by(LogEntry.index.desc())
    ).first()
    value: Any = canonical.load(body or b"{}")
    return dict(value)


def test_sample_population_matches_voter_marks_committed_at_closing(closed: VotingScenario) -> None:
    sample = draw_sample(closed, 5)
    prepared = facts("lot.prepared")
    assert len(prepared["codes"]) == sample.population == 20
    leaves = (merkle.leaf_hash(bytes.fromhex(code)) for code in sorted(prepared["codes"]))
    assert merkle.root_of(leaves).hex() == facts("round.closed")["mark_root"]
    asked = sample_queries.asked(sample.id)
    order = facts("lot.drawn")["order"]
    marks = sample_queries.fingerprints(closed.round.id)
    assert [row.entry_id for row in asked] == [marks[code] for code in order[:5]]
    sent = db.session.scalars(select(Notification).where(Notification.url.endswith("/asked"))).all()
    assert [notification.weight for notification in sent] == [DEADLINE] * 5


@pytest.mark.each_database
def test_voter_lookup_handles_ninety_thousand_ids(voting: VotingScenario) -> None:
    """No database takes so many values in one statement."""
    first, last = sorted(
        (papers.entry_of(voting, f"resident0{n}") for n in (1, 2)), key=lambda entry: entry.id
    )
    chosen = [last.id, *range(10**6, 10**6 + 90_000), first.id]
    assert households.people_of(voting.round.id, chosen) == [first.person_id, last.person_id]


def test_sampled_voter_answers_once_and_only_totals_are_published(closed: VotingScenario) -> None:
    sample = draw_sample(closed, 4)
    people = list_drawn_people(sample)
    logins = {closed.actor(f"resident{n:02d}").id: f"resident{n:02d}" for n in range(1, 24)}
    first, second = logins[people[0]], logins[people[1]]
    outside = next(login for person, login in logins.items() if person not in people)
    with begin_write() as now:
        sample_actions.answer(closed.actor(first), closed.round, "yes", now)
    with pytest.raises(Refused, match="mark_answered"), begin_write() as now:
        sample_actions.answer(closed.actor(first), closed.round, "no", now)
    with pytest.raises(Refused, match="not_asked"), begin_write() as now:
        sample_actions.answer(closed.actor(outside), closed.round, "yes", now)
    with pytest.raises(Refused, match="unknown_mark_answer"), begin_write() as now:
        sample_actions.answer(closed.actor(second), closed.round, "unreached", now)
    auditor = closed.actor("auditor")
    with pytest.raises(Refused, match="marks_not_all_asked"), begin_write() as now:
        sample_actions.report(auditor, closed.round, sample.number, now)
    with begin_write() as now:
        sample_actions.answer(closed.actor(second), closed.round, "no", now)
        left = [row.rank for row in sample_queries.asked(sample.id) if row.answer is None]
        for rank in left:
            sample_actions.record(auditor, closed.round, sample.number, rank, "unreached", now)
        sample_actions.record(
            auditor, closed.round, sample.number, left[0], "yes", now
        )  # found at home later
        sample_actions.report(auditor, closed.round, sample.number, now)
    disclosed = facts("round.marks_sampled")
    figures = {name: disclosed[name] for name in ("population", "asked", "confirmed", "denied", "unreached")}
    assert figures == {"population": 20, "asked": 4, "confirmed": 2, "denied": 1, "unreached": 1}
    finding = db.session.execute(text("SELECT about_code, severity, raised_as FROM finding")).one()
    assert tuple(finding) == (closed.round.code, "serious", "auditor")
    rows = db.session.scalars(select(AuditEntry.facts).where(AuditEntry.act == "sample.answer")).all()
    assert rows
    assert not any("yes" in row or '"no"' in row for row in rows)
    with pytest.raises(Refused, match="sample_reported"), begin_write() as now:
        sample_actions.report(auditor, closed.round, sample.number, now)


def test_auditors_observation_overrides_an_online_answer(
    closed: VotingScenario, client: Any, sign_in: Any
) -> None:
    sample = draw_sample(closed, 20)
    entry = papers.entry_of(closed, "resident01").id
    rank = next(row.rank for row in sample_queries.asked(sample.id) if row.entry_id == entry)
    with begin_write() as now:
        sample_actions.answer(closed.actor("resident01"), closed.round, "yes", now)
    sign_in("auditor")
    address = f"/rounds/{closed.round.code}/samples/1"
    assert f"{address}/{rank}/nobody" in client.get(address).text
    assert client.post(f"{address}/{rank}/nobody").status_code == 303
    assert client.post(f"{address}/{rank}/yes").refusal == "mark_answered"
    with begin_write() as now:
        for other in set(range(1, 21)) - {rank}:
            sample_actions.record(closed.actor("auditor"), closed.round, 1, other, "yes", now)
    assert client.post(f"{address}/report").status_code == 303
    assert facts("round.marks_sampled")["denied"] == 1


def test_only_auditor_can_draw_sample_and_only_after_closing(voting: VotingScenario) -> None:
    voting.cast("resident01", voting.codes[0])
    with pytest.raises(Refused, match="marks_still_change"), begin_write() as now:
        sample_actions.draw(voting.actor("auditor"), voting.round, 1, now)
    voting.cast_many([[voting.codes[0]]] * 16, first=2)
    voting.close()
    for login in ("moderator", "affairs", "admin", "resident01"):
        with pytest.raises(Refused, match="not_allowed"), begin_write() as now:
            sample_actions.draw(voting.actor(login), voting.round, 1, now)
    for size in (0, 18):
        with pytest.raises(Refused, match="sample_size"), begin_write() as now:
            sample_actions.draw(voting.actor("auditor"), voting.round, size, now)


def test_database_rejects_changes_to_drawn_sample(closed: VotingScenario) -> None:
    sample = draw_sample(closed, 2)
    with begin_write() as now:
        sample_actions.record(closed.actor("auditor"), closed.round, sample.number, 1, "yes", now)
    insert = "INSERT INTO mark_asked (sample_id, rank, entry_id) SELECT sample_id, 3, {entry} FROM mark_asked WHERE rank = 1"
    other = "(SELECT member_id FROM lot_place WHERE rank = 5)"
    third = "(SELECT member_id FROM lot_place WHERE rank = 3)"
    for trigger, statement in (
        ("mark_asked_fixed", "UPDATE mark_asked SET answer = 'no' WHERE rank = 1"),
        ("mark_asked_fixed", f"UPDATE mark_asked SET entry_id = {other} WHERE rank = 2"),
        ("mark_asked_drawn", insert.format(entry=other)),
        ("mark_asked_drawn", insert.format(entry=third)),
        ("mark_sample_fixed", "UPDATE mark_sample SET size = 1"),
        ("mark_asked_no_delete", "DELETE FROM mark_asked"),
    ):
        with pytest.raises(DBAPIError, match=trigger), db.engine.begin() as plain:
            plain.execute(text(statement))


def test_sample_totals_are_public_and_sampled_voters_visible_only_to_auditor(
    closed: VotingScenario, client: Any, sign_in: Any
) -> None:
    address = f"/rounds/{closed.round.code}/samples"
    assert "尚未开展抽查" in client.get(address).get_data(as_text=True)
    sign_in("auditor")
    assert client.post(address, data={"size": "99"}).status_code == 422
    assert client.post(address, data={"size": "3"}).status_code == 303
    sample = db.session.scalars(select(MarkSample)).one()
    assert "尚未抽签" in client.get(f"{address}/1").get_data(as_text=True)
    closed.to(db.session.get_one(RandomDraw, sample.lot_id).number_due_at)
    for login in ("moderator", "affairs"):
        with begin_write() as now:
            random_draws.enter_number(
                closed.actor(login), db.session.get_one(RandomDraw, sample.lot_id), "4711", now
            )
    sign_in("auditor")  # the session is a day old
    for rank, given in ((1, "yes"), (2, "no"), (3, "unreached")):
        assert client.post(f"{address}/1/{rank}/{given}").status_code == 303
    assert client.post(f"{address}/1/1/no").status_code == 409
    assert client.post(f"{address}/1/report").status_code == 303
    assert "1人表示未投票" in client.get(address).get_data(as_text=True)
    sign_in("moderator")
    assert client.get(f"{address}/1").status_code == 403
    assert "暂无需要您回答的问题" in client.get(f"/rounds/{closed.round.code}/asked").get_data(as_text=True)
    person = list_drawn_people(sample)[0]
    login = next(f"resident{n:02d}" for n in range(1, 24) if closed.actor(f"resident{n:02d}").id == person)
    sign_in(login)
    assert client.get(f"/rounds/{closed.round.code}/asked").status_code == 200


def test_doctor_reports_voters_left_out_of_sample_draw(closed: VotingScenario) -> None:
    draw_sample(closed, 3)
    assert list(trustee_integrity.samples()) == []
    with db.engine.begin() as plain:  # somebody who owns the database took its guard away
        plain.execute(text("DROP TRIGGER lot_place_no_delete"))
        plain.execute(text("DELETE FROM lot_place WHERE rank = 2"))
    db.session.rollback()
    db.session.expire_all()
    messages = [finding.what for finding in trustee_integrity.samples()]
    assert any("not drawn from everyone who voted" in what for what in messages)
    assert any("differ from those drawn" in what for what in messages)


def test_one_answer_applies_to_all_pending_samples(closed: VotingScenario, client: Any, sign_in: Any) -> None:
    samples = [draw_sample(closed, 20) for _ in range(3)]
    entry = closed.actor("resident01").roll_entry(closed.founded.community)
    rows = [
        next(row for row in sample_queries.asked(sample.id) if row.entry_id == entry) for sample in samples
    ]
    with begin_write() as now:
        sample_actions.record(closed.actor("auditor"), closed.round, 3, rows[2].rank, "yes", now)
    sign_in("resident01")
    here = f"/rounds/{closed.round.code}/asked"
    assert "请如实回答" in client.get(here).text
    assert client.post(here, data={"answer": "no"}).status_code == 303
    db.session.rollback()
    db.session.expire_all()
    assert [row.answer for row in rows] == ["no", "no", "yes"]
    assert client.post(here, data={"answer": "yes"}).status_code == 409


def test_sample_can_be_completed_after_round_is_voided(closed: VotingScenario, client, sign_in) -> None:  # type: ignore[no-untyped-def]
    draw_sample(closed, 1)
    own = f"/rounds/{closed.round.code}"
    voids.void(closed, "roll")
    assert f'href="{own}/samples"' in client.get(own).text
    assert f'href="{own}/samples/1"' not in client.get(f"{own}/samples").text
    sign_in("auditor")
    page = client.get(f"{own}/samples").text
    assert (f'href="{own}/samples/1"' in page, "再次抽样" in page) == (True, False)
    assert client.post(f"{own}/samples/1/1/no").status_code == 303
    assert client.post(f"{own}/samples/1/report").status_code == 303


def test_auditor_on_community_staff_cannot_work_on_its_sample(
    closed: VotingScenario, client: Any, sign_in: Any
) -> None:
    draw_sample(closed, 2)
    takes_office(closed.founded, "worker1", "auditor", "FT-LH")
    at = f"/rounds/{closed.round.code}/samples"
    sign_in("worker1")
    page = client.get(at).text
    assert ("不得对其进行审计" in page, "再次抽样" in page, "查看抽查名单" in page) == (True, False, False)
    assert client.get(f"{at}/1").status_code == 403
    for tail in ("", "/1/1/yes", "/1/report"):
        assert client.post(at + tail, data={"size": "2"}).status_code == 403
    sign_in("auditor")
    assert client.post(f"{at}/1/1/yes").status_code == 303


@pytest.mark.each_database
def test_sample_of_an_earlier_release_keeps_its_answers_and_guards(closed: VotingScenario) -> None:
    draw_sample(closed, 2)
    with begin_write() as now:
        sample_actions.record(closed.actor("auditor"), closed.round, 1, 1, "no", now)
    downgrade_alone("0110")
    migrations.upgrade(db.engine, "0110")
    with db.engine.connect() as plain:
        answers = plain.execute(text("SELECT answer, is_online FROM mark_asked ORDER BY rank")).all()
    assert answers == [("no", False), (None, False)]
    with pytest.raises(DBAPIError, match="mark_asked_no_delete"), db.engine.begin() as plain:
        plain.execute(text("DELETE FROM mark_asked"))
