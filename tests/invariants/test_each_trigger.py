"""Each trigger and constraint rejects its violation in isolation, on both databases.

Other triggers and foreign keys are disabled meanwhile. Rows come from `support.valid_rows`. Constraints and triggers
generated from a state machine or `append_only` are tested automatically; the others are in `EXPLICIT_CASES` or named
in their package's tests.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DBAPIError

from micro_projects import registry
from micro_projects.db.engine import create_engine
from micro_projects.db.triggers import MACHINES, TRIGGERS, Trigger
from micro_projects.extensions import Base
from support.databases import Databases
from support.valid_rows import DAYS, Row, checks, insert, row, similar_row

pytestmark = pytest.mark.integration

registry.load_models()
TABLES = Base.metadata.tables
TESTS = Path(__file__).parents[1]
PACKAGES = ("projects", "funds", "bank", "oversight", "evaluations", "neighbourhood", "library")
ON_SCREEN = ("procurement", "award", "contract", "variation", "acceptance", "payment_request", "settlement")
CONFIRMED_INSPECTION = {"outside_inspection": "confirmed_at IS NOT NULL"}
TriggerCase = tuple[dict[str, str], str]
EXPLICIT_CASES: dict[str, TriggerCase] = {
    # the guard: rows that are there, with what is wanted of them; what is tried (a table: one more row of it)
    "award_fixed": ({"award": ""}, "UPDATE award SET amount = amount + 1"),
    "award_suspended": ({"suspension": f"state = 'imposed' AND begins_at = '{DAYS[0]}'"}, "award"),
    "bank_review_fixed": ({"bank_review": ""}, "UPDATE bank_review SET reason = 'other'"),
    "bank_rule_fixed": ({"bank_rule": ""}, "UPDATE bank_rule SET reason = 'other'"),
    "bank_statement_starts": ({}, "bank_statement whole"),
    "contract_awarded": ({}, "contract"),
    "contract_replaced": ({"contract": "ended_at IS NULL"}, "UPDATE contract SET ended_at = at"),
    "contractor_speaker": ({"contractor": ""}, "UPDATE contractor SET person_id = person_id + 1"),
    "evaluation_mark_no_delete": (
        {"evaluation_mark": "evaluation_id = 1 AND by_id IS NULL", "evaluation_box": "evaluation_id = 1"},
        "DELETE FROM evaluation_mark",
    ),
    "finding_answered": ({"finding": "state = 'raised'"}, "UPDATE finding SET state = 'answered'"),
    "finding_terms_fixed": ({"finding": ""}, "UPDATE finding SET addressees = 'finance'"),
    "finding_fixed": ({"finding": ""}, "UPDATE finding SET text = 'other'"),
    "appointment_fixed": ({"appointment": ""}, "UPDATE appointment SET role = 'other'"),
    "handover_fixed": ({"handover": ""}, "UPDATE handover SET scan_id = scan_id + 1"),
    "handover_duty_fixed": ({"handover_duty": ""}, "UPDATE handover_duty SET person_id = person_id + 1"),
    "own_dispute_fixed": ({"own_dispute": ""}, "UPDATE own_dispute SET reason = 'other'"),
    "imported_project_e9": (
        {"imported_project": "subject_id IS NOT NULL AND withdrawn_at IS NULL"},
        "UPDATE imported_project SET confirmed_by = 999",
    ),
    "imported_project_fixed": (
        {"imported_project": "withdrawn_at IS NULL AND project_id IS NULL"},
        "UPDATE imported_project SET budget = budget + 1",
    ),
    "instalment_starts": ({}, "instalment decided_at IS NOT NULL"),
    "milestone_plan": ({"contract": "amount = 5"}, "milestone amount = 6"),
    **{f"{table}_on_screen": ({"project": "on_paper"}, table) for table in ON_SCREEN},
    "variation_on_screen": ({"project": "on_paper"}, "variation contract_id IS NOT NULL"),
    **{
        f"{table}_no_{verb}_once_confirmed": (
            {"paper": "confirmed_at IS NOT NULL", **({} if verb == "insert" else {table: ""})},
            statement,
        )
        for table in ("paper_scan", "paper_signer", "paper_line")
        for verb, statement in (
            ("insert", table),
            ("update", f"UPDATE {table} SET id = id"),
            ("delete", f"DELETE FROM {table}"),
        )
    },
    "outside_inspection_start": ({}, "outside_inspection confirmed_at IS NOT NULL"),
    "outside_inspection_compared": (
        {"outside_inspection": "confirmed_at IS NULL AND entered_by = 1"},
        f"UPDATE outside_inspection SET confirmed_by = 2, confirmed_at = '{DAYS[0]}'",
    ),
    "outside_inspection_fixed": (CONFIRMED_INSPECTION, "UPDATE outside_inspection SET text = 'other'"),
    "outside_inspection_kept": (CONFIRMED_INSPECTION, "DELETE FROM outside_inspection"),
    **{
        f"{table}_no_{verb}": (CONFIRMED_INSPECTION | ({} if verb == "insert" else {table: ""}), statement)
        for table, column in (
            ("outside_inspection_project", "project_id"),
            ("outside_inspection_scan", "file_id"),
        )
        for verb, statement in (
            ("insert", table),
            ("update", f"UPDATE {table} SET {column} = {column} + 1"),
            ("delete", f"DELETE FROM {table}"),
        )
    },
    "paper_no_delete_once_confirmed": ({"paper": "confirmed_at IS NOT NULL"}, "DELETE FROM paper"),
    "paper_start": ({}, "paper confirmed_at IS NOT NULL"),
    "paper_compared": ({"paper": "withdraws_id IS NULL"}, f"UPDATE paper SET confirmed_at = '{DAYS[0]}'"),
    "past_project_cost_insert": ({"project": "NOT on_paper"}, "past_project"),
    "ordered_refund_owed": ({}, "ordered_payment refund_id = 1 AND payment_id IS NULL"),
    "advance_repayment_within": ({"contract": ""}, "advance_repayment"),
    "debt_write_off_starts": ({}, "debt_write_off decided_at IS NOT NULL"),
    "debt_write_off_fixed": ({"debt_write_off": ""}, "UPDATE debt_write_off SET amount = amount + 1"),
    "ordered_payment_sendable": (
        {"project": "", "contract": "", "payment_request": "", "payment_sending": "method = 'cash'"},
        "ordered_payment payment_id = 1",
    ),
    "ordered_refund_unsent": ({"refund_sending": ""}, "ordered_payment refund_id = 1"),
    "refund_sending_unordered": (
        {"ordered_payment": "refund_id = 1 AND dropped_at IS NULL"},
        "refund_sending",
    ),
    "payment_sending_released": ({}, "payment_sending"),
    "payment_reversal_unsent": (
        {"payment_sending": "method = 'cash'", "payment_reversal": "confirmed AND cause = 'unsent'"},
        "UPDATE payment_reversal SET cause = cause",
    ),
    "payment_hold_finding": ({}, "payment_hold"),
    "payment_hold_once": (
        {"payment_hold": "lifted_at IS NOT NULL"},
        "UPDATE payment_hold SET lifted_at = lifted_at",
    ),
    "payment_request_last_part": (
        {
            "contract": "penalty = 5 AND amount = 5 AND ended_at IS NULL",
            "payment_request": "kind = 'advance' AND amount = 6 AND state = 'verified'",
        },
        "UPDATE payment_request SET state = 'released'",
    ),
    "payment_request_mending": (
        {
            "mending": "amount = 5",
            "payment_request": "kind = 'mending' AND mending_id = 1 AND amount = 6 AND state = 'verified'",
        },
        "UPDATE payment_request SET state = 'released'",
    ),
    "payment_request_payer": (
        {"contractor": "kind = 'staff' AND person_id = 1", "payment_request": ""},
        "UPDATE payment_request SET direct_payee = (SELECT credit_code FROM contractor), verified_by = 1",
    ),
    "payment_request_seller": ({"payment_request": ""}, "UPDATE payment_request SET direct_payee = 'other'"),
    "paying_account_fixed": ({"paying_account": ""}, "UPDATE paying_account SET holder = 'other'"),
    "phone_entry_own": ({}, "phone_entry"),
    "correction_fixed": ({"correction": ""}, "UPDATE correction SET requested_by = requested_by + 1"),
    "posting_corrected": ({}, "posting act = 'correct'"),
    "posting_cover": ({"ledger_account": "kind = 'contributed'"}, "posting act = 'cover' AND credit_id = 1"),
    "posting_on_paper": ({}, "posting act = 'paper' AND subject_id = 2 AND happened_at IS NOT NULL"),
    "posting_paper": ({"paper": "confirmed_at IS NULL"}, "posting act = 'paper' AND voucher_id = 1"),
    "posting_opening": ({}, "posting act = 'opening'"),
    "posting_report_no_update": ({"posting_report": ""}, "UPDATE posting_report SET board = 'other'"),
    "posting_report_proven": ({"posting_report": ""}, "UPDATE posting_report SET confirmed_by = by_id"),
    "posting_urgent_held": (
        {
            "project": "urgent_start AND stopped_at IS NULL",
            "notice": "kind = 'E8'",
            "notice_subject": "released_at IS NULL",
        },
        "posting act = 'pay' AND subject_id = 1",
    ),
    "project_imported": ({"project": "state = 'approved'"}, "UPDATE project SET state = 'executing'"),
    "project_purchase": (
        {"project": "state = 'funded' AND purchase = ''"},
        "UPDATE project SET state = 'contracted'",
    ),
    "procurement_file_first": ({"quotation": ""}, "procurement_file"),
    "quotation_suspended_again": (
        {"suspension": f"state = 'imposed' AND begins_at = '{DAYS[0]}'", "quotation": "sealed IS NOT NULL"},
        "UPDATE quotation SET sealed = sealed",
    ),
    "requirement_fixed": ({"requirement": "by = 'members'"}, "UPDATE requirement SET by = 'residents'"),
    "settlement_draft_fixed": (
        {"settlement_draft": "state = 'agreed'"},
        "UPDATE settlement_draft SET due_at = due_at",
    ),
    "speaker_change_fixed": ({"speaker_change": ""}, "UPDATE speaker_change SET reason = 'other'"),
    "supervisor_fixed": ({"supervisor": ""}, "UPDATE supervisor SET person_id = 2"),
    "supervisor_not_own": ({"project": "author_id = 1"}, "supervisor"),
    "supervisor_report_served": ({}, "supervisor_report"),
    "supervisor_seat_not_own": (
        {"project": "author_id = 1", "supervisor": "state = 'reserve'"},
        "UPDATE supervisor SET state = 'serving'",
    ),
    "variation_council": (
        {"variation": "state = 'proposed' AND council"},
        "UPDATE variation SET state = 'effective'",
    ),
    "variation_fixed": ({"variation": ""}, "UPDATE variation SET amount = amount + 1"),
}


@pytest.fixture
def bare(databases: Databases, database_kind: str) -> Iterator[sa.Connection]:
    """Tables with their constraints; no trigger and no foreign key is in force."""
    engine = create_engine(databases.fresh(database_kind), poolclass=sa.NullPool)
    with engine.connect() as connection:
        if database_kind == "sqlite":
            own: Any = connection.connection.dbapi_connection
            own.execute("PRAGMA foreign_keys=OFF")
            for name in TRIGGERS:
                own.execute(f"DROP TRIGGER {name}")
        else:
            connection.execute(sa.text("SET session_replication_role = replica"))
        yield connection
        connection.rollback()


def enable_trigger(connection: sa.Connection, trigger: Trigger) -> None:
    """One trigger, until what is being done is rolled back."""
    if connection.dialect.name == "sqlite":
        connection.exec_driver_sql(trigger.sqlite[0])
    else:
        connection.exec_driver_sql(f'ALTER TABLE "{trigger.table}" ENABLE ALWAYS TRIGGER {trigger.name}')


def get_insert_error(connection: sa.Connection, table: sa.Table, values: Row) -> str:
    """What the database says to a row; nothing when it takes it, and forgets it again."""
    savepoint = connection.begin_nested()
    try:
        insert(connection, table, values)
    except DBAPIError as error:
        return str(error.orig)
    finally:
        savepoint.rollback()
    return ""


@pytest.mark.each_database
def test_each_check_constraint_rejects_violating_row(bare: sa.Connection) -> None:
    for table in TABLES.values():
        if checks(table):
            assert not get_insert_error(bare, table, row(table)), table.name
        for name in checks(table):
            assert name in get_insert_error(bare, table, row(table, against=name)), name


def unique_keys(table: sa.Table) -> Iterator[tuple[str, set[str], str]]:
    """Name, columns, and for which rows it holds."""
    for constraint in table.constraints:
        if isinstance(constraint, sa.UniqueConstraint | sa.PrimaryKeyConstraint):
            yield str(constraint.name), {column.name for column in constraint.columns}, ""
    for index in table.indexes:
        if index.unique:
            where = index.dialect_options["sqlite"]["where"]
            yield (
                str(index.name),
                {column.name for column in index.columns},
                "" if where is None else str(where),
            )


@pytest.mark.each_database
def test_each_unique_key_rejects_duplicate(bare: sa.Connection) -> None:
    for table in TABLES.values():
        for name, columns, where in unique_keys(table):
            others = [
                (other_columns, when) for other, other_columns, when in unique_keys(table) if other != name
            ]
            if any(other_columns <= columns for other_columns, _ in others):
                continue  # it follows from a narrower one
            wanted = [*(f'"{column}" IS NOT NULL' for column in columns), *([where] if where else [])]
            first = row(table, *wanted)
            savepoint = bare.begin_nested()
            insert(bare, table, first)
            error = get_insert_error(bare, table, similar_row(table, first, columns, others, *wanted))
            savepoint.rollback()
            listed = all(f"{table.name}.{column}" in error for column in columns)  # as SQLite names a key
            assert name in error or (listed and "UNIQUE" in error), (name, error)


def derive_trigger_case(trigger: Trigger) -> TriggerCase | None:
    """What follows from how a guard was made: a table that only grows, or one whose rows take listed steps."""
    table, machine = trigger.table, MACHINES.get(trigger.table)
    column = next(iter(TABLES[table].columns)).name
    return {
        f"{table}_no_update": ({table: ""}, f'UPDATE "{table}" SET "{column}" = "{column}"'),
        f"{table}_no_delete": ({table: ""}, f'DELETE FROM "{table}"'),
        f"{table}_steps": ({table: ""}, f"UPDATE \"{table}\" SET state = 'nowhere'"),
        f"{table}_start": ({}, f"{table} state <> '{machine.start}'" if machine else table),
    }.get(trigger.name)


@pytest.mark.each_database
def test_each_trigger_rejects_violating_statement(bare: sa.Connection) -> None:
    for name, trigger in TRIGGERS.items():
        tried = EXPLICIT_CASES.get(name) or derive_trigger_case(trigger)
        if tried is not None:
            setup_rows, statement = tried
            savepoint = bare.begin_nested()
            for table, wanted in setup_rows.items():
                insert(bare, TABLES[table], row(TABLES[table], *filter(None, [wanted])))
            enable_trigger(bare, trigger)
            assert f"{name} refused" in get_statement_error(bare, statement), name
            savepoint.rollback()


def get_statement_error(connection: sa.Connection, what: str) -> str:
    """What the database says to a statement, or to one more row: of which table, and what is wanted of it."""
    table, _, wanted = what.partition(" ")
    try:
        if table in ("UPDATE", "DELETE"):
            connection.execute(sa.text(what))
        else:
            insert(connection, TABLES[table], row(TABLES[table], *filter(None, [wanted])))
    except DBAPIError as error:
        return str(error.orig)
    return ""


def test_every_money_and_project_trigger_has_test() -> None:
    """Here, or where its name stands in a test of its package."""
    named = {word for path in TESTS.rglob("test_*.py") for word in re.findall(r"\w+", path.read_text())}
    table_packages = {
        str(m.local_table): registry.package_of(m.class_.__module__) for m in Base.registry.mappers
    }
    refusing = [
        t for t in TRIGGERS.values() if "refused" in t.sqlite[0] and table_packages.get(t.table) in PACKAGES
    ]
    assert len(refusing) > 200
    assert [
        t.name for t in refusing if not derive_trigger_case(t) and t.name not in {*named, *EXPLICIT_CASES}
    ] == []


@pytest.mark.postgres
def test_every_trigger_runs_on_postgresql_without_sql_errors(bare: sa.Connection) -> None:
    """It looks up a trigger's names and types only when that first runs: so each runs, on a row of nothing."""
    errors = {}
    for table in {trigger.table for trigger in TRIGGERS.values()}:
        bare.exec_driver_sql(
            f'CREATE TEMP TABLE trial AS TABLE "{table}" WITH NO DATA; INSERT INTO trial DEFAULT VALUES'
        )
        emptied = ", ".join(f'"{column.name}" = NULL' for column in TABLES[table].columns)
        for name, trigger in TRIGGERS.items():
            if trigger.table == table:
                create_sql = re.sub(r" ON \S+", " ON trial", trigger.postgresql[-1], count=1)
                savepoint = bare.begin_nested()
                try:
                    bare.exec_driver_sql(
                        f"{create_sql}; ALTER TABLE trial ENABLE ALWAYS TRIGGER {name}; "
                        f"INSERT INTO trial DEFAULT VALUES; UPDATE trial SET {emptied}; DELETE FROM trial"
                    )
                except DBAPIError as error:
                    if f"{name} refused" not in str(error.orig):
                        errors[name] = str(error.orig)
                savepoint.rollback()
        bare.exec_driver_sql("DROP TABLE trial")
    assert errors == {}
