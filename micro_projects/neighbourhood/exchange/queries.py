"""Queries for partners, offers and needs."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime, timedelta
from itertools import pairwise
from typing import Any, NamedTuple

from sqlalchemy import BindParameter, ColumnElement, Select, and_, exists, func, select
from sqlalchemy.orm import InstrumentedAttribute

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Account, RollEntry
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refusal, require_found
from micro_projects.neighbourhood.exchange import rules
from micro_projects.neighbourhood.exchange.models import Need, NeedTurn, Partner, PartnerOffer
from micro_projects.web.formatting import ZONE

MOST = 200
"""Maximum number of offers shown on a page."""


def next_code(kind: str, place: Place, letter: str) -> str:
    """Return the next subject code of a kind in a community, such as ``FT-LH-N7``."""
    query = select(func.count()).where(SubjectRow.kind == kind, SubjectRow.place_id == place.id)
    return f"{place.code}-{letter}{(db.session.scalar(query) or 0) + 1}"


def _find_by_code(model: Any, code: str) -> Any:
    query = select(model).join(SubjectRow, SubjectRow.id == model.id)
    return db.session.scalar(query.where(SubjectRow.kind == model.KIND, SubjectRow.code == code))


def partner(code: str) -> Partner:
    row: Partner = require_found(_find_by_code(Partner, code), rules.NO_PARTNER)
    return row


def need(code: str) -> Need:
    row: Need = require_found(_find_by_code(Need, code), rules.NO_NEED)
    return row


def _is_in_force(day: date) -> ColumnElement[bool]:
    return and_(Partner.state == "in_force", Partner.from_on <= day, Partner.until_on > day)


def _select_represented_partners(person_id: int, place_id: int) -> Select[Partner]:
    query = select(Partner).join(SubjectRow, SubjectRow.id == Partner.id)
    return query.where(SubjectRow.place_id == place_id, Partner.person_id == person_id)


def takers(person_id: int, need: Need, now: datetime) -> Sequence[Partner]:
    """Return the partners for whom the person could claim the need.

    Order the person's partners: the matched offer, then the same category, then the oldest.
    """
    offering = get_alias(Partner, "offering")
    matched = exists().where(
        PartnerOffer.id == need.offer_id,
        offering.id == PartnerOffer.partner_id,
        offering.name == Partner.name,
    )
    offers_category = exists().where(
        PartnerOffer.partner_id == Partner.id,
        PartnerOffer.category == need.category,
        PartnerOffer.withdrawn_at.is_(None),
    )
    query = _select_represented_partners(person_id, need.place_id).where(_is_in_force(_to_local_date(now)))
    return db.session.scalars(query.order_by(matched.desc(), offers_category.desc(), Partner.id)).all()


def renewal_of(partner: Partner) -> Partner | None:
    """Return the agreement that renews this one, starting at most a day after it ends, or None."""
    query = _select_represented_partners(partner.person_id, partner.place_id).where(
        Partner.name == partner.name,
        Partner.state == "in_force",
        Partner.from_on <= _get_end_date(partner) + timedelta(days=1),
        Partner.until_on > _get_end_date(partner),
    )
    return db.session.scalar(query.order_by(Partner.from_on, Partner.id).limit(1))


def ended_before(partner: Partner) -> list[Partner]:
    """Return the ended agreements that this one renews."""
    query = _select_represented_partners(partner.person_id, partner.place_id).where(
        Partner.ended_at.is_not(None)
    )
    return [
        earlier for earlier in db.session.scalars(query.order_by(Partner.id)) if _is_renewal(earlier, partner)
    ]


class OfferWithPartner(NamedTuple):
    offer: PartnerOffer
    partner: Partner


def offer(place_id: int, offer_id: int, now: datetime) -> OfferWithPartner | None:
    row = db.session.execute(_select_offers(place_id, now).where(PartnerOffer.id == offer_id)).first()
    return OfferWithPartner(*row) if row else None


def offers(place_id: int, now: datetime) -> list[OfferWithPartner]:
    query = _select_offers(place_id, now).order_by(PartnerOffer.category, PartnerOffer.id).limit(MOST)
    return [OfferWithPartner(*row) for row in db.session.execute(query)]


def _select_offers(place_id: int, now: datetime) -> Select[PartnerOffer, Partner]:
    return (
        select(PartnerOffer, Partner)
        .join(Partner, Partner.id == PartnerOffer.partner_id)
        .join(SubjectRow, SubjectRow.id == Partner.id)
        .where(
            SubjectRow.place_id == place_id,
            _is_in_force(_to_local_date(now)),
            PartnerOffer.withdrawn_at.is_(None),
        )
    )


def offers_of(partner_id: int) -> Sequence[PartnerOffer]:
    query = select(PartnerOffer).where(
        PartnerOffer.partner_id == partner_id, PartnerOffer.withdrawn_at.is_(None)
    )
    return db.session.scalars(query.order_by(PartnerOffer.id)).all()


class PartnerStats(NamedTuple):
    partner: Partner
    done: int
    """Confirmed by residents."""
    pleased: int
    """How many of those residents were satisfied."""


def partners(place_id: int) -> list[PartnerStats]:
    """Return the signed agreements in order, with counts of confirmed needs and satisfied residents."""
    return [PartnerStats(*row) for row in db.session.execute(*_select_partners(place_id))]


@built_once
def _select_partners(place_id: int) -> Select[*tuple[Any, ...]]:
    done = select(func.count()).where(Need.partner_id == Partner.id, Need.state == "confirmed")
    return (
        select(Partner, done.scalar_subquery(), done.where(Need.rating == 3).scalar_subquery())
        .join(SubjectRow, SubjectRow.id == Partner.id)
        .where(SubjectRow.place_id == place_id, Partner.signed_at.is_not(None))
        .order_by(Partner.signed_at, Partner.id)
    )


def organisations(standings: Sequence[PartnerStats]) -> list[PartnerStats]:
    """Merge each agreement with its renewals, returning one entry per organisation with summed counts."""
    return [
        PartnerStats(
            _get_current_agreement(terms),
            sum(term.done for term in terms),
            sum(term.pleased for term in terms),
        )
        for terms in _group_renewals(standings)
    ]


def build_deputy_rota(standings: Sequence[PartnerStats]) -> list[rules.RotaEntry]:
    """Return each partner's (name, signing date, end date); a renewal keeps its original position."""
    ends = (
        (terms[0].partner, _get_current_agreement(terms).ended_at) for terms in _group_renewals(standings)
    )
    return [
        rules.RotaEntry(first.name, _to_local_date(first.signed_at), _to_local_date(ended) if ended else None)
        for first, ended in ends
        if first.signed_at
    ]


def _group_renewals(partner_stats: Sequence[PartnerStats]) -> list[list[PartnerStats]]:
    """Group agreements into chains of a first agreement and its renewals."""
    chains: list[list[PartnerStats]] = []
    by_name: dict[str, list[list[PartnerStats]]] = {}
    for stats in partner_stats:
        same_name = by_name.setdefault(stats.partner.name, [])
        matching_chains = (
            terms for terms in same_name if any(_is_renewal(term.partner, stats.partner) for term in terms)
        )
        if terms := next(matching_chains, None):
            terms.append(stats)
        else:
            same_name.append([stats])
            chains.append(same_name[-1])
    return chains


def _is_renewal(earlier: Partner, later: Partner) -> bool:
    """Return whether agreement `later` renews `earlier` without a gap."""
    same = (earlier.name, earlier.person_id) == (later.name, later.person_id)
    return same and later.from_on <= _get_end_date(earlier) + timedelta(days=1)


def _get_end_date(partner: Partner) -> date:
    """Return the day an agreement ends, allowing for early termination."""
    return min(partner.until_on, _to_local_date(partner.ended_at)) if partner.ended_at else partner.until_on


def _get_current_agreement(terms: Sequence[PartnerStats]) -> Partner:
    """Return the first agreement in a renewal chain that has not ended, or else the one that ended last."""
    agreements = [term.partner for term in terms]
    return next(
        (agreement for agreement in agreements if agreement.ended_at is None),
        max(agreements, key=_get_end_date),
    )


def _to_local_date(at: datetime) -> date:
    return at.astimezone(ZONE).date()


# Needs


class NeedRow(NamedTuple):
    need: Need
    partner: str | None


def needs(place_id: int, states: Sequence[str], before: int, limit: int) -> list[NeedRow]:
    """Return a page of a community's needs in `states`, newest first, with ids below `before` (0 for no bound)."""
    query = (
        select(Need, Partner.name)
        .join(SubjectRow, SubjectRow.id == Need.id)
        .outerjoin(Partner, Partner.id == Need.partner_id)
        .where(SubjectRow.place_id == place_id, Need.state.in_(states))
    )
    if before:
        query = query.where(Need.id < before)
    return [NeedRow(*row) for row in db.session.execute(query.order_by(Need.id.desc()).limit(limit))]


def counts(place_id: int) -> dict[str, int]:
    return {row[0]: row[1] for row in db.session.execute(*_select_counts(place_id))}


@built_once
def _select_counts(place_id: int) -> Select[str, int]:
    return (
        select(Need.state, func.count())
        .join(SubjectRow, SubjectRow.id == Need.id)
        .where(SubjectRow.place_id == place_id)
        .group_by(Need.state)
    )


def count_open_needs(person_id: int) -> int:
    query = select(func.count()).where(
        Need.person_id == person_id, Need.state.in_(("registered", *rules.OPEN))
    )
    return db.session.scalar(query) or 0


def list_own_needs(person_id: int, place_id: int) -> Sequence[Need]:
    query = (
        select(Need)
        .join(SubjectRow, SubjectRow.id == Need.id)
        .where(Need.person_id == person_id, SubjectRow.place_id == place_id)
    )
    order = (Need.state.in_(rules.NEED.finals), Need.id.desc())
    return db.session.scalars(query.order_by(*order).limit(2 * rules.MOST_OPEN)).all()


def can_sign_in(person_id: int | InstrumentedAttribute[int]) -> ColumnElement[bool]:
    """Build the SQL condition that a person has an account in use."""
    return exists().where(
        Account.person_id == person_id, Account.closed_at.is_(None), Account.password_hash != ""
    )


def get_deadlines(rows: Sequence[Need]) -> dict[int, datetime | None]:
    """Return each need's deadline by id, also one that staff have missed, which is no longer stored."""
    deadlines = {row.id: row.due_at for row in rows}
    if late := [row for row in rows if row.due_at is None and row.state in ("registered", "done")]:
        calendar = place_queries.calendar()
        for row in late:
            review_due = add_working_days(row.state_since, rules.LOOK_DAYS, calendar)
            deadlines[row.id] = row.state_since + rules.TO_CONFIRM if row.state == "done" else review_due
    return deadlines


def describe_resident(need: Need) -> list[str]:
    """Return the name, home and phone number of a need's resident, as far as they are known."""
    entry = people_queries.entry_of(need.person_id)
    name, phone = (people_queries.secret(need.person_id, kind) for kind in ("name", "phone"))
    return [detail for detail in (name, entry.household if entry else None, phone) if detail]


def split_unmet_needs(partner_id: int) -> tuple[list[tuple[NeedTurn, Need]], list[tuple[NeedTurn, Need]]]:
    """Return a partner's latest failures, and the needs that residents withdrew soon after it took them."""
    claim = get_alias(NeedTurn, "claim")
    taken_at = select(func.max(claim.at)).where(
        claim.need_id == NeedTurn.need_id, claim.act == "take", claim.id < NeedTurn.id
    )
    query = select(NeedTurn, Need, taken_at.scalar_subquery()).join(Need, Need.id == NeedTurn.need_id)
    query = query.where(
        NeedTurn.partner_id == partner_id, NeedTurn.act.in_(("give_up", "late", "deny", "withdraw"))
    )
    failures = []
    withdrawals = []
    for turn, need, since in db.session.execute(query.order_by(NeedTurn.id.desc()).limit(MOST)):
        if turn.act == "withdraw" and turn.at - since <= rules.PROMPT_WITHDRAWAL:
            withdrawals.append((turn, need))
        else:
            failures.append((turn, need))
    return failures, withdrawals


def is_dismissed(partner: Partner, need: Need) -> bool:
    """Return whether the resident took the need from this organisation or representative, under any agreement."""
    dismissed = (
        db.session.get_one(Partner, claim.partner_id)
        for claim, reply in pairwise(load_history(need.id))
        if (claim.act, reply.act) == ("take", "deny")
    )
    return any(other.name == partner.name or other.person_id == partner.person_id for other in dismissed)


def load_history(need_id: int) -> Sequence[NeedTurn]:
    return db.session.scalars(select(NeedTurn).where(NeedTurn.need_id == need_id).order_by(NeedTurn.id)).all()


def decrypt_need_text(need: Need) -> str:
    """Decrypt the text of a need; return an empty string if the resident's key was destroyed."""
    key = people_queries.key_of(need.person_id) if need.words else None
    return people_queries.vault().open(key, "need", need.words) if key and need.words else ""


def time_to_propose(
    place_id: int | InstrumentedAttribute[int], now: datetime | BindParameter[datetime]
) -> ColumnElement[bool]:
    """Build the SQL condition that a community takes proposals: at any time once it has opened a cycle."""
    of_cycle = get_alias(SubjectRow, "cycle")
    return exists().where(
        of_cycle.id == Cycle.id,
        of_cycle.place_id == place_id,
        Cycle.pack_hash.is_not(None),
    )


def why_no_proposal(need: Need, now: datetime) -> Refusal | None:
    """Return the reason a need cannot become a proposal now, or None if it can."""
    listed = exists().where(
        RollEntry.person_id == need.person_id,
        RollEntry.place_id == need.place_id,
        RollEntry.removed_at.is_(None),
    )
    on_roll, in_time = db.session.execute(select(listed, time_to_propose(need.place_id, now))).one()
    if not on_roll:
        return rules.LEFT_THE_ROLL
    return None if in_time else rules.NO_CYCLE


def taken_by(partner_id: int) -> Sequence[Need]:
    query = select(Need).where(Need.partner_id == partner_id, Need.state == "taken")
    return db.session.scalars(query.order_by(Need.id)).all()


def done_by(partner_id: int, before: int, limit: int) -> Sequence[Need]:
    """Return claimed and finished needs, newest first, with ids below `before` (0 for no bound)."""
    query = select(Need).where(Need.partner_id == partner_id)
    if before:
        query = query.where(Need.id < before)
    return db.session.scalars(query.order_by(Need.id.desc()).limit(limit)).all()


# The half-yearly assembly


def assembly(place_id: int, topic: str) -> str | None:
    """Return the code of the community's newest uncancelled council session with an agenda item starting with
    `topic`, or None. An exact match is preferred.
    """
    query = (
        select(SubjectRow.code)
        .join(CouncilSession, CouncilSession.id == SubjectRow.id)
        .join(AgendaItem, AgendaItem.session_id == CouncilSession.id)
        .where(
            SubjectRow.place_id == place_id,
            CouncilSession.state != "cancelled",
            AgendaItem.text_zh.startswith(topic, autoescape=True),
        )
    )
    exact = AgendaItem.text_zh == topic
    return db.session.scalar(query.order_by(exact.desc(), CouncilSession.id.desc()).limit(1))
