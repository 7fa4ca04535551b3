"""The released API that names hooks by strings, alone and sharing registrations with the typed hooks."""

import pytest

from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.messaging import hookspecs as messaging_hookspecs
from micro_projects.compat.legacy import hook_tables
from micro_projects.compat.legacy.calls import Calls, calls
from micro_projects.cycles import hooks
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.kernel.subject import Subject


def test_hook_is_dispatched_by_kind():
    calls = Calls()
    calls.answer("title", "proposal", lambda subject, *, short: f"P{subject.id}{short}")
    calls.answer("title", "project", lambda subject, *, short: f"X{subject.id}{short}")
    assert calls("title", "proposal", Subject("proposal", 7), short="!") == "P7!"
    assert calls("title", "project", Subject("project", 8), short="?") == "X8?"
    assert calls.knows("title", "project")
    assert not calls.knows("title", "round")


def test_missing_hook_implementation_is_reported():
    with pytest.raises(LookupError, match="nobody answers title for round"):
        Calls()("title", "round")


def test_lookup_error_in_hook_is_not_treated_as_missing_hook():
    calls = Calls()
    calls.answer("title", "round", lambda: {}["missing"])
    with pytest.raises(KeyError, match="missing"):
        calls("title", "round")


def test_reregistering_hook_is_allowed_but_replacing_fails():
    calls = Calls()

    def first():
        return 1

    calls.answer("size", "round", first)
    calls.answer("size", "round", first)
    with pytest.raises(ValueError, match="twice"):
        calls.answer("size", "round", lambda: 2)
    assert calls("size", "round") == 1


def test_event_reaches_each_listener_once_in_registration_order():
    calls = Calls()
    heard = []

    def low(what):
        heard.append(("low", what))
        return 1

    calls.listen("opened", "cycle", low)
    calls.listen("opened", "cycle", lambda what: heard.append(("high", what)))
    calls.listen("opened", "cycle", low)  # the application put together a second time
    assert calls.emit("opened", "cycle", "C1") == [1, None]
    assert heard == [("low", "C1"), ("high", "C1")]
    assert calls.emit("opened", "round", "R1") == []


def test_hook_kinds_are_listed_in_registration_order():
    calls = Calls()
    for kind in ("proposal", "cycle"):
        calls.answer("facts", kind, dict)
    calls.answer("title", "matter", dict)
    assert calls.kinds("facts") == ["proposal", "cycle"]


def test_string_and_typed_hooks_share_registrations(monkeypatch):
    hook = inbox_hookspecs.describe_subjects
    monkeypatch.setattr(hook, "functions", {})
    calls.answer("describe", "old", lambda ids: ("old", ids))
    hook.bind("new", lambda ids: ("new", ids)).register()
    assert hook("old", [1]) == ("old", [1])
    assert calls("describe", "new", [2]) == ("new", [2])
    assert calls.kinds("describe") == hook.kinds() == ["old", "new"]
    with pytest.raises(ValueError, match="describe for new is answered twice"):
        calls.answer("describe", "new", dict)
    with pytest.raises(LookupError, match="nobody answers describe for round"):
        calls("describe", "round", [])


def test_string_and_typed_events_share_listeners_per_kind(monkeypatch):
    event = cycle_hookspecs.check_cycle_unfinished
    monkeypatch.setattr(event, "functions", {})
    event.bind(lambda cycle_id: cycle_id == 1).register()
    calls.listen("cycle_unfinished", "cycle", lambda cycle_id: cycle_id == 2)
    assert event.emit(2) == calls.tell("cycle_unfinished", "cycle", 2) == [False, True]
    assert calls.emit("cycle_unfinished", "round", 2) == []


def test_custom_string_hook_can_exclude_announcement_recipients(monkeypatch):
    hook = messaging_hookspecs.find_excluded_recipients
    monkeypatch.setattr(hook, "functions", {})
    calls.answer("away", "trip", lambda subject_id, entries: entries[:1])
    assert calls("away", "trip", 1, [7, 8]) == hook("trip.away", 1, [7, 8]) == [7]
    assert calls.knows("away", "trip")
    assert calls.kinds("away") == ["trip"]


def test_legacy_hook_tables_list_current_functions():
    assert hook_tables.CYCLES_ANSWERS["describe", "cycle"] is hooks.describe
    assert ("need_not_vote", "round") in hook_tables.VOTING_ANSWERS
    assert ("lot_drawn", "tie") in [(name, kind) for name, kind, _ in hook_tables.VOTING_LISTENS]
