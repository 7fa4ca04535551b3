"""Checks that do not rely on the next steps: which records are open, and whether the money agrees everywhere."""

from __future__ import annotations

import csv
import io
import re
from collections import Counter
from collections.abc import Iterator
from decimal import Decimal

from openpyxl import load_workbook
from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.db.triggers import MACHINES
from micro_projects.demo.simulation.player import Player
from micro_projects.demo.simulation.world import World
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.log.queries import is_release_pending
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.money.funds import integrity as funds_integrity
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.money.funds.rules import ACCOUNTS
from micro_projects.execution.on_screen.debts.queries import list_debts
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.sending import queries as sending_queries
from micro_projects.execution.project.models import ProjectTask
from micro_projects.extensions import db

_AT_REST: set[tuple[str, str]] = {("payee_account", "confirmed"), ("supervisor", "reserve")}
"""Tables and states that can still change but wait for nothing."""
_PARTS_OF_PAID = ("已支付", "已拨付，尚未支付", "支付情况未登记")
_SPENDABLE = (
    "pool",
    "variation_reserve",
    "urgent_reserve",
    "reserved",
    "committed",
    "contracted",
    "retention",
)


def list_open_records() -> list[str]:
    """Return the rows that are not in a final state, and the notices, duties and money that are still pending."""
    found = []
    for name, machine in MACHINES.items():
        state = db.metadata.tables[name].c.state
        states = db.session.scalars(select(state).where(state.not_in(machine.finals)))
        found += [f"{name}: {value}" for value in states if (name, value) not in _AT_REST]
    notices = (
        select(Notice.code)
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .where(is_release_pending())
    )
    duties = select(ProjectTask.what).where(ProjectTask.met_at.is_(None))
    accounts = db.session.scalars(select(LedgerAccount).where(LedgerAccount.kind.in_(_SPENDABLE)))
    sending_state = sending_queries.list_status_columns()[0]
    unsent = select(PaymentRequest.amount).where(PaymentRequest.state == "released", sending_state != "sent")
    corrections = select(Correction.code).where(Correction.decided_at.is_(None))
    return [
        *found,
        *(f"unsent payment: {amount}" for amount in db.session.scalars(unsent)),
        *(f"debt: {debt.owed}" for debt in list_debts() if debt.owed),
        *(f"correction: {code}" for code in db.session.scalars(corrections)),
        *(f"notice: {code}" for code in db.session.scalars(notices.distinct())),
        *(f"project duty: {what}" for what in db.session.scalars(duties)),
        *(f"ledger account: {account.kind} {account.balance}" for account in accounts if account.balance),
    ]


def list_batch_paths() -> list[str]:
    """Return "community/batch" for each batch that was opened."""
    cycles = db.session.scalars(select(Cycle).where(Cycle.state.in_(("open", "ended"))).order_by(Cycle.id))
    return ["/".join(cycle.code.rsplit("-", 1)) for cycle in cycles]


def compare_money(world: World) -> Iterator[str]:
    """Yield where the ledger does not balance, or a page, the spreadsheet or open data differs from it."""
    sign_due(world.app)
    with world.app.app_context():
        findings = [finding.what for check in funds_integrity.CHECKS for finding in check()]
        booked: dict[str, Counter[str]] = {path: Counter() for path in list_batch_paths()}
        query = select(SubjectRow.code, LedgerAccount).join(
            LedgerAccount, LedgerAccount.cycle_id == SubjectRow.id
        )
        for code, account in db.session.execute(query):
            booked["/".join(code.rsplit("-", 1))][account.kind] += account.balance.fen
    yield from findings
    for source, shown, expected in _iter_figures(world, booked):
        if shown != expected:
            yield f"{source} gives {shown} fen, the ledger {expected}"


def _iter_figures(world: World, booked: dict[str, Counter[str]]) -> Iterator[tuple[str, int, int]]:
    """Yield each published figure's source, its value and the ledger's."""
    reader = world.get_player(world.installation.admin)
    for path, balances in booked.items():
        exported: Counter[str] = Counter()
        for row in _read_table(reader, path, "ledger"):
            exported[row["to_account"]] += _parse_fen(row["amount_cny"])
            exported[row["from_account"]] -= _parse_fen(row["amount_cny"])
        for kind in (*_SPENDABLE, "paid", "unspent", "returned", "carried"):
            yield f"{path} ledger.csv {kind}", exported[kind], balances[kind]
        projects = _read_table(reader, path, "projects")
        paid = sum(_parse_fen(row["paid_cny"]) for row in projects)
        yield f"{path} projects.csv paid", paid, balances["paid"]
        pages = [
            reader.open(f"/projects/{row['code']}").text for row in projects if _parse_fen(row["paid_cny"])
        ]
        shown = sum(_find_amount(text, label) for text in pages for label in _PARTS_OF_PAID)
        yield f"{path} project pages paid", shown, balances["paid"]
    year = f"{world.installation.place}/{world.scenario.start.year}"
    totals = {
        kind: sum(balances[kind] for path, balances in booked.items() if path.startswith(year))
        for kind in ACCOUNTS
    }
    if not totals["grant"]:
        return
    workbook = load_workbook(
        io.BytesIO(reader.open(f"/reports/{year}/ledger.xlsx").response.content), data_only=True
    )
    rows = list(workbook.active.values)
    last_row = dict(zip(next(row for row in rows if "项目编号" in row), rows[-1], strict=True))
    for kind in ("paid", "retention"):
        yield f"{year} ledger.xlsx {kind}", _parse_fen(last_row[ACCOUNTS[kind]]), totals[kind]
    statement = reader.open(f"/c/{year}/money/statement")
    with world.app.app_context():
        closing = sum_closing_postings(world.scenario.start.year)
    if not closing:
        yield f"{year} account paid", _find_amount(statement.text, ACCOUNTS["paid"]), totals["paid"]
        return
    signed = reader.follow(statement, r"/disclosures/[^/]+/\d+")
    for kind in ("carried", "unspent"):
        for page in (statement, signed):
            yield f"{page.path} {kind}", _find_amount(page.text, ACCOUNTS[kind]), closing[kind]


def sum_closing_postings(year: int) -> Counter[str]:
    """Return the fen that all batches carried over and left unspent when the year closed; nothing while it is open."""
    query = (
        select(Posting.at, LedgerAccount.kind, Posting.amount)
        .join(LedgerAccount, LedgerAccount.id == Posting.debit_id)
        .join(Cycle, Cycle.id == Posting.cycle_id)
        .where(Cycle.year == year, LedgerAccount.kind.in_(("carried", "unspent")))
        .order_by(Posting.at)
    )
    postings = db.session.execute(query).all()
    sums = Counter[str]()
    for at, kind, amount in postings:
        if at == postings[0].at:  # a debt repaid later is set aside too
            sums[kind] += amount.fen
    return sums


def _find_amount(text: str, label: str) -> int:
    """Return the amount that follows a label. Pages leave out an amount of zero."""
    match = re.search(rf"{label}\s*¥([\d,]+(?:\.\d\d)?)", text)
    return _parse_fen(match and match[1])


def _read_table(reader: Player, path: str, name: str) -> list[dict[str, str]]:
    body = reader.open(f"/open-data/{path}/{name}.csv").response.content
    return list(csv.DictReader(io.StringIO(body.decode("utf-8-sig"))))


def _parse_fen(yuan: object) -> int:
    return round(Decimal(str(yuan or 0).replace(",", "")) * 100)
