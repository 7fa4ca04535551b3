"""Actions on a need: register, list, claim, finish and confirm."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places.models import Place
from micro_projects.community.places.queries import due_after
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.moderation.holding import hold_if_required
from micro_projects.extensions import db
from micro_projects.kernel import pii
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.kernel.text import clean_line, clean_paragraphs
from micro_projects.neighbourhood.deadline_jobs import whole_days
from micro_projects.neighbourhood.exchange import notifications, queries, rules
from micro_projects.neighbourhood.exchange.models import Need, NeedTurn, Partner
from micro_projects.neighbourhood.exchange.rules import NEED
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.queries import entry_of
from micro_projects.proposals.proposal.text_fields import Text
from micro_projects.web.access import NOT_ON_ROLL, permit
from micro_projects.web.formatting import ZONE

STAFF = frozenset({"worker", "committee"})
WORDS = "need"
"""The encryption context for the text of a need."""


def register(
    by: Actor,
    place: Place,
    category: str,
    text: str,
    now: datetime,
    *,
    resident: RollEntry | None = None,
    shares_contact: bool = False,
) -> Need:
    """Register and return a need for the actor, or for `resident` when a worker enters it on their behalf."""
    permit(by, "need.register", place.id, place.path)
    if resident is not None:
        permit(by, "need.help", place.id, place.path)
        require(resident.place_id == place.id and resident.removed_at is None, NOT_ON_ROLL)
    else:
        require(by.roll_entry(place.id) is not None, NOT_ON_ROLL)
    person = resident.person_id if resident else by.id
    require(category in rules.CATEGORIES, rules.NO_CATEGORY)
    require(clean_paragraphs(text), rules.SAYS_NOTHING)
    require(queries.count_open_needs(person) < rules.MOST_OPEN, rules.TOO_MANY_NEEDS, most=rules.MOST_OPEN)
    subject = audit_trail.new_subject("need", queries.next_code("need", place, "N"), place.id, place.path)
    need = Need(
        id=subject.id,
        subject=subject,
        person_id=person,
        helper_id=by.id if person != by.id else None,
        category=category,
        shares_contact=shares_contact and person == by.id,
        words=_encrypt_text(person, clean_paragraphs(text)),
        title="",
        due_at=due_after(now, rules.LOOK_DAYS),
        state=NEED.start,
        state_since=now,
    )
    db.session.add(need)
    db.session.flush()
    _add_history_entry(need, "register", now)
    audit_trail.write_audit_entry(
        by, "need.register", need.ref, now, on_behalf_of=person if person != by.id else None
    )
    return need


def _encrypt_text(person_id: int, text: str) -> bytes | None:
    key = people_queries.key_of(person_id)
    return people_queries.vault().seal(key, WORDS, text) if key else None


def list_(by: Actor, need: Need, title: str, category: str, offer_id: int | None, now: datetime) -> None:
    """Publish a need under `title` so partners can claim it, optionally matched with an offer."""
    permit(by, "need.list", need.place_id, need.path)
    require(category in rules.CATEGORIES, rules.NO_CATEGORY)
    require(clean_line(title), rules.SAYS_NOTHING)
    pii.require_no_personal_numbers(title)
    matched_offer = (
        require_found(queries.offer(need.place_id, offer_id, now), rules.NO_OFFER) if offer_id else None
    )
    NEED.target(need.state, "list")
    need.title = clean_line(title)[: rules.LONGEST_TITLE]
    need.category = category
    need.offer_id = matched_offer.offer.id if matched_offer else None
    _transition_need(by, need, "list", now, now + rules.TO_TAKE)
    notifications.about_need([need.person_id], notifications.LISTED, need, now)
    if matched_offer:
        notifications.about_need([matched_offer.partner.person_id], notifications.FITS, need, now)


def decline(by: Actor, need: Need, reason: str, now: datetime) -> None:
    permit(by, "need.list", need.place_id, need.path)
    require(clean_line(reason), rules.SAYS_NOTHING)
    _transition_need(by, need, "decline", now, None, text=clean_line(reason))
    notifications.about_need([need.person_id], notifications.NOT_LISTED, need, now)


def withdraw(by: Actor, need: Need, now: datetime) -> None:
    """Withdraw a need, as its resident or a worker on their behalf."""
    permit(by, "need.withdraw", need.place_id, need.path)
    _transition_need(by, need, "withdraw", now, None, on_behalf_of=_get_represented_resident(by, need))
    if need.partner_id is not None:
        partner = db.session.get_one(Partner, need.partner_id)
        need.partner_id = None
        notifications.about_need([partner.person_id], notifications.NOT_NEEDED, need, now)


def restore(by: Actor, need: Need, now: datetime) -> None:
    """Register the actor's need again, after a worker withdrew it in their name."""
    permit(by, "need.withdraw", need.place_id, need.path)
    require(by.id == need.person_id and need.by_staff, rules.NOT_YOUR_NEED)
    _transition_need(by, need, "restore", now, due_after(now, rules.LOOK_DAYS), history_act="register")


def take(by: Actor, need: Need, now: datetime) -> None:
    """Claim a need (点单) for the actor's partner organisation, which then has 30 days to finish it."""
    permit(by, "need.take", need.place_id, need.path)
    partner = require_found(next(iter(queries.takers(by.id, need, now)), None), rules.NOT_IN_FORCE)
    require(by.id != need.person_id, rules.OWN_NEED)
    require(not queries.is_dismissed(partner, need), rules.DISMISSED)
    NEED.target(need.state, "take")
    need.partner_id = partner.id
    _transition_need(by, need, "take", now, now + rules.TO_DO)
    notifications.about_need([need.person_id], notifications.TAKEN, need, now)


def give_up(by: Actor, need: Need, reason: str, now: datetime) -> None:
    permit(by, "need.take", need.place_id, need.path)
    _require_partner(by, need)
    require(clean_line(reason), rules.SAYS_NOTHING)
    pii.require_no_personal_numbers(reason)
    put_back(by, need, "give_up", clean_line(reason), now)


def put_back(by: Actor, need: Need, turn: str, reason: str, now: datetime) -> None:
    """Take a resident's need away from the partner that claimed it, relist it and notify the resident.

    `turn` is the reason recorded in the history: ``give_up``, ``late`` or ``leave`` (the partner's agreement
    ended).
    """
    until = whole_days(now, rules.TO_TAKE) if turn == "leave" else now + rules.TO_TAKE
    _transition_need(by, need, "give_up", now, until, history_act=turn, text=reason)
    need.partner_id = None
    db.session.flush()
    notifications.about_need([need.person_id], notifications.BACK, need, now)


def finish(by: Actor, need: Need, text: str, now: datetime, day: date | None = None) -> None:
    """The resident's time to confirm runs from now, however early the real `day` is."""
    permit(by, "need.take", need.place_id, need.path)
    _require_partner(by, need)
    require(clean_line(text), rules.SAYS_NOTHING)
    pii.require_no_personal_numbers(text)
    day = check_real_day(day, now.astimezone(ZONE).date(), need.state_since.astimezone(ZONE).date())
    _transition_need(by, need, "finish", now, now + rules.TO_CONFIRM, text=clean_line(text), day=day)
    notifications.about_need([need.person_id], notifications.DONE, need, now)


def is_reply_replaceable(need: Need, history: Sequence[NeedTurn]) -> bool:
    """Return whether the need's last step was a worker's reply to a report of completion."""
    return need.by_staff and NEED.can(need.state, "reopen") and history[-2].act == "finish"


def _reopen_if_replaceable(by: Actor, need: Need, now: datetime) -> None:
    """Set a worker's reply aside if the resident now gives their own."""
    if by.id == need.person_id and is_reply_replaceable(need, history := queries.load_history(need.id)):
        need.partner_id = history[-1].partner_id
        apply_transition(need, NEED, "reopen", by=by, at=now)
        need.rating = None


def record_unreached(by: Actor, need: Need, now: datetime) -> None:
    """Close a finished need whose resident a worker could not ask."""
    permit(by, "need.help", need.place_id, need.path)
    _transition_need(by, need, "rest", now, None, on_behalf_of=_get_represented_resident(by, need))


def confirm(by: Actor, need: Need, rating: int, now: datetime) -> None:
    permit(by, "need.reply", need.place_id, need.path)
    on_behalf_of = _get_represented_resident(by, need)
    require(rating in rules.RATINGS, rules.SAYS_NOTHING)
    _reopen_if_replaceable(by, need, now)
    NEED.target(need.state, "confirm")
    need.rating = rating
    _transition_need(by, need, "confirm", now, None, on_behalf_of=on_behalf_of)


def deny(by: Actor, need: Need, now: datetime) -> None:
    """Record that the resident denies completion or will wait no longer; relist the need and tell the partner."""
    permit(by, "need.reply", need.place_id, need.path)
    _reopen_if_replaceable(by, need, now)
    on_behalf_of = _get_represented_resident(by, need)
    partner = need.partner_id
    message = notifications.DISMISSED if need.state == "taken" else notifications.NOT_DONE
    _transition_need(by, need, "deny", now, now + rules.TO_TAKE, on_behalf_of=on_behalf_of)
    need.partner_id = None
    db.session.flush()
    notifications.about_need([db.session.get_one(Partner, partner).person_id], message, need, now)


def propose(by: Actor, need: Need, now: datetime) -> Proposal:
    """Return the draft proposal for an unclaimed need, which stays on the list until that is submitted."""
    permit(by, "need.propose", need.place_id, need.path)
    on_behalf_of = _get_represented_resident(by, need)
    require(need.state == "unclaimed", WRONG_STATE)
    if need.proposal_id and (earlier := db.session.get_one(Proposal, need.proposal_id)).state == "draft":
        return earlier
    cycle = require_found(cycle_queries.find_for_new_proposal(need.place_id, now), rules.NO_CYCLE)
    proposal_actions.require_opened(cycle)
    entry = require_found(entry_of(need.person_id, need.place_id), rules.LEFT_THE_ROLL)
    proposal = proposal_actions.draft(
        by, cycle, _build_proposal_text(need), now, entry=entry if on_behalf_of else None
    )
    need.proposal_id = proposal.id
    return proposal


def follow_proposal(proposal: Proposal, act: str, now: datetime) -> None:
    """Take a need off the list when its proposal is submitted, unless a partner has taken it meanwhile."""
    if act in ("submit", "pool"):
        query = select(Need).where(Need.proposal_id == proposal.id, Need.state.in_(("listed", "unclaimed")))
        for need in db.session.scalars(query).all():
            permit(CLOCK_ACTOR, "need.keep_time", need.place_id, need.path)
            _transition_need(CLOCK_ACTOR, need, "propose", now, None)


def _build_proposal_text(need: Need) -> Text:
    history = [
        f"{turn.at.astimezone(ZONE).date().isoformat()} {rules.TURNS[turn.act]}"
        + (f"：{turn.text}" if turn.text else "")
        for turn in queries.load_history(need.id)
    ]
    problem = "\n".join([queries.decrypt_need_text(need), "", f"邻里互助 {need.code}", *history])  # zh only
    return Text(need.title, problem, wish="", location="", beneficiaries="", kind="", estimate=ZERO)


# Scheduled steps


def handle_deadline(by: Actor, need: Need, now: datetime) -> None:
    """Handle a need's expired deadline: escalate, mark unclaimed, relist or close it, depending on its state."""
    permit(by, "need.keep_time", need.place_id, need.path)
    require(need.due_at is not None and need.due_at <= now, rules.NOT_DUE)
    if need.state == "registered":
        _escalate_unreviewed(by, need, now)
    elif need.state == "listed":
        _transition_need(by, need, "expire", now, None)
        template = notifications.STAYS if queries.why_no_proposal(need, now) else notifications.UNCLAIMED
        notifications.about_need([need.person_id], template, need, now)
    elif need.state == "taken":
        put_back(by, need, "late", "", now)
    elif db.session.scalar(select(queries.can_sign_in(need.person_id))):
        _transition_need(by, need, "rest", now, None)
    else:  # nobody has asked the resident, so the worker's step stays open
        need.due_at = None
        audit_trail.write_audit_entry(by, "need.overdue", need.ref, now)


def _escalate_unreviewed(by: Actor, need: Need, now: datetime) -> None:
    """Notify the committee, once, that no worker reviewed the need in time."""
    _add_history_entry(need, "overdue", now)
    need.due_at = None
    audit_trail.write_audit_entry(by, "need.overdue", need.ref, now)
    recipients = [holder.person_id for holder in people_queries.holders(need.path, now, ["committee"])]
    notifications.about_need(recipients, notifications.UNSEEN, need, now)


# Helpers


def _require_partner(by: Actor, need: Need) -> None:
    partner = db.session.get(Partner, need.partner_id) if need.partner_id else None
    require(partner is not None and partner.person_id == by.id, rules.NOT_THE_PARTNER)


def _get_represented_resident(by: Actor, need: Need) -> int | None:
    """Return None if the actor is that resident. A worker who represents the partner may not act."""
    if by.id == need.person_id:
        return None
    require(by.holds(frozenset({"worker"}), need.path), rules.NOT_YOUR_NEED)
    partner = db.session.get(Partner, need.partner_id) if need.partner_id else None
    require(partner is None or partner.person_id != by.id, rules.OWN_NEED)
    return need.person_id


def _transition_need(
    by: Actor,
    need: Need,
    act: str,
    now: datetime,
    due_at: datetime | None,
    *,
    history_act: str = "",
    text: str = "",
    on_behalf_of: int | None = None,
    day: date | None = None,
) -> None:
    """Apply state transition `act` to a resident's need, set its next deadline and add a history entry.

    `history_act` overrides the entry's kind; `on_behalf_of` is the id of the resident a worker acts for.
    """
    apply_transition(need, NEED, act, by=by, at=now, on_behalf_of=on_behalf_of)
    need.due_at = due_at
    need.by_staff = on_behalf_of is not None
    if need.by_staff:
        notifications.about_need([need.person_id], notifications.ANSWERED_FOR_YOU, need, now)
    _add_history_entry(need, history_act or act, now, text, day)


def _add_history_entry(need: Need, act: str, now: datetime, text: str = "", day: date | None = None) -> None:
    entry = NeedTurn(
        need_id=need.id,
        act=act,
        partner_id=need.partner_id,
        text=text,
        at=now,
        by_staff=need.by_staff,
        happened_on=day,
    )
    db.session.add(entry)
    db.session.flush()
    if text and need.state in rules.PUBLIC:
        hold_if_required("need_note", entry.id, need.place_id, now)
