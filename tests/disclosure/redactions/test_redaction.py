"""Redaction: two offices, immediate effect, appeal and destruction, with the rest still verifiable."""

from __future__ import annotations

import hashlib
import json
import os
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from builders import holidays, outages
from builders.objections import Objecting
from builders.visitors import Visits
from micro_projects.app import create_app
from micro_projects.community.inbox.models import Notification
from micro_projects.cycles import actions as cycle_actions
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure import integrity
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log import writer
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.printouts import pdf_generation
from micro_projects.disclosure.redactions import actions, external_record, queries
from micro_projects.disclosure.redactions import overdue as redaction_overdue
from micro_projects.disclosure.redactions.jobs import over_but_appealed
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.disclosure.signing import signer as signing_signer
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.ops import backup
from micro_projects.server import supervisor
from micro_projects.web.formatting import last_minute
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.ballot import stamp_newest_migration
from support.disclosure_check import faults

pytestmark = [pytest.mark.founded, pytest.mark.integration]
LAW = "《中华人民共和国个人信息保护法》第四十七条"


class Story:
    """One disclosure that names 张三, and what is done about it."""

    def __init__(self, app, founded, clock) -> None:
        self.app, self.founded, self.clock = app, founded, clock
        place = founded.place()
        with begin_write() as now:
            entry = writer.disclose(
                "deliberation.agenda_opinion",
                build_message("经办人%(who)s收到一封信。", who="张三"),
                place_id=place.id,
                path=place.path,
                at=now,
                facts={"cycle": "FT-LH-2026", "silent": False, "text": mark_person_name("张三")},
            )
            self.index, self.log_id = entry.index, entry.log_id
        self.entry, self.log = queries.entry("QH", self.index)

    def by(self, login: str):
        return self.founded.actor(login, self.clock.now())

    def ask(self, *names: str, login: str = "officer", ground: str = "personal", reference: str = LAW) -> str:
        with begin_write() as now:
            return actions.request(
                self.by(login), self.entry, self.log, names or ("person-1",), ground, reference, now
            ).code

    def confirm(self, code: str, login: str = "district") -> None:
        with begin_write() as now:
            row = queries.case(code).redaction
            actions.confirm(self.by(login), row, self.log, now)

    def row(self, code: str) -> Redaction:
        db.session.rollback()
        return queries.case(code).redaction

    def tick(self) -> None:
        from micro_projects.server.scheduler import tick

        tick(self.app)
        db.session.rollback()

    def findings(self) -> list[str]:
        signing_signer.sign_due(self.app)
        db.session.rollback()
        return [f.what for check in integrity.CHECKS for f in check()]


@pytest.fixture
def story(inside, founded, clock) -> Story:
    return Story(inside, founded, clock)


def _form(client, index: int) -> dict:
    return json.loads(client.get(f"/disclosures/QH/{index}.json").data)


@pytest.mark.fast
def test_redacted_part_is_hidden_and_rest_still_verifies(story, client):
    before = _form(client, story.index)
    story.confirm(story.ask("person-1", "text"))
    after = _form(client, story.index)
    assert after["entry"] == before["entry"]
    assert after["manifest"] == before["manifest"]
    assert after["parts"] == before["parts"] | {"person-1": None, "text": None}
    hashes = {line["name"]: line["hash"] for line in json.loads(after["manifest"])["parts"]}
    facts = after["parts"]["facts"]
    body = bytes.fromhex(facts["salt"]) + facts["text"].encode()
    assert hashlib.sha256(body).hexdigest() == hashes["facts"]
    for address in (f"/disclosures/QH/{story.index}", "/disclosures/QH/batch/0.jsonl", "/log/QH/entries"):
        assert "张三" not in client.get(address).text
    page = client.get(f"/disclosures/QH/{story.index}").text
    assert "已依法遮盖" in page
    assert LAW in page
    assert story.findings() == []


def test_redaction_entry_records_parts_ground_and_offices(story, client):
    story.confirm(story.ask())
    form = _form(client, story.index + 1)
    assert json.loads(form["entry"])["kind"] == "redaction"
    facts = json.loads(form["parts"]["facts"]["text"])
    recorded = {name: facts[name] for name in ("log", "index", "parts", "ground", "reference", "offices")}
    assert recorded == {
        "log": "QH",
        "index": story.index,
        "parts": ["person-1"],
        "ground": "personal",
        "reference": LAW,
        "offices": ["officer", "district"],
    }


def test_etag_changes_only_on_redaction(story, client):
    tags = {a: client.get(a).headers["ETag"] for a in _addresses(story)}
    code = story.ask()
    assert {a: client.get(a).headers["ETag"] for a in _addresses(story)} == tags
    story.confirm(code)
    assert not set(tags.values()) & {client.get(a).headers["ETag"] for a in _addresses(story)}


def _addresses(story) -> list[str]:
    return [f"/disclosures/QH/{story.index}.json", "/disclosures/QH/batch/0.jsonl"]


@pytest.mark.fast
def test_redaction_requires_two_offices(story):
    code = story.ask()
    for login in ("officer", "officer2"):
        with pytest.raises(Refused) as refused:
            story.confirm(code, login)
        assert refused.value.refusal.code == "other_office"
    assert story.row(code).state == "requested"


def test_other_roles_cannot_request_redaction(story):
    for login in ("worker1", "moderator", "admin", "auditor", "resident01"):
        with pytest.raises(Refused) as refused:
            story.ask(login=login)
        assert refused.value.refusal.code == "not_allowed"


def test_restore_reapplies_redactions_before_serving(story, clock, tmp_path, databases, database_url):
    """A back-up made before the part was withheld: `restore` itself takes it out again, without a tick."""
    stamp_newest_migration(database_url)
    signing_signer.sign_due(story.app)
    backup.back_up(story.app, tmp_path / "copy")
    code = story.ask()
    story.confirm(code)
    story.tick()  # listed in HOME
    db.session.remove()
    settings = replace(story.app.extensions["settings"], database_url=databases.bare("sqlite"))
    elsewhere = create_app(settings, clock)
    with elsewhere.app_context():
        backup.restore(elsewhere, tmp_path / "copy")
        form = elsewhere.test_client().get(f"/disclosures/QH/{story.index}.json").json
        assert form["parts"]["person-1"] is None
        assert form["parts"]["text"] is not None
        row = queries.case(code).redaction
        assert (row.state, row.again_at) == ("hidden", clock.now())
        assert external_record.reapply_all(settings.home) == 0
        db.session.remove()
        db.engine.dispose()


def test_startup_reapplies_redactions_before_workers_start(story, tmp_path, monkeypatch):
    """The database file was put back by hand."""
    code = f"QH-{story.index}-R1"
    now = story.clock.now()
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
        "requested_by": None,
        "confirmed_by": None,
        "requested_at": now.isoformat(),
        "confirmed_at": now.isoformat(),
        "appeal_until": (now + timedelta(days=14)).isoformat(),
        "due_at": (now + timedelta(days=14)).isoformat(),
    }
    home = story.app.extensions["settings"].home
    (home / external_record.FILE).write_text(json.dumps(line) + "\n")

    def first_worker() -> int:
        with story.app.app_context():
            assert queries.content(story.log_id, story.index)["person-1"].body is None
            assert queries.case(code).redaction.state == "hidden"
        raise _Forked

    monkeypatch.setattr(os, "fork", first_worker)
    with pytest.raises(_Forked):
        supervisor.serve(story.app)


class _Forked(Exception):  # noqa: N818 - how far it came
    pass


def test_printouts_are_withheld_and_restored_with_redacted_part(story, client):
    """Given out no more while a part is sealed; there again after an upheld appeal; destroyed with the part."""
    place = story.founded.place()
    with begin_write() as now:
        cycle = cycle_actions.plan(story.by("moderator"), place, 2026, Ruleset(), dates(now), now)
        cycle_actions.apply_council_decision(cycle.id, True, story.by("moderator"), now)
    with begin_write() as now:
        cycle_actions.open_cycle(story.by("officer"), cycle, now)
    signing_signer.sign_due(story.app)
    pdf_generation.make_due(story.app)
    db.session.rollback()
    notice = log_queries.notice("FT-LH-2026-C1")
    story.entry, story.log = queries.entry("QH", notice.log_index)
    address = f"/notices/{notice.code}.pdf"
    before = client.get(address)
    assert before.status_code == 200
    code = story.ask("facts")
    story.confirm(code)
    assert client.get(address).status_code == 410
    assert address not in client.get(f"/notices/{notice.code}").text
    with begin_write() as now:
        actions.appeal(story.by("resident01"), story.row(code), "规则应当公开。", now)
    with begin_write() as now:
        actions.decide_appeal(story.by("officer2"), queries.case(code).redaction, True, now)
    assert client.get(address).data == before.data
    code = story.ask("facts")
    story.confirm(code)
    story.clock.move_to(story.row(code).appeal_until + timedelta(minutes=1))
    story.tick()
    assert story.row(code).state == "destroyed"
    rows = db.session.execute(text("SELECT pdf, sha256 FROM notice_sheet ORDER BY id")).all()
    assert [(row[0], len(row[1])) for row in rows if row[0] is None] == [(None, 32)] * 3


def dates(now) -> dict:
    start = now + timedelta(days=20)
    return {
        "proposing": (start, start + timedelta(days=20)),
        "deliberating": (start + timedelta(days=40), None),
        "voting": (start + timedelta(days=60), None),
        "executing": (start + timedelta(days=80), None),
    }


def test_redaction_requires_listed_ground(story):
    for ground, reference, names, code in (
        ("embarrassing", LAW, ("person-1",), "no_ground"),
        ("statute", " ", ("person-1",), "no_reference"),
        ("personal", LAW, ("nothing",), "part_not_there"),
    ):
        with pytest.raises(Refused) as refused:
            story.ask(*names, ground=ground, reference=reference)
        assert refused.value.refusal.code == code


def test_redaction_record_cannot_be_redacted(story):
    """Else two offices could leave a gap that nothing explains: no check of anybody's would pass any more."""
    story.confirm(story.ask())
    story.entry, story.log = queries.entry("QH", story.index + 1)
    assert story.entry.kind == "redaction"
    with pytest.raises(Refused) as refused:
        story.ask("facts")
    assert refused.value.refusal.code == "not_to_be_withheld"


def test_upheld_appeal_restores_redacted_part(story, client):
    before = _form(client, story.index)
    code = story.ask("person-1", "text")
    story.confirm(code)
    with begin_write() as now:
        actions.appeal(story.by("resident01"), story.row(code), "他是经办人，应当公开。", now)
    for login in ("officer", "district"):
        with pytest.raises(Refused) as refused, begin_write() as now:
            actions.decide_appeal(story.by(login), story.row(code), True, now)
        assert refused.value.refusal.code == "redaction_took_part"
    with begin_write() as now:
        actions.decide_appeal(story.by("officer2"), queries.case(code).redaction, True, now)
    assert _form(client, story.index) == before
    assert "经办人张三收到一封信" in client.get(f"/disclosures/QH/{story.index}").text
    assert story.findings() == []


def test_part_redacted_again_after_restoration_is_destroyed(story):
    first = story.ask("person-1", "text")
    story.confirm(first)
    with begin_write() as now:
        actions.appeal(story.by("resident01"), story.row(first), "应当公开。", now)
        actions.decide_appeal(story.by("officer2"), queries.case(first).redaction, True, now)
    second = story.ask("person-1", "text", ground="court")
    story.confirm(second)
    story.clock.move_to(story.row(second).appeal_until)
    story.tick()
    sealed = [part for code in (first, second) for part in queries.parts(story.row(code).id)]
    assert [(part.salt, part.body, part.sentence_facts) for part in sealed] == [(None, None, "")] * 4
    assert story.findings() == []


def test_appellant_cannot_decide_own_redaction_appeal(story):
    code = story.ask()
    story.confirm(code)
    with begin_write() as now:
        actions.appeal(story.by("officer2"), story.row(code), "应当公开。", now)
    for step in (lambda by, row, at: actions.decide_appeal(by, row, True, at), actions.reveal):
        with pytest.raises(Refused) as refused, begin_write() as now:
            step(story.by("officer2"), story.row(code), now)
        assert refused.value.refusal.code == "redaction_took_part"
    assert story.row(code).state == "hidden"


def test_redacted_part_is_destroyed_after_appeal_deadline(story, client):
    code = story.ask()
    story.confirm(code)
    story.clock.move_to(story.row(code).appeal_until - timedelta(minutes=1))
    story.tick()
    assert story.row(code).state == "hidden"
    story.clock.forward(timedelta(minutes=2))
    story.tick()
    row = story.row(code)
    assert row.state == "destroyed"
    assert [(part.salt, part.body) for part in queries.parts(row.id)] == [(None, None)]
    with pytest.raises(Refused) as refused, begin_write() as now:
        actions.appeal(story.by("resident01"), queries.case(code).redaction, "为什么", now)
    assert refused.value.refusal.code == "appeal_over"
    assert story.findings() == []


def test_destroyed_part_leaves_no_bytes_in_database_file(story):
    """Neither the part nor its sentence, once the clock has destroyed them and what was written is in its place."""
    rare, place = "莫须有先生住在第九百七十三号", story.founded.place()
    with begin_write() as now:
        entry = writer.disclose(
            "deliberation.agenda_opinion",
            build_message("来信说：%(said)s。", said=rare),
            place_id=place.id,
            path=place.path,
            at=now,
            facts={"cycle": "FT-LH-2026", "silent": False, "text": mark_person_name(rare)},
        )
    story.entry, story.log = queries.entry("QH", entry.index)
    assert _in_file(story, rare)
    code = story.ask("person-1", "text")
    story.confirm(code)
    story.clock.move_to(story.row(code).appeal_until + timedelta(minutes=1))
    story.tick()
    assert story.row(code).state == "destroyed"
    assert not _in_file(story, rare)


def _in_file(story, phrase: str) -> bool:
    db.session.rollback()
    with db.engine.connect() as connection:
        assert connection.exec_driver_sql("PRAGMA secure_delete").scalar() == 1
        connection.rollback()
        raw = connection.connection.driver_connection
        raw.execute("PRAGMA wal_checkpoint(TRUNCATE)")
    files = Path(db.engine.url.database).parent.glob(Path(db.engine.url.database).name + "*")
    return any(phrase.encode() in file.read_bytes() for file in files)


def test_open_appeal_prevents_destruction(story):
    code = story.ask()
    story.confirm(code)
    with begin_write() as now:
        actions.appeal(story.by("resident01"), queries.case(code).redaction, "应当公开。", now)
    story.clock.move_to(story.row(code).appeal_until + timedelta(days=40))
    story.tick()
    assert story.row(code).state == "hidden"
    with begin_write() as now:
        actions.decide_appeal(story.by("officer2"), queries.case(code).redaction, False, now)
    story.tick()
    assert story.row(code).state == "destroyed"


def test_overdue_redaction_appeal_is_disclosed(story, client):
    code = story.ask()
    story.confirm(code)
    with begin_write() as now:
        actions.appeal(story.by("resident01"), queries.case(code).redaction, "应当公开。", now)
    due = redaction_overdue.due_of(queries.appeals(story.row(code).id)[0])
    assert "前裁决" in client.get(f"/redactions/{code}").text
    story.clock.move_to(due - timedelta(seconds=1))
    story.tick()
    assert "现已逾期" not in client.get(f"/redactions/{code}").text
    story.clock.move_to(due)
    story.tick()
    story.tick()
    entries = db.session.scalars(select(LogEntry).where(LogEntry.kind == "redaction.appeal_overdue")).all()
    (facts,) = [json.loads(queries.content(e.log_id, e.index)["facts"].body) for e in entries]
    assert not faults("redaction.appeal_overdue", facts)
    assert (facts["redaction"], facts["offices"]) == (code, ["officer", "district"])
    notified = set(
        db.session.scalars(
            select(Notification.person_id).where(Notification.msgid == redaction_overdue.DECIDE)
        )
    )
    assert story.by("officer2").id in notified
    assert not notified & {story.by("officer").id, story.by("district").id, story.by("resident01").id}
    assert "现已逾期" in client.get(f"/redactions/{code}").text
    assert story.row(code).state == "hidden"


def test_outage_extends_appeal_deadline(story):
    code = story.ask()
    story.confirm(code)
    first = story.row(code).appeal_until
    outages.simulate_outage(story.clock, first + timedelta(days=2))
    story.tick()
    row = story.row(code)
    assert row.state == "hidden"
    assert row.appeal_until > story.clock.now() + timedelta(days=10)
    story.clock.move_to(row.appeal_until)
    story.tick()
    assert story.row(code).state == "destroyed"
    assert story.findings() == []


def test_outage_extends_appeal_deadline_while_another_appeal_is_open(story):
    code = story.ask()
    story.confirm(code)
    first = story.row(code).appeal_until

    def appeals(who: str) -> None:
        with begin_write() as now:
            actions.appeal(story.by(who), queries.case(code).redaction, "应当公开。", now)

    story.clock.move_to(first - timedelta(hours=1))
    appeals("resident01")
    outages.simulate_outage(story.clock, first + timedelta(hours=1), served=False)
    story.tick()
    visits, at = Visits(story.app, story.clock), f"/redactions/{code}"
    assert "期限将顺延" in visits.sees("resident02", at)
    assert last_minute(first) not in visits.sees("resident02", at)
    assert "不是隐私" in visits.presses("resident02", at, "/appeal", 409, text="不是隐私").text
    with pytest.raises(Refused, match="days_owed"):
        appeals("resident02")
    outages.record_heartbeat(served=True)
    story.tick()
    appeals("resident02")
    story.clock.move_to(story.row(code).appeal_until)
    story.tick()
    with pytest.raises(Refused, match="appeal_over"):
        appeals("resident03")
    assert "登录后申诉" not in visits.sees("", at)
    assert (story.row(code).state, list(over_but_appealed(story.clock.now()))) == ("hidden", [])


def test_added_holidays_extend_appeal_deadline(story):
    code = story.ask()
    story.confirm(code)
    first = story.row(code).appeal_until
    holidays.last_day_off(first)
    story.clock.move_to(first)
    story.tick()
    assert story.row(code).state == "hidden"
    story.clock.move_to(story.row(code).appeal_until)
    story.tick()
    assert story.row(code).state == "destroyed"


def test_administrator_is_asked_for_new_officer_when_all_are_involved(story):
    code, visits = story.ask(), Objecting(story)
    story.confirm(code)
    with begin_write() as now:
        actions.appeal(story.by("officer2"), queries.case(code).redaction, "应当公开。", now)
    assert "请管理员另行登记一位" in visits.sees("admin", "/letters")
    sent = db.select(Notification.id).filter_by(
        person_id=story.by("admin").id, msgid=redaction_overdue.ANOTHER
    )
    assert len(db.session.scalars(sent).all()) == 1
    story.clock.move_to(redaction_overdue.due_of(queries.appeals(story.row(code).id)[0]))
    story.tick()
    assert "街道、区里的专员都要回避" in visits.sees("", "/log/QH/entries")
    assert len(db.session.scalars(sent).all()) == 2
    assert "请尽快裁决" not in visits.sees("officer2", "/letters")


def test_truncated_line_in_redaction_list_is_ignored(story):
    home = story.app.extensions["settings"].home
    (home / external_record.FILE).write_bytes('{"reference": "个人信息'.encode()[:-1])
    assert external_record.reapply_all(home) == 0
    code = story.ask()
    story.confirm(code)
    story.tick()
    assert [line["code"] for line in external_record.lines(home)] == [code]


def test_old_backup_does_not_restore_redacted_part(story, tmp_path, client):
    """The part is there again, the redaction unknown, as after restoring; the list of HOME carries it out again."""
    code = story.ask()
    story.confirm(code)
    story.tick()
    home = story.app.extensions["settings"].home
    (line,) = external_record.lines(home)
    assert (line["code"], line["state"], line["parts"]) == (code, "hidden", ["person-1"])
    assert "张三" not in (home / external_record.FILE).read_text()
    other = Story(story.app, story.founded, story.clock)  # stands for the entry in the older database
    record = line | {"code": f"QH-{other.index}-R1", "index": other.index, "requested_by": 987654}
    with (home / external_record.FILE).open("a") as file:
        file.write(json.dumps(record) + "\n")
    assert "张三" in client.get(f"/disclosures/QH/{other.index}").text
    story.tick()
    assert _form(client, other.index)["parts"]["person-1"] is None
    assert story.row(record["code"]).requested_by is None
    story.clock.move_to(story.row(code).appeal_until + timedelta(days=1))
    story.tick()
    assert {story.row(c).state for c in (code, record["code"])} == {"destroyed"}
    assert story.findings() == []


REFUSED = (
    "UPDATE content_part SET body = 'x' WHERE name = 'text'",
    "UPDATE content_part SET salt = NULL WHERE name = 'text'",
    "UPDATE content_part SET body = 'x', salt = 'y' WHERE body IS NULL",
    "UPDATE log_entry SET sentence_facts = '{}' WHERE sentence_facts <> ''",
    "UPDATE log_entry SET kind = 'x'",
    "UPDATE redaction SET ground = 'court'",
    "UPDATE redaction SET state = 'requested'",
    "DELETE FROM redaction",
    "UPDATE redaction_part SET body = 'x' WHERE body IS NOT NULL",
)


@pytest.mark.each_database
def test_database_enforces_redaction_rules(story):
    story.confirm(story.ask())
    for statement in REFUSED:
        with pytest.raises(DBAPIError):
            db.session.execute(text(statement))
        db.session.rollback()


def test_doctor_reports_part_erased_without_redaction(story):
    with begin_write():
        db.session.execute(text("UPDATE content_part SET body = NULL, salt = NULL WHERE name = 'person-1'"))
    assert any("without a redaction" in what for what in story.findings())
