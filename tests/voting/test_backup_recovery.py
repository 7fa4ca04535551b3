"""Restoring an older backup of a vote: who is notified, and what is never reopened or recounted."""

from __future__ import annotations

import sqlite3
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, closing, contextmanager
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

import pytest
from click.testing import CliRunner
from sqlalchemy import make_url, select
from voting.ballots.test_households import by_letter
from voting.test_thinning import count_voters, decide, place, remove

from builders import outages
from config import Settings
from micro_projects.app import create_app
from micro_projects.cli.main import cli
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import protection_record
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll import households, resident_actions
from micro_projects.community.people.roll.models import PendingRemoval
from micro_projects.community.people.roll.resident_actions import Details
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.ops import backup, doctor, migrations
from micro_projects.server.scheduler import tick
from micro_projects.voting import integrity
from micro_projects.voting.codes import actions as code_actions
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.results import actions as result_actions
from micro_projects.voting.rounds import keys, queries
from micro_projects.voting.trustees import actions as trustee_actions
from micro_projects.voting.trustees import mnemonics as trustee_mnemonics
from micro_projects.voting.trustees.mnemonics import Share
from micro_projects.web.transactions import begin_write
from support import ballot, papers, trustees
from support.databases import Databases
from support.voting import VotingScenario

pytestmark = pytest.mark.integration

DAY = timedelta(days=1)
BackUp = Callable[[VotingScenario], Callable[..., AbstractContextManager[VotingScenario]]]


@pytest.fixture
def back_up(settings: Settings, databases: Databases, database_kind: str, tmp_path: Path) -> BackUp:
    """Makes one now; what it gives restores that, beside the same keys, and has the pages served again."""

    def make(story: VotingScenario) -> Callable[..., AbstractContextManager[VotingScenario]]:
        ballot.stamp_newest_migration(settings.database_url)
        outages.record_heartbeat(served=True)
        backup.back_up(story.app, tmp_path / "copy")

        @contextmanager
        def restored(url: str = "") -> Iterator[VotingScenario]:
            db.session.rollback()
            app = create_app(
                replace(settings, database_url=url or databases.bare(database_kind)), story.clock
            )
            with app.app_context():
                try:
                    backup.restore(app, tmp_path / "copy")
                    outages.record_heartbeat(served=True)
                    again = replace(story, app=app)
                    again.to(again.clock.now())
                    yield again
                finally:
                    db.session.remove()
                    db.engine.dispose()

        return restored

    return make


def notification_texts(story: VotingScenario, login: str) -> str:
    return " ".join(
        db.session.scalars(select(Notification.msgid).where(Notification.person_id == story.actor(login).id))
    )


def return_shares_and_count(story: VotingScenario, shares: dict[str, Share]) -> None:
    for seat in ("affairs", "auditor"):
        with begin_write() as now:
            typed = " ".join(trustee_mnemonics.words(shares[seat]))
            trustee_actions.give_back(story.actor(seat), story.round, typed, now)
    story.to(story.clock.now())


def automatic_void_ground(story: VotingScenario) -> str | None:
    """The ground on which the program moved to void the round."""
    request = queries.open_void_request(story.round.id)
    return request.ground if request and request.by_id is None else None


@pytest.mark.each_database
def test_backup_holds_no_open_box_so_a_restore_without_it_repeats_the_vote(voting, back_up, tmp_path, capsys):
    voting.cast_many([voting.codes[:1]] * 3)
    sealed, restored = queries.sealed(voting.round.id), back_up(voting)
    copied = b"".join(file.read_bytes() for file in (tmp_path / "copy").glob("database.*"))
    assert not any(piece in copied for ballot_ in sealed for piece in (ballot_[:16], ballot_[-16:]))
    with restored() as again:
        assert (queries.sealed(again.round.id), automatic_void_ground(again)) == ([], "box")
        assert "票箱未能恢复" in notification_texts(again, "resident02")
        assert "作废" in again.app.test_client().get(f"/rounds/{again.round.code}").text
        with begin_write() as now:
            result_actions.void_decided(again.actor("moderator"), again.round, True, now)
        assert again.round.state == "void"
    assert "the vote must be repeated" in capsys.readouterr().err


@pytest.fixture
def set_aside(settings, databases, database_kind, tmp_path):
    """Puts a copy of the live database where the manual does, and returns the URL of an empty one."""
    copies = []

    def copy():
        db.session.close()
        db.engine.dispose()
        if database_kind == "sqlite":
            for folder in ("restored", "old"):
                (tmp_path / folder).mkdir()
            with closing(sqlite3.connect(db.engine.url.database)) as live:
                live.execute("VACUUM INTO ?", [str(tmp_path / "old" / "x.sqlite3")])
            return f"sqlite:///{tmp_path}/restored/x.sqlite3"
        url = databases.bare(database_kind)
        copies.append(f"{make_url(url).database}_old")  # "-old" is tried first, and cannot be read
        databases.keep_as(settings.database_url, copies[-1])
        return url

    yield copy
    for name in copies:
        databases.forget(name)


@pytest.mark.each_database
def test_restore_keeps_the_live_box_with_its_marks(voting, back_up, set_aside):
    a, b, _ = voting.codes
    voting.cast_many([[a]] * 3)
    restored = back_up(voting)
    voting.cast_many([[b]] * 14, first=4)
    papers.handed_in(voting, ["resident20"])
    by_letter(voting, "resident21", a)
    with restored(set_aside()) as again:
        assert queries.turnout(again.round.id) == {"web": 17, "paper": 1, "letter_code": 1}
        assert (automatic_void_ground(again), "备份" in notification_texts(again, "resident02")) == (
            None,
            False,
        )
        with pytest.raises(Refused, match="already_voted"):
            again.cast("resident04", a)
        by_letter(again, "resident22", a)
        assert queries.sealed_count(again.round.id) == 19
        assert not [finding for check in integrity.CHECKS for finding in check()]
        assert not migrations.differences(db.session.connection())


def read_roll():
    db.session.rollback()
    entries = select(RollEntry.id, RollEntry.household, RollEntry.removed_at, RollEntry.removed_reason)
    return [set(db.session.execute(query)) for query in (entries, select(PendingRemoval.__table__))]


@pytest.mark.each_database
def test_removals_and_moves_stay_with_their_second_persons(story, back_up):
    story.open_cycle(unit="household")
    worker = story.actor("worker1")
    with begin_write() as now:
        for name, flat in (("甲一", "99栋101"), ("乙二", "98栋101")):
            resident_actions.add_resident(worker, place(), Details(name, household=flat), now)
    remove(story, "resident10")
    restored = back_up(story)
    decide(story, "worker2", confirm=False)
    remove(story, "resident11", "去世")
    decide(story, "worker2", confirm=True)
    remove(story, "resident12")
    with begin_write() as now:
        [entry] = households.list_members(place().id, ["98栋101"])
        resident_actions.correct_resident(worker, place(), entry, Details(household="99栋101"), now)
    roll, voters = read_roll(), count_voters("household")
    assert len(roll[1]) == 2
    with restored():
        assert (read_roll(), count_voters("household")) == (roll, voters)


@pytest.mark.each_database
def test_cancelled_letter_stays_so_and_no_vote_is_recorded(voting, back_up):
    def issue(code):
        with begin_write() as now:
            codes = {papers.entry_of(voting, "resident21").id: code}
            code_actions.issue(voting.actor("worker1"), voting.round, codes, now, again=True)

    def list_findings(app):
        sign_due(app)
        return {str(finding) for finding in doctor.examine(app)}

    issue("first")
    restored, size = back_up(voting), voting.round.roll_size
    findings = list_findings(voting.app)
    issue("second")
    remove(voting, "resident10")
    decide(voting, "worker2", confirm=True)
    position = protection_record.read_position()
    by_letter(voting, "resident22", voting.codes[0])
    voting.cast("resident02", voting.codes[1])
    assert protection_record.read_position() == position
    with restored() as again:
        assert code_queries.find_letter_code("first").cancelled_at
        assert again.round.roll_size == size
        assert list_findings(again.app) <= findings


def test_restore_to_before_the_first_ballot_asks_everybody_to_vote_again(voting, back_up):
    restored = back_up(voting)
    voting.to(voting.clock.now() + DAY)
    voting.cast("resident02", voting.codes[1])
    with restored() as again:
        assert all(
            "请在截止前重新投票" in notification_texts(again, login) for login in ("resident01", "resident02")
        )
        assert all("重新登记" in notification_texts(again, login) for login in ("worker1", "moderator"))
        assert automatic_void_ground(again) is None


def test_restore_before_opening_notifies_workers_but_not_voters(frozen, back_up):
    with back_up(frozen)() as again:
        assert (
            "备份" in notification_texts(again, "resident02"),
            "备份" in notification_texts(again, "worker1"),
        ) == (False, True)


@pytest.mark.parametrize("in_the_back_up", [1, 16])
def test_restoring_round_counted_since_backup_files_void_motion(voting, back_up, in_the_back_up):
    first = voting.round.closes_at
    voting.cast_many([[voting.codes[0]]] * in_the_back_up)
    restored = back_up(voting)
    voting.cast_many([[voting.codes[1]]] * 20, first=17)
    assert voting.close().state == "counted"
    with restored() as again:
        assert (again.round.closes_at, automatic_void_ground(again)) == (first, "key")
        assert "请在截止前重新投票" not in notification_texts(again, "resident02")
        assert "票箱未能恢复" in notification_texts(again, "resident02")
        with begin_write() as now:
            result_actions.void_decided(again.actor("moderator"), again.round, True, now)
        assert (again.round.state, again.round.void_ground) == ("void", "key")


def test_restored_trustee_round_missing_later_ballots_is_not_reopened_or_counted(story, back_up):
    shares = trustees.open_with_shares(trustees.freeze_with_trustees(story))
    first = story.round.closes_at
    story.cast_many([[story.codes[0]]] * 16)
    restored = back_up(story)
    story.cast_many([[story.codes[1]]] * 20, first=17)
    story.close()
    return_shares_and_count(story, shares)
    with restored() as again:
        assert (again.round.closes_at, automatic_void_ground(again)) == (first, "key")
        return_shares_and_count(again, shares)
        assert (again.round.state, again.round.ballots) == ("entering", None)


@pytest.mark.each_database
def test_trustees_can_decrypt_a_box_that_was_backed_up_after_closing(story, back_up):
    shares = trustees.open_with_shares(trustees.freeze_with_trustees(story))
    story.cast_many([[story.codes[0]]] * 16)
    story.close()
    restored = back_up(story)
    return_shares_and_count(story, shares)
    with restored() as again:
        return_shares_and_count(again, shares)
        assert (again.round.state, again.round.ballots, automatic_void_ground(again)) == ("counted", 16, None)


def test_restoring_open_round_without_key_files_void_motion_at_once(voting, back_up):
    restored = back_up(voting)
    keys.destroy(voting.round.code)
    with restored() as again:
        assert (again.round.state, automatic_void_ground(again)) == ("open", "key")
        assert "请在截止前重新投票" not in notification_texts(again, "resident02")


def test_taking_share_is_refused_when_unsplit_key_is_missing(story):
    keys.destroy(trustees.freeze_with_trustees(story).round.code)
    with pytest.raises(Refused, match="key_files_gone"):
        trustees.collect_share(story, "moderator")


def test_lost_key_is_reported_by_doctor_and_triggers_void_motion(voting, sees):
    voting.cast_many([[voting.codes[0]]] * 16)
    keys.destroy(voting.round.code)
    (finding,) = integrity.keys()
    assert "ballot key is missing" in finding.what
    assert (voting.close().state, automatic_void_ground(voting)) == ("reconciled", "key")
    assert "开票钥匙找不回来" in sees("resident01", f"/rounds/{voting.round.code}")
    assert "第1轮居民投票的作废动议" in sees("moderator", "/desk")


def test_manual_tick_with_wrong_home_folder_fails_without_void_motion(voting, environment, tmp_path):
    voting.cast_many([[voting.codes[0]]] * 16)
    mistyped = environment | {"MICRO_PROJECTS_HOME": str(tmp_path / "mistyped")}
    after = (voting.round.closes_at + timedelta(minutes=1)).isoformat()
    for arguments, more in ((["tick", "--until", after], {}), (["tick"], {"MICRO_PROJECTS_CLOCK": after})):
        result = CliRunner().invoke(cli, arguments, env=mistyped | more)
        db.session.rollback()
        assert (automatic_void_ground(voting), voting.round.state) == (None, "open")
        assert (result.exit_code, "MICRO_PROJECTS_HOME" in result.output) == (2, True)


def test_low_turnout_extension_is_applied_once_missing_key_returns(voting, sees):
    file, first = keys.path(voting.round.code), voting.round.closes_at
    aside = file.rename(file.with_name("aside"))
    assert (voting.close().closes_at, automatic_void_ground(voting)) == (first, "key")
    assert "核对票数" not in sees("resident01", f"/rounds/{voting.round.code}")
    aside.rename(file)
    voting.to(voting.clock.now())
    assert (voting.round.state, voting.round.extended_from) == ("open", first)


@pytest.mark.parametrize("why", ["outage", "too few"])
def test_workers_are_told_to_keep_ballot_box_shut_when_vote_is_extended(voting, why):
    if why == "outage":
        outages.simulate_outage(voting.clock, voting.clock.now() + DAY)
    assert voting.close().state == "open"
    assert "票箱" in notification_texts(voting, "worker1")


@pytest.mark.each_database
def test_the_motion_to_void_is_withdrawn_when_the_key_is_back(voting, sees):
    voting.cast_many([[voting.codes[0]]] * 16)
    file = keys.path(voting.round.code)
    aside = file.rename(file.with_name("aside"))
    assert (voting.close().state, automatic_void_ground(voting)) == ("reconciled", "key")
    aside.rename(file)
    voting.to(voting.clock.now())
    assert (voting.round.state, voting.round.ballots, automatic_void_ground(voting)) == ("counted", 16, None)
    assert "只能作废" not in sees("resident01", f"/rounds/{voting.round.code}")
    voting.check()
    assert "确认第1轮居民投票的结果" in sees("moderator", "/desk")
    assert "撤回" in notification_texts(voting, "moderator")


def test_void_motion_is_withdrawn_when_keys_are_copied_after_restore(voting, back_up):
    restored, file = back_up(voting), keys.path(voting.round.code)
    aside = file.rename(file.with_name("aside"))
    with restored() as again:
        assert automatic_void_ground(again) == "key"
        aside.rename(file)
        again.to(again.clock.now())
        assert (again.round.state, automatic_void_ground(again)) == ("open", None)


@pytest.mark.parametrize("other", [bytes(range(32)), b""], ids=["another round's", "empty"])
def test_wrong_key_file_neither_decrypts_nor_destroys_ballots(voting, other):
    voting.cast_many([[voting.codes[0]]] * 16)
    file = keys.path(voting.round.code)
    own = file.read_bytes()
    file.write_bytes(other)
    assert (voting.close().state, voting.round.ballots, automatic_void_ground(voting)) == (
        "reconciled",
        None,
        "key",
    )
    file.write_bytes(own)
    voting.to(voting.clock.now())
    assert (voting.round.state, voting.round.ballots) == ("counted", 16)


def test_losing_key_rebuilt_from_shares_triggers_void_motion(story):
    shares = trustees.open_with_shares(trustees.freeze_with_trustees(story))
    story.cast_many([[story.codes[0]]] * 16)
    story.close()
    for seat in ("affairs", "auditor"):
        with begin_write() as now:
            typed = " ".join(trustee_mnemonics.words(shares[seat]))
            trustee_actions.give_back(story.actor(seat), story.round, typed, now)
    with begin_write() as now:
        trustee_actions.restore(CLOCK_ACTOR, story.round, now)
    keys.destroy(story.round.code)
    story.to(story.clock.now())
    assert (story.round.state, automatic_void_ground(story)) == ("reconciled", "key")


def test_running_on_older_database_copy_does_not_overwrite_round_key(story, settings, tmp_path) -> None:
    story.open_cycle()
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    backup.back_up(story.app, tmp_path / "copy")
    story.freeze()
    sign_due(story.app)
    older = replace(settings, database_url=f"sqlite:///{tmp_path / 'copy' / backup.SQLITE}")
    app = create_app(older, story.clock)
    tick(app)
    with app.app_context():
        db.engine.dispose()
    assert not keys.is_lost(story.round)
