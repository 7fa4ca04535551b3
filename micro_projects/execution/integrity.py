"""Integrity checks of stored project data against invariants 2, 8, 9, 13 and 14."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from typing import Any

from sqlalchemy import and_, exists, func, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.db.types import to_money
from micro_projects.disclosure import integrity as disclosure_integrity
from micro_projects.execution.imported.integrity import check_opening_balances
from micro_projects.execution.money.funds.income_reversals.filter_queries import is_not_reversed
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.external_awards.integrity import check_external_awards
from micro_projects.execution.on_screen.milestones.models import Milestone, MilestoneCheck
from micro_projects.execution.on_screen.payments.models import PaymentRequest, Reversal
from micro_projects.execution.on_screen.purchases.integrity import check_purchases
from micro_projects.execution.on_screen.settlement.models import Settlement
from micro_projects.execution.papers.integrity import check_paper_hands, check_paper_money
from micro_projects.execution.project.evaluation_actions import SETTLED
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.execution.project.rules import HOLDERS, WAITS
from micro_projects.execution.project.termination import integrity as termination_integrity
from micro_projects.execution.project.urgent.integrity import check_urgent_projects
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.voting.rounds.models import FINAL_COST, Allocation, Round, RoundProject

LEDGER = "8 ledger"
PEOPLE = "9 three people"
ONCE = "13 once"
STUCK = "14 stuck"
BEHIND = {"project.contract": "E1", "project.begin_settling": "E3"}
_COUNTED_AS = {
    ("correct", "contracted"): "contract",
    ("correct", "pool"): "reduce",
    ("correct", "contributed"): "reduce",
    ("supplement", "committed"): "rescope",
    ("reclaim", "committed"): "repaid",
    ("opening", "contracted"): "contract",
    ("opening", "paid"): "pay",
}
PAYING = ("pay", "release_retention")


def gates() -> Iterator[Finding]:
    """Report contracts signed before notice E1 ended, and settlements begun before notice E3 ended."""
    urgent_ids = db.session.scalars(select(Project.id).where(Project.urgent_start)).all()
    for act, kind in BEHIND.items():
        yield from disclosure_integrity.check_actions_during_holds(
            {act: kind}, exempt=urgent_ids if kind == "E1" else ()
        )
    yield from check_urgent_projects()


# Invariants 8 and 13: ledger limits and single payment


def money() -> Iterator[Finding]:
    """Yield a finding for each project whose ledger postings break a spending limit.

    Requires paid ≤ contracted + supplements ≤ approved + supplements + contributions, and public money within the
    project's cap.
    """
    totals = _sum_postings_by_project()
    # The balances are net of repayments and of their reversals; that of contributions is negative.
    balances = select(LedgerAccount.owner_id, func.sum(LedgerAccount.balance)).group_by(
        LedgerAccount.owner_id
    )
    public = {owner_id: to_money(amount).fen for owner_id, amount in db.session.execute(balances)}
    query = select(Project, SubjectRow.code).join(SubjectRow, SubjectRow.id == Project.id)
    for project, code in db.session.execute(query):
        sums = totals[project.id]
        added = sums["supplement"] + sums["rescope"]
        # The unused part of a replaced contract returned to the project.
        contracted = sums["contract"] - sums["replace"] + sums["supplement"] - sums["reduce"]
        if project.id in totals and not project.is_imported and sums["commit"] != project.approved.fen:
            yield Finding(
                LEDGER, f"project {code}: the {sums['commit']} fen committed differ from the approved amount"
            )
        if sums["pay"] - sums["reverse"] > contracted:
            yield Finding(LEDGER, f"project {code}: payments exceed the contract amount plus supplements")
        if contracted - sums["repaid"] > project.approved.fen + added + sums["contribute"]:
            yield Finding(
                LEDGER,
                f"project {code}: contracts exceed the approved amount plus supplements and contributions",
            )
        elif not project.on_paper and public.get(project.id, 0) > project.approved.fen + added:
            yield Finding(
                LEDGER, f"project {code}: its public money exceeds the approved amount plus supplements"
            )
        if project.approved.fen + added > project.cap.fen:
            yield Finding(LEDGER, f"project {code}: the approved amount plus supplements exceeds its cap")


def _sum_postings_by_project() -> defaultdict[int, defaultdict[str, int]]:
    """Return posted totals in fen, by project id and posting kind (`act`).

    Contract and reversal postings count only where they debit `contracted`. A supplement made before the contract
    is reported as `rescope`, because the contract amount already includes it.
    """
    debit = aliased(LedgerAccount)
    query = (
        select(Posting.subject_id, Posting.act, debit.kind, func.sum(Posting.amount))
        .join(debit, debit.id == Posting.debit_id)
        .join(Project, Project.id == Posting.subject_id)
        .where(
            or_(Posting.act.not_in(("contract", "reverse")), debit.kind == "contracted"),
            is_not_reversed() | (Posting.act == "reclaim"),  # it stood when the contract was signed
        )
        .group_by(Posting.subject_id, Posting.act, debit.kind)
    )
    totals: defaultdict[int, defaultdict[str, int]] = defaultdict(lambda: defaultdict(int))
    for project, act, account_kind, amount in db.session.execute(query):
        totals[project][_COUNTED_AS.get((act, account_kind), act)] += to_money(amount).fen
    return totals


def plans() -> Iterator[Finding]:
    """Report amounts that differ from the vote, plans above their contract, and reused invoices."""
    voted = (
        select(SubjectRow.code)
        .select_from(Project)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(RoundProject, RoundProject.proposal_id == Project.proposal_id)
        .join(Round, and_(Round.id == RoundProject.round_id, Round.state == "adopted"))
        .join(Allocation, and_(Allocation.project_id == RoundProject.id, Allocation.funded))
    )
    for code in db.session.scalars(voted.where(~Allocation.is_in_doubt, Project.approved != FINAL_COST)):
        yield Finding(LEDGER, f"project {code}: the approved amount differs from the cost on the ballot")
    parts = func.coalesce(func.sum(Milestone.amount), 0)
    plan = (
        select(SubjectRow.code, Contract.amount, Contract.advance, parts)
        .select_from(Contract)
        .join(SubjectRow, SubjectRow.id == Contract.project_id)
        .join(Milestone, Milestone.contract_id == Contract.id)
        .group_by(SubjectRow.code, Contract.id, Contract.amount, Contract.advance)
    )
    for code, amount, advance, planned in db.session.execute(plan):
        if advance.fen + to_money(planned).fen > amount.fen:
            yield Finding(LEDGER, f"project {code}: its payment plan exceeds the contract amount")
    invoice = (PaymentRequest.invoice_issuer, PaymentRequest.invoice_number)
    is_first_use = PaymentRequest.used_before.is_(False)
    duplicates = (
        select(*invoice).where(PaymentRequest.state.not_in(VOID_PAYMENTS), is_first_use).group_by(*invoice)
    )
    for issuer, number in db.session.execute(duplicates.having(func.count() > 1)):
        yield Finding(LEDGER, f"invoice {number} of {issuer} was used more than once")


def paid_once() -> Iterator[Finding]:
    """Yield a finding wherever the ledger disagrees with the payment requests.

    A released request must be posted exactly once, and posted back if reversed; no payment may lack a request;
    every settled project must have its final account.
    """
    row = PaymentRequest
    query = select(
        SubjectRow.code,
        row.number,
        row.state,
        row.amount,
        _select_posted_sum(*PAYING),
        _select_posted_sum("reverse"),
    )
    for code, number, state, amount, posted, taken_back in db.session.execute(
        query.join(SubjectRow, SubjectRow.id == row.project_id)
    ):
        where = f"project {code}: payment {number}"
        fen = to_money(posted).fen
        reversed_fen = to_money(taken_back).fen
        if state in ("released", "reversed") and fen != amount.fen:
            yield Finding(ONCE, f"{where}: the released amount differs from the {fen} fen posted")
        elif state not in ("released", "reversed") and fen:
            yield Finding(ONCE, f"{where}: {fen} fen were posted without a released request")
        if reversed_fen != (amount.fen if state == "reversed" else 0):
            yield Finding(ONCE, f"{where} is {state}, but the ledger shows {reversed_fen} fen reversed")
    has_request = exists().where(PaymentRequest.id == Posting.voucher_id)
    for number in db.session.scalars(select(Posting.number).where(Posting.act.in_(PAYING), ~has_request)):
        yield Finding(ONCE, f"posting {number} is a payment without a released request")
    settled = exists().where(Settlement.project_id == Project.id)
    lost = select(SubjectRow.code).join(Project, Project.id == SubjectRow.id)
    for code in db.session.scalars(lost.where(Project.state.in_(SETTLED), ~Project.on_paper, ~settled)):
        yield Finding(ONCE, f"project {code} is settled, but its final account is missing")


def _select_posted_sum(*acts: str) -> Any:
    query = select(func.coalesce(func.sum(Posting.amount), 0)).where(
        Posting.voucher_id == PaymentRequest.id,
        Posting.act.in_(acts),
        Posting.subject_id == PaymentRequest.project_id,
    )
    return query.correlate(PaymentRequest).scalar_subquery()


# Invariant 9: separation of duties


def payments() -> Iterator[Finding]:
    """Yield findings for payments not requested, verified and released by three different people.

    Also checks that a second person confirmed each reversal and that the audit trail names the same people.
    """
    row = PaymentRequest
    same_person = or_(
        row.verified_by == row.requested_by,
        row.released_by == row.requested_by,
        row.released_by == row.verified_by,
        and_(row.state == "released", or_(row.verified_by.is_(None), row.released_by.is_(None))),
    )
    query = select(SubjectRow.code, row.number).join(SubjectRow, SubjectRow.id == row.project_id)
    for code, number in db.session.execute(query.where(same_person)):
        yield Finding(
            PEOPLE,
            f"project {code}: payment {number} was not requested, verified and released by three people",
        )
    has_confirmed_reversal = exists().where(
        Reversal.request_id == row.id,
        Reversal.confirmed.is_(True),
        Reversal.decided_by.not_in((Reversal.proposed_by, row.released_by, row.requested_by)),
    )
    for code, number in db.session.execute(query.where(row.state == "reversed", ~has_confirmed_reversal)):
        yield Finding(PEOPLE, f"project {code}: payment {number} was reversed without a second person")
    for act, person_column in (("payment.verify", row.verified_by), ("payment.release", row.released_by)):
        audited_person = AuditEntry.person_id
        other = query.join(AuditEntry, and_(AuditEntry.act == act, AuditEntry.subject_id == row.id))
        for code, number in db.session.execute(
            other.where(or_(person_column.is_(None), audited_person != person_column))
        ):
            yield Finding(
                PEOPLE,
                f"project {code}: payment {number}: the audit trail names a different person for {act}",
            )


def work() -> Iterator[Finding]:
    """Yield findings for milestones and acceptances that were not checked by independent people."""
    milestone = Milestone
    acceptance = Acceptance
    passed = exists().where(
        MilestoneCheck.milestone_id == milestone.id,
        MilestoneCheck.kind == "verification",
        MilestoneCheck.passed,
        MilestoneCheck.by_id == milestone.verified_by,
    )
    not_independent = or_(
        milestone.inspected_by == milestone.delivered_by,
        milestone.verified_by == milestone.delivered_by,
        milestone.verified_by == milestone.inspected_by,
        and_(
            milestone.state == "verified",
            or_(milestone.verified_by.is_(None), milestone.inspected_by.is_(None), ~passed),
        ),
    )
    query: Any = select(SubjectRow.code, milestone.number).join(
        SubjectRow, SubjectRow.id == milestone.project_id
    )
    for code, number in db.session.execute(query.where(not_independent)):
        yield Finding(
            PEOPLE,
            f"project {code}: milestone {number} was not delivered, inspected and verified by three people",
        )
    badly_signed = or_(
        and_(acceptance.confirmed_by.is_not(None), acceptance.cosigned_by.is_(None)),
        acceptance.cosigned_by == acceptance.requested_by,
        acceptance.confirmed_by == acceptance.requested_by,
        acceptance.confirmed_by == acceptance.cosigned_by,
    )
    query = select(SubjectRow.code, acceptance.number).join(
        SubjectRow, SubjectRow.id == acceptance.project_id
    )
    for code, number in db.session.execute(query.where(badly_signed)):
        yield Finding(PEOPLE, f"project {code}: acceptance {number} was not co-signed by another person")


# Invariant 14: no project is stuck


def waits() -> Iterator[Finding]:
    """Yield findings for open tasks of unknown kind or holder, and milestone weights not totalling 100%."""
    query = select(ProjectTask, SubjectRow.code).join(SubjectRow, SubjectRow.id == ProjectTask.project_id)
    for wait, code in db.session.execute(query.where(ProjectTask.met_at.is_(None))):
        if wait.what not in WAITS or wait.holder not in HOLDERS:
            yield Finding(
                STUCK,
                f"project {code}: the open task {wait.what} for {wait.holder} has an unknown kind or role",
            )
    weights = (
        select(SubjectRow.code, func.sum(Milestone.weight))
        .join(Contract, Contract.project_id == SubjectRow.id)
        .join(Milestone, Milestone.contract_id == Contract.id)
        .where(Contract.ended_at.is_(None))
        .group_by(SubjectRow.code)
    )
    for code, total_weight in db.session.execute(weights):
        if total_weight != 100:
            yield Finding(
                STUCK,
                f"project {code}: its milestone weights add up to {total_weight}% instead of 100%",
            )


CHECKS = (
    gates,
    money,
    plans,
    paid_once,
    payments,
    work,
    waits,
    check_paper_money,
    check_paper_hands,
    check_purchases,
    check_external_awards,
    check_opening_balances,
    *termination_integrity.CHECKS,
)
