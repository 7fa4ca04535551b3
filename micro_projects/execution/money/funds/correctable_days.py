"""Correcting the real day of a top-up, gift, cut, contribution or return. A wrong amount is reversed instead."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from itertools import groupby
from typing import override

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit, Field
from micro_projects.execution.money.funds import real_days, rules
from micro_projects.execution.money.funds.income_reversals.filter_queries import is_not_reversed
from micro_projects.execution.money.funds.models import Posting
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.execution.papers import booking

_LABEL = N_("第%(number)d号账目（%(act)s%(amount)s）的日期")


@dataclass
class MoneyDay(Correctable):
    kind = "money_day"
    roles = frozenset({"finance", "officer", "district"})

    cycle: Cycle
    postings: Sequence[Posting]

    @override
    def list_fields(self) -> Sequence[Field]:
        first = self.postings[0]
        return [Field("happened_on", N_("实际日期"), "date", real_days.to_day(first.happened_at or first.at))]

    @override
    def assess(self, edit: Edit, now: datetime) -> Assessment:
        real_days.check_day(edit.values["happened_on"], self.cycle.year, self.postings[0].at)
        return Assessment(confirmers=self.roles)

    @override
    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        for posting in self.postings:
            posting.happened_at = real_days.to_happened_at(edit.values["happened_on"], posting.at)
        db.session.flush()
        if self.subject.kind == "project":
            booking.rebalance(by, self.subject.id, now)


def list_day_records(subject: SubjectRow) -> list[Correctable]:
    """Return a record for each of a batch's or project's transactions that staff date."""
    query = select(Posting).where(
        Posting.subject_id == subject.id, Posting.act.in_(rules.DATED_ACTS), is_not_reversed()
    )
    # An older return has its day only in the log.
    query = query.where((Posting.act != "remit") | Posting.happened_at.is_not(None))
    records: list[Correctable] = []
    postings = db.session.scalars(query.order_by(Posting.id)).all()
    for (act, _voucher), group in groupby(postings, lambda row: (row.act, row.voucher_id or -row.id)):
        parts = list(group)
        first, last = parts[0], parts[-1]
        cycle = db.session.get_one(Cycle, first.cycle_id)
        label = build_message(
            _LABEL, number=last.number, act=build_message(rules.ACT_WORDS[act]), amount=last.amount
        )
        page = Link("funds.show_cashbook", {"place": cycle.url_args["place"], "year": cycle.year})
        records.append(
            MoneyDay(subject, subject.code, first.id, label, page, cycle, parts, number=last.number)
        )
    return records
