"""Typed hooks and events: dispatch, order, and the mistakes that registration refuses."""

import pytest

from micro_projects.kernel.hooks import Event, Hook, KindEvent, KindHook


def get_title(subject_id: int, /) -> str:
    """Return a subject's title."""


def test_a_hook_calls_its_only_implementation():
    hook = Hook(get_title)
    assert not hook.is_implemented()
    with pytest.raises(LookupError, match="nothing implements get_title"):
        hook(7)
    hook.bind(str).register()
    hook.bind(str).register()  # a second application in the same process
    with pytest.raises(ValueError, match="get_title is implemented twice"):
        hook.bind(hex).register()
    assert (hook.is_implemented(), hook(7)) == (True, "7")


def test_a_kind_hook_dispatches_on_the_kind():
    hook = KindHook(get_title)
    hook.bind("proposal", str).register()
    hook.bind("cycle", hex).register()
    assert (hook("proposal", 7), hook("cycle", 7)) == ("7", "0x7")
    assert hook.kinds() == ["proposal", "cycle"]
    assert not hook.is_implemented("round")
    with pytest.raises(LookupError, match="nothing implements get_title for round"):
        hook("round", 7)


def test_an_error_in_an_implementation_is_not_reported_as_a_missing_one():
    hook = Hook(get_title)
    hook.bind(lambda subject_id: {}["missing"]).register()
    with pytest.raises(KeyError, match="missing"):
        hook(7)


def test_an_event_calls_each_listener_once_in_order():
    event = Event(get_title)
    assert event.emit(7) == []
    for listener in (str, hex, str):
        event.bind(listener).register()
    assert event.emit(7) == ["7", "0x7"]


def test_a_kind_event_reaches_only_the_listeners_of_its_kind():
    event = KindEvent(get_title)
    event.bind("cycle", str).register()
    assert (event.emit("cycle", 7), event.emit("round", 7)) == (["7"], [])
