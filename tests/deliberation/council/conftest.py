"""The demo community's council, with one subject awaiting a motion."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from builders.council import Council, FakeAgendaSource
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.kernel.subject import Subject
from micro_projects.web.transactions import begin_write
from support.state_cache import cached_state

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock


@pytest.fixture
def council(inside: Flask, clock: ManualClock, founded: Founded) -> Council:
    """The council of the demo community."""
    return Council(inside, clock, founded)


@pytest.fixture
def waiting(council: Council, monkeypatch: pytest.MonkeyPatch) -> FakeAgendaSource:
    """A proposal that waits to be advanced."""
    subject = Subject("proposal", _subject(council.founded))
    return FakeAgendaSource(subject).answer("proposal.advance", monkeypatch)


@cached_state
def _subject(founded: Founded) -> int:
    place = founded.place()
    with begin_write():
        return audit_trail.new_subject("proposal", "X-1", place.id, place.path).id
