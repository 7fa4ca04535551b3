"""The log is append-only and independently readable; random draws need two people and are reproducible."""

from __future__ import annotations

import hashlib
import json
import re
from datetime import timedelta
from functools import partial

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure import integrity
from micro_projects.disclosure.log import draw_completion, draw_population, queries, random_draws, writer
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry
from micro_projects.disclosure.notices import draw_views, page_queries
from micro_projects.disclosure.notices.page_queries import with_nodes
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.random_draw import draw
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.tlog import merkle
from micro_projects.server.scheduler import tick
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.hook_registration import register_for_test
from support.one_migration import downgrade_alone

pytestmark = pytest.mark.founded


# -- RFC 6962 once more, straight from its text --------------------------------------------------------------


def merkle_tree_hash(entries):
    """RFC 6962 §2.1, recursively."""
    if not entries:
        return hashlib.sha256(b"").digest()
    if len(entries) == 1:
        return hashlib.sha256(b"\x00" + entries[0]).digest()
    k = 1
    while k * 2 < len(entries):
        k *= 2
    return hashlib.sha256(b"\x01" + merkle_tree_hash(entries[:k]) + merkle_tree_hash(entries[k:])).digest()


def proof(m, entries, complete_subtree=True):
    """RFC 6962 §2.1.2: SUBPROOF."""
    n = len(entries)
    if m == n:
        return [] if complete_subtree else [merkle_tree_hash(entries)]
    k = 1
    while k * 2 < n:
        k *= 2
    if m <= k:
        return [*proof(m, entries[:k], complete_subtree), merkle_tree_hash(entries[k:])]
    return [*proof(m - k, entries[k:], False), merkle_tree_hash(entries[:k])]


def disclose(story, n):
    for i in range(n):
        with begin_write() as now:
            writer.disclose(
                "cycle.ended",
                build_message("第%(n)d条", n=i),
                place_id=story.cycle.place_id,
                path=story.cycle.path,
                at=now,
                ref=story.cycle.ref,
                code=story.cycle.code,
                facts={"cycle": story.cycle.code, "year": 2026 + i},
            )


def entries():
    return [bytes(e) for e in db.session.scalars(select(LogEntry.entry).order_by(LogEntry.index))]


def test_root_and_consistency_proofs_match_rfc_6962_as_log_grows(story, client):
    for _ in range(12):
        disclose(story, 1)
        leaves = entries()
        log = db.session.scalars(select(Log)).one()
        stored_root = with_nodes(log.id, partial(merkle.root, log.size))
    assert writer.root(log) == merkle_tree_hash(leaves) == stored_root
    assert sign_due(story.app) == 1
    for m in range(1, len(leaves) + 1):
        response = client.get(f"/log/QH/proof/consistency?from={m}").json
        assert [bytes.fromhex(h) for h in response["proof"]] == proof(m, leaves)
        assert response["from_root"] == merkle_tree_hash(leaves[:m]).hex()


def test_log_entry_holds_only_codes_and_manifest_hash(story):
    disclose(story, 1)
    row = db.session.scalars(select(LogEntry).order_by(LogEntry.index.desc())).first()
    entry = json.loads(row.entry)
    assert set(entry) == {
        "content",
        "issued_at",
        "kind",
        "place",
        "reason_code",
        "subject",
        "supersedes",
        "v",
    }
    assert entry["content"] == "sha256:" + hashlib.sha256(row.manifest).hexdigest()
    listed = {p["name"]: p["hash"] for p in json.loads(row.manifest)["parts"]}
    for part in queries.parts(row):
        assert hashlib.sha256(part.salt + part.body).hexdigest() == listed[part.name]
        assert len(part.salt) == 32
    assert list(integrity.log_findings()) == []


@pytest.mark.parametrize(
    "statement",
    [
        "UPDATE log_entry SET kind = 'other'",
        "DELETE FROM log_entry",
        "UPDATE log_node SET hash = x'00'",
        "DELETE FROM log_node",
        "UPDATE log SET size = size + 2",
        "UPDATE log SET size = size - 1",
        "UPDATE log SET origin = 'elsewhere', size = size + 1",
        "DELETE FROM log",
        "UPDATE content_part SET body = x'00'",
        "UPDATE content_part SET body = NULL",
        "UPDATE content_part SET salt = NULL",
        "DELETE FROM content_part",
        "DELETE FROM notice",
        "DELETE FROM notice_subject",
        "UPDATE notice SET code = 'other'",
        "UPDATE notice SET ends_at = '2026-03-03 00:00:00.000000'",
        "UPDATE notice SET gate_confirmed_at = '2026-03-03 00:00:00.000000'",
    ],
)
def test_nothing_disclosed_is_changed_by_plain_sql(story, statement):
    story.post("D1", story.subjects(1))
    with pytest.raises(DBAPIError), begin_write():
        db.session.execute(text(statement))


@pytest.mark.each_database
def test_content_part_can_be_erased_but_not_altered(story):
    story.post("D1", story.subjects(1))
    with begin_write():
        db.session.execute(text("UPDATE content_part SET body = NULL, salt = NULL WHERE name = 'facts'"))
    with pytest.raises(DBAPIError), begin_write():
        db.session.execute(text("UPDATE content_part SET body = x'00', salt = x'00' WHERE name = 'facts'"))
    assert list(integrity.log_findings()) == []  # everything else is provable still


@pytest.mark.each_database
def test_entries_can_only_be_appended(story):
    disclose(story, 1)
    last = db.session.scalars(select(LogEntry).order_by(LogEntry.index.desc())).first()
    kept = {c.key: getattr(last, c.key) for c in LogEntry.__table__.columns}
    for index in (last.index + 1, last.index + 7):
        with pytest.raises(DBAPIError, match="log_entry_at_head"), begin_write():
            db.session.add(LogEntry(**(kept | {"index": index})))


def test_action_and_log_entry_commit_atomically(story):
    before = len(entries())

    def broken():
        with begin_write() as now:
            path, place_id = story.cycle.path, story.cycle.place_id
            writer.disclose("cycle.ended", build_message("没有办成"), place_id=place_id, path=path, at=now)
            raise RuntimeError

    with pytest.raises(RuntimeError):
        broken()
    assert len(entries()) == before
    disclose(story, 1)
    assert [e.index for e in db.session.scalars(select(LogEntry).order_by(LogEntry.index))] == list(
        range(before + 1)
    )
    assert db.session.query(ContentPart).filter_by(index=before).count() == 2


# -- lots ------------------------------------------------------------------------------------------------------


@pytest.fixture
def lot(story):
    with begin_write() as now:
        prepared = random_draws.prepare(
            story.actor("worker1"),
            "notice_test",
            story.cycle.subject,
            list(range(101, 121)),
            "下一期开奖号码",
            now + timedelta(hours=1),
            now,
        )
    story.made = prepared
    story.clock.forward(timedelta(hours=1))
    return prepared


def refused(code, function, *args):
    with pytest.raises(Refused) as caught:
        function(*args)
    assert caught.value.refusal.code == code


def test_draw_seed_cannot_be_entered_early(story):
    with begin_write() as now:
        due = now + timedelta(hours=1)
        prepared = random_draws.prepare(
            story.actor("worker1"), "notice_test", story.cycle.subject, [1, 2], "骰子", due, now
        )
    refused("number_early", story.do, random_draws.enter_number, "worker1", prepared, "305")
    story.clock.forward(timedelta(hours=1))
    assert story.do(random_draws.enter_number, "worker1", prepared, "305") is False


def test_draw_without_candidates_is_refused(story):
    with pytest.raises(Refused, match="nobody_to_draw"), begin_write() as now:
        random_draws.prepare(story.actor("worker1"), "notice_test", story.cycle.subject, [], "骰子", now, now)


def test_draw_seed_needs_two_independent_matching_entries(story, lot):
    refused("not_allowed", story.do, random_draws.enter_number, "resident01", lot, "305")
    refused("not_allowed", story.do, random_draws.enter_number, "worker9", lot, "305")
    for wrong in ("3 5", "-1", "٣", "三", ""):
        refused("not_a_number", story.do, random_draws.enter_number, "worker1", lot, wrong)
    assert story.do(random_draws.enter_number, "worker1", lot, "007") is False
    refused("second_person", story.do, random_draws.enter_number, "worker1", lot, "007")
    refused("number_differs", story.do, random_draws.enter_number, "moderator", lot, "7")
    assert db.session.get_one(random_draws.RandomDraw, lot.id).drawn_at is None
    assert story.do(random_draws.enter_number, "affairs", lot, "007") is True
    refused("already_drawn", story.do, random_draws.enter_number, "moderator", lot, "007")


@pytest.mark.each_database
def test_draw_is_reproducible_from_disclosed_data(story, lot, monkeypatch):
    calls = []
    register_for_test(
        monkeypatch, disclosure_hookspecs.lot_drawn.bind("notice_test", lambda *a: calls.append(a))
    )
    story.do(random_draws.enter_number, "worker1", lot, "0305")
    story.do(random_draws.enter_number, "moderator", lot, "0305")
    by_kind = {}
    for row in db.session.scalars(select(LogEntry).where(LogEntry.kind.startswith("lot."))):
        part = next(p for p in queries.parts(row) if p.name == "facts")
        by_kind[row.kind] = (row, json.loads(part.body))
    prepared, drawn = by_kind["lot.prepared"], by_kind["lot.drawn"]
    codes = prepared[1]["codes"]
    population = hashlib.sha256(json.dumps(sorted(codes), separators=(",", ":")).encode()).digest()
    root = merkle_tree_hash(entries()[: prepared[0].index + 1])  # the log up to the frozen population
    seed = hashlib.sha256(population + root + (4).to_bytes(2, "big") + b"0305").digest()
    order = sorted(codes, key=lambda code: hashlib.sha256(seed + code.encode()).digest())
    assert drawn[1]["order"] == order
    assert drawn[1]["seed"] == seed.hex()
    by_code = {p.code: p for p in queries.draw_entrants(lot.id)}
    assert calls[0][1] == [by_code[code].member_id for code in order]
    assert [by_code[code].rank for code in order] == list(range(1, 21))


@pytest.mark.each_database
def test_large_draw_is_batched_and_visible_only_when_complete(story, client):
    with begin_write() as now:
        members = list(range(1, 3001))
        prepared = random_draws.prepare(
            story.actor("worker1"), "notice_test", story.cycle.subject, members, "骰子", now, now
        )
    before = {place.code: place.member_id for place in queries.draw_entrants(prepared.id)}
    assert sorted(before.values()) == members
    assert [before[draw_population.waiting_code(prepared.id, member)] for member in (1, 10, 3000)] == [
        1,
        10,
        3000,
    ]
    assert draw_population.waiting_code(prepared.id, 3001) is None
    for statement in ("UPDATE lot_population SET places = ''", "DELETE FROM lot_population"):
        with pytest.raises(DBAPIError, match="refused"), begin_write():
            db.session.execute(text(statement))
    assert story.do(random_draws.enter_number, "worker1", prepared, "0305") is False
    assert story.do(random_draws.enter_number, "moderator", prepared, "0305") is True
    refused("already_drawn", story.do, random_draws.enter_number, "affairs", prepared, "0305")
    (due,) = draw_completion.JOB.due(story.clock.now())
    ahead = draw_completion.JOB.ahead(due)
    with begin_write() as now:
        draw_completion.JOB.run(due, now, ahead)  # and then the process died
    page = client.get(f"/lots/{prepared.code}").text
    assert "正在排序" in page
    assert "共3000个签号" in page
    assert page.count("未抽") == draw_views.SHOWN
    tick(story.app)
    db.session.refresh(prepared)
    assert prepared.drawn_at == story.clock.now()
    places = {place.code: place.rank for place in queries.draw_entrants(prepared.id)}
    assert sorted(places, key=places.get) == list(draw(places, prepared.log_root, "0305").order)
    assert sorted(places.values()) == list(range(1, 3001))
    assert draw_population.load_entrants(prepared.id) == before
    assert draw_population.load_packed_entrants(prepared.id) == {}
    if db.engine.dialect.name == "postgresql":  # what follows the lot is planned for so many places
        assert db.session.scalar(text("SELECT reltuples FROM pg_class WHERE relname = 'lot_place'")) >= 3000
    assert "本页已重新验算，结果一致" in client.get(f"/lots/{prepared.code}").text
    entry = f"/disclosures/QH/{page_queries.draw_log_entries(prepared)[-1].index}"
    page, last = client.get(entry).text, max(places, key=places.get)
    assert "……共3000个" in page
    assert (min(places, key=places.get) in page, last in page) == (True, False)
    assert last in client.get(f"{entry}/parts/facts").text


def test_long_draw_order_is_paginated_and_searchable_by_code(story, client):
    with begin_write() as now:
        prepared = random_draws.prepare(
            story.actor("worker1"), "tie2", story.cycle.subject, range(1, 251), "骰子", now, now
        )
    for login in ("worker1", "moderator"):
        story.do(random_draws.enter_number, login, prepared, "06")
    tick(story.app)
    order = [(place.code, str(place.rank)) for place in queries.draw_entrants(prepared.id)]
    row, url = re.compile(r'rowheader">(\w+)</th><td[^>]*><span>(\d+)<'), f"/lots/{prepared.code}"
    pages = [client.get(url).text]
    while on := re.search(r'href="([^"#]+)#codes" rel="next"', pages[-1]):
        pages.append(client.get(on[1]).text)
    assert len(pages) == 3
    assert [match for page in pages for match in row.findall(page)] == order
    wide = "".join(chr(ord(c) + 0xFEE0) for c in order[-1][0][:10].upper())
    assert row.findall(client.get(url, query_string={"q": f" {wide[:4]} {wide[4:]}"}).text) == order[-1:]
    assert "没有以“&lt;x”开头的签号" in client.get(url, query_string={"q": "<x"}).text
    assert not row.findall(client.get(url, query_string={"after": "9999"}).text)


@pytest.mark.parametrize(
    "statement",
    [
        "UPDATE lot SET number = '1'",
        "UPDATE lot SET population_hash = x'00'",
        "DELETE FROM lot",
        "DELETE FROM lot_place",
        "UPDATE lot_place SET rank = 1",
    ],
)
def test_completed_draw_is_immutable(story, lot, statement):
    story.do(random_draws.enter_number, "worker1", lot, "305")
    story.do(random_draws.enter_number, "moderator", lot, "305")
    with pytest.raises(DBAPIError), begin_write():
        db.session.execute(text(statement))


def test_draw_page_accepts_seed_and_reproduces_draw(story, client):
    from support.founded import PASSWORD

    with begin_write() as now:
        prepared = random_draws.prepare(
            story.actor("worker1"), "tie2", story.cycle.subject, [1, 2, 3], "骰子", now, now
        )
    url = f"/lots/{prepared.code}"
    assert "待公开随机号码产生后抽签" in client.get(url).get_data(as_text=True)
    for login in ("worker1", "moderator"):
        client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})
        assert client.post(f"{url}/number", data={"number": ""}).status_code == 422
        assert "录入公开号码" in client.get(url).get_data(as_text=True)
        assert client.post(f"{url}/number", data={"number": "06"}).status_code == 303
    page = client.get(url).get_data(as_text=True)
    assert "已重新验算，结果一致" in page
    assert "06" in page
    assert client.post(f"{url}/number", data={"number": "06"}).status_code == 409


@pytest.mark.integration
def test_downgrade_preserves_large_draw_candidates(story):
    with begin_write() as now:
        prepared = random_draws.prepare(
            story.actor("worker1"), "notice_test", story.cycle.subject, range(1, 1202), "骰子", now, now
        )
    before = draw_population.load_entrants(prepared.id)
    downgrade_alone("0027")
    assert dict(db.session.execute(text("SELECT code, member_id FROM lot_place")).all()) == before
    assert len(before) == 1201


def test_five_draws_sharing_a_seed_run_at_once_and_rest_on_next_tick(story):
    with begin_write() as now:
        prepared = [
            random_draws.prepare(
                story.actor("worker1"), "notice_test", story.cycle.subject, [1, 2, n], "骰子", now, now
            )
            for n in range(3, 10)
        ]
        for row in prepared:
            row.first_entered_by, row.second_entered_by = (
                story.actor("worker1").id,
                story.actor("moderator").id,
            )
            row.first_number = row.number = "06"
        db.session.flush()
        draw_completion.begin(story.actor("moderator"), prepared, now)
    assert [row.drawn_at is not None for row in prepared] == [True] * 5 + [False] * 2
    tick(story.app)
    db.session.rollback()
    db.session.expire_all()
    assert all(row.drawn_at for row in prepared)


def test_mistyped_first_seed_can_be_corrected(story, lot, client):
    story.do(random_draws.enter_number, "worker1", lot, "350")
    refused("number_differs", story.do, random_draws.enter_number, "moderator", lot, "305")
    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD, "next": ""})
    assert f'action="/lots/{lot.code}/number"' in client.get(f"/lots/{lot.code}").get_data(as_text=True)
    assert client.post(f"/lots/{lot.code}/number", data={"number": "305"}).status_code == 303
    db.session.rollback()
    assert db.session.get_one(random_draws.RandomDraw, lot.id).drawn_at is None
    assert story.do(random_draws.enter_number, "moderator", lot, "305") is True


def test_departed_users_mistyped_seed_can_be_replaced(story, lot):
    story.do(random_draws.enter_number, "worker1", lot, "350")
    story.leaves("worker1")
    assert story.do(random_draws.enter_number, "moderator", lot, "305") is False
    refused("second_person", story.do, random_draws.enter_number, "moderator", lot, "305")
    refused("number_differs", story.do, random_draws.enter_number, "officer", lot, "350")
    assert story.do(random_draws.enter_number, "officer", lot, "305") is True
