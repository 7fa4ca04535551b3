"""Commands for professional opinions, commissioned quotations and overdue notices (P7)."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime

from flask_babel import gettext as _

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.models import File
from micro_projects.community.people import queries as people_queries
from micro_projects.deliberation.discussion import notifications, rules
from micro_projects.deliberation.discussion.opinions import queries
from micro_projects.deliberation.discussion.opinions import rules as opinion_rules
from micro_projects.deliberation.discussion.opinions.models import Opinion, OpinionFile, OpinionItem
from micro_projects.deliberation.discussion.opinions.price_rows import Item
from micro_projects.deliberation.discussion.real_days import check_day
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.text import clean_line, clean_paragraphs
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.proposal import hidden_text, procedure_actions
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import require_no_vote
from micro_projects.web import preview, slips
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE, format_yuan
from micro_projects.web.i18n.messages import Sentence, build_message
from micro_projects.web.pending_disclosure import PublicPage

SAID = {
    ("legality", True): N_(
        "合法性意见：提案%(code)s《%(title)s》第%(version)d版没有发现违反法律、法规的地方。"
    ),
    ("legality", False): N_(
        "合法性意见：提案%(code)s《%(title)s》第%(version)d版不合法，原因附后；改好以前不能列入投票。"
    ),
    ("feasibility", True): N_("可行性意见：提案%(code)s《%(title)s》第%(version)d版可行。"),
    ("feasibility", False): N_(
        "可行性意见：提案%(code)s《%(title)s》第%(version)d版不可行，原因附后；是否推进仍由议事会决定。"
    ),
}
PRICED = N_("价格意见：提案%(code)s《%(title)s》第%(version)d版核定价格%(price)s，分项附后。")
QUOTED = N_(
    "提案%(code)s《%(title)s》第%(version)d版的专业意见逾期，议事会委托%(who)s报价%(price)s，作为价格依据。"
)
LATE = {
    "opinion": N_(
        "逾期公开：提案%(code)s《%(title)s》的可行性和价格意见应在%(until)s前由街道专员给出，目前尚未登记齐全。"
    ),
    "legality": N_(
        "逾期公开：提案%(code)s《%(title)s》的合法性意见应在%(until)s前由街道专员给出，目前尚无记录。"
    ),
}


@dataclass(frozen=True, slots=True)
class OpinionInput:
    """Input for an opinion, given by the officer or recorded for a named counsel or expert."""

    kind: str
    favourable: bool = True
    explanation: str = ""
    capacity: str = "officer"
    given_by: str = ""
    items: Sequence[Item] = ()
    file_ids: Sequence[int] = ()
    happened_on: date | None = None


def give_opinion(by: Actor, proposal: Proposal, given: OpinionInput, now: datetime) -> Opinion:
    """Record, publish and return an opinion on a proposal's current version (P7).

    An unfavourable opinion needs an explanation and a price needs line items. A legal counsel may give only
    legality opinions.
    """
    permit(by, "deliberation.opinion", proposal.place_id, proposal.path)
    hidden_text.require_not_held(proposal)
    if not opinion_rules.gives_all(by, proposal.path):
        require(given.kind in opinion_rules.COUNSELS, opinion_rules.NOT_COUNSELS)
        given = replace(given, capacity="counsel", given_by=by.name)
    _require_may_give_opinion(by, proposal, given.kind)
    require(given.kind in opinion_rules.KINDS, opinion_rules.NO_KIND)
    require(given.capacity in opinion_rules.RECORDED, rules.UNKNOWN_CHOICE)
    require(given.capacity == "officer" or clean_line(given.given_by), opinion_rules.NAME_NEEDED)
    require(given.favourable or clean_paragraphs(given.explanation), rules.EXPLANATION_NEEDED)
    if given.kind == "price":
        require(queries.get_current_opinions(proposal).feasible is not False, opinion_rules.NOT_FEASIBLE)
        _require_items(given.items)
    row = _store_opinion(by, proposal, given, now)
    audit_trail.write_audit_entry(
        by,
        "deliberation.opinion",
        proposal.ref,
        now,
        version=row.version,
        kind=row.kind,
        favourable=row.favourable,
    )
    msgid = PRICED if row.kind == "price" else SAID[row.kind, row.favourable]
    _disclose_opinion(row, proposal, Sentence(msgid, _build_message_facts(row, proposal)), now)
    if proposal.is_accepted_estimate(row.price):
        preview.show_latest_as(lambda: _build_estimate_page(proposal))
    _apply_limit(by, proposal, now)
    return row


def commission_quotation(
    by: Actor,
    proposal: Proposal,
    who: str,
    items: Sequence[Item],
    words: str,
    now: datetime,
    happened_on: date | None = None,
) -> Opinion:
    """Record and publish a quotation that the council commissioned.

    The council's quotation serves as the price opinion when the officer's are overdue (P7).
    """
    permit(by, "deliberation.quotation", proposal.place_id, proposal.path)
    _require_may_give_opinion(by, proposal, "price")
    require(proposal.simplified or rules.may_speak(proposal.state), rules.NOT_DELIBERATING)
    require(queries.get_current_opinions(proposal).assessed is None, rules.OPINION_THERE)
    until = queries.get_deadline(proposal)
    require(now >= until, rules.OPINION_NOT_DUE, until=until)
    require(clean_line(who), opinion_rules.NAME_NEEDED)
    _require_items(items)
    opinion_input = OpinionInput(
        "price", explanation=words, capacity="quoted", given_by=who, items=items, happened_on=happened_on
    )
    row = _store_opinion(by, proposal, opinion_input, now)
    audit_trail.write_audit_entry(by, "deliberation.quotation", proposal.ref, now, version=proposal.version)
    message_facts = {**_build_message_facts(row, proposal), "who": row.given_by}
    _disclose_opinion(row, proposal, Sentence(QUOTED, message_facts), now)
    _apply_limit(by, proposal, now)
    return row


def note_overdue(by: Actor, proposal: Proposal, what: str, until: datetime, now: datetime) -> None:
    """Publish that a professional opinion on a proposal missed the deadline `until`, and notify those concerned;
    run by the scheduler.

    `what` is ``legality``, or ``opinion`` for feasibility and price.
    """
    permit(by, "deliberation.note_overdue", proposal.place_id, proposal.path)
    audit_trail.write_audit_entry(
        by, "deliberation.overdue", proposal.ref, now, step=what, until=until.isoformat()
    )
    roles = ("officer", "moderator") if what == "opinion" else ("officer",)
    recipients = [holder.person_id for holder in people_queries.holders(proposal.path, now, roles)]
    msgid = notifications.OPINION_LATE if what == "opinion" else notifications.LEGALITY_LATE
    notifications.send([proposal.author_id, *recipients], msgid, proposal, now)
    disclose_about(
        proposal,
        "proposal.overdue",
        build_message(LATE[what], code=proposal.code, title=proposal.title, until=until),
        at=now,
        facts={"proposal": proposal.code, "step": what, "until": until.isoformat(), "held_by": "officer"},
    )


def _require_may_give_opinion(by: Actor, proposal: Proposal, kind: str) -> None:
    """Raise `Refused` unless the proposal can take this kind of professional opinion now and `by` has no conflict
    of interest.

    Only a legality opinion is accepted during a council vote on the proposal, or after the council has advanced it.
    """
    open_ = rules.takes_opinions(proposal.state) or (kind == "legality" and proposal.state == "advanced")
    require(open_, rules.NOT_DELIBERATING)
    require(not condition_queries.interested(proposal, by.id), proposal_rules.OWN_INTEREST)
    if kind != "legality":  # the motion being voted on states the price
        require_no_vote(proposal)


def _apply_limit(by: Actor, proposal: Proposal, now: datetime) -> None:
    """Check the cost at which an assessed proposal would go on the ballot against the simplified limit."""
    if proposal.simplified and (assessed := queries.get_current_opinions(proposal).assessed):
        procedure_actions.apply_limit(by, proposal, assessed.price or proposal.estimate, now)


def _require_items(items: Sequence[Item]) -> None:
    is_valid_count = 0 < len(items) <= opinion_rules.MOST_ITEMS
    require(is_valid_count and opinion_rules.total(items).fen > 0, opinion_rules.ITEMS_NEEDED)


def _store_opinion(by: Actor, proposal: Proposal, opinion_input: OpinionInput, now: datetime) -> Opinion:
    """Store and return a professional opinion with its line items and files, and warn the author of bad news."""
    happened_on = check_day(proposal, opinion_input.happened_on, now) if opinion_input.happened_on else None
    row = Opinion(
        proposal_id=proposal.id,
        version=proposal.version,
        kind=opinion_input.kind,
        by_id=by.id,
        at=now,
        happened_on=None if happened_on == now.astimezone(ZONE).date() else happened_on,
        favourable=opinion_input.favourable,
        capacity=opinion_input.capacity,
        given_by="" if opinion_input.capacity == "officer" else clean_line(opinion_input.given_by)[:80],
        price=opinion_rules.total(opinion_input.items) if opinion_input.kind == "price" else None,
        explanation=clean_paragraphs(opinion_input.explanation)[: rules.LONGEST_ANSWER],
    )
    if row.price is not None:
        slips.check_amount(proposal.code, row.price, proposal.estimate, slips.ESTIMATE)
    db.session.add(row)
    db.session.flush()
    if opinion_input.kind == "price":
        db.session.add_all(
            _build_item_row(row, number, item) for number, item in enumerate(opinion_input.items, start=1)
        )
    file_ids = opinion_input.file_ids[: opinion_rules.MOST_FILES]
    db.session.add_all(OpinionFile(opinion_id=row.id, file_id=file) for file in file_ids)
    db.session.flush()
    if not row.favourable or (row.price is not None and row.price > proposal.estimate):
        url = f"/proposals/{proposal.code}/opinion"
        notifications.send([proposal.author_id], notifications.OPINION, proposal, now, url=url)
    return row


def _build_item_row(row: Opinion, number: int, item: Item) -> OpinionItem:
    return OpinionItem(
        opinion_id=row.id,
        number=number,
        item=item.item,
        unit=item.unit,
        quantity=item.quantity,
        unit_price=item.unit_price,
        amount=item.amount,
    )


def _build_message_facts(row: Opinion, proposal: Proposal) -> dict[str, object]:
    message_facts: dict[str, object] = {
        "code": proposal.code,
        "title": proposal.title,
        "version": row.version,
    }
    return message_facts | ({"price": row.price} if row.price is not None else {})


def _build_estimate_page(proposal: Proposal) -> PublicPage:
    """Describe an accepted estimate for the preview; the signed sentence calls every price assessed."""
    headline = _(
        "提案%(code)s《%(title)s》的估算%(price)s已在初审时认可。",
        code=proposal.code,
        title=proposal.title,
        price=format_yuan(proposal.estimate),
    )
    return PublicPage(title=_("估算（初审认可）"), headline=headline)


def _disclose_opinion(row: Opinion, proposal: Proposal, sentence: Sentence, now: datetime) -> None:
    disclose_about(
        proposal,
        "proposal.opinion",
        sentence,
        at=now,
        facts={
            "proposal": proposal.code,
            "version": row.version,
            **({"happened_on": row.happened_on.isoformat()} if row.happened_on else {}),
            **facts(row, queries.items([row.id])[row.id], queries.files([row.id])[row.id]),
        },
    )


def facts(row: Opinion, items: Sequence[OpinionItem], kept: Sequence[File]) -> dict[str, object]:
    return {
        "kind": row.kind,
        "favourable": row.favourable,
        "capacity": row.capacity,
        "given_by": mark_person_name(row.given_by_told),
        "price": row.price.fen if row.price is not None else None,
        "items": [
            {
                "priced": item.item,
                "measured_in": item.unit,
                "quantity": opinion_rules.quantity(item.quantity),
                "unit_price": item.unit_price.fen,
                "amount": item.amount.fen,
            }
            for item in items
        ],
        "explanation": mark_user_text(row.explanation_told),
        "documents": [file.sha256.hex() for file in kept],
    }
