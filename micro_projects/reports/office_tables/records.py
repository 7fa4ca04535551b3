"""The rows of each kind of list, from the queries of the ledger and the cash book."""

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from datetime import date, timedelta
from decimal import ROUND_HALF_UP, Decimal
from typing import Any

from flask_babel import gettext as _
from sqlalchemy import Select, select

from micro_projects.execution.facts.rules import MOVING_MONEY
from micro_projects.execution.money.funds.cashbook import queries as cashbook_queries
from micro_projects.execution.money.funds.cashbook.rules import KINDS, build_cashbook
from micro_projects.execution.money.funds.statement.calculation import ProjectTotals
from micro_projects.execution.papers.facts import STANDS, select_public
from micro_projects.execution.papers.models import Paper, PaperLine
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.redacted_text import redact_versions
from micro_projects.reports import queries
from micro_projects.reports.ledger import apply_updates
from micro_projects.reports.office_tables.figures import Record, Value, compute_rate
from micro_projects.reports.office_tables.period import Period
from micro_projects.reports.overview import format_batch
from micro_projects.reports.rules import ProjectRow
from micro_projects.reports.scope import Scope

type Values = dict[str, Value | Money]
_PAID_IN = {"paid_month": 1, "paid_before": 1, "paid_quarter": 3, "paid_year": 12}
"""The months of the period that each meaning needs."""
_STAGE_OF_STATE = {
    **dict.fromkeys(("approved", "funded", "procuring"), "preparing"),
    **{state: state for state in ("contracted", "executing", "suspended")},
    **dict.fromkeys(("acceptance", "rectifying"), "done"),
    **dict.fromkeys(("accepted", "settling"), "accepted"),
}
_TICK = "√"
_TICKED_STAGES = {
    "preparing": "not_started",
    **dict.fromkeys(("contracted", "executing", "suspended"), "running"),
    **dict.fromkeys(("done", "accepted", "finished"), "done"),
}
_LASTING = frozenset(
    "community subdistrict year code title kind location approved approved_on "
    "tick_works tick_goods tick_service".split()
)
"""What holds for a project in any month."""
_QUANTITY = re.compile(r"(\d{1,9}(?:\.\d{1,4})?)\s*([^\W\d]*[²³]?)")


def load_records(scope: Scope, listing: str, period: Period, meanings: Collection[str]) -> list[Record]:
    """Return the year's records until the period's end, with at least these meanings."""
    match listing:
        case "projects":
            records = _list_projects(scope, period, meanings)
        case "assets":
            records = _list_assets(scope, period)
        case _:
            records = _list_movements(scope, period, only_payments=listing == "payments")
    return list(_number_equal_keys(records))


def _number_equal_keys(records: Iterable[Record]) -> Iterator[Record]:
    seen: Counter[tuple[int, str]] = Counter()
    for record in records:
        earlier = seen[record.place_id, record.key]
        seen[record.place_id, record.key] += 1
        yield record._replace(key=f"{record.key} {earlier}") if earlier else record


def _describe_area(scope: Scope, place_id: int) -> Values:
    subdistrict = scope.get_subdistrict(place_id)
    return {
        "community": scope.areas[place_id].name,
        "subdistrict": subdistrict.name if subdistrict.level == "subdistrict" else "",
        "year": scope.year,
    }


def _list_projects(scope: Scope, period: Period, meanings: Collection[str]) -> Iterator[Record]:
    """Unlike the ledger, this keeps imported projects among the others: an office wants one list."""
    needs_starts = bool({"started_on", "is_started"} & {*meanings})
    projects = apply_updates(queries.list_projects(scope, period.at), period.at, with_ended=needs_starts)
    later, undated = _list_imported_later(scope, period)
    accounts = queries.load_project_accounts(scope, period.at)
    paid_in = {
        months: queries.load_paid_since(scope, period.find_start(months), period.at)
        for months in {months for meaning, months in _PAID_IN.items() if meaning in meanings}
    }
    proposed = _load_proposed(projects) if {"content", "beneficiaries"} & {*meanings} else {}
    order = {place_id: position for position, place_id in enumerate(scope.areas)}
    for row in sorted([*projects, *later], key=lambda project: (order[project.place_id], project.code)):
        values = (
            _describe_area(scope, row.place_id) | _describe_project(row) | proposed.get(row.proposal_id, {})
        )
        account = accounts.get(row.code) or ProjectTotals(row.code, 0, 0, 0, 0, 0)
        values |= _describe_money(row, account if row.id else None)
        for meaning, months in _PAID_IN.items():
            if row.id and months in paid_in:
                paid = paid_in[months].get(row.id, ZERO)
                values[meaning] = Money(account.paid) - paid if meaning == "paid_before" else paid
        if row.code in undated:
            values = {meaning: value for meaning, value in values.items() if meaning in _LASTING}
        yield Record(row.code, row.place_id, row.approved_on or date.min, row.title, values)


def _list_imported_later(scope: Scope, period: Period) -> tuple[list[ProjectRow], set[str]]:
    """Return the projects that existed but had not been imported, and the codes of those whose progress is unknown.

    A ledger gives only how things stood when it was imported. That is taken to hold for the month before, too.
    """
    day, next_month = period.last_day, (period.first_day + timedelta(days=31)).replace(day=1)
    rows = queries.list_imported(scope, period.at, later=True)
    rows = [row for row in rows if (row.approved_on or date(scope.year, 1, 1)) <= day]
    return rows, {
        row.code
        for row in rows
        if (
            row.done_on > day
            if row.done_on
            else row.imported_on and row.imported_on.replace(day=1) > next_month
        )
    }


def _load_proposed(projects: Sequence[ProjectRow]) -> dict[int | None, Values]:
    versions = proposal_queries.versions([row.proposal_id for row in projects if row.proposal_id])
    return {
        proposal_id: {"content": text.wish, "beneficiaries": text.beneficiaries}
        for proposal_id, text in zip(versions, redact_versions(list(versions.values())), strict=True)
    }


def _describe_project(row: ProjectRow) -> Values:
    stage = _STAGE_OF_STATE.get(row.state, row.stage)
    if stage in ("preparing", "contracted") and row.imported_stage in ("executing", "acceptance"):
        stage = _STAGE_OF_STATE[row.imported_stage]  # its papers of that time were never entered
    if row.done_on and stage in ("preparing", "contracted", "executing"):
        stage = "done"
    is_accepted = stage in ("accepted", "finished")
    is_started = stage not in ("preparing", "contracted", "terminated") or bool(row.started_on)
    answers = {
        "is_done": is_accepted or stage == "done",
        "is_accepted": is_accepted,
        "is_finished": stage == "finished",
    }
    # Once there is a contract or an announced day, work often starts without any record.
    if is_started or (stage == "preparing" and not row.due_on):
        answers["is_started"] = is_started
    same = "code title kind location contractor progress proposed_on approved_on signed_on started_on due_on done_on"
    return {
        **{name: getattr(row, name) for name in same.split()},
        **{name: "是" if answer else "否" for name, answer in answers.items()},  # zh only
        f"tick_{row.kind}": _TICK,
        f"tick_{_TICKED_STAGES.get(stage)}": _TICK,
        "stage": stage,
        "batch": format_batch(row.batch) if row.batch else "",
        "accepted_on": row.completed_on if row.id else None,
        "satisfaction": round(Decimal(row.rating_sum) / row.ratings, 1) if row.ratings else None,
    }


def _describe_money(row: ProjectRow, account: ProjectTotals | None) -> Values:
    """A project without an account has only what its imported ledger said."""
    paid = Money(account.paid) if account else row.reported_paid
    varied = row.contracted + (row.changes or ZERO) if row.contracted else None
    price = varied if row.final is None else row.final
    values: Values = {
        "approved": row.approved,
        "contracted": row.contracted,
        "varied": varied,
        "final": row.final,
        "paid": paid,
        "paid_rate": compute_rate(paid, row.approved),
        "unspent": None if paid is None else row.approved - paid,
        "unpaid": None if paid is None or price is None else price - paid,
    }
    if account:
        values["allocated"] = Money(account.public + account.others)
        values |= {"retention": Money(account.retention), "returned": Money(account.back)}
    return values


def _list_movements(scope: Scope, period: Period, *, only_payments: bool) -> Iterator[Record]:
    """Join the communities' cash books. Among payments alone, a refund is a negative one."""
    booked, until = cashbook_queries.load_entries(scope.select_cycles()), period.last_day + timedelta(days=1)
    entries = [
        (community.id, line.entry)
        for community in scope.communities
        for line in build_cashbook(booked[community.id], until=until).lines
    ]
    numbers = select(Paper.id, select_public(Paper.document_number)).where(
        Paper.project_id.in_(scope.select_subjects("project")),
        Paper.kind.in_(MOVING_MONEY),
        Paper.document_number != "",
    )
    vouchers: dict[int | None, str] = dict(db.session.execute(numbers).all())
    balance = ZERO
    for place_id, entry in sorted(entries, key=lambda pair: pair[1].day):
        if only_payments and entry.kind not in (*MOVING_MONEY, "imported"):
            continue
        balance += entry.amount
        summary = " ".join(filter(None, (entry.project_title, _(KINDS[entry.kind]))))
        values = _describe_area(scope, place_id) | {
            "code": entry.project_code,
            "title": entry.project_title,
            "day": entry.day,
            "month_number": entry.day.month,
            "day_number": entry.day.day,
            "voucher": vouchers.get(entry.paper_id),
            "summary": summary,
            "party": entry.party,
            "income": entry.receipt,
            "spending": -entry.amount if only_payments else entry.payment,
            "balance": balance,
        }
        key = f"{entry.day} {entry.kind} {entry.project_code}"
        yield Record(key, place_id, entry.day, f"{entry.day} {summary} {entry.amount}", values)


def _list_assets(scope: Scope, period: Period) -> Iterator[Record]:
    """A handover that itemises nothing hands over the project as a whole, at its final cost."""
    projects = {row.id: row for row in queries.list_projects(scope, period.at)}
    names = (Paper.maintainer, PaperLine.name, PaperLine.item, PaperLine.quantity)
    query: Select[*tuple[Any, ...]] = (
        select(Paper.project_id, Paper.day, PaperLine.amount, *map(select_public, names))
        .outerjoin(PaperLine, PaperLine.paper_id == Paper.id)
        .where(Paper.project_id.in_(scope.select_subjects("project")), Paper.kind == "handover", STANDS)
        .where(Paper.day <= period.last_day)
        .order_by(Paper.day, Paper.id, PaperLine.id)
    )
    lines = [line for line in db.session.execute(query) if line.project_id in projects]
    counts = Counter(line.project_id for line in lines)
    for project_id, day, amount, maintainer, name, model, quantity in lines:
        row, counted = projects[project_id], _QUANTITY.fullmatch(quantity or "")
        if amount is None and counts[project_id] == 1:
            amount = row.final
        count = Decimal(counted[1]) if counted else None
        values = _describe_area(scope, row.place_id) | _describe_project(row)
        values |= {
            "asset": name or row.title,
            "model": model,
            "quantity": quantity,
            "count": quantity if count is None else count,
            "measure": counted[2] if counted else "",
            "price": Money(int((amount.fen / count).quantize(Decimal(1), ROUND_HALF_UP)))
            if amount and count
            else None,
            "value": amount or None,
            "day": day,
            "maintainer": maintainer,
        }
        yield Record(row.code, row.place_id, day, " ".join(filter(None, (row.title, name))), values)
