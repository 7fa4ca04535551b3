"""A worker's task list shows the work of a vote until it is done."""

from __future__ import annotations

from datetime import timedelta

import pytest

from micro_projects.extensions import db
from micro_projects.voting import channel_steps
from micro_projects.voting.booths import actions as booth_actions
from micro_projects.voting.codes import actions as code_actions
from micro_projects.voting.codes.queries import TO_PRINT, _select_recipients
from micro_projects.voting.codes.rules import MOST_LETTERS
from micro_projects.voting.paper import numbers, run_actions
from micro_projects.voting.results import actions as result_actions
from micro_projects.web.transactions import begin_write
from support import papers, voids
from support.task_lists import list_package_tasks
from support.voting import VotingScenario

pytestmark = pytest.mark.integration


def voting_tasks(story: VotingScenario, login: str) -> set[str]:
    return {item.what for item in list_package_tasks("voting.week", story.actor(login), story.clock.now())}


def test_letter_ballot_and_booth_tasks_are_listed_until_done(voting: VotingScenario) -> None:
    assert not voting_tasks(voting, "moderator")
    waiting = list(db.session.scalars(_select_recipients(voting.round.id).where(TO_PRINT)))
    assert waiting
    assert voting_tasks(voting, "worker1") == {
        channel_steps.LETTERS,
        channel_steps.BALLOTS,
        channel_steps.ANNOUNCE,
    }
    worker, round_, now = voting.actor("worker1"), voting.round, voting.clock.now()
    with begin_write() as at:
        booth_actions.open_shift(worker, round_, "南门", now, now + timedelta(hours=6), at)
        for first in range(0, len(waiting), MOST_LETTERS):
            run = {entry: f"{entry:018d}" for entry in waiting[first : first + MOST_LETTERS]}
            code_actions.issue(worker, round_, run, at)
    assert voting_tasks(voting, "worker1") == {channel_steps.BALLOTS, channel_steps.BOOTH}


def test_moderator_gets_council_task_after_low_turnout(voting: VotingScenario, sees) -> None:
    voting.close()
    assert voting.close().resolve_by == "council"
    assert "决议提案“" in sees("moderator", "/desk")


def test_moderator_gets_void_motion_task_after_district_consents(voting: VotingScenario, sees) -> None:
    voids.void(voting)
    voting.pass_days(1)
    with begin_write() as now:
        asked = result_actions.ask_void(voting.actor("affairs"), voting.round, "key", "找不回来。", now)
    assert "作废动议" not in sees("moderator", "/desk")
    assert "是否同意再次作废" in sees("district", "/desk")
    with begin_write() as now:
        result_actions.consent_void(voting.actor("district"), voting.round, asked, now)
    assert "第2轮居民投票的作废动议" in sees("moderator", "/desk")


def test_print_task_stays_while_ballots_are_only_ordered(voting: VotingScenario) -> None:
    with begin_write() as now:
        run_actions.order(voting.actor("worker1"), voting.round, 10, now)
    assert channel_steps.BALLOTS in voting_tasks(voting, "worker1")


def test_paper_entry_task_appears_once_despite_uncounted_print_runs(voting: VotingScenario, sees) -> None:
    voting.cast_many([voting.codes[:1]] * 20)
    papers.handed_in(voting, ["resident21"], spare=0)
    by = voting.actor("worker1")
    for _ in range(2):
        with begin_write() as now:
            [run] = run_actions.order(by, voting.round, 1, now)
            run_actions.print_run(by, voting.round, run, numbers.draw_serials(1, ()), now)
    papers.to_entering(voting)
    assert sees("worker1", "/desk").count("录入纸质选票 ") == 1
