"""Actions on partner agreements (draft, sign, end) and their offers."""

from __future__ import annotations

from datetime import date, datetime, time, timedelta

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import directory
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.activation import revocation
from micro_projects.community.people.models import Account
from micro_projects.community.people.rules import NO_SUCH_LOGIN
from micro_projects.community.places.models import Place
from micro_projects.deliberation.moderation.holding import hold_if_required
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel import pii
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.kernel.text import clean_line, clean_paragraphs
from micro_projects.neighbourhood.exchange import need_actions, notifications, queries, rules
from micro_projects.neighbourhood.exchange.models import Partner, PartnerOffer
from micro_projects.neighbourhood.exchange.rules import PARTNER
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

SIGNED = N_("%(name)s和%(place)s签了共建协议%(partner)s，从%(start)s起，到%(end)s为止。")
ENDED = N_("%(name)s的共建协议%(partner)s结束了。")


def draft(
    by: Actor,
    place: Place,
    name: str,
    login: str,
    terms: str,
    contact: str,
    from_on: date,
    until_on: date,
    now: datetime,
    *,
    representative: str = "",
) -> Partner:
    """Create and return a draft agreement with a partner organisation, and notify the account `login`, which signs
    for it. Without a login, `representative` names a new person, who gets no role and is on no roll.
    """
    permit(by, "partner.draft", place.id, place.path)
    today = now.astimezone(ZONE).date()
    is_valid_term = today < until_on and from_on < until_on and until_on - from_on <= rules.LONGEST_TERM
    require(is_valid_term, rules.WRONG_TERM)
    if representative and not login:
        person_id = people_actions.add_person(by, representative, now).id
    else:
        known = directory.find_by_login_or_name(place, login)
        account = people_queries.account(known.login) if known else None
        person_id = require_found(account, NO_SUCH_LOGIN).person_id
    pii.require_no_personal_numbers(name, terms)
    subject = audit_trail.new_subject(
        "partner", queries.next_code("partner", place, "P"), place.id, place.path
    )
    partner = Partner(
        id=subject.id,
        subject=subject,
        name=clean_line(name),
        terms=clean_paragraphs(terms),
        contact=clean_line(contact),
        person_id=person_id,
        drafted_by=by.id,
        from_on=from_on,
        until_on=until_on,
        due_at=now + rules.TO_SIGN,
        signed_at=None,
        ended_at=None,
        reason="",
        state=PARTNER.start,
        state_since=now,
    )
    db.session.add(partner)
    db.session.flush()
    audit_trail.write_audit_entry(by, "partner.draft", partner.ref, now)
    notifications.about_partner([partner.person_id], notifications.SIGN, partner, now)
    return partner


def retract(by: Actor, partner: Partner, now: datetime) -> None:
    """Take back an unsigned agreement, so that it can no longer be signed."""
    permit(by, "partner.draft", partner.place_id, partner.path)
    apply_transition(partner, PARTNER, "retract", by=by, at=now)
    partner.due_at = None
    if db.session.get(Account, partner.person_id) is None:
        revocation.end_codes([partner.person_id], now)
    notifications.about_partner([partner.person_id], notifications.RETRACTED, partner, now)


def issue_activation_code(by: Actor, partner: Partner, now: datetime) -> str:
    """Return a code with which a new representative opens their account; empty if they have one."""
    permit(by, "partner.draft", partner.place_id, partner.path)
    if db.session.get(Account, partner.person_id) is not None:
        return ""
    codes = activation_actions.generate_codes([partner.person_id])
    activation_actions.put_in_force(by, partner.place_id, codes, now)
    return codes[partner.person_id]


def sign(by: Actor, partner: Partner, now: datetime) -> None:
    permit(by, "partner.sign", partner.place_id, partner.path)
    require(by.id == partner.person_id, rules.NOT_THE_PARTNER)
    require(partner.until_on > now.astimezone(ZONE).date(), rules.TERM_OVER)
    apply_transition(partner, PARTNER, "sign", by=by, at=now)
    partner.signed_at = now
    partner.due_at = datetime.combine(partner.until_on, time(), ZONE)
    db.session.flush()
    for earlier in queries.ended_before(partner):
        _transfer_to_renewal(earlier)
    notifications.about_partner([partner.drafted_by], notifications.SIGNED, partner, now)
    place = db.session.get_one(Place, partner.place_id)
    message = build_message(
        SIGNED,
        name=partner.name,
        place=place.name,
        partner=partner.code,
        start=partner.from_on.isoformat(),
        end=(partner.until_on - timedelta(days=1)).isoformat(),
    )
    facts = {
        "partner": partner.code,
        "organisation": partner.name,
        "terms": partner.terms,
        "from_on": partner.from_on.isoformat(),
        "until_on": partner.until_on.isoformat(),
    }
    disclose_about(partner, "partner.signed", message, now, facts)


def decline(by: Actor, partner: Partner, now: datetime) -> None:
    permit(by, "partner.sign", partner.place_id, partner.path)
    require(by.id == partner.person_id, rules.NOT_THE_PARTNER)
    apply_transition(partner, PARTNER, "decline", by=by, at=now)
    partner.due_at = None
    notifications.about_partner([partner.drafted_by], notifications.DECLINED, partner, now)


def end(by: Actor, partner: Partner, reason: str, now: datetime) -> None:
    """End an agreement early, as the partner or the committee. The reason is published."""
    permit(by, "partner.end", partner.place_id, partner.path)
    committee = by.holds(frozenset({"committee"}), partner.path)
    require(by.id == partner.person_id or committee, rules.NOT_THE_PARTNER)
    require(clean_line(reason), rules.SAYS_NOTHING)
    pii.require_no_personal_numbers(reason)
    _end_agreement(by, partner, clean_line(reason), now)


def expire(by: Actor, partner: Partner, now: datetime) -> None:
    """Lapse an unsigned agreement, or end one whose term is over. Called by the scheduler."""
    permit(by, "partner.expire", partner.place_id, partner.path)
    require(partner.due_at is not None and partner.due_at <= now, rules.NOT_DUE)
    if partner.state == "in_force":
        _end_agreement(by, partner, "", now)
        return
    apply_transition(partner, PARTNER, "lapse", by=by, at=now)
    partner.due_at = None
    notifications.about_partner([partner.drafted_by], notifications.DECLINED, partner, now)


def _transfer_to_renewal(partner: Partner) -> None:
    """Move the partner's open needs and offers to the agreement that renews this one, if any."""
    renewal = queries.renewal_of(partner)
    if renewal is None:
        return
    for need in queries.taken_by(partner.id):
        need.partner_id = renewal.id
    renewed_texts = {partner_offer.text for partner_offer in queries.offers_of(renewal.id)}
    for partner_offer in queries.offers_of(partner.id):
        if partner_offer.text not in renewed_texts:
            partner_offer.partner_id = renewal.id
    db.session.flush()


def _end_agreement(by: Actor, partner: Partner, reason: str, now: datetime) -> None:
    """End the agreement, transfer or relist its open needs, notify both sides and publish the ending."""
    apply_transition(partner, PARTNER, "end", by=by, at=now)
    partner.ended_at = now
    partner.due_at = None
    partner.reason = reason
    db.session.flush()
    _transfer_to_renewal(partner)
    for need in queries.taken_by(partner.id):
        need_actions.put_back(by, need, "leave", "", now)
    notifications.about_partner([partner.person_id, partner.drafted_by], notifications.ENDED, partner, now)
    facts = {"partner": partner.code, "organisation": partner.name, "reason": reason or None}
    message = build_message(ENDED, name=partner.name, partner=partner.code)
    disclose_about(partner, "partner.ended", message, now, facts)


def offer(by: Actor, partner: Partner, category: str, text: str, now: datetime) -> PartnerOffer:
    permit(by, "partner.offer", partner.place_id, partner.path)
    require(by.id == partner.person_id, rules.NOT_THE_PARTNER)
    require(partner.state == "in_force", rules.NOT_IN_FORCE)
    require(category in rules.CATEGORIES, rules.NO_CATEGORY)
    require(clean_line(text), rules.SAYS_NOTHING)
    pii.require_no_personal_numbers(text)
    row = PartnerOffer(
        partner_id=partner.id, category=category, text=clean_line(text), at=now, withdrawn_at=None
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(by, "partner.offer", partner.ref, now, offer=row.id)
    hold_if_required("partner_offer", row.id, partner.place_id, now)
    return row


def withdraw_offer(by: Actor, partner: Partner, offer_id: int, now: datetime) -> None:
    permit(by, "partner.offer", partner.place_id, partner.path)
    require(by.id == partner.person_id, rules.NOT_THE_PARTNER)
    row = db.session.get(PartnerOffer, offer_id)
    is_own = row is not None and row.partner_id == partner.id and row.withdrawn_at is None
    require_found(row if is_own else None, rules.NO_OFFER).withdrawn_at = now
    audit_trail.write_audit_entry(by, "partner.withdraw_offer", partner.ref, now, offer=offer_id)
