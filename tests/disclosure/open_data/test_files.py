"""A year's open data has the right values and passes third-party schemas and readers."""

from __future__ import annotations

import contextlib
import io
import json
import re
from collections import defaultdict
from collections.abc import Callable
from datetime import date, datetime, timedelta
from decimal import Decimal
from typing import TYPE_CHECKING, Any
from zoneinfo import ZoneInfo

import pytest
import sqlalchemy as sa

from support import published_schemas as schemas

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.kernel.clock import ManualClock
    from support.client import Client

pytestmark = [pytest.mark.played, pytest.mark.slow, pytest.mark.xdist_group("played")]

Files = dict[str, bytes]
Rows = list[dict[str, str]]
Read = Callable[[str], Rows]
YEAR = 2026
LOCAL = ZoneInfo("Asia/Shanghai")


def scalar(statement: str) -> Any:
    from micro_projects.extensions import db

    return db.session.execute(sa.text(statement)).scalar()


# -- other people's readers -----------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("name", "schema"),
    [
        ("ocds-releases.json", "release-package-schema.json"),
        ("ocds-records.json", "record-package-schema.json"),
        ("oc4ids.json", "oc4ids-project-package-schema.json"),
    ],
)
def test_files_validate_against_published_schemas(files: Files, name: str, schema: str) -> None:
    value = json.loads(files[name])
    assert schemas.faults(schema, value) == []
    assert value["license"] == "https://creativecommons.org/licenses/by/4.0/"


def test_ocds_schema_rejects_invalid_tag_and_date(files: Files) -> None:
    value = json.loads(files["ocds-releases.json"])
    value["releases"][0]["tag"] = ["nonsense"]
    value["releases"][1]["date"] = "yesterday"
    assert len(schemas.faults("release-package-schema.json", value)) == 2


def test_counted_round_is_exported_in_every_format(files: Files) -> None:
    endings = {name.partition(".")[2] for name in files if name.startswith(f"rounds/FT-LH-{YEAR}-R1.")}
    assert endings == {"pb", "csv", "json", "round.json"}


def test_the_round_passes_pabulib_checker(files: Files) -> None:
    from pabulib.checker import Checker

    with contextlib.redirect_stdout(io.StringIO()):
        report = Checker().process_files([files[f"rounds/FT-LH-{YEAR}-R1.pb"].decode()])
    assert report["metadata"] == {"processed": 1, "valid": 1, "invalid": 0}
    assert report["summary"] == {}


# -- the dictionary ---------------------------------------------------------------------------------------

FORMS = {
    "integer": r"\d+",
    "percent": r"\d+(\.\d\d)?",
    "money": r"-?\d+\.\d\d",
    "day": r"\d{4}-\d\d-\d\d",
    "instant": r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\+08:00",
    "boolean": r"true|false",
    "hash": r"[0-9a-f]{64}",
    "url": r"http://127\.0\.0\.1(:\d+)?/\S+",
    "code": r"\S+",
    "text": r"[\s\S]+",
}


def test_cells_match_data_dictionary_types(files: Files, read: Read) -> None:
    from micro_projects.disclosure.open_data.tables.dictionary import TABLES

    assert {column.type for table in TABLES.values() for column in table.columns} <= set(FORMS)
    dictionary = {(row["table"], row["column"]): row for row in read("dictionary")}
    assert {key: row["type"] for key, row in dictionary.items()} == {
        (t.name, c.name): c.type for t in TABLES.values() for c in t.columns
    }
    assert all(row["meaning_zh"] and row["meaning_en"] and row["source"] for row in dictionary.values())
    wrong = []
    for table in TABLES.values():
        rows = read(table.name)
        assert files[f"{table.name}.csv"].decode("utf-8-sig").split("\r\n")[0].split(",") == table.names
        for row in rows:
            for column in table.columns:
                cell = row[column.name]
                if cell and not re.fullmatch(FORMS[column.type], cell):
                    wrong.append(f"{table.name}.{column.name} ({column.type}): {cell!r}")
    assert not wrong
    empty = {t for t in TABLES if not read(t)}
    # for papers, see execution/papers/test_ledger_readers
    assert empty <= {"objections", "findings", "receipts", "papers"}, (
        "the played year has something of nearly everything"
    )


def test_only_expected_columns_are_always_empty(read: Read) -> None:
    from micro_projects.disclosure.open_data.tables.dictionary import TABLES

    idle = {
        f"{t.name}.{c.name}"
        for t in TABLES.values()
        if (rows := read(t.name))
        for c in t.columns
        if not any(row[c.name] for row in rows)
    }
    assert idle <= {
        "proposals.approval_reason",  # nothing was refused
        "disclosures.supersedes",  # nothing was corrected
        *(f"{name}.corrections_url" for name in TABLES),
        *(
            "payments.finding",
            "payments.repaid_cny",
            "findings.amount_cny",
            "findings.outstanding_cny",
        ),  # see reports/test_documents
        "payments.reversed_at",  # nothing came back; see test_eventful
        # see execution/papers/test_ledger_readers
        *(f"{t.name}.{c.name}" for t in TABLES.values() for c in t.columns if "paper" in c.source),
        "projects.overspent_cny",
        # the played year draws samples; see journeys/test_group_ratings
        *(f"evaluations.{name}" for name in ("everybody_asked", "staff_answers", "staff_solved")),
    }, "a column nobody fills is a promise not kept"


def test_json_rows_equal_csv_rows(files: Files, read: Read) -> None:
    from micro_projects.disclosure.open_data.tables.csv_escaping import restored
    from micro_projects.disclosure.open_data.tables.dictionary import TABLES

    for table in TABLES.values():
        document = json.loads(files[f"{table.name}.json"])
        assert document["license"]
        assert document["as_of"]
        typed = {c.name: c.type for c in table.columns}

        def format_cell(name: str, value: Any, typed: dict[str, str] = typed) -> str:
            if value is None:
                return ""
            return str(value).lower() if typed[name] == "boolean" else str(value)

        ours = [{name: format_cell(name, value) for name, value in row.items()} for row in document["rows"]]
        theirs = [{name: restored(cell) for name, cell in row.items()} for row in read(table.name)]
        assert ours == theirs


# -- what they say ----------------------------------------------------------------------------------------


def test_ledger_csv_sums_to_account_balances(read: Read) -> None:
    from micro_projects.extensions import db

    balances: dict[str, Decimal] = defaultdict(Decimal)
    numbers = []
    for row in read("ledger"):
        numbers.append(int(row["number"]))
        balances[row["from_account"]] -= Decimal(row["amount_cny"])
        balances[row["to_account"]] += Decimal(row["amount_cny"])
    assert numbers == list(range(1, len(numbers) + 1)), "every posting once, none left out"
    stored_balances = db.session.execute(
        sa.text(
            "SELECT kind, sum(balance) FROM ledger_account a JOIN cycle c ON c.id = a.cycle_id "
            f"WHERE c.year = {YEAR} GROUP BY kind"
        )
    )
    assert {k: v for k, v in balances.items() if v} == {k: Decimal(v) / 100 for k, v in stored_balances if v}


def test_amounts_agree_across_csv_ocds_and_oc4ids(files: Files, read: Read) -> None:
    paid = Decimal(scalar("SELECT sum(balance) FROM ledger_account WHERE kind = 'paid'")) / 100
    contracted = Decimal(scalar("SELECT sum(amount) FROM contract")) / 100
    assert paid > 0
    unreversed = [row for row in read("payments") if not row["reversed_at"]]
    assert sum(Decimal(row["paid_cny"]) for row in unreversed) == paid
    assert sum(Decimal(row["paid_cny"]) for row in read("projects")) == paid
    records = json.loads(files["ocds-records.json"], parse_float=Decimal)["records"]
    contracts = [c for r in records for c in r["compiledRelease"]["contracts"]]
    transactions = [t for c in contracts for t in c["implementation"]["transactions"]]
    assert sum(Decimal(t["value"]["amount"]) for t in transactions) == paid
    projects = json.loads(files["oc4ids.json"], parse_float=Decimal)["projects"]
    summaries = [p["contractingProcesses"][0]["summary"] for p in projects]
    assert sum(Decimal(t["value"]["amount"]) for s in summaries for t in s["transactions"]) == paid
    assert sum(Decimal(s["contractValue"]["amount"]) for s in summaries) == contracted
    assert sum(Decimal(row["contract_cny"]) for row in read("projects")) == contracted
    now = {row["code"]: Decimal(row["contract_now_cny"]) for row in read("projects")}
    assert {
        r["ocid"].removeprefix("ocds-unregistered-"): Decimal(_get_contract_amount(r)) for r in records
    } == now


def _get_contract_amount(record: dict[str, Any]) -> Any:
    (contract,) = record["compiledRelease"]["contracts"]
    return contract["value"]["amount"]


def test_ocds_releases_are_ordered_and_cover_project_lifecycle(files: Files) -> None:
    releases = json.loads(files["ocds-releases.json"])["releases"]
    assert len({r["id"] for r in releases}) == len(releases)
    by_process = defaultdict(list)
    for release in releases:
        by_process[release["ocid"]].append(release)
    assert len(by_process) == scalar("SELECT count(*) FROM project")
    for process_releases in by_process.values():
        dates = [datetime.fromisoformat(r["date"]) for r in process_releases]
        assert dates == sorted(dates)
        tags = [tag for r in process_releases for tag in r["tag"]]
        first = {tag: tags.index(tag) for tag in dict.fromkeys(tags)}
        order = [
            "planning",
            "tender",
            "tenderUpdate",
            "award",
            "contract",
            "implementation",
            "contractTermination",
        ]
        assert [first[tag] for tag in order] == sorted(first[tag] for tag in order)
    for record in json.loads(files["ocds-records.json"])["records"]:
        compiled = record["compiledRelease"]
        assert record["releases"] == by_process[record["ocid"]]
        (contract,) = compiled["contracts"]
        assert {m["status"] for m in contract["implementation"]["milestones"]} == {"met"}
        assert contract["awardID"] in {a["id"] for a in compiled["awards"]}
        party_ids = {p["id"] for p in compiled["parties"]}
        used = re.findall(r'"(CN-[A-Z]+-\w+)"', json.dumps(compiled))
        assert set(used) <= party_ids, "whoever is named is a party"


def test_files_contain_no_undisclosed_data(inside: Flask, files: Files) -> None:
    """What was never disclosed is in no file: drafts, contact data, the names of those who spoke or signed."""
    from micro_projects.extensions import db

    everything = b"".join(files.values()).decode()
    secrets = db.session.execute(sa.text("SELECT phone, address FROM contractor")).all()
    drafts = db.session.execute(sa.text("SELECT code FROM subject WHERE code LIKE 'draft-%'")).scalars()
    residents = db.session.execute(
        sa.text("SELECT p.public_name FROM person p JOIN proposal q ON q.author_id = p.id")
    ).scalars()
    for hidden in {*(s for row in secrets for s in row if len(s) > 4), *drafts, *residents}:
        assert hidden not in everything


# -- the same log, the same bytes -----------------------------------------------------------------------------


def test_regenerated_files_are_byte_identical(inside: Flask, files: Files, clock: ManualClock) -> None:
    from micro_projects.disclosure.open_data import export

    clock.forward(timedelta(days=400))
    again = export.files("FT-LH", YEAR)
    assert {name for name in files if files[name] != again[name]} == set()
    assert list(files) == list(again)


def test_export_up_to_log_size_omits_later_entries(inside: Flask, files: Files) -> None:
    from micro_projects.disclosure.open_data import export

    log = scalar("SELECT code FROM log")
    at = scalar("SELECT max(\"index\") FROM log_entry WHERE kind = 'round.opened'") + 1
    early = export.files("FT-LH", YEAR, {log: at})
    indexes = [row["index"] for row in json.loads(early["disclosures.json"])["rows"]]
    assert max(indexes) == at - 1
    assert not any(name.startswith("rounds/") for name in early)
    assert json.loads(early["payments.json"])["rows"] == json.loads(early["results.json"])["rows"] == []
    whole = export.files("FT-LH", YEAR, {log: scalar("SELECT size FROM log")})
    assert whole == files


def test_project_export_is_subset_of_year_export(inside: Flask, files: Files) -> None:
    from micro_projects.disclosure.open_data import export

    code = scalar("SELECT code FROM subject WHERE kind = 'project' ORDER BY id LIMIT 1")
    alone = export.files_of_project(code)
    for name in ("projects", "payments", "milestones", "ledger", "notices", "quotations", "disclosures"):
        mine, all_ = (json.loads(f[f"{name}.json"])["rows"] for f in (alone, files))
        assert mine
        assert [row for row in all_ if row in mine] == mine
        assert len(mine) < len(all_)
        assert {row.get("project") or row.get("about") or row["code"] for row in mine} == {code}
    (record,) = json.loads(alone["ocds-records.json"])["records"]
    assert record["ocid"].endswith(code)
    assert schemas.faults("record-package-schema.json", json.loads(alone["ocds-records.json"])) == []


def test_redacted_text_is_removed_from_all_files(inside: Flask, files: Files) -> None:
    from micro_projects.community.places import queries as place_queries
    from micro_projects.disclosure.open_data import cache, export
    from micro_projects.extensions import db

    unredacted_text = "为独居老人装一键呼叫器"
    where = "kind = 'notice.D1' OR kind = 'notice.D2'"
    parts = db.session.execute(
        sa.text(
            'SELECT p.log_id, p."index", p.name, p.body FROM content_part p JOIN log_entry e '
            f'ON e.log_id = p.log_id AND e."index" = p."index" WHERE ({where}) AND p.name LIKE \'said-%\''
        )
    ).all()
    assert parts, "what people wrote is a part of its own"
    redacted_text = parts[0].body.decode()
    assert redacted_text in files["proposals.csv"].decode()
    place = place_queries.community("FT-LH")
    before = cache.file(place, YEAR, "proposals.csv")
    for row in parts:
        if row.body.decode() == redacted_text:
            db.session.execute(
                sa.text(
                    "UPDATE content_part SET body = NULL, salt = NULL "
                    'WHERE log_id = :l AND "index" = :i AND name = :n'
                ),
                {"l": row.log_id, "i": row.index, "n": row.name},
            )
    after = cache.file(place, YEAR, "proposals.csv")
    assert redacted_text not in after.body.decode()
    assert after.sha256 != before.sha256, "a withheld part is a new file at once"
    assert not any(redacted_text.encode() in body for body in export.files("FT-LH", YEAR).values())
    assert unredacted_text in after.body.decode()


# -- an informal reader ---------------------------------------------------------------------------------------


def test_csv_contractor_totals_and_delays_match_database(read: Read) -> None:
    """With the csv module, the dictionary and nothing else."""
    paid: dict[tuple[str, str], Decimal] = defaultdict(Decimal)
    for row in read("payments"):
        paid[row["contractor_credit_code"], row["contractor_name"]] += Decimal(row["paid_cny"])
    late = {
        (row["title"], int(row["days_late"] or 0), int(row["milestones_late"]), int(row["overdue_steps"]))
        for row in read("projects")
        if any(int(row[name] or 0) for name in ("days_late", "milestones_late", "overdue_steps"))
    }
    from micro_projects.extensions import db

    stored_totals = db.session.execute(
        sa.text(
            "SELECT f.credit_code, f.name, sum(p.amount) FROM posting p JOIN contract c ON c.project_id = p.subject_id "
            "JOIN contractor f ON f.id = c.contractor_id JOIN ledger_account a ON a.id = p.debit_id "
            "WHERE a.kind = 'paid' GROUP BY f.credit_code, f.name"
        )
    ).all()
    assert paid == {(code, name): Decimal(fen) / 100 for code, name, fen in stored_totals}
    expected = set()
    for title, ends_on, done, overdue, milestones in db.session.execute(
        sa.text(
            "SELECT p.title, c.ends_on, (SELECT max(delivered_at) FROM milestone a WHERE a.project_id = p.id), "
            "(SELECT count(*) FROM log_entry e WHERE e.kind = 'project.overdue' AND e.subject_id = p.id), "
            "(SELECT count(*) FROM milestone m WHERE m.project_id = p.id "
            "AND date(m.delivered_at, '+8 hours') > m.due_on) FROM project p JOIN contract c ON c.project_id = p.id"
        )
    ):
        extra = scalar(
            "SELECT coalesce(sum(v.days), 0) FROM variation v JOIN project p ON p.id = v.project_id "
            f"WHERE v.state = 'effective' AND p.title = '{title}'"
        )
        finished = datetime.fromisoformat(f"{done[:19]}+00:00").astimezone(LOCAL).date()
        days = max(0, (finished - date.fromisoformat(ends_on) - timedelta(days=extra)).days)
        if days or milestones or overdue:
            expected.add((title, days, milestones, overdue))
    assert late == expected


def test_payment_contractor_and_project_totals_agree(read: Read) -> None:
    """Also where a payment came back: nobody has to know what to leave out."""
    projects = {row["code"]: Decimal(row["paid_cny"]) for row in read("projects")}
    net_paid: defaultdict[str, Decimal] = defaultdict(Decimal)
    for row in read("payments"):
        net_paid[row["project"]] += Decimal(row["net_cny"])
    assert any(row["reversed_at"] for row in read("payments"))
    assert net_paid == {code: paid for code, paid in projects.items() if paid}
    assert sum(Decimal(row["paid_cny"]) for row in read("firms")) == sum(projects.values())


def test_later_ocds_releases_keep_earlier_party_roles(files: Files) -> None:
    """As the standard merges releases: a later list of texts takes the place of the earlier."""
    roles: dict[tuple[str, str], set[str]] = {}
    for release in json.loads(files["ocds-releases.json"])["releases"]:
        for party in release["parties"]:
            key = release["ocid"], party["id"]
            assert roles.get(key, set()) <= set(party["roles"])
            roles[key] = set(party["roles"])
    assert any({"tenderer", "supplier"} <= party_roles for party_roles in roles.values())


def test_catalogue_download_urls_resolve(client: Client) -> None:
    catalogue = client.get("/open-data/catalog.jsonld").get_json()
    sets = {dataset["dct:identifier"]: dataset for dataset in catalogue["dcat:dataset"]}
    assert {"FT-LH-2026", "firms"} <= sets.keys()
    for name in ("FT-LH-2026", "firms"):
        for file in sets[name]["dcat:distribution"]:
            url = file["dcat:downloadURL"]["@id"]
            assert client.get(url.replace("http://127.0.0.1", "")).status_code == 200
