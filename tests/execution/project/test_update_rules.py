"""Which updates still head a project's page."""

from datetime import UTC, date, datetime

import pytest

from micro_projects.execution.project.updates.rules import History, Marker, Update


def may(day):
    return date(2027, 5, day)


def post(day, status="", code="V", **values):
    return Update(may(day), datetime(2027, 6, 1, tzinfo=UTC), status, f"{status}{day}", code=code, **values)


PAUSED = post(10, "paused")
SIGNED = Marker(may(1), "contract")


@pytest.mark.parametrize(
    ("events", "state", "status", "sentences"),
    [
        ([post(20, "resumed"), PAUSED], "contracted", "resumed", ["resumed20"]),  # typed in any order
        ([PAUSED, post(12), post(13)], "contracted", "paused", ["paused10", "13"]),
        ([PAUSED, Marker(may(15), "part")], "executing", "", []),
        ([PAUSED, Marker(may(10), "part")], "executing", "paused", ["paused10"]),
        ([PAUSED, Marker(may(15), "acceptance")], "rectifying", "", []),
        ([PAUSED], "accepted", "", []),
        ([PAUSED, post(12)], "terminated", "", []),
        ([SIGNED, PAUSED, Marker(may(12), "contract")], "contracted", "paused", ["paused10"]),
        ([SIGNED, PAUSED, Marker(may(12), "ending")], "contracted", "paused", ["paused10"]),
        ([SIGNED, PAUSED, Marker(may(12), "ending"), Marker(may(20), "contract")], "contracted", "", []),
        ([SIGNED, post(5, "started"), Marker(may(12), "ending")], "contracted", "", []),
        ([post(15, "finished"), Marker(may(15), "acceptance")], "rectifying", "", ["finished15"]),
        ([PAUSED, post(20, "resumed", is_void=True)], "contracted", "", []),
        ([PAUSED, post(20, is_void=True)], "contracted", "paused", ["paused10"]),
        (
            [post(10, "paused", code=""), post(20, "resumed")],
            "suspended",
            "paused",
            ["paused10", "resumed20"],
        ),
    ],
)
def test_later_records_overtake_an_update(events, state, status, sentences):
    history = History(*([event for event in events if isinstance(event, kind)] for kind in (Update, Marker)))
    situation = history.find_situation(state)
    assert (situation.status, [update.text for update in situation.sentences]) == (status, sentences)


def test_pause_keeps_its_first_day_and_drops_an_earlier_estimate():
    updates = [post(5, "started", finishes_on=may(30)), PAUSED, post(14, "paused", resumes_on=may(25))]
    situation = History(updates, []).find_situation()
    assert (situation.onset.day, situation.explanation.resumes_on) == (may(10), may(25))
    assert situation.finishes_on is None
    assert History(updates, []).find_situation(until=may(9)).finishes_on == may(30)
