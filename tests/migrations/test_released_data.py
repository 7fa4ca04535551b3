"""Data folders made by earlier releases (the scripts in `data/`) are migrated and restored without loss."""

from __future__ import annotations

import shutil
import sqlite3
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import closing
from datetime import datetime, timedelta
from io import BytesIO
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit
from zipfile import ZipFile

import pytest
from click.testing import CliRunner
from flask import Flask
from pypdf import PdfReader
from sqlalchemy import select
from verification.verifying.conftest import run_verifier
from werkzeug.exceptions import HTTPException

from builders.visitors import Visits
from micro_projects.cli.main import register_commands
from micro_projects.community.audit_trail.upgrade_record import FINISHED
from micro_projects.community.next_steps.collector import build_area_scope, collect_steps
from micro_projects.deliberation.viewpoints.models import Conversation
from micro_projects.deliberation.viewpoints.sealed_answers import load_sheets
from micro_projects.demo import snapshot
from micro_projects.demo.visitor import Page
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.signing import integrity as signing_integrity
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.facts.queries import load_facts
from micro_projects.execution.facts.rules import add_up
from micro_projects.execution.money.funds.queries import balance
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.ops import doctor
from micro_projects.verification.evidence import bundle
from micro_projects.web import sole_community
from support.client import Client
from support.founded import PASSWORD
from support.upgrades import run_upgrade_steps

DATA = Path(__file__).with_name("data")
OPENED = DATA / "0.1.0-opened.txt"
"""What that release itself opened of it: for whom (``-``: anybody), the address, its type, and the keys of JSON."""
HERE = "http://127.0.0.1"
PAGES_PER_ENDPOINT = 1
"""How many pages of each kind are opened."""
DEMO_PAGES = ("/c/FT-LH/2026", "/log/QH")
RENAMED = {"phone_sign_in": "sign_in"}
RESHAPED = {
    "sealed_ballot": "*",
    "secret_sealed": "*",
    "stance": "*",
    "record_dispute": "*",
    "paper_logged_marks": "*",
    "participant": "answers cluster key",
    "statement": "agree disagree passed",
    "evaluation_replaceable": "*",
    "phone_sign_in": "id",
    "place": "unused_features",
}
"""Columns whose content a migration stores in another form. Other tests follow it there."""
SEALED_ANSWERS = {"2.0.0": 208, "2.0.0-council": 0}
"""How many answers to open surveys each release from 2.0.0 on could unseal."""
OPEN_BOXES = {"2.0.0": ["FT-GY-2026-R1", "FT-LH-2026B2-R1"]}
"""Backups leave these out, from 2.0.0 on."""
_LOG = {"log", "log_entry", "log_node", "content_part"}
REPAIRED = {
    "0.1.0": {*_LOG, "journal", "payment_sending"},
    "1.1.0": {*_LOG, "journal", "payment_sending"},
    "1.2.0": {*_LOG, "file", "masked_text"},
    "1.5.0-council": _LOG,
}
"""The tables that upgrade steps write besides `due_work`: they disclose sendings, and extend and disclose masks."""
REWRITTEN = {"1.2.0": {"file", "masked_text"}}
"""Those in which they change rows, besides the log's size."""
COUNCIL_PAGES = ("/c/SQ-LHXQ/2025", "/log/SQ-LHXQ")


@pytest.fixture
def left(home: Path, release: str) -> datetime:
    """Unpack the release's data folder and return the time at which it was left."""
    return snapshot.unpack(home, file=DATA / f"{release}.tar.xz")


@pytest.fixture
def database_url(home: Path, left: datetime) -> str:
    """Its database, as it was."""
    return f"sqlite:///{home / snapshot.DATABASE}"


@pytest.fixture
def clock(left: datetime):
    """The instant it was left."""
    return ManualClock(left)


@pytest.fixture
def migrated(environment: dict[str, str], left: datetime, monkeypatch: pytest.MonkeyPatch) -> None:
    """What the manual says to do first."""
    for name, value in {**environment, "MICRO_PROJECTS_CLOCK": left.isoformat()}.items():
        monkeypatch.setenv(name, value)
    run = CliRunner().invoke(register_commands(), ["init"])
    assert run.exit_code == 0, run.output


@pytest.fixture
def before(home: Path, left: datetime) -> dict[str, Counter[Any]]:
    """Every row of every table, by the statement that reads the columns which it had.

    Search excerpts are left out: they are derived, and an upgrade or restore writes some of them again.
    """
    with closing(sqlite3.connect(home / snapshot.DATABASE)) as old:
        tables = old.execute(
            """SELECT t.name, group_concat(c.name) FROM sqlite_master t, pragma_table_info(t.name) c
            WHERE t.type = 'table' AND t.name <> 'alembic_version' AND (t.name, c.name) <> ('search_entry', 'excerpt')
            GROUP BY t.name"""
        )
        rows = {}
        for table, names in tables.fetchall():
            if (reshaped := RESHAPED.get(table, "")) != "*":
                columns = ",".join(f'"{name}"' for name in names.split(",") if name not in reshaped.split())
                query = f'SELECT {columns} FROM "{RENAMED.get(table, table)}"'
                rows[query] = Counter(old.execute(f'SELECT {columns} FROM "{table}"'))
        return rows


@pytest.fixture
def survey_answers(home: Path, left: datetime, release: str) -> set[tuple[int, ...]] | None:
    """The release's answers to open surveys, unless sealed: survey, roll entry, group, statement number and value."""
    if release in SEALED_ANSWERS:
        return None
    with closing(sqlite3.connect(home / snapshot.DATABASE)) as old:
        return set(
            old.execute(
                """SELECT conversation_id, entry_id, cluster, number, value FROM stance
                JOIN participant USING (conversation_id, entry_id)
                JOIN (SELECT id AS statement_id, number FROM statement) USING (statement_id)"""
            )
        )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("release", "gated"),
    [
        pytest.param("0.1.0", {True, False}, marks=pytest.mark.essential),
        ("0.2.0", {True}),
        ("1.0.0", {True}),
        ("1.1.0", {True, False}),
        ("1.2.0", {True, False}),
        ("1.3.0", {True, False}),
        ("1.4.0", {True, False}),
        ("1.4.0-council", {True, False}),
        ("1.5.0-council", {True, False}),
        pytest.param("2.0.0", {True, False}, marks=pytest.mark.essential),
        ("2.0.0-council", {True, False}),
    ],
)
def test_released_data_survives_upgrade_and_pages_open(
    before: dict[str, Counter[Any]],
    survey_answers: set[tuple[int, ...]] | None,
    migrated: None,
    home: Path,
    app: Flask,
    client: Client,
    release: str,
    gated: set[bool],
) -> None:
    with closing(sqlite3.connect(home / snapshot.DATABASE)) as new:
        assert len(before) > 200
        after = {query: Counter(new.execute(query)) for query in before}
    assert name_tables(query for query in before if after[query] != before[query]) <= {
        "due_work",
        *REPAIRED.get(release, ()),
    }
    assert name_tables(query for query in before if before[query] - after[query]) <= {
        "log",
        *REWRITTEN.get(release, ()),
    }
    with app.app_context():
        sole_community.forget()  # the `app` fixture presumes a district
        sole_community.load()
        assert [str(finding) for finding in doctor.examine(app)] == []
        answers = {
            (survey, entry, sheet.cluster, *answer)
            for survey in db.session.scalars(select(Conversation.id)).all()
            for entry, sheet in load_sheets(survey).items()
            for answer in sheet.values.items()
        }
        if survey_answers is None:
            assert len(answers) == SEALED_ANSWERS[release]
        else:
            assert answers == survey_answers
        gates = select(Notice.ends_at.is_not(None), NoticeSubject.gated).join(NoticeSubject)
        assert set(map(tuple, db.session.execute(gates))) == {(is_gated, is_gated) for is_gated in gated}
    sign_due(app)  # the upgrade's steps leave their entries to the server's signer
    client.post("/sign-in", data={"login": "auditor", "password": PASSWORD, "next": ""})
    starts = COUNCIL_PAGES if release.endswith("-council") else DEMO_PAGES
    opened = Counter(endpoint for endpoint, _ in crawl_pages(app, client, starts))
    assert len(opened) > 60, opened


@pytest.mark.slow
@pytest.mark.parametrize("release", sorted(path.name.removesuffix(".tar.xz") for path in DATA.glob("*.xz")))
def test_released_data_is_backed_up_and_restored_without_upgrading_first(
    before: dict[str, Counter[Any]],
    environment: dict[str, str],
    home: Path,
    left: datetime,
    tmp_path: Path,
    release: str,
) -> None:
    environment = environment | {"MICRO_PROJECTS_CLOCK": left.isoformat()}
    backed_up = CliRunner().invoke(register_commands(), ["backup", str(tmp_path)], env=environment)
    assert backed_up.exit_code == 0, backed_up.output
    for path in home.glob(f"{snapshot.DATABASE}*"):
        path.unlink()
    shutil.rmtree(home / snapshot.FILES)

    restored = CliRunner().invoke(register_commands(), ["restore", str(tmp_path)], env=environment)
    said = [line.partition(":")[0] for line in restored.output.splitlines()]
    assert (restored.exit_code, said) == (0, [*OPEN_BOXES.get(release, ()), "restored"])
    with closing(sqlite3.connect(home / snapshot.DATABASE)) as new:
        lost = name_tables(query for query, rows in before.items() if rows - Counter(new.execute(query)))
        upgraded = new.execute("SELECT key FROM due_work WHERE job = ?", [FINISHED]).fetchall()
        losses = new.execute("SELECT subject_id FROM log_entry WHERE kind = 'round.restored'").fetchall()
        voting = new.execute("SELECT id FROM round WHERE state = 'open' AND public_key NOT NULL").fetchall()
    assert sorted(losses) == sorted(voting), "later ballots may be lost, and the log says so"
    assert len(upgraded) == 1, "its upgrade steps are done"
    stopped_votes = (
        {"announcement", "ballot_box"} if release in OPEN_BOXES else set()
    )  # their calls to vote end early
    grown_log = {"log"} if losses or release in REPAIRED else set()
    assert lost == stopped_votes | grown_log | REWRITTEN.get(release, set())


def name_tables(queries: Iterable[str]) -> set[str]:
    return {query.split()[-1].strip('"') for query in queries}


@pytest.mark.slow
@pytest.mark.parametrize("release", ["1.5.0-council"])
def test_init_publishes_repairs_but_leaves_the_way_back_open(
    migrated: None, app: Flask, clock: ManualClock, home: Path, tmp_path: Path, release: str
) -> None:
    snapshot.unpack(tmp_path / "released", file=DATA / f"{release}.tar.xz")
    for key in (tmp_path / "released" / snapshot.KEYS).glob("*.*"):
        assert (home / snapshot.KEYS / key.name).read_bytes() == key.read_bytes()
    clock.forward(timedelta(hours=1))
    with app.app_context():
        head = signing_queries.head()
        assert head.size > head.signed
        assert list(signing_integrity.signer()) == [], "the installer would roll back"
        run_upgrade_steps()
        assert signing_queries.head() == head
        sign_due(app)
        db.session.rollback()
        (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make("SQ-LHXQ/2025")))
    assert run_verifier(tmp_path / "bundle.zip")[1]["findings"] == []


@pytest.mark.slow
@pytest.mark.parametrize("release", ["0.1.0"])
def test_first_release_urls_still_open_with_all_json_keys(migrated: None, app: Flask) -> None:
    clients = {"-": app.test_client()}
    for who, path, kind, *old_keys in map(str.split, OPENED.read_text(encoding="utf-8").splitlines()):
        if who not in clients:
            clients[who] = app.test_client()
            clients[who].post("/sign-in", data={"login": who, "password": PASSWORD, "next": ""})
        answer = clients[who].get(path)
        assert (answer.status_code, answer.mimetype) == (200, kind), (who, path)
        assert set(old_keys) - set(json_key_paths(answer.json)) == set(), path


@pytest.mark.slow
@pytest.mark.parametrize("release", ["1.2.0"])
def test_finance_pays_a_reimbursed_worker_who_has_no_account(
    migrated: None, app: Flask, clock: ManualClock
) -> None:
    def list_steps() -> list[str]:
        with app.test_request_context():
            steps = collect_steps(build_area_scope("QH/FT/FT-ML/", clock.now()))
        return [step.name for step in steps if step.record.kind in ("payment", "payee_account")]

    form = "/projects/FT-ML-2025-001/payments/1/sent"
    assert list_steps() == ["payment.record_sending"]
    Visits(app, clock).presses("finance", form, form, sent_via="transfer")
    assert list_steps() == []


@pytest.mark.slow
@pytest.mark.parametrize("release", ["1.1.0"])
def test_unit_prices_signed_by_an_earlier_release_are_shown_in_yuan(
    migrated: None, app: Flask, client: Client, tmp_path: Path
) -> None:
    with app.app_context():
        index = db.session.scalar(select(Notice.log_index).where(Notice.code == "FT-LH-2025-D2"))
        (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make("FT-LH-2025-003")))
    texts = {path: client.get(path).text for path in ("/notices/FT-LH-2025-D2", f"/disclosures/QH/{index}")}
    sheet = PdfReader(BytesIO(client.get(f"/disclosures/QH/{index}.pdf").data))
    texts["sheet"] = "".join(page.extract_text() for page in sheet.pages)
    with ZipFile(tmp_path / "bundle.zip") as archive:
        texts["bundle"] = archive.read("index.html").decode()

    assert [name for name, text in texts.items() if "¥1,015.00" not in text] == []
    assert run_verifier(tmp_path / "bundle.zip")[0] == 3


def test_a_released_bundle_with_unit_prices_in_fen_still_verifies() -> None:
    path = DATA / "1.1.0-bundle.zip"
    with ZipFile(path) as archive:
        assert "<td>101500</td>" in archive.read("index.html").decode()
    status, report = run_verifier(path)
    assert (status, report["findings"]) == (3, [])
    assert "index.html" not in {line["where"] for line in report["cannot"]}
    assert report["checked"]["council"] > 0


@pytest.mark.essential
@pytest.mark.parametrize(
    "release", ["1.2.0", "1.3.0", "1.4.0", "1.4.0-council", "1.5.0-council", "2.0.0", "2.0.0-council"]
)
def test_a_released_bundle_with_corrections_and_redactions_still_verifies(release: str) -> None:
    status, report = run_verifier(DATA / f"{release}-bundle.zip")
    assert (status, report["findings"]) == (3, [])


@pytest.mark.parametrize("release", ["0.1.0", "0.2.0"])
def test_a_bundle_with_the_first_name_of_the_rules_notice_still_verifies(release: str) -> None:
    """Each release exported FT-LH/2026 from its own data folder."""
    status, report = run_verifier(DATA / f"{release}-bundle.zip")
    assert (status, report["findings"]) == (3, [])
    assert "data/notices.atom" in {
        line["where"] for line in report["cannot"] if line["code"] == "table_earlier"
    }


def json_key_paths(value: Any, above: str = "") -> Iterator[str]:
    """The way to each key, such as ``.rows[].code``."""
    if isinstance(value, dict):
        for key, inner in value.items():
            yield f"{above}.{key}"
            yield from json_key_paths(inner, f"{above}.{key}")
    elif isinstance(value, list):
        for inner in value:
            yield from json_key_paths(inner, f"{above}[]")


def crawl_pages(app: Flask, client: Client, starts: tuple[str, ...]) -> Iterator[tuple[str, str]]:
    """Follow links from the home page: some pages of each kind, each of which must open."""
    seen: Counter[str] = Counter()
    with app.app_context():
        project = db.session.scalars(select(Project).order_by(Project.id).limit(1)).one().code
    waiting, visited = ["/", f"/projects/{project}", *starts], set()
    routes = app.url_map.bind("127.0.0.1")
    while waiting:
        path = waiting.pop(0)
        try:
            endpoint = str(routes.match(urlsplit(path).path)[0])
        except HTTPException:
            endpoint = f"no page at {path}"  # then `get` says so
        if path in visited or seen[endpoint] >= PAGES_PER_ENDPOINT or endpoint == "static":
            continue
        visited.add(path)
        seen[endpoint] += 1
        answer = client.get(path)
        if answer.status_code in (302, 303):  # menu links lead to the current year's page
            assert "/sign-in" not in answer.location, path
            answer = client.get(answer.location)
        assert answer.status_code in (200, 403), path  # a page of another office refuses
        yield endpoint, path
        if answer.mimetype == "text/html":
            links = Page(f"{HERE}{path}", 200, answer.get_data(as_text=True)).links
            waiting += [link.removeprefix(HERE) for link in links if link.startswith(f"{HERE}/")]


@pytest.mark.slow
@pytest.mark.parametrize("release", ["1.4.0", "1.5.0-council"])
def test_the_facts_of_released_projects_add_up_to_their_ledger(migrated: None, app: Flask, release: str):
    with app.app_context():
        facts = load_facts(select(Project.id))
        assert any(fact.kind == "account" for known in facts.values() for fact in known)
        for project in db.session.scalars(select(Project)).all():
            standing = add_up(facts[project.id])
            booked = (balance(project.id, "paid"), balance(project.id, "retention"))
            assert (standing.paid, standing.retention) == booked, project.code
