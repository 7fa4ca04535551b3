"""What a form says: its draft's values, and what the project and its other papers already say."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import date
from typing import Any

from micro_projects.community.files import queries as file_queries
from micro_projects.community.files import storage
from micro_projects.community.files.models import File
from micro_projects.community.files.rules import WIDTHS
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.facts.fact import Line, ProjectFact
from micro_projects.execution.facts.rules import KINDS, MOVING_MONEY, add_up, sort_facts
from micro_projects.execution.money.funds.pledges.queries import sum_available
from micro_projects.execution.money.funds.queries import total
from micro_projects.execution.papers import deals
from micro_projects.execution.papers.facts import to_fact
from micro_projects.execution.papers.forms import list_typed_lines
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.printing import assessment, descriptions, queries, rules
from micro_projects.execution.papers.printing.filling import Picture
from micro_projects.execution.papers.printing.placeholders import PHOTO_MM, spell
from micro_projects.execution.papers.queries import (
    WAITING,
    find_promised_maintainer,
    list_bare_papers,
    list_unconfirmed,
)
from micro_projects.execution.project import photo_queries
from micro_projects.execution.project.models import Project
from micro_projects.kernel.money import ZERO, Money
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.redacted_text import redact_version
from micro_projects.web import context

MOST_PHOTOS = 4


class Register:
    """A project's facts as if all its papers were confirmed, since several forms are often signed at one sitting."""

    def __init__(self, project: Project, without: Paper | None = None) -> None:
        rows = [row for row in list_bare_papers(Paper.project_id == project.id) if row is not without]
        rows = [row for row in rows if row.entered_at or not row.corrects_id]
        withdrawn = {row.withdraws_id for row in rows} - {None}
        self.papers = [row for row in rows if not row.withdraws_id and row.id not in withdrawn]
        pending = [row for row in self.papers if not row.confirmed_at]
        is_waiting = any(row.entered_at and not row.confirmed_at for row in rows)
        waiting = list_unconfirmed(project.id, WAITING) if is_waiting else []
        self.entered = deals.list_expected(project.id, [row for row in waiting if row is not without])
        self.drafts = [row for row in pending if not row.entered_at and KINDS[row.kind].pays]
        """Requests that were printed, but are not known to have been paid."""
        self.project, self.standing = project, add_up(self.entered)
        reviews = [fact for fact in sort_facts(self.entered) if fact.kind == "review"]
        self.review = reviews[-1] if reviews else None
        self.has_contract = bool(self.standing.contracts or self.find_latest("contract", "amount"))
        self.is_activity = project.kind == "service" and not self.has_contract
        self.is_being_accepted = any(row.kind == "acceptance" and not row.entered_at for row in pending)
        prices = [self.find_latest(kind, "amount") for kind in ("contract", "comparison")]
        # An award that was made on screen is a fact, but no paper.
        prices += [fact.amount for fact in reversed(sort_facts(self.entered)) if fact.kind == "comparison"]
        self.price = self.standing.contracted or next(filter(None, prices), ZERO)

    def find_maintainer(self) -> str:
        """Return who was last named for the upkeep, at a handover, an acceptance or else at screening."""
        named = self.find_latest("handover", "maintainer") or self.find_latest("acceptance", "maintainer")
        return named or find_promised_maintainer(self.project)

    def load_known(self, kind: str) -> dict[str, Any]:
        """Return the `rules.PARTICULARS` that the site knows, and so does not ask for."""
        project = self.project
        known = {
            "delivered_on": self.standing.delivered_on,
            "delivered": self.find_latest("delivery", "text"),
        }
        if kind == "application":
            known["phone"] = place_queries.by_id(project.place_id).phone
            for version in proposal_queries.versions(list(filter(None, [project.proposal_id]))).values():
                known["beneficiaries"] = redact_version(version).beneficiaries
        elif project.kind == "service":
            held_at, known["attendance"] = queries.sum_activities(project.id, context.now())
            known["delivered_on"] = known["delivered_on"] or held_at
        return {name: value for name, value in known.items() if value}

    def find_latest(self, kind: str, column: str) -> Any:
        values = [getattr(paper, column) for paper in self.papers if paper.kind == kind]
        return next(filter(None, reversed(values)), None)

    def propose_values(self, kind: str, deal: int | None = None) -> dict[str, Any]:
        """Return what a new form of this kind starts with. `deal` chooses among several payees."""
        standing = self.standing
        if kind == "account":
            only_request = self.drafts[0].amount if len(self.drafts) == 1 else ZERO
            return {
                "amount": self._settle_as_reviewed().cost or self.price or only_request,
                "penalty": standing.sum("penalty") or None,
            }
        if kind == "release":
            held = [
                balance for balance in standing.payees if balance.retained and deal in (None, balance.deal)
            ]
            sole = (
                {"amount": held[0].retained, "party": held[0].payees[-1], "deal": held[0].deal}
                if len(held) == 1
                else {}
            )
            return sole | {"text": KINDS[kind].printed_move}
        if kind in ("acceptance", "handover"):
            return {} if self.is_activity else {"maintainer": self.find_maintainer()}
        return self._propose_payment(deal) if kind == "payment" else {}

    def _settle_as_reviewed(self) -> Standing:
        """Return the standing as if a final account already followed the review of the largest contract."""
        standing, review = self.standing, self.review
        if review is None or (standing.account and standing.account.day >= review.day):
            return standing
        main = max(standing.contracts, key=lambda balance: balance.agreed, default=None)
        others = (
            Money.sum(row.spent + row.owed for row in standing.payees if row is not main) if main else ZERO
        )
        lines = (Line(main.party, review.amount, deal=main.deal),) if main else ()
        account = ProjectFact("account", date.max, review.amount + others, lines=lines)
        return add_up([*self.entered, account])

    def _propose_payment(self, deal: int | None) -> dict[str, Any]:
        """Propose the rest of the only unpaid contract once the work is done, or else the chosen quotation."""
        standing = self._settle_as_reviewed()
        if not standing.contracts and deal not in standing.balances.keys() - {None}:
            party = standing.party or self.find_latest("comparison", "party")
            price = self.price if standing.final is None else standing.final
            return {"party": party, "amount": price - standing.spent if price > standing.spent else None}
        payees = standing.contracts if deal is None else [row for row in standing.payees if row.deal == deal]
        unpaid = [balance for balance in payees if balance.owed]
        if len(unpaid) != 1:
            return {}
        (balance,) = unpaid
        values: dict[str, Any] = {"party": balance.payees[-1], "deal": balance.deal}
        is_due = standing.done_on or standing.account or self.is_being_accepted or not balance.contract
        if is_due and balance.owed > balance.to_withhold:
            values |= {"amount": balance.owed - balance.to_withhold, "withheld": balance.to_withhold or None}
        return values


def gather(register: Register, paper: Paper) -> dict[str, Any]:
    """Return the values of `placeholders.toml` that a project's form can have."""
    project, standing = register.project, register.standing
    supplement = total(project.id, "supplement")
    is_account, is_paying = paper.kind == "account", KINDS[paper.kind].pays
    final = paper.amount if is_account else standing.final
    available, to_withhold = sum_available(project.id, project.approved), ZERO
    if is_account:  # the last payment has yet to keep it back
        to_withhold = add_up([*register.entered, to_fact(paper)._replace(day=date.max)]).to_withhold
    receipts = paper.lines if is_paying else []
    described = descriptions.describe_project(project) | assessment.describe(project, standing, available)
    described |= _describe_work(register, standing, paper) | _describe_terms(standing, paper)
    typed = queries.load_particulars(project.place_id, project.id, paper=paper) | register.load_known(
        paper.kind
    )
    return {
        "contracted": register.price or None,
        "changes": standing.changes if register.price or standing.changes else None,
        **described,
        **{
            name: described.get(name) or typed.get(name)
            for names in rules.PARTICULARS.values()
            for name in names
        },
        "party": paper.party,
        "payer": paper.payer,
        "number": paper.document_number,
        "text": paper.text or _explain(paper),
        "amount": paper.amount if paper.amount or paper.kind in ("account", "change") else None,
        "withheld": paper.withheld,
        "penalty": paper.penalty,
        "supplement": supplement,
        "contributed": available - project.approved - supplement,
        "paid": standing.paid,
        "paid_after": standing.paid + paper.amount if is_paying else standing.paid,
        "retention": standing.retention + to_withhold,
        "owed": None if final is None else final - standing.spent - to_withhold,
        "remainder": None if final is None else available - final,
        "receipt_count": len(receipts) or None,
        "receipt_total": Money.sum(line.share or line.amount for line in receipts) or None,
        "receipts": [
            (
                " ".join(filter(None, (line.name, line.item))),
                n,
                line.day and line.day.isoformat(),
                line.invoice_number,
                line.share or line.amount,
                line.amount,
            )
            for n, line in enumerate(receipts, 1)
        ],
        "assets": [
            (line.name, number, line.quantity, line.item, line.amount or None)
            for number, line in enumerate(paper.lines if KINDS[paper.kind].lines == "assets" else (), 1)
        ],
        "quotations": list(_list_quotations([*register.papers, paper])),
        "payments": list(_list_payments(register.entered)),
        "photos": list(_load_photos(project, paper)) if paper.kind == "acceptance" else [],
    }


def _explain(paper: Paper) -> str:
    """Return the reason that goes without saying, since an office sends back a form without one."""
    others = [line.amount for line in list_typed_lines(paper)]
    if paper.kind == "comparison" and others and paper.amount < min(others):
        return f"共{len(others) + 1}家报价，该单位报价最低。"  # zh only
    return KINDS[paper.kind].printed_reason


def _describe_work(register: Register, standing: Standing, paper: Paper) -> dict[str, Any]:
    supplier = "、".join(standing.parties) or register.find_latest("comparison", "party")  # zh only
    pending = "见验收单" if register.is_being_accepted else ""  # zh only
    outcome = "已验收合格" if standing.accepted_on else "已完成" if standing.done_on else pending  # zh only
    return {
        "supplier": supplier or ("社区自办" if register.is_activity else ""),  # zh only
        "contract_number": register.find_latest("contract", "document_number"),
        "signed_on": standing.days.get("contract"),
        "due_on": standing.due_on,
        "accepted_on": None if paper.kind == "acceptance" else standing.accepted_on or pending,
        "warranty": f"{standing.warranty_months}个月" if standing.warranty_months else "",  # zh only
        "maintainer": paper.maintainer or register.find_maintainer(),
        "outcome": "已停止，未完成" if to_fact(paper).is_stopped else outcome,  # zh only
    }


def _describe_terms(standing: Standing, paper: Paper) -> dict[str, Any]:
    """Return what a contract or a change agrees. Its own terms replace those recorded so far."""

    def percent(share: int | None) -> str:
        return "" if share is None else f"{share / 100:g}%"

    if paper.kind == "contract":
        return {
            "supplier": paper.party,
            "contract_number": paper.document_number,
            "signed_on": None,
            "due_on": paper.until,
            "contracted": paper.amount,
            "warranty": f"{paper.warranty_months}个月" if paper.warranty_months else "",  # zh only
            "retention_share": percent(paper.retention_share),
            "penalty_share": percent(paper.daily_penalty_share),
        }
    if paper.kind != "change":
        return {}
    sole = standing.in_force[0] if len(standing.in_force) == 1 else None
    balance = standing.balances.get(paper.deal) or sole
    terms = {"new_due_on": paper.until, "changes_scope": "是" if paper.changes_scope else "否"}  # zh only
    if balance is None or balance.contract is None:
        return terms | {"supplier": paper.party}
    own = {"supplier": balance.party, "contracted": balance.signed, "changes": balance.changes}
    return terms | own | {"changed": balance.agreed + paper.amount}


def _list_quotations(papers: Sequence[Paper]) -> Iterator[tuple[object, ...]]:
    for paper in [paper for paper in papers if paper.kind == "comparison"][-1:]:
        for number, line in enumerate(sorted(paper.lines, key=lambda line: line.amount), 1):
            has_won = (line.name, line.amount) == (paper.party, paper.amount)
            yield line.name, number, line.amount, spell(line.amount), "中选" if has_won else ""  # zh only


def _list_payments(entered: Sequence[ProjectFact]) -> Iterator[tuple[object, ...]]:
    for number, fact in enumerate((fact for fact in sort_facts(entered) if fact.kind in MOVING_MONEY), 1):
        yield (
            fact.party,
            number,
            fact.day.isoformat(),
            KINDS[fact.kind].printed_move,
            fact.amount if KINDS[fact.kind].pays else -fact.amount,
        )


def _load_photos(project: Project, paper: Paper) -> Iterator[tuple[Picture, str]]:
    """Yield the photographs that were uploaded for this form, after the project's own where there is room."""
    before, after, latest = photo_queries.load_photos([project.id])[project.id]
    scanned = File.id.in_([scan.file_id for scan in paper.scans])
    uploaded = file_queries.list_unrestricted(scanned & (File.alt == KINDS[paper.kind].enclosure))
    photos = [(before, "实施前"), (latest, "实施中"), (after, "完成后")]  # zh only
    photos += [(file, file.alt) for file in uploaded[:MOST_PHOTOS]]
    for file, caption in [(file, caption) for file, caption in photos if file][-MOST_PHOTOS:]:
        with suppress(FileNotFoundError):  # `doctor` reports a lost file
            yield Picture(storage.read(file.token, str(WIDTHS[1])), *PHOTO_MM), caption
