"""The ledger's postings for confirmed papers. Each is booked today and counts under its real day."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import date, datetime
from itertools import groupby
from typing import Any

from sqlalchemy import select, update

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.execution.facts import rules
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.queries import load_project_facts
from micro_projects.execution.money.bank.models import BankMatch
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.actions import LATE, Move, post
from micro_projects.execution.money.funds.freezes.queries import list_in_force
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.money.funds.pledges import queries as pledge_queries
from micro_projects.execution.money.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.money.funds.queries import LedgerLine
from micro_projects.execution.money.funds.real_days import to_day
from micro_projects.execution.money.funds.year import queries as year_queries
from micro_projects.execution.on_screen.contracts.queries import on_notice_elsewhere
from micro_projects.execution.on_screen.sending.refund_queries import is_on_its_way
from micro_projects.execution.papers import funding
from micro_projects.execution.papers.funding import Need, Step
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project.disclosure_actions import to_date_argument
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

_OWN = ("committed", "contracted", "retention", "paid")
_TAKEN_OVER = N_("项目%(code)s改按单据登记，合同待付的%(amount)s转回立项预留。")
_FROM_UNSPENT = N_("%(year)d年度已经结束，项目%(code)s此前退回的%(amount)s从未使用结余中转回。")
_WITHDRAWN = N_("撤回单据")
_BOOKED = N_("项目%(code)s第%(number)d号单据入账，计入%(day)s。")
_MESSAGES = {
    ("cover", True): N_("按单据，项目%(code)s需动用此前退回的资金或变更预备金%(amount)s，计入%(day)s。"),
    ("cover", False): N_("按单据，项目%(code)s转回变更预备金%(amount)s，计入%(day)s。"),
    ("settle", False): N_("按单据，项目%(code)s退回%(amount)s，计入%(day)s。"),
    ("overspend", True): N_("按单据，项目%(code)s超支%(amount)s，尚无资金安排，计入%(day)s。"),
    ("overspend", False): N_("按单据，项目%(code)s的超支减少%(amount)s，计入%(day)s。"),
    ("redate", True): N_("为调整项目%(code)s的入账日期，暂记%(amount)s，随即冲平。"),
    ("redate", False): N_("项目%(code)s的入账日期已调整，冲平暂记的%(amount)s。"),
}
"""By transaction kind, and whether the project receives the money."""


def take_over(by: Actor, project: Project, now: datetime) -> None:
    """Move the money under contract back to the project. Released payments stand."""
    amount = funds_queries.balance(project.id, "contracted")
    message = build_message(_TAKEN_OVER, code=project.code, amount=amount)
    post(by, "cover", project.subject, [("contracted", "committed", amount)], message, now, happened_at=now)


def book(by: Actor, project: Project, papers: Sequence[Paper], now: datetime) -> None:
    """Post newly confirmed papers, and bring the project's funding into line with all its facts."""
    cycle = db.session.get_one(Cycle, project.cycle_id)
    take_over(by, project, now)
    if withdrawn_ids := [paper.withdraws_id for paper in papers if paper.withdraws_id]:
        _undo_matches(by, withdrawn_ids, now)
    lines = funds_queries.all_of(project.id)
    known = load_project_facts(project.id)
    ended_on = to_day(project.state_since) if project.state == "terminated" else None
    held = _list_held(project, lines)
    needs = funding.list_needs(known, held, to_day(project.born_at), ended_on)
    total = Money.sum(amount for _, amount in held)
    is_frozen = bool(list_in_force(project.id, cycle.id))
    refund_steps, needs = _plan_refunds(project, needs, total, is_frozen=is_frozen)
    funding_steps, spare = _plan_funding(project, cycle, lines, known, needs, is_frozen=is_frozen)
    balances = dict.fromkeys(_OWN, ZERO) | funds_queries.balances(project.id) | spare
    balances.pop("contributed", None)
    steps = sorted([*funding_steps, *_list_paper_steps(papers), *refund_steps], key=lambda step: step.day)
    is_closed = year_queries.is_closed(cycle.id)
    if is_closed:
        message = build_message(_FROM_UNSPENT, year=cycle.year, code=project.code, amount=spare["pool"])
        post(by, "cover", cycle.subject, [("unspent", "pool", spare["pool"])], message, now, happened_at=now)
    _post_steps(by, project, funding.order_steps(steps, balances, to_day(now)), now)
    if is_closed:
        left = [Move(kind, "unspent", funds_queries.balance(cycle.id, kind)) for kind in spare]
        amount = Money.sum(move.amount for move in left)
        message = build_message(LATE, year=cycle.year, code=project.code, amount=amount)
        post(by, "unspent", cycle.subject, left, message, now, happened_at=now)


def rebalance(by: Actor, owner_id: int, now: datetime) -> None:
    """Fund again a project on paper, or a batch's, after a termination, supplement, contribution or thaw."""
    owned = select(SubjectRow.id).where((SubjectRow.id == owner_id) | (SubjectRow.cycle_id == owner_id))
    query = select(Project).where(Project.on_paper, Project.id.in_(owned)).order_by(Project.id)
    for project in db.session.scalars(query).all():
        book(by, project, (), now)


def _undo_matches(by: Actor, withdrawn_ids: Sequence[int], now: datetime) -> None:
    postings = select(Posting.id).where(Posting.act == "paper", Posting.voucher_id.in_(withdrawn_ids))
    matches = update(BankMatch).where(BankMatch.posting_id.in_(postings), BankMatch.undone_at.is_(None))
    db.session.execute(matches.values(undone_at=now, undone_by=by.id, undone_reason=_WITHDRAWN))


def _list_paper_steps(papers: Sequence[Paper]) -> Iterator[Step]:
    for paper in papers:
        assert paper.day is not None
        fact = ProjectFact(paper.kind, paper.day, amount=paper.amount, withheld=paper.withheld)
        for gives, receives, amount in rules.KINDS[paper.kind].list_moves(fact):
            accounts = (receives, gives) if paper.withdraws_id else (gives, receives)
            if amount:
                yield Step("paper", *accounts, amount, paper.day, paper.id)


def _list_held(project: Project, lines: Sequence[LedgerLine]) -> list[tuple[date, Money]]:
    """Return the changes of the project's money that no paper caused. Only those since its first paper are dated."""
    first = select(Paper.confirmed_at).filter_by(project_id=project.id, number=1)
    since = db.session.scalar(first)
    return [
        (
            to_day(line.counted_at) if since and line.at > since else date.min,
            line.amount * ((line.debit in _OWN) - (line.credit in _OWN)),
        )
        for line in lines
        if not line.follows_papers
    ]


def _plan_refunds(
    project: Project, needs: Sequence[Need], held: Money, *, is_frozen: bool
) -> tuple[list[Step], list[Need]]:
    """Return the steps that give contributors their part of the remainder, and the needs that are left.

    A refund that the facts no longer justify is mirrored, unless it is already on its way.
    """
    pledges = pledge_queries.of_project(project.id)
    if not pledges:
        return [], list(needs)
    posted = db.session.execute(
        select(PledgeMove.pledge_id, Posting, is_on_its_way())
        .join_from(PledgeMove, Pledge)
        .join(Posting, (Posting.voucher_id == PledgeMove.id) & (Posting.act == PledgeMove.act))
        .where(Pledge.project_id == project.id, Posting.happened_at.is_not(None), pledge_queries.STANDS)
        .where(Posting.act == "settle")
        .order_by(Posting.id)
    ).all()
    shares = [
        totals.balance + Money.sum(row[1].amount for row in posted if row[0] == totals.pledge.id)
        for totals in pledges
    ]
    plans = funding.plan_refunds(needs, [max(held - Money.sum(shares), ZERO), *shares])[1:]
    steps, refunds = [], []
    for totals, plan in zip(pledges, plans, strict=True):
        kept = ZERO
        for _, posting, is_gone in (row for row in posted if row[0] == totals.pledge.id):
            day = to_day(posting.happened_at or posting.at)
            if plan.get(day) == posting.amount:
                refunds.append((day, plan.pop(day)))
            elif is_gone:
                refunds.append((day, posting.amount))
                kept += posting.amount
            else:
                steps.append(Step("cover", "contributed", "committed", posting.amount, day, posting.id))
        for day, due in plan.items():
            amount, kept = max(due - kept, ZERO), max(kept - due, ZERO)
            if amount and not is_frozen:
                steps.append(Step("settle", "committed", "contributed", amount, day, totals.pledge.id))
                refunds.append((day, amount))
    return steps, [
        Need(day, amount + Money.sum(refund for since, refund in refunds if since <= day))
        for day, amount in needs
    ]


def _plan_funding(
    project: Project,
    cycle: Cycle,
    lines: Sequence[LedgerLine],
    known: Sequence[ProjectFact],
    needs: Sequence[Need],
    *,
    is_frozen: bool,
) -> tuple[list[Step], dict[str, Money]]:
    """Return the steps that the public funding lacks, and what they may take from each shared account at once."""
    posted: defaultdict[tuple[str, date], Money] = defaultdict(lambda: ZERO)
    drawn = dict.fromkeys(("pool", "variation_reserve", "grant"), ZERO)
    for line in lines:
        for kind, amount in ((line.credit, line.amount), (line.debit, -line.amount)):
            if line.follows_papers and kind in drawn and line.act != "redate":
                posted[kind, to_day(line.counted_at)] += amount
                drawn[kind] += amount
    supplements = [line for line in lines if line.act == "supplement"]
    rule = cycle.pack.share(cycle.pack.variation, rules.add_up(known).contracted or project.approved)
    allowed = {
        "pool": funds_queries.sum_given_back(project.id) + drawn["pool"],
        "variation_reserve": min(
            rule - Money.sum(line.amount for line in supplements if line.debit == "contracted"),
            project.cap - project.approved - Money.sum(line.amount for line in supplements),
        ),
    }
    limits = {
        kind: max(ZERO, min(most, drawn[kind] + _find_available(project, cycle, kind)))
        for kind, most in allowed.items()
    }
    # Frozen money stays where it is, until `rebalance` follows the thaw.
    may_return = max(ZERO, -drawn["pool"]) if is_frozen else None
    plan = funding.plan_funding(needs, limits, may_return)
    changes = {key: plan.get(key, ZERO) - posted[key] for key in sorted({*plan, *posted})}
    steps = [
        Step("overspend" if kind == "grant" else "cover", kind, "committed", change, day)
        if change > ZERO
        else Step(
            {"grant": "overspend", "pool": "settle"}.get(kind, "cover"), "committed", kind, -change, day
        )
        for (kind, day), change in changes.items()
        if change
    ]
    spare = {
        kind: max(
            ZERO,
            Money.sum(change for (source, _), change in changes.items() if source == kind),
            min(funds_queries.balance(cycle.id, kind), most - drawn[kind]),
        )
        for kind, most in allowed.items()
    }
    return steps, spare


def _find_available(project: Project, cycle: Cycle, kind: str) -> Money:
    """Return what a shared account can give without taking what is frozen, or promised to somebody else."""
    if list_in_force(cycle.id):
        return ZERO
    if year_queries.is_closed(cycle.id):
        return funds_queries.balance(cycle.id, "unspent") if kind == "pool" else ZERO
    own = min(funds_queries.balance(cycle.id, kind), year_queries.find_spare(cycle.id, kind))
    promised = ZERO if kind == "pool" else on_notice_elsewhere(project)
    return max(ZERO, own + year_queries.find_spare_elsewhere(cycle.id, kind) - promised)


def _post_steps(by: Actor, project: Project, steps: Sequence[Step], now: datetime) -> None:
    """Publish one entry for each step, or for a paper's consecutive steps."""
    for _, group in groupby(steps, lambda step: step.voucher_id if step.act == "paper" else object()):
        first, *rest = group
        moves = [Move(step.gives, step.receives, step.amount, step.voucher_id) for step in (first, *rest)]
        happened_at = max(midnight(first.day, ZONE), project.born_at)
        words = {"code": project.code, "day": to_date_argument(to_day(happened_at))}
        logged: dict[str, Any] = {}
        if first.act == "paper":
            logged["paper_number"] = db.session.get_one(Paper, first.voucher_id).number
            message = build_message(_BOOKED, number=logged["paper_number"], **words)
        else:
            message = build_message(
                _MESSAGES[first.act, first.receives in _OWN], amount=first.amount, **words
            )
        if first.receives == "contributed":
            pledge = db.session.get_one(Pledge, first.voucher_id)
            refund = PledgeMove(pledge_id=pledge.id, act="settle", amount=first.amount, reference="", at=now)
            db.session.add(refund)
            db.session.flush()
            moves = [moves[0]._replace(voucher_id=refund.id)]
            logged["given_back"] = [{"fen": first.amount.fen, "number": pledge.number}]
        elif first.gives == "contributed":
            logged["struck"] = [db.session.get_one(Posting, first.voucher_id).number]
        post(by, first.act, project.subject, moves, message, now, facts=logged, happened_at=happened_at)
