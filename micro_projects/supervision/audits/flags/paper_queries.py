"""What the flags read of projects on paper: their facts and balances, as the rows that the rules take."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from functools import cached_property
from typing import Any

from sqlalchemy import ColumnElement, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people.matching import fold_name
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.facts.balances import Balance, Standing
from micro_projects.execution.facts.fact import Line, ProjectFact
from micro_projects.execution.facts.names import is_same_name
from micro_projects.execution.facts.queries import load_facts
from micro_projects.execution.facts.rules import add_up, sort_facts
from micro_projects.execution.money.invoices.contents import InvoiceContents, fits_amount, load_contents
from micro_projects.execution.money.invoices.identity import is_same_number
from micro_projects.execution.papers import deals, queries
from micro_projects.execution.papers.models import Paper, PaperScan
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags.contracts.rows import Bill, Change, Deal, Offer
from micro_projects.supervision.audits.flags.spending.rows import Expense
from micro_projects.supervision.audits.flags.spending.text_rules import normalize_name


@dataclass
class PaperWork:
    """A project on paper, with its facts as they happened."""

    project: Any
    facts: Sequence[ProjectFact]
    invoices: Mapping[int | None, Sequence[InvoiceContents]]
    """What was read from the scans, by paper id."""

    @cached_property
    def standing(self) -> Standing:
        return add_up(self.facts)

    def list_papers(self, kind: str) -> list[ProjectFact]:
        return [fact for fact in self.facts if fact.kind == kind and fact.paper_id]

    @cached_property
    def orders(self) -> list[Balance]:
        """Its contracts on paper or, without any, the suppliers that it paid; the largest last."""
        signed = [row for row in self.standing.contracts if row.contract and row.contract.paper_id]
        paid = (row for row in self.standing.payees if row.payments and not (row.is_claimant or row.contract))
        return sorted(signed or paid, key=get_price)

    @property
    def changes(self) -> list[int]:
        return [fact.amount.fen for fact in self.list_papers("change")]

    @property
    def has_rivals(self) -> bool:
        return any(map(_list_rivals, self.list_papers("comparison")))

    @property
    def ruleset(self) -> Ruleset:
        return Ruleset.thawed(self.project.pack_json.encode())

    def list_deals(self) -> Iterator[Deal]:
        """Yield each contract with its award, or else the last award. Too few quotations are a breach, not a lead."""
        comparisons = self.list_papers("comparison")
        signed = [(row, row.contract) for row in self.orders if row.contract]
        for balance, contract in signed:
            own = [
                fact for fact in comparisons if is_same_name(fact.party, balance.party) or len(signed) == 1
            ]
            deal = self._build_deal(own[-1] if own else contract)
            deal.amount, deal.signed_on = contract.amount.fen, contract.day
            deal.changes = [
                Change(fact.amount.fen, fact.day, reason=fact.text)
                for fact in balance.amendments
                if not fact.until or fact.amount
            ]
            deal.bills = [
                Bill(
                    fact.number or 0, row.total, row.day, deal.firm, f"{row.title}\n{row.items}", row.differs
                )
                for fact, line in balance.iter_receipts()
                for row in [self._build_expense(fact._replace(text=""), line)]
            ]
            yield deal
        if comparisons and not signed:
            yield self._build_deal(comparisons[-1])

    def _build_deal(self, award: ProjectFact) -> Deal:
        project = self.project
        return Deal(
            project.code,
            project.title,
            project.kind,
            approved=project.approved.fen,
            firm=award.party,
            price=award.amount.fen,
            limit=self.ruleset.quotations_from,
            reason=award.text,
            rivals=_list_rivals(award),
            awarded_on=award.day,
        )

    @cached_property
    def expenses(self) -> list[Expense]:
        """Each receipt outside a contract, once. A payment without any stands for one, so omitting hides nothing."""
        expenses: list[Expense] = []
        for balance in self.standing.payees:
            if balance.contract or not balance.spent:
                continue
            receipts = list(balance.iter_receipts()) or [
                (fact, Line("" if balance.is_claimant else fact.party, fact.gross, fact.day))
                for fact in balance.payments
                if fact.paper_id
            ]
            claimant = balance.party if balance.is_claimant else ""
            expenses += (self._build_expense(*receipt)._replace(claimant=claimant) for receipt in receipts)
        return expenses

    @property
    def bills(self) -> list[Expense]:
        """The invoices under its contracts that say what they are for."""
        receipts = (
            row for balance in self.standing.contracts for row in (*balance.invoices, *balance.payments)
        )
        return [self._build_expense(fact, line) for fact in receipts for line in fact.lines if line.item]

    def _build_expense(self, fact: ProjectFact, line: Line) -> Expense:
        day: date = line.day or fact.day
        expense = Expense(
            self.project.code,
            line.name,
            normalize_name(line.name),
            line.item or fact.text,
            line.invoice_number,
            day,
            line.amount.fen,
            line.share.fen if line.share else 0,
            is_on_paper=True,
        )
        for invoice in self.invoices.get(fact.paper_id, ()):
            if is_same_number(invoice.full_number, line.invoice_number):
                differs = invoice.issued_on != day or not fits_amount(invoice, line.amount)
                return expense._replace(
                    items="\n".join(invoice.items), seller_code=invoice.seller_code, differs=differs
                )
        return expense


def get_price(balance: Balance) -> Money:
    """Return what was agreed with a supplier, or else paid to it."""
    return balance.signed or balance.spent


def get_opening(balance: Balance) -> ProjectFact:
    return balance.contract or balance.payments[0]


def get_supplier_key(balance: Balance) -> int | str:
    """Return the registered supplier's id, or else its name in one spelling."""
    return get_opening(balance).contractor_id or fold_name(balance.party)


def _list_rivals(award: ProjectFact) -> list[Offer]:
    return [
        Offer(line.name, line.amount.fen) for line in award.lines if not is_same_name(line.name, award.party)
    ]


def load_paper_works(
    *conditions: ColumnElement[bool], confirming: Sequence[int] = ()
) -> dict[str, PaperWork]:
    """Return the projects on paper whose subject meets the conditions, by code.

    Those with an id in `confirming` are returned as if their waiting papers counted.
    """
    waiting = queries.list_papers(Paper.project_id.in_(confirming), queries.WAITING) if confirming else []
    expected = {paper.project_id for paper in waiting}
    query = (
        select(
            Project.id,
            SubjectRow.code,
            Project.title,
            Project.kind,
            Project.approved,
            Cycle.pack_json,
            Project.on_paper,
        )
        .join_from(Project, SubjectRow, SubjectRow.id == Project.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(Project.on_paper | Project.id.in_(expected), *conditions)
    )
    projects = db.session.execute(query).all()
    if not projects:
        return {}
    wanted = query.with_only_columns(Project.id)
    facts = load_facts(wanted)
    for key in expected:
        facts[key] = deals.list_expected(key, [paper for paper in waiting if paper.project_id == key])
    readings = (
        select(PaperScan.paper_id, File.invoice_reading)
        .join_from(PaperScan, File, File.id == PaperScan.file_id)
        .join(Paper, Paper.id == PaperScan.paper_id)
        .where(Paper.project_id.in_(wanted), File.invoice_reading.is_not(None))
    )
    invoices: dict[int | None, list[InvoiceContents]] = defaultdict(list)
    for paper_id, reading in db.session.execute(readings):
        invoices[paper_id] += filter(None, [load_contents(reading)])
    return {row.code: PaperWork(row, sort_facts(facts[row.id]), invoices) for row in projects}
