"""The ledger's posting function and the cycle-level transactions, each published with its postings.

They follow from commands authorised in other packages, such as opening a cycle or freezing a round.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.log.writer import disclose
from micro_projects.execution.money.funds import queries, rules
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.money.funds.freezes import rules as freeze_rules
from micro_projects.execution.money.funds.freezes.models import MoneyFreeze
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.money.funds.year import queries as year_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.kernel.subject import Subject
from micro_projects.voting.rounds.models import Round
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

OPENED = N_(
    "%(year)d年度资金按实施细则定为%(pool)s：变更预备金%(variation)s，应急预备金%(urgent)s，其余%(rest)s由居民决定用途。"
)
RESERVED = N_("居民投票的预算%(amount)s已从年度资金冻结。")
RESERVED_FOR_COUNCIL = N_("议事会逐项表决的预算%(amount)s已从年度资金冻结。")
VOIDED = N_("投票作废，预算%(amount)s退回年度资金。")
VOIDED_IN_PART = N_("投票作废，预算中的%(amount)s退回年度资金；%(kept)s留给还可能经复议立项的提案。")
WITHOUT_VOTE = {
    VOIDED: N_("表决作废，预算%(amount)s退回年度资金。"),
    VOIDED_IN_PART: N_("表决作废，预算中的%(amount)s退回年度资金；%(kept)s留给还可能经复议立项的提案。"),
}
OVER_KEPT = N_("还可能经复议立项的提案超出投票预算%(amount)s，按冻结的规则从应急预备金留出。")
REST = N_("投票预算没有用完的%(amount)s已退回年度资金。")
SURPLUS = N_("名单上的提案即使全部立项，投票预算也有富余；其中%(amount)s退回年度资金，供其他批次使用。")
LATE = N_("%(year)d年度已经结束，项目%(code)s后来退回的%(amount)s记为未使用结余。")
PASSED_ON = N_("第%(batch)d批没有用到的%(account)s%(amount)s转给第%(other)d批。")
RECEIVED = N_("第%(batch)d批收到第%(other)d批转来的%(account)s%(amount)s。")


class Move(NamedTuple):
    """A transfer of `amount` from account kind `gives` to `receives`; `voucher_id` overrides the transaction's."""

    gives: str
    receives: str
    amount: Money
    voucher_id: int | None = None


def post(
    by: Actor,
    act: str,
    subject: SubjectRow,
    moves: Sequence[Move | tuple[str, str, Money]],
    sentence: Sentence,
    now: datetime,
    *,
    facts: Mapping[str, Any] | None = None,
    voucher_id: int | None = None,
    happened_at: datetime | None = None,
) -> LogEntry | None:
    """Write the postings of one ledger transaction of kind `act` and publish them in one log entry.

    Returns the entry, or None if all amounts are zero. Raises `Refused` if a source account is frozen or has too
    little money, even with what the year's other batches can spare. Only papers and `DATED_ACTS` give
    `happened_at`. A freeze does not stop papers, because they record what has already been spent.
    """
    assert subject.cycle_id is not None
    nonzero_moves = [Move(*move) for move in moves if move[2]]
    if not nonzero_moves:
        return None
    if act not in ("open", "cut"):  # these fill the pool before they take from it
        for kind in rules.SHARED:
            if needed := Money.sum(move.amount for move in nonzero_moves if move.gives == kind):
                _draw_shortfall(by, subject.cycle_id, kind, needed, now)
    follows_papers = happened_at and act not in rules.DATED_ACTS
    freezes = () if follows_papers else freeze_queries.list_in_force(subject.id, subject.cycle_id)
    postings = [
        _write_posting(act, subject, move, now, voucher_id, freezes, happened_at) for move in nonzero_moves
    ]
    if happened_at:
        facts = {**(facts or {}), "happened_on": happened_at.astimezone(ZONE).date().isoformat()}
    return _disclose_transaction(by, act, subject, postings, sentence, now, facts or {})


def _draw_shortfall(by: Actor, cycle_id: int, kind: str, needed: Money, now: datetime) -> None:
    """Transfer what a batch's shared account lacks from the year's other batches, as far as they can spare it."""
    shortfall = needed - queries.balance(cycle_id, kind)
    if shortfall <= ZERO or freeze_queries.list_in_force(cycle_id):  # `_write_posting` refuses a frozen batch
        return
    for giver in year_queries.list_other_batches(cycle_id):
        if amount := min(shortfall, year_queries.find_spare(giver.id, kind)):
            transfer_between_batches(
                by, giver, taker=db.session.get_one(Cycle, cycle_id), kind=kind, amount=amount, now=now
            )
            shortfall -= amount


def transfer_between_batches(
    by: Actor, giver: Cycle, taker: Cycle, kind: str, amount: Money, now: datetime
) -> None:
    """Post a transfer in the ledgers of both batches. The second posting cites the first."""
    surplus = amount - queries.balance(giver.id, kind)
    if surplus > ZERO:
        message = build_message(SURPLUS, amount=surplus)
        post(by, "release", giver.subject, [("reserved", "pool", surplus)], message, now)
    account = build_message(rules.ACCOUNTS[kind])
    message = build_message(PASSED_ON, batch=giver.batch, other=taker.batch, account=account, amount=amount)
    facts: dict[str, Any] = {"other_batch": taker.code}
    post(by, "transfer_out", giver.subject, [(kind, "batch_out", amount)], message, now, facts=facts)
    outgoing_posting = year_queries.get_last_posting(giver.id)
    message = build_message(RECEIVED, batch=taker.batch, other=giver.batch, account=account, amount=amount)
    facts = {"other_batch": giver.code, "other_posting": outgoing_posting.number}
    post(
        by,
        "transfer_in",
        taker.subject,
        [Move("batch_in", kind, amount, outgoing_posting.id)],
        message,
        now,
        facts=facts,
    )


def _write_posting(
    act: str,
    subject: SubjectRow,
    move: Move,
    now: datetime,
    voucher_id: int | None,
    freezes: Sequence[MoneyFreeze],
    happened_at: datetime | None,
) -> dict[str, Any]:
    """Add one ledger posting and return its public log facts."""
    credit_kind, debit_kind, amount, own_voucher = move
    require(amount > ZERO, rules.NOTHING_TO_MOVE)
    credit = _get_or_create_account(subject, credit_kind)
    debit = _get_or_create_account(subject, debit_kind)
    is_external = credit_kind in rules.SOURCES
    for freeze in freezes:
        not_frozen = is_external or freeze.owner_id not in (credit.owner_id, credit.cycle_id)
        require(not_frozen, freeze_rules.FROZEN, document=freeze.document)
    enough = is_external or credit.balance >= amount
    require(
        enough, rules.NOT_ENOUGH, account=rules.ACCOUNTS[credit_kind], balance=credit.balance, amount=amount
    )
    assert subject.cycle_id is not None
    number = queries.next_number(subject.cycle_id)
    db.session.add(
        Posting(
            cycle_id=subject.cycle_id,
            number=number,
            debit_id=debit.id,
            credit_id=credit.id,
            amount=amount,
            act=act,
            subject_id=subject.id,
            voucher_id=own_voucher or voucher_id,
            at=now,
            happened_at=happened_at,
        )
    )
    db.session.flush()
    return {"act": act, "fen": amount.fen, "from": credit_kind, "number": number, "to": debit_kind}


def _get_or_create_account(subject: SubjectRow, kind: str) -> LedgerAccount:
    assert subject.cycle_id is not None
    owner = subject.id if kind in rules.OF_PROJECT else subject.cycle_id
    account = queries.account(owner, kind)
    if account is None:
        account = LedgerAccount(cycle_id=subject.cycle_id, owner_id=owner, kind=kind, balance=ZERO)
        db.session.add(account)
        db.session.flush()
    return account


def _disclose_transaction(
    by: Actor,
    act: str,
    subject: SubjectRow,
    postings: Sequence[Mapping[str, Any]],
    sentence: Sentence,
    now: datetime,
    facts: Mapping[str, Any],
) -> LogEntry:
    """Record a ledger transaction in the audit trail and publish its postings; return the public log entry."""
    ref = Subject(subject.kind, subject.id)
    audit_trail.write_audit_entry(
        by, f"funds.{act}", ref, now, postings=[posting["number"] for posting in postings]
    )
    return disclose(
        f"money.{act}",
        sentence,
        place_id=subject.place_id,
        path=subject.path,
        at=now,
        ref=ref,
        code=subject.code,
        facts={**facts, "cycle": _get_cycle_code(subject), "postings": list(postings)},
    )


def _get_cycle_code(subject: SubjectRow) -> str:
    assert subject.cycle_id is not None
    return db.session.get_one(SubjectRow, subject.cycle_id).code


def open_pool(cycle: Cycle, by: Actor, now: datetime) -> None:
    """Post the cycle's opening grant and set aside the variation and urgent reserves (C1)."""
    ruleset = cycle.pack
    pool = Money(ruleset.pool)
    variation = ruleset.share(ruleset.variation_reserve, pool)
    urgent = ruleset.share(ruleset.urgent_reserve, pool)
    moves = (
        ("grant", "pool", pool),
        ("pool", "variation_reserve", variation),
        ("pool", "urgent_reserve", urgent),
    )
    rest = pool - variation - urgent
    message = build_message(OPENED, year=cycle.year, pool=pool, variation=variation, urgent=urgent, rest=rest)
    post(by, "open", cycle.subject, moves, message, now)


def reserve(
    by: Actor, subject: SubjectRow, budget: Money, now: datetime, *, by_council: bool = False
) -> None:
    """Set aside a round's budget from unallocated funds when the round (`subject`) is frozen (X1)."""
    assert subject.cycle_id is not None
    # Checked even if the pool is empty: a voided round's budget may be waiting for the freeze to be lifted.
    for freeze in freeze_queries.list_in_force(subject.cycle_id):
        raise Refused(freeze_rules.FROZEN, document=freeze.document)
    message = build_message(RESERVED_FOR_COUNCIL if by_council else RESERVED, amount=budget)
    post(by, "reserve", subject, [("pool", "reserved", budget)], message, now)


def keep_overshoot(by: Actor, subject: SubjectRow, now: datetime) -> None:
    """Before a voting round is voided, move money from the urgent reserve to the round's budget to cover any
    shortfall for proposals still under review.

    The amount is limited by how far the round may still exceed its budget.
    """
    assert subject.cycle_id is not None
    cycle_id = subject.cycle_id
    shortfall = queries.under_review(cycle_id) - queries.balance(cycle_id, "reserved")
    overshoot = min(
        shortfall, queries.allowance_left(cycle_id), year_queries.find_available(cycle_id, "urgent_reserve")
    )
    if overshoot > ZERO:
        post(
            by,
            "overshoot",
            subject,
            [("urgent_reserve", "reserved", overshoot)],
            build_message(OVER_KEPT, amount=overshoot),
            now,
        )


def release_voided(by: Actor, subject: SubjectRow, now: datetime) -> None:
    """Keep what proposals under review may need (P12). A freeze defers this until it is lifted."""
    assert subject.cycle_id is not None
    if freeze_queries.list_in_force(subject.cycle_id):
        return
    reserved = queries.balance(subject.cycle_id, "reserved")
    held_back = min(reserved, queries.under_review(subject.cycle_id))
    amount = reserved - held_back
    text = VOIDED_IN_PART if held_back else VOIDED
    round_ = db.session.get(Round, subject.id)
    text = WITHOUT_VOTE[text] if round_ and round_.without_vote else text
    message = (
        build_message(text, amount=amount, kept=held_back)
        if held_back
        else build_message(text, amount=amount)
    )
    if round_ and round_.state == "adopted":  # the other procedure's round follows it
        message = build_message(REST, amount=amount)
    post(by, "release", subject, [("reserved", "pool", amount)], message, now)


def release_rest(by: Actor, cycle: Cycle, now: datetime) -> None:
    """Return a round's unspent budget to the unallocated funds once notice D3 has ended (X1)."""
    permit(by, "funds.release_rest", cycle.place_id, cycle.path)
    amount = queries.balance(cycle.id, "reserved")
    # Another round may have been frozen since the scheduler found this job.
    require(not amount or queries.has_rest(cycle.id), WRONG_STATE)
    post(
        by, "release", cycle.subject, [("reserved", "pool", amount)], build_message(REST, amount=amount), now
    )
