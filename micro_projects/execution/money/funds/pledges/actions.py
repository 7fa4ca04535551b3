"""Commands to record pledges and received contributions, and to refund unused money proportionally."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.disclosure.log.writer import disclose
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds import real_days, rules
from micro_projects.execution.money.funds.actions import Move, post
from micro_projects.execution.money.funds.income_reversals.filter_queries import pending_reversal_number
from micro_projects.execution.money.funds.income_reversals.rules import OPEN
from micro_projects.execution.money.funds.pledges import queries
from micro_projects.execution.money.funds.pledges import rules as pledge_rules
from micro_projects.execution.money.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.papers import booking
from micro_projects.execution.project import procedure_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import may, permit
from micro_projects.web.i18n.messages import Sentence, build_message

AGREED = N_("项目%(code)s约定公共资金以外的第%(number)d笔出资%(amount)s，签合同以前到账才算数。")
_AGREED_ON_PAPER = N_("项目%(code)s约定公共资金以外的第%(number)d笔出资%(amount)s，到账后计入项目资金。")
ENDED = N_("项目%(code)s的第%(number)d笔出资约定%(amount)s已经撤销，没有钱到账。理由：%(reason)s")
ARRIVED = N_("项目%(code)s收到公共资金以外的出资%(amount)s（第%(number)d笔约定）。")


@dataclass(frozen=True, slots=True)
class Terms:
    """The terms of a pledge. `party` is a key of `PARTIES`; `name` is the contributor's public name."""

    party: str
    name: str
    amount: Money
    condition: str
    document: str
    day: date | None = None
    arrived_on: date | None = None
    """With `reference`, if all the money has already arrived. Finance then only checks it."""
    reference: str = ""


def agree(by: Actor, project: SubjectRow, terms: Terms, now: datetime) -> Pledge:
    """Record, publish and return a pledge. Money that has arrived is posted at once only if `by` is finance too."""
    permit(by, "funds.agree", project.place_id, project.path)
    _require_open(project)
    require(terms.amount > ZERO, rules.NOTHING_TO_MOVE)
    require(terms.name.strip() and terms.document.strip(), pledge_rules.TERMS_NEEDED)
    require(bool(terms.arrived_on) == bool(terms.reference.strip()), pledge_rules.ARRIVAL_INCOMPLETE)
    row = Pledge(
        project_id=project.id,
        number=queries.next_number(project.id),
        party=terms.party,
        name=terms.name.strip(),
        amount=terms.amount,
        condition=terms.condition.strip(),
        document=terms.document.strip(),
        agreed_by=by.id,
        agreed_at=now,
        agreed_on=(agreed_on := _check_day(project, terms.day, now)),
        reported_on=terms.arrived_on and _check_day(project, terms.arrived_on, now),
        reported_reference=terms.reference.strip(),
        ended_at=None,
        ended_reason=None,
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "funds.agree", _to_subject(project), now, number=row.number, fen=row.amount.fen
    )
    text = _AGREED_ON_PAPER if project_queries.by_id(project.id).on_paper else AGREED
    message = build_message(text, code=project.code, number=row.number, amount=row.amount)
    facts = {
        "amount": row.amount.fen,
        "happened_on": agreed_on.isoformat(),
        "on_condition": row.condition,
        "reference": row.document,
    }
    _disclose_about_project(project, "money.pledged", message, facts | _build_contributor_facts(row), now)
    if row.reported_on and may(by, "funds.contribute", project.place_id, project.path):
        contribute(by, project, row.number, row.amount, row.reported_reference, now, row.reported_on)
    return row


def _require_open(project: SubjectRow) -> None:
    if obstacle := queries.find_obstacle(project.id):
        raise Refused(obstacle)


def _check_day(project: SubjectRow, day: date | None, now: datetime) -> date:
    return real_days.check_day(day, db.session.get_one(Cycle, project.cycle_id).year, now)


def _build_contributor_facts(row: Pledge) -> dict[str, Any]:
    """Return the log facts identifying a pledge; an individual's name is marked so that it can be redacted."""
    name = mark_person_name(row.name_told) if row.party == "person" else row.name
    return {"name": name, "number": row.number, "party": row.party}


def _disclose_about_project(
    project: SubjectRow, kind: str, message: Sentence, facts: dict[str, Any], now: datetime
) -> None:
    disclose(
        kind,
        message,
        place_id=project.place_id,
        path=project.path,
        at=now,
        ref=_to_subject(project),
        code=project.code,
        facts=facts,
    )


def _to_subject(project: SubjectRow) -> Subject:
    return Subject(project.kind, project.id)


def end(
    by: Actor, project: SubjectRow, number: int, reason: str, now: datetime, day: date | None = None
) -> None:
    """Cancel a pledge and publish the reason. Raises `Refused` if money has already been received."""
    permit(by, "funds.agree", project.place_id, project.path)
    row, arrived, _ = queries.by_number(project.id, number)
    require(row.ended_at is None, pledge_rules.ENDED)
    require(not arrived, pledge_rules.MONEY_ARRIVED)
    require(reason.strip(), rules.REASON_NEEDED)
    ended_on = check_real_day(day, real_days.to_day(now), row.agreed_on or real_days.to_day(row.agreed_at))
    row.ended_at = now
    row.ended_reason = reason.strip()
    db.session.flush()
    audit_trail.write_audit_entry(by, "funds.end_pledge", _to_subject(project), now, number=number)
    message = build_message(
        ENDED, code=project.code, number=number, amount=row.amount, reason=row.ended_reason
    )
    facts = {"happened_on": ended_on.isoformat(), "number": number, "reason": row.ended_reason}
    _disclose_about_project(project, "money.pledge_ended", message, facts, now)


def contribute(
    by: Actor,
    project: SubjectRow,
    number: int,
    amount: Money,
    reference: str,
    now: datetime,
    day: date | None = None,
) -> None:
    """Post money received under a pledge, which may come in parts."""
    permit(by, "funds.contribute", project.place_id, project.path)
    _require_open(project)
    row, arrived, _ = queries.by_number(project.id, number)
    require(row.ended_at is None, pledge_rules.ENDED)
    require(amount > ZERO, rules.NOTHING_TO_MOVE)
    within = arrived + amount <= row.amount
    require(within, pledge_rules.OVER_PLEDGED, agreed=row.amount, arrived=arrived, amount=amount)
    require(not queries.has_arrived(row.id, amount, reference.strip()), pledge_rules.ARRIVED_ALREADY)
    happened_at = real_days.to_happened_at(_check_day(project, day, now), now)
    move = _record_pledge_move(row.id, "contribute", amount, reference.strip(), now)
    message = build_message(ARRIVED, code=project.code, number=number, amount=amount)
    moves = [Move("contributed", "committed", amount, move.id)]
    post(
        by,
        "contribute",
        project,
        moves,
        message,
        now,
        facts=_build_contributor_facts(row) | {"reference": move.reference},
        happened_at=happened_at,
    )
    procedure_actions.apply_limit(by, project.id, now)
    booking.rebalance(by, project.id, now)


def _record_pledge_move(pledge_id: int, act: str, amount: Money, reference: str, now: datetime) -> PledgeMove:
    move = PledgeMove(pledge_id=pledge_id, act=act, amount=amount, reference=reference, at=now)
    db.session.add(move)
    db.session.flush()
    return move


def split_refund(
    project: SubjectRow, act: str, amounts: Sequence[tuple[str, Money]], now: datetime
) -> tuple[list[Move], dict[str, Any]]:
    """Split a project's unused money between the cycle's unallocated funds and the project's contributors, and
    record each pledge's refund.

    `amounts` are (account kind, amount) pairs; shares follow what each source has in the project now. Returns the
    ledger moves, which the caller must post, and the facts to publish.
    """
    pledges = [totals for totals in queries.of_project(project.id) if totals.balance]
    if pledges and act in ("contract", "terminate"):  # A contribution can no longer be reversed after these.
        number = pending_reversal_number(project)
        require(number is None, OPEN, number=number)
    public = max(Money.sum(funds_queries.balances(project.id).values()), ZERO)
    shares = [public, *(totals.balance for totals in pledges)]
    moves: list[Move] = []
    refunded: Counter[int] = Counter()
    for kind, amount in amounts:
        pool, *others = rules.split(amount, shares)
        moves.append(Move(kind, "pool", pool))
        for totals, part in zip(pledges, others, strict=True):
            if part:
                moves.append(
                    Move(
                        kind,
                        "contributed",
                        part,
                        _record_pledge_move(totals.pledge.id, act, part, "", now).id,
                    )
                )
                refunded[totals.pledge.number] += part.fen
        shares = [share - part for share, part in zip(shares, (pool, *others), strict=True)]
    refund_facts = [{"fen": fen, "number": number} for number, fen in sorted(refunded.items())]
    return moves, {"given_back": refund_facts} if refund_facts else {}
