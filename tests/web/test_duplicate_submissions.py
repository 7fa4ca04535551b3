"""Repeated submissions take effect once; a new page or different content counts as a new submission."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING

import pytest
import sqlalchemy as sa

from builders.proposals import TEXT, Story
from micro_projects.community.people import rules as people_rules
from micro_projects.community.people.actions import record_attempts
from micro_projects.community.people.models import SignInAttempt
from micro_projects.demo.visitor import Page
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refusal, Refused
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.idempotency import FORGOTTEN, KEPT, PAGE, SAME, DuplicateSubmission
from micro_projects.web.models import SentForm
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock
    from support.client import Client

pytestmark = pytest.mark.founded
NEW = "/c/FT-LH/2026/proposals/new"


def filled(client: Client) -> dict[str, object]:
    """The form as it is drawn, filled in."""
    page = Page(NEW, 200, client.get(NEW).text)
    return {**page.form(names=frozenset({"title"})).values, "title": TEXT.title, "problem": TEXT.problem}


def drafts() -> int:
    db.session.rollback()
    return db.session.scalar(sa.select(sa.func.count()).select_from(Proposal)) or 0


def test_form_submitted_twice_creates_one_record(
    inside: Flask, clock: ManualClock, founded: Founded, client: Client
) -> None:
    Story(inside, clock, founded).begin()
    client.post("/sign-in", data={"login": "resident01", "password": PASSWORD})
    form = filled(client)
    first = client.post(NEW, data=form)
    assert first.status_code == 303
    again = client.post(NEW, data=form)  # back, and pressed once more
    assert (again.status_code, again.location, drafts()) == (303, first.location, 1)
    with client.session_transaction(base_url=inside.extensions["settings"].base_url) as session:
        del session["led"]  # pressed twice: the browser never read the first answer
    unread = client.post(NEW, data=form)
    assert (unread.status_code, drafts()) == (409, 1)
    assert unread.refusal == "done_before"
    assert client.post(NEW, data=filled(client)).status_code == 409  # back, drawn anew, and pressed
    assert client.post(NEW, data={**form, "title": "另一件事"}).location != first.location
    clock.forward(SAME)
    assert client.post(NEW, data=filled(client)).location != first.location
    assert drafts() == 3


@pytest.mark.each_database
def test_only_successful_submissions_are_remembered_and_they_expire(
    inside: Flask, clock: ManualClock
) -> None:
    def press() -> None:
        with (
            inside.test_request_context("/", method="POST", data={"once": "a", "text": "好"}),
            begin_write(once=PAGE),
        ):
            if refusing:
                raise Refused(Refusal("no", "", "", 409))

    refusing = True
    for _ in range(2):
        with pytest.raises(Refused):
            press()
    refusing = False
    press()
    with pytest.raises(DuplicateSubmission):
        press()
    clock.forward(KEPT + timedelta(hours=1))
    with inside.test_request_context("/", method="POST", data={"once": "b"}), begin_write(once=PAGE):
        pass
    assert db.session.scalar(sa.select(sa.func.count()).select_from(SentForm)) == 1


@pytest.mark.each_database
def test_expired_submissions_and_sign_in_attempts_are_pruned_in_batches(
    inside: Flask, clock: ManualClock
) -> None:
    def left() -> list[int | None]:
        return [
            db.session.scalar(sa.select(sa.func.count()).select_from(model))
            for model in (SentForm, SignInAttempt)
        ]

    with begin_write() as now:
        db.session.execute(
            sa.insert(SentForm), [{"digest": b"%d" % n, "at": now} for n in range(FORGOTTEN + 7)]
        )
        db.session.execute(sa.insert(SignInAttempt), [{"key": b"", "at": now}] * (people_rules.FORGOTTEN + 7))
    clock.forward(KEPT + timedelta(hours=1))
    for page, expected in (("a", [8, 8]), ("b", [2, 2])):
        with (
            inside.test_request_context("/", method="POST", data={"once": page}),
            begin_write(once=PAGE) as now,
        ):
            record_attempts([b"new"], now)
        assert left() == expected
