"""A simulated year's disclosures match their schemas, render readably and cover every posting."""

from __future__ import annotations

import json
import re
from collections import Counter
from typing import Any

import pytest
from flask import Flask
from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.log import entry_json, event_listeners
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry, NoticeSubject
from micro_projects.disclosure.log.writer import disclose
from micro_projects.execution.money.funds.models import Posting
from micro_projects.extensions import db
from micro_projects.kernel.disclosure import disclosure_kinds
from micro_projects.web.i18n.messages import Sentence
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.disclosure_check import faults


def disclosed() -> list[tuple[LogEntry, dict[str, Any]]]:
    """Every entry with its facts as they were hashed."""
    query = select(LogEntry, ContentPart.body).join(
        ContentPart, (ContentPart.log_id == LogEntry.log_id) & (ContentPart.index == LogEntry.index)
    )
    rows = db.session.execute(query.where(ContentPart.name == "facts").order_by(LogEntry.index))
    return [(row[0], json.loads(row[1])) for row in rows]


@pytest.mark.played
@pytest.mark.each_database
def test_every_disclosure_of_a_year_keeps_to_its_schema(inside: Flask) -> None:
    rows = disclosed()
    wrong = [fault for entry, facts in rows for fault in faults(entry.kind, facts)]
    wrong += [fault for entry, _ in rows for fault in faults("entry", json.loads(entry.entry))]
    wrong += [fault for entry, _ in rows for fault in faults("manifest", json.loads(entry.manifest))]
    code = db.session.scalars(select(Log.code)).one()
    for entry, parts in entry_json.read(rows[0][0].log_id, LogEntry.index >= 0):
        wrong += faults("machine-form", json.loads(entry_json.serialise_entry(code, entry, parts)))
    assert not wrong
    assert [entry.index for entry, _ in rows] == list(range(len(rows)))


@pytest.mark.played
def test_year_contains_all_required_disclosures(inside: Flask) -> None:
    rows = disclosed()
    kinds = Counter(entry.kind for entry, _ in rows)
    once = "calendar.version notice.C1 notice.D1 notice.D2 notice.D3 people.holders roll.size round.frozen round.closed"
    assert all(kinds[kind] for kind in once.split())
    released = db.session.scalars(select(NoticeSubject).where(NoticeSubject.released_at.is_not(None))).all()
    assert kinds["notice.released"] == len(released) > 10
    called = [item for e, f in rows if e.kind == "session.called" for item in f["agenda"]]
    assert all(
        item["papers"]
        for item in called
        if item["purpose"] in ("cycle.open", "proposal.advance", "result.adopt")
    )
    hands = [facts["hands"] for entry, facts in rows if entry.kind == "money.pay"]
    assert hands
    assert all(len(set(three.values())) == 3 for three in hands)
    cycles = {facts["cycle"]: facts for entry, facts in rows if entry.kind == "notice.C1"}
    assert all(facts["roll"] > 0 and len(facts["phases"]) == 4 for facts in cycles.values())


@pytest.mark.played
def test_ledger_entry_is_disclosed_once_when_made_and_at_most_once_monthly(inside: Flask) -> None:
    written = {
        (row[1], row[0].number): row[0].amount.fen
        for row in db.session.execute(
            select(Posting, SubjectRow.code).join(SubjectRow, SubjectRow.id == Posting.cycle_id)
        )
    }
    immediate, monthly = Counter[tuple[str, int]](), Counter[tuple[str, int]]()
    for entry, facts in disclosed():
        for line in facts.get("postings", ()):
            if entry.kind == "notice.E4":
                continue
            key = (facts["cycle"], line["number"])
            (monthly if entry.kind == "money.month" else immediate)[key] += 1
            assert line["fen"] == written[key]
    assert set(immediate) == set(written)
    assert set(immediate.values()) == {1}
    assert set(monthly.values()) == {1}
    assert set(monthly) <= set(written)


MACHINE_WORDS = re.compile(r"[A-Za-z][A-Za-z_]{2,}")
CODES = re.compile(
    r"[0-9a-f]{12,}|[A-Z]{2}[A-Z0-9]*(?:-[A-Za-z0-9.]+)+|[0-9A-Z]{18}|[A-Z]{2,3}(?=[\s）]|$)|Asia/Shanghai|(?<=\()holidays"
)
"""Hashes, public codes, credit codes of firms, the zone, and the calendar's source by its own name."""


@pytest.mark.played
def test_disclosure_pages_show_no_internal_identifiers(client: Client, inside: Flask) -> None:
    raw: dict[str, set[str]] = {}
    for entry, _facts in disclosed():
        answer = client.get(f"/disclosures/QH/{entry.index}")
        assert answer.status_code == 200
        html = answer.get_data(as_text=True)
        section = html[html.index("<h1") : html.index("组成部分")]
        text = re.sub(r"<[^>]*>", " ", section)
        found = set(MACHINE_WORDS.findall(CODES.sub(" ", text)))
        if found:
            raw.setdefault(entry.kind, set()).update(found)
    assert not raw


@pytest.mark.founded
def test_unregistered_disclosure_kind_is_rejected(inside: Flask) -> None:
    top = place_queries.place("QH")
    with pytest.raises(LookupError), begin_write() as now:
        disclose("project.secret", Sentence("x"), place_id=top.id, path=top.path, at=now)
    assert "project.secret" not in disclosure_kinds


@pytest.mark.founded
def test_new_log_discloses_initial_state(inside: Flask) -> None:
    rows = disclosed()
    kinds = [entry.kind for entry, _ in rows]
    assert "calendar.version" in kinds
    holders = {facts["place"]: facts["holders"] for entry, facts in rows if entry.kind == "people.holders"}
    assert {holder["role"] for holder in holders["FT-LH"]} >= {"council_member", "moderator", "worker"}
    assert not {holder["role"] for every in holders.values() for holder in every} & set(
        event_listeners.UNNAMED
    )
    sizes = {facts["place"]: facts["size"] for entry, facts in rows if entry.kind == "roll.size"}
    assert sizes["FT-LH"] == 300


@pytest.mark.played
def test_log_entries_can_be_filtered_by_kind_and_community(client: Client, inside: Flask) -> None:
    kinds = Counter(entry.kind for entry, _ in disclosed())
    paid = client.get("/log/QH/entries?kind=money.pay").get_data(as_text=True)
    assert paid.count('<tr role="row">') - 1 == kinds["money.pay"]
    assert "/log/QH/entries?kind=money.pay&amp;place=FT-LH" in paid
    elsewhere = client.get("/log/QH/entries?kind=money.pay&place=FT-XM").get_data(as_text=True)
    assert '<tr role="row">' not in elsewhere
    every = client.get("/log/QH/entries").get_data(as_text=True)
    assert client.get("/log/QH/entries?kind=x&place=y").get_data(as_text=True).count("<tr") == every.count(
        "<tr"
    )
