"""A booth that closes before its time, or never opens."""

from __future__ import annotations

import json
from datetime import timedelta

from voting.without_account.test_booths import HOURS, cast, check_in, open_booth, typed

from micro_projects.disclosure.log import queries as log
from micro_projects.voting import week
from micro_projects.voting.booths import actions as booth_actions
from micro_projects.voting.codes.models import BoothShift
from micro_projects.voting.rounds import queries
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.papers import entry_of
from support.voting import Story


def close(story: Story, shift: BoothShift) -> None:
    with begin_write() as now:
        booth_actions.close_shift(story.actor("worker1"), story.round, shift, now)


def test_whoever_is_at_the_tablet_finishes_and_nobody_else_begins(client: Client, voting: Story) -> None:
    shift = open_booth(voting)
    waiting = check_in(voting, shift, "resident02").code
    typed(client, shift, check_in(voting, shift).code)
    close(voting, shift)
    assert cast(client, shift, voting.codes[0])[0] == 200
    assert typed(client, shift, waiting)[0] == 409
    assert queries.turnout(voting.round.id) == {"booth": 1}


def test_a_booth_taken_back_is_said_never_to_open_and_another_is_asked_for(
    client: Client, voting: Story
) -> None:
    worker, starts = voting.actor("worker1"), voting.clock.now() + timedelta(days=2)
    with begin_write() as now:
        shift = booth_actions.open_shift(worker, voting.round, "北门", starts, starts + HOURS, now)
    assert week.ANNOUNCE not in [item.what for item in week.desk(worker, now)]
    close(voting, shift)
    page = client.get("/log/QH/entries").text
    assert ("取消，不再开放" in page, "提前关闭，开到" in page) == (True, False)
    assert week.ANNOUNCE in [item.what for item in week.desk(worker, now)]


def test_the_log_says_of_a_booth_taken_back_that_it_was_open_for_no_time(voting: Story) -> None:
    worker, starts = voting.actor("worker1"), voting.clock.now() + timedelta(days=2)
    with begin_write() as now:
        shift = booth_actions.open_shift(worker, voting.round, "北门", starts, starts + HOURS, now)
    close(voting, shift)
    (entry,) = (
        log_entry for log_entry in log.entries_of(voting.round.ref) if log_entry.kind == "round.booth_closed"
    )
    (facts,) = (json.loads(part.body or b"") for part in log.parts(entry) if part.name == "facts")
    assert facts["starts"] == facts["ends"] == shift.starts_at.isoformat()


def test_a_booth_taken_back_does_not_close_before_it_opens(client: Client, voting: Story, sees) -> None:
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
        assert (answer.status_code, "已取消" in answer.text, "开放时间：" in answer.text) == (
            409,
            True,
            False,
        )
