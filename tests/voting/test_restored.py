"""A vote that an older back-up brings back: who hears what is lost, and what is never opened or counted again."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

import pytest
from click.testing import CliRunner
from sqlalchemy import select

from config import Settings
from makers import outages
from micro_projects.app import create_app
from micro_projects.cli.main import cli
from micro_projects.community.letters.models import Letter
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.ops import backup
from micro_projects.server.scheduler import tick
from micro_projects.voting import checks
from micro_projects.voting.keepers import actions as keeper_actions
from micro_projects.voting.keepers import words as keeper_words
from micro_projects.voting.keepers.words import Share
from micro_projects.voting.results import actions as result_actions
from micro_projects.voting.rounds import keys, queries
from micro_projects.web.transactions import begin_write
from support import ballot, keepers
from support.databases import Databases
from support.voting import Story

pytestmark = pytest.mark.integration

DAY = timedelta(days=1)
BackUp = Callable[[Story], Callable[[], AbstractContextManager[Story]]]


@pytest.fixture
def back_up(settings: Settings, databases: Databases, database_kind: str, tmp_path: Path) -> BackUp:
    """Makes one now; what it gives restores that, beside the same keys, and has the pages served again."""

    def make(story: Story) -> Callable[[], AbstractContextManager[Story]]:
        ballot.stamp(settings.database_url)
        outages.look(served=True)
        backup.back_up(story.app, tmp_path / "copy")

        @contextmanager
        def restored() -> Iterator[Story]:
            db.session.rollback()
            app = create_app(replace(settings, database_url=databases.bare(database_kind)), story.clock)
            with app.app_context():
                try:
                    backup.restore(app, tmp_path / "copy")
                    outages.look(served=True)
                    again = replace(story, app=app)
                    again.to(again.clock.now())
                    yield again
                finally:
                    db.session.remove()
                    db.engine.dispose()

        return restored

    return make


def told(story: Story, login: str) -> str:
    return " ".join(db.session.scalars(select(Letter.msgid).where(Letter.person_id == story.actor(login).id)))


def counted_by_keepers(story: Story, shares: dict[str, Share]) -> None:
    for seat in ("affairs", "auditor"):
        with begin_write() as now:
            typed = " ".join(keeper_words.words(shares[seat]))
            keeper_actions.give_back(story.actor(seat), story.round, typed, now)
    story.to(story.clock.now())


def moved(story: Story) -> str | None:
    """The ground on which the program moved to void the round."""
    request = queries.open_void_request(story.round.id)
    return request.ground if request and request.by_id is None else None


@pytest.mark.each_database
def test_voters_and_workers_hear_that_ballots_cast_since_the_back_up_are_gone(voting, back_up):
    voting.cast("resident01", voting.codes[0])
    restored = back_up(voting)
    voting.to(voting.clock.now() + DAY)
    voting.cast("resident01", voting.codes[1])
    voting.cast("resident02", voting.codes[1])
    with restored() as again:
        assert all("再投一次" in told(again, login) for login in ("resident01", "resident02"))
        assert all("重新登记" in told(again, login) for login in ("worker1", "moderator"))
        assert moved(again) is None


def test_nobody_is_asked_to_vote_again_before_the_vote_began(frozen, back_up):
    with back_up(frozen)() as again:
        assert ("备份" in told(again, "resident02"), "备份" in told(again, "worker1")) == (False, True)


@pytest.mark.parametrize("in_the_back_up", [1, 16])
def test_a_vote_that_was_counted_since_is_not_reopened_but_moved_to_be_voided(
    voting, back_up, in_the_back_up
):
    first = voting.round.closes_at
    voting.cast_many([[voting.codes[0]]] * in_the_back_up)
    restored = back_up(voting)
    voting.cast_many([[voting.codes[1]]] * 20)
    assert voting.close().state == "counted"
    with restored() as again:
        assert (again.round.closes_at, moved(again)) == (first, "key")
        assert "再投一次" not in told(again, "resident02")
        with begin_write() as now:
            result_actions.void_decided(again.actor("moderator"), again.round, True, now)
        assert (again.round.state, again.round.void_ground) == ("void", "key")


def test_nor_is_one_with_keepers_reopened_or_counted_without_its_later_ballots(story, back_up):
    shares = keepers.opened(keepers.frozen(story))
    first = story.round.closes_at
    story.cast_many([[story.codes[0]]] * 16)
    restored = back_up(story)
    story.cast_many([[story.codes[1]]] * 20, first=17)
    story.close()
    counted_by_keepers(story, shares)
    with restored() as again:
        assert (again.round.closes_at, moved(again)) == (first, "key")
        counted_by_keepers(again, shares)
        assert (again.round.state, again.round.ballots) == ("reconciled", None)


@pytest.mark.parametrize("closed", [True, False])
def test_keepers_open_again_what_was_backed_up_with_every_ballot(story, back_up, closed):
    shares = keepers.opened(keepers.frozen(story))
    story.cast_many([[story.codes[0]]] * 16)
    if closed:
        story.close()
    restored = back_up(story)
    story.close()
    counted_by_keepers(story, shares)
    with restored() as again:
        counted_by_keepers(again, shares)
        assert (again.round.state, again.round.ballots, moved(again)) == ("counted", 16, None)


def test_restored_without_its_key_a_vote_is_moved_to_be_voided_before_more_vote_in_vain(voting, back_up):
    restored = back_up(voting)
    keys.destroy(voting.round.code)
    with restored() as again:
        assert (again.round.state, moved(again)) == ("open", "key")
        assert "再投一次" not in told(again, "resident02")


def test_a_keeper_is_told_that_the_key_is_gone_which_the_back_up_has_not_split_yet(story):
    keys.destroy(keepers.frozen(story).round.code)
    with pytest.raises(Refused, match="key_files_gone"):
        keepers.take(story, "moderator")


def test_a_lost_key_is_named_by_doctor_and_puts_the_void_on_the_agenda(voting, sees):
    voting.cast_many([[voting.codes[0]]] * 16)
    keys.destroy(voting.round.code)
    (finding,) = checks.keys()
    assert "is not there" in finding.what
    assert (voting.close().state, moved(voting)) == ("reconciled", "key")
    assert "开票钥匙找不回来" in sees("resident01", f"/rounds/{voting.round.code}")
    assert "只能作废重投" in sees("moderator", "/desk")


def test_a_tick_by_hand_under_a_mistyped_home_moves_to_void_no_round(voting, environment, tmp_path):
    voting.cast_many([[voting.codes[0]]] * 16)
    mistyped = environment | {"MICRO_PROJECTS_HOME": str(tmp_path / "mistyped")}
    after = (voting.round.closes_at + timedelta(minutes=1)).isoformat()
    for arguments, more in ((["tick", "--until", after], {}), (["tick"], {"MICRO_PROJECTS_CLOCK": after})):
        result = CliRunner().invoke(cli, arguments, env=mistyped | more)
        db.session.rollback()
        assert (moved(voting), voting.round.state) == (None, "open")
        assert (result.exit_code, "MICRO_PROJECTS_HOME" in result.output) == (2, True)


def test_a_key_that_comes_back_finds_too_few_voters_still_given_their_days(voting, sees):
    file, first = keys.path(voting.round.code), voting.round.closes_at
    aside = file.rename(file.with_name("aside"))
    assert (voting.close().closes_at, moved(voting)) == (first, "key")
    assert "核对票数" not in sees("resident01", f"/rounds/{voting.round.code}")
    aside.rename(file)
    voting.to(voting.clock.now())
    assert (voting.round.state, voting.round.extended_from) == ("open", first)


@pytest.mark.parametrize("why", ["outage", "too few"])
def test_workers_are_told_to_leave_the_box_shut_when_a_vote_goes_on(voting, why):
    if why == "outage":
        outages.down(voting.clock, voting.clock.now() + DAY)
    assert voting.close().state == "open"
    assert "票箱" in told(voting, "worker1")


@pytest.mark.each_database
def test_the_motion_to_void_is_withdrawn_when_the_key_is_back(voting, sees):
    voting.cast_many([[voting.codes[0]]] * 16)
    file = keys.path(voting.round.code)
    aside = file.rename(file.with_name("aside"))
    assert (voting.close().state, moved(voting)) == ("reconciled", "key")
    aside.rename(file)
    voting.to(voting.clock.now())
    assert (voting.round.state, voting.round.ballots, moved(voting)) == ("counted", 16, None)
    assert "只能作废" not in sees("resident01", f"/rounds/{voting.round.code}")
    assert "请议事会确认" in sees("moderator", "/desk")
    assert "撤回" in told(voting, "moderator")


def test_so_it_is_when_the_keys_are_brought_after_the_restore(voting, back_up):
    restored, file = back_up(voting), keys.path(voting.round.code)
    aside = file.rename(file.with_name("aside"))
    with restored() as again:
        assert moved(again) == "key"
        aside.rename(file)
        again.to(again.clock.now())
        assert (again.round.state, moved(again)) == ("open", None)


@pytest.mark.parametrize("other", [bytes(range(32)), b""], ids=["another round's", "empty"])
def test_a_file_that_is_not_its_key_opens_and_destroys_no_ballot(voting, other):
    voting.cast_many([[voting.codes[0]]] * 16)
    file = keys.path(voting.round.code)
    own = file.read_bytes()
    file.write_bytes(other)
    assert (voting.close().state, voting.round.ballots, moved(voting)) == ("reconciled", None, "key")
    file.write_bytes(own)
    voting.to(voting.clock.now())
    assert (voting.round.state, voting.round.ballots) == ("counted", 16)


def test_a_key_that_keepers_gave_back_and_is_gone_again_is_lost(story):
    shares = keepers.opened(keepers.frozen(story))
    story.cast_many([[story.codes[0]]] * 16)
    story.close()
    for seat in ("affairs", "auditor"):
        with begin_write() as now:
            typed = " ".join(keeper_words.words(shares[seat]))
            keeper_actions.give_back(story.actor(seat), story.round, typed, now)
    with begin_write() as now:
        keeper_actions.restore(CLOCK_ACTOR, story.round, now)
    keys.destroy(story.round.code)
    story.to(story.clock.now())
    assert (story.round.state, moved(story)) == ("reconciled", "key")


def test_a_start_on_an_older_copy_does_not_replace_the_key_of_a_round(story, settings, tmp_path) -> None:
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
