"""Restoring over a site's own database: which ballots and counts survive, and what is left behind."""

from __future__ import annotations

import fcntl
import os
import shutil
import signal
import sqlite3
from contextlib import ExitStack, closing
from dataclasses import replace
from datetime import timedelta

import pytest
from click.testing import CliRunner
from sqlalchemy import event, func, select
from verification.verifying.conftest import run_verifier
from voting.samples.test_doubted_winners import answer_calls, move
from voting.samples.test_vote_check import ask, list_motions
from voting.samples.test_voter_sample import draw_sample
from voting.test_backup_recovery import automatic_void_ground, notification_texts
from voting.test_thinning import place

from builders import outages
from builders.phones import admit_phone
from micro_projects.app import create_app
from micro_projects.cli.main import cli
from micro_projects.community.people.models import Account
from micro_projects.community.people.roll import resident_actions
from micro_projects.community.people.roll.resident_actions import Details
from micro_projects.db.engine import create_engine
from micro_projects.deliberation.ballot_box.models import BoxPart
from micro_projects.disclosure.extensions import uptime_queries
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.ops import backup, backup_upkeep, doctor, old_databases, startup
from micro_projects.settings import WrongSetting
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.verification.evidence import bundle
from micro_projects.voting.results.actions import void_decided
from micro_projects.voting.rounds import frozen_flats, provenance, queries
from micro_projects.voting.samples.check_queries import find_check
from micro_projects.web.transactions import begin_write
from support import ballot, papers
from support.client import Client

PROPOSALS = {"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000}
REPEAT, AGAIN = "票箱未能恢复", "请在截止前重新投票"
LOST_CHECK = "名单和回答可能已经丢失"


class Site:
    """A scenario whose SQLite file is in a data folder of its own, as on a server."""

    def __init__(self, story, settings, folder, contexts):
        self.story, self.settings, self.contexts = replace(story), settings, contexts
        self.folder, self.file = folder, folder / "data/site.sqlite3"
        ballot.stamp_newest_migration(settings.database_url)
        db.session.close()
        if db.engine.dialect.name == "sqlite":
            self.file.parent.mkdir()
            with closing(sqlite3.connect(db.engine.url.database)) as live:
                live.execute("VACUUM INTO ?", [str(self.file)])
            self.settings = replace(settings, database_url=f"sqlite:///{self.file}")
            self.start()

    def start(self):
        """Start a new application, without the caches of the last."""
        self.story.app = create_app(self.settings, self.story.clock)
        self.contexts.enter_context(self.story.app.app_context())
        self.contexts.callback(self.stop)

    def stop(self):
        db.session.close()
        db.engine.dispose()

    def back_up(self, name="copy"):
        outages.record_heartbeat(served=True)
        backup.back_up(self.story.app, self.folder / name)

    def restore(self, name="copy", **options):
        backup.restore(self.story.app, self.folder / name, **options)
        self.stop()
        self.start()
        outages.record_heartbeat(served=True)
        self.story.to(self.story.clock.now())

    def move_database(self, name):
        """Do as the manual of 2.0.0 says."""
        self.stop()
        (self.folder / name).mkdir(exist_ok=True)
        for file in self.file.parent.glob(f"{self.file.name}*"):
            file.replace(self.folder / name / file.name)

    def vote(self, count, first=1):
        self.story.cast_many([self.story.codes[:1]] * count, first=first)

    def count_ballots(self):
        return queries.sealed_count(self.story.round.id)

    def list_findings(self):
        sign_due(self.story.app)
        return {str(finding) for finding in doctor.examine(self.story.app)}


@pytest.fixture
def open_site(settings, tmp_path):
    with ExitStack() as contexts:
        yield lambda story: Site(story, settings, tmp_path, contexts)


@pytest.fixture
def site(voting, open_site):
    return open_site(voting)


def count_old_box_parts():
    counts = []
    for old in old_databases.list_set_aside():
        with old.connect() as connection:
            counts.append(connection.scalar(select(func.count()).select_from(BoxPart)))
    return counts


@pytest.mark.each_database
def test_repeated_restores_keep_every_ballot_in_one_box_and_expire(site, capsys):
    story = site.story
    site.back_up()
    site.vote(6)
    papers.handed_in(story, ["resident20"])
    voter = papers.entry_of(story, "resident20").id
    involved = provenance.map_involved(story.round, [voter])
    site.restore(replace=True)
    site.vote(6, first=7)
    sealed = queries.sealed(story.round.id)
    site.back_up("beside what was set aside")
    site.restore("beside what was set aside", replace=True)
    assert queries.sealed(story.round.id) == sealed
    assert "all 13 ballots were kept" in capsys.readouterr().out
    assert "备份" not in notification_texts(story, "resident02")
    assert story.actor("worker1").id in involved[voter]
    assert provenance.map_involved(story.round, [voter]) == involved
    assert count_old_box_parts() == [0, 0]
    left = b"".join(file.read_bytes() for file in site.folder.glob("data/set-aside/*/*"))
    assert not any(piece in left for each in sealed for piece in (each[:16], each[-16:]))
    for days, remaining in ((33, 2), (2, 0)):
        story.clock.forward(timedelta(days=days))
        backup_upkeep.keep_up(story.app)
        assert len(old_databases.list_set_aside()) == remaining


@pytest.mark.each_database
def test_refused_or_failed_restore_leaves_the_database_as_it_was(site, settings):
    site.back_up()
    site.vote(2)
    shutil.copytree(site.folder / "copy", site.folder / "cut")
    (cut,) = (file for name in backup.KINDS for file in (site.folder / "cut").glob(name))
    os.truncate(cut, cut.stat().st_size // 2)
    with pytest.raises(Refused, match="not_empty"):
        site.restore()
    with pytest.raises(Refused, match=r"backup_unreadable|not_whole"):
        site.restore("cut", replace=True)
    with startup.lock_home(settings.home, fcntl.LOCK_SH), pytest.raises(Refused, match="database_in_use"):
        site.restore(replace=True)
    signer = create_engine(db.engine.url)
    with signer.connect(), pytest.raises(Refused, match="database_in_use"):
        site.restore(replace=True)
    signer.dispose()
    (site.folder / "copy" / backup.POSITION).unlink()  # so that it asks, after loading the backup
    with pytest.raises(Exception, match="neither a listed number"):
        site.restore(replace=True, ended_roles="nobody")
    startup.require_no_restore()
    assert (site.count_ballots(), old_databases.list_set_aside()) == (2, [])
    site.vote(1, first=3)


@pytest.mark.each_database
def test_killed_restore_loses_nothing_when_it_is_run_again(site):
    site.back_up()
    site.vote(6)
    for statement in ("DELETE FROM roll_mark", "INSERT INTO journal"):
        site.stop()
        if not (child := os.fork()):

            @event.listens_for(db.engine, "before_cursor_execute")
            def die(connection, cursor, sql, *_, statement=statement):
                if sql.startswith(statement):
                    os.kill(os.getpid(), signal.SIGKILL)

            try:
                backup.restore(site.story.app, site.folder / "copy", replace=True)
            finally:
                os._exit(0)
        assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == -signal.SIGKILL
    with pytest.raises(WrongSetting, match="restore again"):
        site.back_up("half")
    site.restore(replace=True)
    assert (site.count_ballots(), count_old_box_parts()) == (6, [0, 0, 0])


def test_commands_of_the_earlier_manual_can_be_repeated_after_a_refusal(site):
    site.back_up()
    site.vote(6)
    (site.folder / "bad").mkdir()
    (site.folder / "bad" / backup.SQLITE).write_bytes(b"damaged" * 999)
    site.move_database("old")
    with pytest.raises(Refused, match="backup_unreadable"):
        site.restore("bad")
    site.move_database("old")
    site.restore()
    assert site.count_ballots() == 6
    assert not (site.folder / "old" / site.file.name).exists()


def test_outdated_old_database_is_not_said_to_hold_every_ballot(site, capsys):
    site.back_up()
    site.vote(6)
    site.stop()
    (site.folder / "old").mkdir()
    shutil.copy(site.file, site.folder / "old")
    site.vote(6, first=7)
    site.move_database("elsewhere")
    site.restore()
    assert (site.count_ballots(), "were kept" in capsys.readouterr().out) == (6, False)
    assert AGAIN in notification_texts(site.story, "resident07")
    site.vote(1, first=7)


def test_box_that_could_not_be_copied_is_not_wiped(site, capsys):
    site.back_up()
    (site.folder / "old").mkdir()
    shutil.copy(site.folder / "copy" / backup.SQLITE, site.folder / "old" / site.file.name)
    site.vote(2)
    site.stop()
    with closing(sqlite3.connect(site.file, isolation_level=None)) as damaged:
        guards = "SELECT name FROM sqlite_master WHERE type = 'trigger' AND tbl_name = 'journal'"
        for (name,) in damaged.execute(guards).fetchall():
            damaged.execute(f"DROP TRIGGER {name}")
        damaged.execute("UPDATE journal SET at = 'garbled' WHERE act = 'ballot.cast'")
    site.restore(replace=True)
    assert "only 0 of the 2 ballots" in capsys.readouterr().err
    assert AGAIN in notification_texts(site.story, "resident02")
    assert any(count_old_box_parts())


def test_command_replaces_a_ruined_database_and_the_voters_are_told(site, environment):
    site.vote(3)
    site.back_up()
    site.stop()
    site.file.write_bytes(b"ruined" * 999)
    environment |= {
        "MICRO_PROJECTS_DATABASE_URL": f"sqlite:///{site.file}",
        "MICRO_PROJECTS_CLOCK": site.story.clock.now().isoformat(),
    }
    command = ["restore", str(site.folder / "copy")]
    refused = CliRunner().invoke(cli, command, env=environment)
    assert (refused.exit_code, "--replace" in refused.output) == (1, True)
    done = CliRunner().invoke(cli, [*command, "--replace"], env=environment)
    assert (done.exit_code, "must be repeated" in done.output) == (0, True)
    site.story.to(site.story.clock.now())
    assert REPEAT in notification_texts(site.story, "resident02")
    assert [file.read_bytes()[:6] for file in site.folder.glob("data/set-aside/*/site.sqlite3")] == [
        b"ruined"
    ]


@pytest.fixture
def unfrozen(story, open_site):
    """Six have voted, and the backup was made while the last notice ran, before one voter was on the roll."""
    story.open_cycle()
    story.advance(PROPOSALS)
    site = open_site(story)
    site.back_up()
    with begin_write() as now:
        resident_actions.add_resident(
            site.story.actor("worker1"), place(), Details("甲一", household="99栋101"), now
        )
    site.story.to(site.story.freeze().opens_at)
    site.vote(6)
    return site


def test_vote_frozen_after_the_backup_is_kept_and_counted(unfrozen):
    story, findings = unfrozen.story, unfrozen.list_findings()
    frozen_hash = story.round.frozen_hash
    unfrozen.restore(replace=True)
    assert (story.round.frozen_hash, story.round.state, unfrozen.count_ballots()) == (frozen_hash, "open", 6)
    unfrozen.vote(10, first=7)
    assert (story.close().state, story.round.ballots) == ("counted", 16)
    assert unfrozen.list_findings() <= findings


def test_roll_is_told_of_a_lost_vote_that_the_backup_never_knew(unfrozen, capsys):
    unfrozen.move_database("elsewhere")
    unfrozen.restore()
    assert "%(round)s未能恢复" in notification_texts(unfrozen.story, "resident02")
    assert "must be repeated" in capsys.readouterr().err


def read_result(story):
    return {
        line.project.code: (line.tally.votes, line.allocation.funded)
        for line in queries.result(story.round.id)
    }


def test_count_since_the_backup_is_kept_and_verifies(site):
    story = site.story
    site.vote(3)
    site.back_up()
    story.cast_many([story.codes[1:]] * 30, first=4)
    (serial, *_spare) = papers.handed_in(story, ["resident40"])
    papers.take_back(story, 2, 3)
    papers.to_entering(story)
    for login in ("worker1", "worker2"):
        papers.enter_full_pass(story, login, {serial: "1"})
    papers.finish(story, 1)
    story.to(story.clock.now())
    result, findings = read_result(story), site.list_findings()
    site.restore(replace=True)
    site.restore(replace=True)
    assert (story.round.state, automatic_void_ground(story), read_result(story)) == ("counted", None, result)
    assert site.list_findings() <= findings
    story.adopt()
    (site.folder / "bundle.zip").write_bytes(b"".join(bundle.make("FT-LH/2026")))
    report = run_verifier(site.folder / "bundle.zip")[1]
    assert [finding for finding in report["findings"] if finding["check"] != "council"] == []
    assert report["checked"]["tally"] == 1


def count_close_vote(story):
    story.cast_many([story.codes[1:2]] * 5 + [story.codes[:1]] * 12)
    story.close()


def read_check(story):
    check = find_check(story.round)
    calls = [(call.entry_id, call.caller_id, call.answer, call.is_upheld) for call in check.drawn]
    return calls, check.outcome, db.session.scalar(select(func.count(Finding.id)))


def count_published_losses():
    return db.session.scalar(select(func.count()).where(LogEntry.kind == "round.restored"))


def read_round_page(story):
    return story.app.test_client().get(f"/rounds/{story.round.code}").text


@pytest.mark.each_database
def test_vote_check_is_kept_and_the_adoption_is_decided_afresh(site):
    story = site.story
    site.back_up("before the count")
    count_close_vote(story)
    site.back_up("after the count")
    answer_calls(story, deniers=["resident05"])
    checked = read_check(story)
    assert checked[1:] == ("revote", 1)
    denier_id = papers.entry_of(story, "resident05").person_id
    story.adopt()
    assert story.round.needs_repeat
    findings = site.list_findings()
    for name in ("after the count", "before the count"):
        site.restore(name, replace=True)
        assert (story.round.state, story.round.ballots, story.round.needs_repeat) == ("counted", 17, False)
        assert (read_check(story), count_published_losses()) == (checked, 0)
        assert not db.session.get_one(Account, denier_id).password_hash
    assert site.list_findings() <= findings


def test_lost_answers_are_published_however_often_one_restores(site, capsys):
    story = site.story
    count_close_vote(story)
    site.back_up()
    ask(story, "no")
    site.move_database("elsewhere")
    for options in ({}, {"replace": True}):
        site.restore(**options)
        assert (count_published_losses(), LOST_CHECK in read_round_page(story)) == (1, True)
        assert all(LOST_CHECK in notification_texts(story, login) for login in ("moderator", "auditor"))
        assert "could not all be kept" in capsys.readouterr().err
    answer_calls(story, deniers=[])
    assert (LOST_CHECK in list_motions(story)[0], read_round_page(story).count(LOST_CHECK)) == (True, 1)


def test_lost_audit_sample_is_published(site):
    count_close_vote(site.story)
    site.back_up()
    draw_sample(site.story, 3)
    site.restore(replace=True)
    assert LOST_CHECK in read_round_page(site.story)


def test_nobody_is_asked_to_explain_a_lost_box(site):
    story = site.story
    site.vote(16)
    site.back_up()
    site.vote(2, first=17)
    site.move_database("elsewhere")
    site.restore()
    story.close()
    with begin_write() as now:
        void_decided(story.actor("moderator"), story.round, False, now)
    story.pass_days(10)
    page = read_round_page(story)
    assert ("的选票因此丢失" in page, "票数有差异" in page, count_published_losses()) == (True, False, 1)
    assert "书面说明" not in notification_texts(story, "moderator")
    assert (story.round.state, automatic_void_ground(story)) == ("entering", "box")


def test_flat_at_freezing_is_kept(site):
    story = site.story
    site.back_up()
    site.vote(1)
    entry = papers.entry_of(story, "resident01")
    frozen = {entry.id: entry.household}
    move(story, entry.person_id, "8-801")
    site.restore(replace=True)
    assert frozen_flats.map_former_flats(story.round.id, list(frozen)) == frozen


def test_round_whose_box_is_lost_takes_no_ballot_and_is_not_extended(site):
    story = site.story
    site.vote(1)
    site.back_up()
    site.move_database("elsewhere")
    site.restore()
    for vote in (lambda: site.vote(1, first=2), lambda: papers.handed_in(story, ["resident20"])):
        with pytest.raises(Refused) as refused:
            vote()
        assert refused.value.refusal.code == "box_lost"
    assert "已停止，等待作废" in read_round_page(story)
    story.app.test_client_class = Client
    phone = admit_phone(story.app, story.actor("resident01").id)
    for page in ("vote", "recorded"):
        assert "本轮已停止投票" in phone.get(f"/rounds/{story.round.code}/{page}").text
    assert "本轮已停止投票" in story.app.test_client().get(f"/c/{queries.place_of(story.round).code}").text
    story.to(story.round.closes_at)
    assert (story.round.extended_from, story.round.state) == (None, "entering")


def test_restore_that_keeps_every_ballot_is_an_outage_and_office_holders_are_told(site):
    story = site.story
    site.back_up()
    site.vote(2)
    story.clock.forward(timedelta(hours=1))
    site.restore(replace=True)
    assert uptime_queries.total().seconds >= 3600
    told = ["备份" in notification_texts(story, login) for login in ("worker1", "finance", "resident02")]
    assert (told, count_published_losses()) == ([True, True, False], 0)


def test_tie_keeps_the_winner_that_was_drawn(story, open_site):
    story.open_cycle(pool=300_000_00, caps=dict.fromkeys(("service", "goods", "works"), 200_000_00))
    story.advance({"长者饭堂": 160_000, "夜间照明": 160_000})
    story.to(story.freeze().opens_at)
    site = open_site(story)
    story = site.story
    site.back_up()
    story.cast_many([story.codes] * 16)
    story.to(queries.tie_lot(story.close().id).number_due_at)
    for login in ("moderator", "affairs"):
        with begin_write() as now:
            random_draws.enter_number(story.actor(login), queries.tie_lot(story.round.id), "12345", now)
    story.to(story.clock.now())
    result, seed = read_result(story), queries.tie_lot(story.round.id).seed
    site.restore(replace=True)
    assert (read_result(story), queries.tie_lot(story.round.id).seed) == (result, seed)
    assert story.app.test_client().get(f"/lots/{queries.tie_lot(story.round.id).code}").status_code == 200


def test_count_is_followed_by_one_backup_that_holds_it(site, settings, databases, database_kind):
    story, folder = site.story, settings.home / backup_upkeep.FOLDER
    site.vote(16)
    backup_upkeep.keep_up(story.app)
    assert not folder.exists()
    story.close()
    backup_upkeep.keep_up(story.app)
    (made,) = folder.iterdir()
    made_at = made.stat().st_mtime_ns
    backup_upkeep.keep_up(story.app)
    assert [path.stat().st_mtime_ns for path in folder.iterdir()] == [made_at]
    app = create_app(replace(settings, database_url=databases.bare(database_kind)), story.clock)
    with app.app_context():
        backup.restore(app, made)
        assert (story.round.state, story.round.ballots) == ("counted", 16)
        site.stop()
    story.clock.forward(timedelta(days=35))
    backup_upkeep.keep_up(story.app)
    assert list(folder.iterdir()) == []
