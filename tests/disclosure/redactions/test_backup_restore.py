"""Redactions are reapplied after restoring an older backup."""

from __future__ import annotations

import json
from datetime import timedelta

import pytest
from disclosure.redactions.test_redaction import LAW, Story
from sqlalchemy import select

from micro_projects.community.audit_trail.integrity import transitions
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.redactions import actions, external_record, queries
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def story(inside, founded, clock) -> Story:
    return Story(inside, founded, clock)


def withheld_since(story: Story, number: int) -> str:
    """The list knows a redaction that the database does not; it is carried out as `restore` does."""
    code, home = f"QH-{story.index}-R{number}", story.app.extensions["settings"].common
    line = {
        "code": code,
        "state": "hidden",
        "log": "QH",
        "index": story.index,
        "parts": ["person-1"],
        "ground": "personal",
        "reference": LAW,
        "office": "officer",
        "confirmed_office": "district",
        "requested_by": story.by("officer").id,
        "confirmed_by": story.by("district").id,
        **dict.fromkeys(
            ("requested_at", "confirmed_at", "appeal_until", "due_at"), story.clock.now().isoformat()
        ),
    }
    with (home / external_record.FILE).open("a") as file:
        file.write(json.dumps(line) + "\n")
    assert external_record.reapply_all(home) == 1
    db.session.rollback()
    assert queries.content(story.log_id, story.index)["person-1"].body is None
    return code


def test_doctor_accepts_reapplied_redactions(story):
    withheld_since(story, 1)
    assert list(transitions()) == []


@pytest.mark.each_database
def test_reapplied_redaction_supersedes_pending_request_in_backup(story):
    first = story.ask("person-1", "text")
    second = withheld_since(story, 2)
    assert (story.row(first).state, story.row(second).state) == ("declined", "hidden")
    assert list(transitions()) == []


def test_request_after_restore_gets_unused_redaction_number(story):
    withheld_since(story, 2)
    assert story.ask("text") == f"QH-{story.index}-R3"


def test_redaction_is_reapplied_to_part_already_redacted_in_backup(story):
    first = story.ask()
    story.confirm(first)
    second = withheld_since(story, 2)
    story.clock.move_to(story.row(first).appeal_until)
    story.tick()
    assert {story.row(code).state for code in (first, second)} == {"destroyed"}
    assert story.findings() == []


def grown_since(story: Story, *without: str) -> Story:
    """The list names an entry that the back-up did not hold; another has got its number."""
    home = story.app.extensions["settings"].common
    story.confirm(story.ask())
    story.tick()
    (line,) = external_record.lines(home)
    story.clock.forward(timedelta(hours=1))
    other = Story(story.app, story.founded, story.clock)
    lost = line | {"code": f"QH-{other.index}-R1", "index": other.index}
    with (home / external_record.FILE).open("a") as file:
        file.write(json.dumps({name: lost[name] for name in lost.keys() - set(without)}) + "\n")
    return other


@pytest.mark.each_database
@pytest.mark.parametrize("without", [(), ("issued_at",)], ids=["listed now", "listed by an older release"])
def test_new_entry_reusing_lost_entrys_index_is_not_redacted(story, without):
    other = grown_since(story, *without)
    story.tick()
    assert queries.content(other.log_id, other.index)["person-1"].body is not None
    assert external_record.reapply_all(story.app.extensions["settings"].common) == 0


def test_redaction_reusing_lost_code_is_added_to_redaction_list(story):
    other = grown_since(story)
    code = other.ask("text")
    other.confirm(code)
    story.tick()
    line = external_record.lines(story.app.extensions["settings"].common)[-1]
    assert (line["code"], line["parts"]) == (code, ["text"])


def upheld_since(story: Story) -> str:
    """The database has a redaction in force; the list knows that an appeal against it was upheld."""
    home = story.app.extensions["settings"].common
    story.confirm(code := story.ask("person-1", "text"))
    story.tick()
    (line,) = external_record.lines(home)
    story.clock.forward(timedelta(hours=1))
    with (home / external_record.FILE).open("a") as file:
        file.write(
            json.dumps(line | {"state": "restored", "state_since": story.clock.now().isoformat()}) + "\n"
        )
    story.clock.forward(timedelta(hours=1))
    return code


@pytest.mark.each_database
@pytest.mark.parametrize("by_restore", [True, False], ids=["by restore", "by a late tick"])
def test_part_restored_on_appeal_since_backup_becomes_public_again(story, by_restore):
    code = upheld_since(story)
    if by_restore:
        assert external_record.reapply_all(story.app.extensions["settings"].common) == 1
    story.clock.move_to(story.row(code).appeal_until + timedelta(days=1))
    story.tick()
    assert story.row(code).state == "restored"
    assert queries.content(story.log_id, story.index)["person-1"].body == "张三".encode()
    kinds = db.session.scalars(select(LogEntry.kind).where(LogEntry.kind.startswith("redaction")))
    assert sorted(kinds) == ["redaction", "redaction.appeal_decided"]
    assert [*story.findings(), *transitions()] == []


def test_an_appeal_that_is_open_in_the_backup_is_decided_anew_by_an_officer(story):
    code, home = upheld_since(story), story.app.extensions["settings"].common
    with begin_write() as now:
        actions.appeal(story.by("resident01"), queries.case(code).redaction, "应当公开。", now)
    assert external_record.reapply_all(home) == 0
    with begin_write() as now:
        actions.decide_appeal(story.by("officer2"), queries.case(code).redaction, False, now)
    story.tick()
    assert story.row(code).state == "hidden"
