"""A booth that closes before its time, or never opens."""

from __future__ import annotations

import json
from datetime import timedelta

from voting.booths.test_booths import HOURS, cast, check_in, enter_code, open_booth

from micro_projects.disclosure.log import queries as log_queries
from micro_projects.voting import channel_steps
from micro_projects.voting.booths import actions as booth_actions
from micro_projects.voting.codes.models import BoothShift
from micro_projects.voting.rounds import queries
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.papers import entry_of
from support.task_lists import list_package_tasks
from support.voting import VotingScenario


def close(story: VotingScenario, shift: BoothShift) -> None:
    with begin_write() as now:
        booth_actions.close_shift(story.actor("worker1"), story.round, shift, now)


def test_closing_booth_lets_current_voter_finish_and_refuses_next(
    client: Client, voting: VotingScenario
) -> None:
    shift = open_booth(voting)
    waiting = check_in(voting, shift, "resident02").code
    enter_code(client, shift, check_in(voting, shift).code)
    close(voting, shift)
    assert cast(client, shift, voting.codes[0])[0] == 200
    assert enter_code(client, shift, waiting)[0] == 409
    assert queries.turnout(voting.round.id) == {"booth": 1}


def test_cancelled_booth_is_disclosed_and_announce_task_returns(
    client: Client, voting: VotingScenario
) -> None:
    worker, starts = voting.actor("worker1"), voting.clock.now() + timedelta(days=2)
    with begin_write() as now:
        shift = booth_actions.open_shift(worker, voting.round, "北门", starts, starts + HOURS, now)
    assert channel_steps.ANNOUNCE not in [
        item.what for item in list_package_tasks("voting.week", worker, now)
    ]
    close(voting, shift)
    page = client.get("/log/QH/entries").text
    assert ("取消，不再开放" in page, "提前关闭，开到" in page) == (True, False)
    assert channel_steps.ANNOUNCE in [item.what for item in list_package_tasks("voting.week", worker, now)]


def test_cancelled_booth_is_logged_with_zero_duration(voting: VotingScenario) -> None:
    worker, starts = voting.actor("worker1"), voting.clock.now() + timedelta(days=2)
    with begin_write() as now:
        shift = booth_actions.open_shift(worker, voting.round, "北门", starts, starts + HOURS, now)
    close(voting, shift)
    (entry,) = (
        log_entry
        for log_entry in log_queries.entries_of(voting.round.ref)
        if log_entry.kind == "round.booth_closed"
    )
    (facts,) = (json.loads(part.body or b"") for part in log_queries.parts(entry) if part.name == "facts")
    assert facts["starts"] == facts["ends"] == shift.starts_at.isoformat()


def test_cancelled_booth_pages_show_cancellation_not_closing_time(
    client: Client, voting: VotingScenario, sees
) -> None:
    worker, starts = voting.actor("worker1"), voting.clock.now() + timedelta(days=2)
    with begin_write() as now:
        shift = booth_actions.open_shift(worker, voting.round, "北门", starts, starts + HOURS, now)
    voting.clock.forward(timedelta(minutes=77))
    close(voting, shift)
    here = f"/rounds/{voting.round.code}"
    for address in (here, f"{here}/booths", f"{here}/booths/1", f"/booth/{shift.token}"):
        page = sees("worker1", address)
        assert ("已取消" in page, last_minute(voting.clock.now()) in page) == (True, False), address
    entry = entry_of(voting, "resident01").code
    for stale in ("close", "check-in"):
        answer = client.post(f"{here}/booths/1/{stale}", data={"entry": entry})
        assert (answer.status_code, "已取消" in answer.text, "开放时间为" in answer.text) == (
            409,
            True,
            False,
        )
