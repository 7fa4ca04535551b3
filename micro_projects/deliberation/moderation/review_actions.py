"""Moderation commands: report, hide at once, hold, decide, appeal, and view hidden text.

A review goes to the first role in `rules.CHAIN` that has a holder with no conflict of interest. Nobody decides on a
contribution that they wrote, reported or are named in, and nobody decides twice in one review. Oversight that concerns
every office goes to a council member, or else back to its author; only then may an office concerned hide it.
"""

from __future__ import annotations

import hashlib
import secrets
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.community.people.leave.duty_roster import load_roster
from micro_projects.community.people.protection_record import note_change
from micro_projects.community.places.queries import due_after
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.moderation import (
    hookspecs,
    log_entries,
    notifications,
    post_queries,
    review_queries,
    rules,
)
from micro_projects.deliberation.moderation.models import (
    Contribution,
    HiddenReading,
    InterimHiding,
    ModerationAppeal,
    ModerationDecision,
    ModerationReview,
    Report,
)
from micro_projects.deliberation.moderation.rules import MACHINE
from micro_projects.disclosure.extensions import outage_deadlines
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.disclosure.masks import signed_copies, signed_parts
from micro_projects.disclosure.masks.rules import DISTINCT_LENGTH
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refusal, Refused, require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.kernel.subject import Subject
from micro_projects.kernel.text import clean_paragraphs
from micro_projects.web.access import NOT_ALLOWED, may, permit


def report(by: Actor, words: Contribution | rules.PostKey, ground: str, text: str, now: datetime) -> Report:
    """Report a contribution and return the report. The first report opens a review; later ones join it.

    Raises `Refused` for one's own contribution, a repeated or rate-limited report, or text that is already hidden
    or has been reviewed in this edition.
    """
    content = review_queries.get_contribution_text(words.kind, words.said_id)
    permit(by, "conduct.report", content.place_id, content.path)
    require(ground in rules.GROUNDS, rules.NO_GROUND)
    text = _validate_reason(text)
    require(by.id != content.author_id, rules.OWN_WORDS)
    limit = cycle_queries.ruleset_of(content.place_id).said_per_hour
    allowed_at = rules.next_allowed_time(review_queries.newest_reports(by.id, limit), limit, now)
    require(allowed_at is None, rules.TOO_MANY_REPORTS, most=limit, opens=allowed_at)
    review = review_queries.find_latest_review(words.kind, words.said_id)
    if review is not None and review.state != "released":
        was_edited = review.state != "open" and review.edition < content.edition
        require(review_queries.my_report(review.id, by.id) is None or was_edited, rules.REPORTED)
        require(review.state not in rules.HIDING, rules.ALREADY_HIDDEN)
        require(review.state == "open" or review.edition < content.edition, rules.DECIDED)
    if review is None or review.state != "open":
        key = rules.PostKey(words.kind, words.said_id)
        deciders = review_queries.find_deciders(key, content, (by.id,), now)
        review = open_review(key, content, deciders.office(), now)
        notifications.to_office(review, deciders, notifications.REPORTED, now)
    row = Report(review_id=review.id, reporter_id=by.id, ground=ground, text=text, at=now)
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(by, "conduct.report", _to_subject(review), now, ground=ground)
    _escalate_if_all_recused(review, now)
    return row


def report_as_guest(key: rules.PostKey, ground: str, text: str, now: datetime) -> Report:
    """Report a post for a visitor, who gets a person record without a name. The caller limits the rate."""
    guest = people_actions.add_person(Actor(None, ""), "", now)
    return report(Actor(guest.id, guest.public_name), key, ground, text, now)


def recheck_edited_contribution(kind: str, said_id: int, now: datetime) -> None:
    """Recheck an edited contribution's open review, escalating it if the new text concerns the role due to decide."""
    review = review_queries.find_latest_review(kind, said_id)
    if review is not None and review.state == "open":
        _escalate_if_all_recused(review, now)


def _escalate_if_all_recused(review: ModerationReview, now: datetime) -> None:
    """Escalate a moderation review to the next role if every holder of the current one is recused."""
    deciders = review_queries.load_deciders(review, now)
    if not deciders.find_eligible(review.office) and _can_escalate(review, deciders):
        _escalate_review(review, deciders, notifications.REPORTED, now)


def _can_escalate(review: ModerationReview, deciders: review_queries.Deciders) -> bool:
    """Return whether a later role can take a review. A reviewer's delay alone never hands it to the author."""
    later = deciders.office(review.office)
    return later != review.office and not (later == rules.AUTHOR and deciders.find_eligible(review.office))


def _escalate_review(
    review: ModerationReview, deciders: review_queries.Deciders, msgid: str, now: datetime
) -> None:
    """Assign the review to the next eligible role, restart its deadline and send it `msgid`."""
    review.office = deciders.office(review.office)
    review.due_at = due_after(now, cycle_queries.ruleset_of(review.place_id).report_days)
    db.session.flush()
    notifications.to_office(review, deciders, msgid, now)


def open_review(
    key: rules.PostKey, content: rules.ContributionText, office: str, now: datetime, token: str = ""
) -> ModerationReview:
    review = ModerationReview(
        token=token or secrets.token_hex(8),  # letters and digits only: it appears in public log entries
        kind=key.kind,
        said_id=key.said_id,
        edition=content.edition,
        author_id=content.author_id,
        place_id=content.place_id,
        path=content.path,
        opened_at=now,
        office=office,
        due_at=due_after(now, cycle_queries.ruleset_of(content.place_id).report_days),
        state=MACHINE.start,
        state_since=now,
    )
    db.session.add(review)
    db.session.flush()
    return review


def hide_at_once(by: Actor, key: rules.PostKey, ground: str, reason: str, now: datetime) -> ModerationReview:
    """Hide a post until somebody else has reviewed it, and return the review.

    If `by` is due to decide on another known person's report of it, this is that decision.
    """
    content = review_queries.get_contribution_text(*key)
    permit(by, "conduct.hide", content.place_id, content.path)
    if refusal := find_hiding_bar(by, key, content, now):
        raise Refused(refusal)
    require(ground in rules.GROUNDS, rules.NO_GROUND)
    reason = _validate_reason(reason)
    review = review_queries.find_latest_review(*key)
    require(review is None or review.state not in rules.HIDING, rules.ALREADY_HIDDEN)
    if review is not None and is_second_person(by, review, now):
        decide(by, review, hide=True, ground=ground, reason=reason, now=now)
        return review
    require(not review_queries.has_hidden_before(by.id, key, content.edition), rules.OVERRULED)
    office = next(role for role in rules.REVIEWERS if role in by.roles_in(content.path))
    if review is None or review.state != "open":
        # Not random, because the preview and its confirmation must produce the same log entry.
        token = hashlib.sha256(f"{key.token}:{review.token if review else ''}".encode()).hexdigest()[:16]
        review = open_review(key, content, office, now, token)
    _require_no_quotation(review, reason)
    hiding = InterimHiding(
        review_id=review.id, office=office, by_id=by.id, ground=ground, reason=reason, at=now
    )
    is_concerned = by.id in review_queries.find_deciders(key, content, (), now).concerned
    suspend_post(by, review, hiding, is_concerned=is_concerned)
    signed_copies.request_redaction(by, review.token, ground, now)
    return review


def suspend_post(
    by: Actor, review: ModerationReview, hiding: InterimHiding, *, is_concerned: bool = False
) -> None:
    """Store and publish an interim hiding, and mask the post. The caller checks permission."""
    db.session.add(hiding)
    db.session.flush()
    _assign_reviewer(review, hiding.at)
    audit_trail.apply_transition(review, MACHINE, "suspend", by=by, at=hiding.at, ground=hiding.ground)
    _mask_post(review, hiding.at)
    notifications.notify([review.author_id], notifications.SUSPENDED, review, hiding.at)
    log_entries.disclose_interim_hiding(review, hiding, is_concerned=is_concerned)


def find_hiding_bar(
    by: Actor, key: rules.PostKey, content: rules.ContributionText, now: datetime
) -> Refusal | None:
    """Return why `by` may not hide a post, or None. A member may only where no office is impartial.

    An office concerned may only where nobody is impartial, and never against an impartial decision.
    """
    roles = by.roles_in(content.path)
    if roles.isdisjoint(rules.REVIEWERS):
        return NOT_ALLOWED
    deciders = review_queries.find_deciders(key, content, (), now)
    review = review_queries.find_latest_review(*key)
    if by.id in deciders.concerned:
        was_upheld = review is not None and review.state in ("kept", *rules.SHOWN_AGAIN)
        is_barred = was_upheld or roles.isdisjoint(rules.CHAIN) or deciders.has_impartial_holder()
        return rules.OWN_OVERSIGHT if is_barred else None
    if not roles.isdisjoint(rules.CHAIN) or deciders.office() == rules.MEMBER:
        return None
    return None if review and review.state == "open" and may_decide(by, review, now) else NOT_ALLOWED


def is_second_person(by: Actor, review: ModerationReview, now: datetime) -> bool:
    """Return whether hiding a reported post would be `by`'s decision on it, with no further review."""
    return review.state == "open" and may_decide(by, review, now) and not needs_second_person(review, now)


def needs_second_person(review: ModerationReview, now: datetime) -> bool:
    """Return whether only visitors, or those whom it oversees, have reported a post."""
    return review.state == "open" and not review_queries.has_known_reporter(
        review.id, excluding=review_queries.load_deciders(review, now).concerned
    )


def hold_post(by: Actor, key: rules.PostKey, now: datetime) -> None:
    """Keep a new or edited post from the public until it is reviewed.

    `by` is the scheduler's actor, since the policy holds the post and no person decides to.
    """
    content = review_queries.get_contribution_text(*key)
    permit(by, "conduct.hold", content.place_id, content.path)
    review = review_queries.find_latest_review(*key)
    if review is None or review.state != "open":
        review = open_review(key, content, rules.CHAIN[0], now)
    _assign_reviewer(review, now, is_held=True)
    audit_trail.apply_transition(review, MACHINE, "hold", by=by, at=now)
    _mask_post(review, now)
    notifications.notify([review.author_id], notifications.HELD, review, now)


def _assign_reviewer(review: ModerationReview, now: datetime, *, is_held: bool = False) -> None:
    """Give a post that is leaving public view to the first impartial office, with a new deadline."""
    deciders = review_queries.load_deciders(review, now)
    review.office = deciders.office()
    if is_held:  # others may decide it too, so it need not wait for somebody who is away
        for office in (review.office, *rules.HOLD_REVIEWERS):
            if leave_queries.find_available(deciders.holders[office] - deciders.apart, now):
                review.office = office
                break
    review.due_at = due_after(now, cycle_queries.ruleset_of(review.place_id).report_days)
    notifications.to_office(review, deciders, notifications.TO_REVIEW, now)


def _mask_post(review: ModerationReview, now: datetime) -> None:
    """Replace the reviewed post and its unsigned copies with a placeholder."""
    note_change(review)
    for row in post_queries.load_series(review.kind, review.said_id):
        mask_actions.hide(review.token, row, review.place_id, now, held=review.state == "held")


def _show_again(by: Actor, review: ModerationReview, now: datetime) -> None:
    """Put a post back, and restart the time to answer or second it."""
    note_change(review)
    signed_copies.withdraw_requests(by, review.token, now)
    content = review_queries.get_contribution_text(review.kind, review.said_id)
    original = content._replace(text="\n\n".join(mask_queries.list_originals(review.token)))
    deciders = review_queries.find_deciders(rules.PostKey(review.kind, review.said_id), original, (), now)
    signed_copies.appeal_redactions(by, review.token, now, concerned_ids=deciders.apart)
    mask_actions.lift(review.token)
    ruleset = cycle_queries.ruleset_of(review.place_id)
    if days := {"question": ruleset.answer_days, "proposal": ruleset.seconding_days}.get(review.kind):
        review.due_at = due_after(now, days)


def decide(by: Actor, review: ModerationReview, hide: bool, ground: str, reason: str, now: datetime) -> None:
    """Make a review's first decision: hide the post or let the public read it, and notify the reporters.

    Hiding requires a ground, starts the appeal period, notifies the author and is published in the log. If it
    `needs_second_person`, the post is only hidden until their review.
    """
    permit(by, "conduct.decide", review.place_id, review.path)
    require(review.state in rules.UNDECIDED, WRONG_STATE)
    reason = _validate_reason(reason)
    require(not hide or ground in rules.GROUNDS, rules.NO_GROUND)
    office = _require_deciding_role(by, review, now)
    if hide and needs_second_person(review, now):
        hide_at_once(by, rules.PostKey(review.kind, review.said_id), ground, reason, now)
        return
    was_suspended = review.state == "suspended"
    if hide:
        _require_no_quotation(review, reason)
    outcome, ground = ("hide", ground) if hide else ("keep", "")
    _store_decision(
        review, on_appeal=False, by=by, office=office, outcome=outcome, ground=ground, reason=reason, now=now
    )
    audit_trail.apply_transition(review, MACHINE, "hide" if hide else "keep", by=by, at=now, ground=ground)
    notifications.notify(
        review_queries.reporters(review.id), notifications.HID if hide else notifications.KEPT, review, now
    )
    if hide:
        review.office = office
        review.due_at = due_after(now, cycle_queries.ruleset_of(review.place_id).appeal_days)
        db.session.flush()
        _mask_post(review, now)
        notifications.to_author(review, now)
        log_entries.hidden(review, ground, reason, office, now)
        if not was_suspended:
            signed_copies.request_redaction(by, review.token, ground, now)
    elif review.state == "released":
        _show_again(by, review, now)
        notifications.notify([review.author_id], notifications.RELEASED, review, now)
        if was_suspended:
            log_entries.disclose_release(review, reason, office, now)


def _require_no_quotation(review: ModerationReview, reason: str) -> None:
    """Raise `Refused` if the public reason for hiding a post would publish its text again."""
    content = review_queries.get_contribution_text(review.kind, review.said_id)
    text = review_queries.with_earlier_texts(review, content).text
    require(not rules.quotes_post(reason, text), rules.QUOTES_POST)


def appeal(by: Actor, review: ModerationReview, text: str, now: datetime) -> None:
    """File an appeal against hiding. The author may appeal once; it goes to a later role than the one that decided."""
    permit(by, "conduct.appeal", review.place_id, review.path)
    require(by.person_id == review.author_id, rules.NOT_AUTHOR)
    require(review.state == "hidden", WRONG_STATE)
    if now >= review.due_at:
        since = review.state_since
        days = cycle_queries.ruleset_of(review.place_id).appeal_days
        outage_deadlines.require_none_owed(since, due_after(since, days), now)
    require(now < review.due_at, rules.APPEAL_OVER)
    db.session.add(ModerationAppeal(review_id=review.id, by_id=by.id, text=_validate_reason(text), at=now))
    db.session.flush()
    deciders = review_queries.load_deciders(review, now)
    audit_trail.apply_transition(review, MACHINE, "appeal", by=by, at=now)
    review.office = deciders.office(review_queries.decisions(review.id)[False].office)
    review.due_at = due_after(now, cycle_queries.ruleset_of(review.place_id).report_days)
    db.session.flush()
    notifications.to_office(review, deciders, notifications.APPEALED, now)
    notifications.notify([review.author_id], notifications.APPEAL_RECEIVED, review, now)


def decide_appeal(by: Actor, review: ModerationReview, uphold: bool, reason: str, now: datetime) -> None:
    """Restore the contribution if `uphold`, otherwise leave it hidden; notify the author and publish the outcome."""
    permit(by, "conduct.decide_appeal", review.place_id, review.path)
    require(review.state == "appealed", WRONG_STATE)
    reason = _validate_reason(reason)
    office = _require_deciding_role(by, review, now)
    if not uphold:
        _require_no_quotation(review, reason)
    _store_decision(
        review,
        on_appeal=True,
        by=by,
        office=office,
        outcome="restore" if uphold else "confirm",
        ground="",
        reason=reason,
        now=now,
    )
    audit_trail.apply_transition(review, MACHINE, "restore" if uphold else "confirm", by=by, at=now)
    if uphold:
        _show_again(by, review, now)
    notifications.notify(
        [review.author_id], notifications.RESTORED if uphold else notifications.CONFIRMED, review, now
    )
    log_entries.appeal_decided(review, uphold, reason, office, now)


def abridge(by: Actor, review: ModerationReview, passages: str, now: datetime) -> None:
    """Publish one's own oversight without these passages, one a line, and without its files."""
    permit(by, "conduct.abridge", review.place_id, review.path)
    require(may_abridge(by, review, now), rules.NOT_YOURS)
    _mask_post(review, now)
    texts = mask_queries.list_originals(review.token)
    lines = [line.strip() for line in clean_paragraphs(passages).splitlines() if line.strip()]
    require(lines, rules.NO_PASSAGE, line=1, least=DISTINCT_LENGTH)
    for number, line in enumerate(lines, 1):
        is_quoted = line in texts or (len(line) >= DISTINCT_LENGTH and any(line in text for text in texts))
        require(is_quoted, rules.NO_PASSAGE, line=number, least=DISTINCT_LENGTH)
    hiding = review_queries.decisions(review.id).get(False) or review_queries.find_interim_hiding(review.id)
    ground = (hiding or review_queries.reports(review.id)[0]).ground
    concerned_ids = review_queries.load_deciders(review, now).concerned
    audit_trail.apply_transition(review, MACHINE, "abridge", by=by, at=now)
    signed_copies.withdraw_requests(by, review.token, now)
    if hiding and hiding.by_id in concerned_ids:  # their redaction would otherwise bury the rest as well
        signed_copies.appeal_redactions(by, review.token, now, concerned_ids=concerned_ids)
    mask_actions.narrow(review.token, lines)
    notifications.notify(review_queries.reporters(review.id), notifications.HID, review, now)
    log_entries.disclose_abridgement(review, now)
    signed_copies.request_redaction(by, review.token, ground, now)


def may_abridge(by: Actor, review: ModerationReview, now: datetime) -> bool:
    """Return whether `by` wrote a post that nobody impartial is left to review."""
    return (
        by.person_id == review.author_id
        and review.state in rules.WAITING
        and rules.AUTHOR
        in (review.office, review_queries.load_deciders(review, now).resolve_role(review.office))
    )


def read_hidden(by: Actor, review: ModerationReview, reason: str, now: datetime) -> str:
    """Return a hidden post's text. Each viewing is recorded in the audit trail and the public count."""
    permit(by, "conduct.read_hidden", review.place_id, review.path)
    require(review.state in rules.MASKING, WRONG_STATE)
    reason = _validate_reason(reason)
    require(may_read(by, review, now), rules.NOT_YOURS)
    db.session.add(HiddenReading(review_id=review.id, by_id=by.id, reason=reason, at=now))
    audit_trail.write_audit_entry(by, "conduct.read_hidden", _to_subject(review), now)
    return review_queries.with_earlier_texts(
        review, review_queries.get_contribution_text(review.kind, review.said_id)
    ).text


def read_signed(by: Actor, review: ModerationReview, reason: str, now: datetime) -> bytes:
    """Return the entries that quote a hidden post as they were signed, as JSON Lines, to check their masked copies."""
    read_hidden(by, review, reason, now)
    require(review_queries.is_auditing(by, review, now), rules.NOT_YOURS)
    return b"".join(signed_parts.iter_unmasked_entries(review.token))


def close(by: Actor, review: ModerationReview, now: datetime) -> None:
    """Confirm the hiding after the appeal period, or extend it for days lost to downtime or holidays."""
    permit(by, "conduct.close", review.place_id, review.path)
    require(review.state == "hidden", WRONG_STATE)
    since = review.state_since
    until = due_after(since, cycle_queries.ruleset_of(review.place_id).appeal_days)
    if extended_until := outage_deadlines.later_appeal(since, until, now):
        review.due_at = extended_until
        audit_trail.write_audit_entry(
            by, "conduct.extend", _to_subject(review), now, until=extended_until.isoformat()
        )
        msgid = notifications.LONGER if extended_until > until else notifications.LONGER_BY_HOLIDAYS
        notifications.notify([review.author_id], msgid, review, now)
        return
    audit_trail.apply_transition(review, MACHINE, "close", by=by, at=now)


def note_overdue(by: Actor, review: ModerationReview, now: datetime) -> None:
    """Publish that a review missed its deadline and escalate it to the next role, if any; run by the scheduler."""
    permit(by, "conduct.note_overdue", review.place_id, review.path)
    require(review.state in rules.WAITING and review.due_at <= now, rules.NOT_OVERDUE)
    office = review.office
    until = review.due_at
    audit_trail.write_audit_entry(
        by, "conduct.overdue", _to_subject(review), now, office=office, until=until.isoformat()
    )
    deciders = review_queries.load_deciders(review, now)
    if _can_escalate(review, deciders):
        msgid = notifications.TO_REVIEW if review.state == "held" else notifications.OVERDUE
        _escalate_review(review, deciders, msgid, now)
        # A harmful text cannot wait for somebody's return, so the review moves on, but nobody is published as late.
        if (
            load_roster([review.path]).extend_deadline(review.path, [office], review.state_since, until, now)
            > until
        ):
            return
    log_entries.overdue(review, office, until, now)


def may_decide(by: Actor, review: ModerationReview, now: datetime) -> bool:
    """Return whether `by` holds a role that decides the review and is not recused from it."""
    return bool(_find_role(by, review, now))


def _find_role(by: Actor, review: ModerationReview, now: datetime) -> str:
    """Return the role in which `by` would decide the review, or ""."""
    if not by.holds(frozenset(rules.REVIEWERS), review.path):
        return ""
    deciders = review_queries.load_deciders(review, now)
    if by.id in deciders.apart:
        return ""
    roles = (deciders.resolve_role(review.office), *(rules.HOLD_REVIEWERS if review.state == "held" else ()))
    return next((role for role in roles if role in by.roles_in(review.path)), "")


def _require_deciding_role(by: Actor, review: ModerationReview, now: datetime) -> str:
    """Return the role in which `by` decides the review; raises `Refused` if they may not."""
    role = _find_role(by, review, now)
    require(role, rules.NOT_YOURS)
    return role


def may_read(by: Actor, review: ModerationReview, now: datetime) -> bool:
    """Return whether `by` may view the hidden text: a past or current decider, or an auditor during an audit.

    A hidden proposal still has to be screened, put to the council and approved, so every office may view it.
    So may a problem report's handler, a finding's addressees, auditors for all oversight, and the offices
    that must decide on its redaction.
    """
    decider_ids = {row.by_id for row in review_queries.decisions(review.id).values()}
    if by.id in decider_ids or (review.state in rules.WAITING and may_decide(by, review, now)):
        return True
    if review.kind == "proposal" and by.holds(frozenset(rules.CHAIN), review.path):
        return True
    may_redact = may(by, "redaction.request", review.place_id, review.path)
    if may_redact and signed_copies.is_redaction_undecided(review.token):
        return True
    if oversight := hookspecs.find_oversight(rules.PostKey(review.kind, review.said_id), now):
        return by.holds(frozenset({"auditor"}), review.path) or by.id in oversight.addressee_ids
    has_handler = hookspecs.check_post_handler.is_implemented(review.kind)
    if has_handler and hookspecs.check_post_handler(review.kind, review.said_id, by):
        return True
    return review_queries.is_auditing(by, review, now)


def _store_decision(
    review: ModerationReview,
    on_appeal: bool,
    by: Actor,
    office: str,
    outcome: str,
    ground: str,
    reason: str,
    now: datetime,
) -> None:
    db.session.add(
        ModerationDecision(
            review_id=review.id,
            on_appeal=on_appeal,
            office=office,
            by_id=by.id,
            outcome=outcome,
            ground=ground,
            reason=reason,
            at=now,
        )
    )
    db.session.flush()


def _validate_reason(text: str) -> str:
    text = clean_paragraphs(text)
    require(text, rules.NO_REASON)
    require(len(text) <= rules.LONGEST, rules.TOO_LONG, most=rules.LONGEST)
    return text


def _to_subject(review: ModerationReview) -> Subject:
    return Subject(MACHINE.kind, review.id)
