"""Commands for an audit's lifecycle: open, extend, hear, report or end. Other audit work is in ``*_actions.py``."""

from __future__ import annotations

from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people.independence import NOT_INDEPENDENT
from micro_projects.community.people.queries import vault
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.disclosure.extensions import outage_deadlines
from micro_projects.disclosure.extensions.rules import DAYS_OWED
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import Refusal, require, require_found
from micro_projects.supervision.audits import log_entries, notifications, queries, rules
from micro_projects.supervision.audits.machine import AUDIT
from micro_projects.supervision.audits.models import Audit, AuditResponse
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.formatting import ZONE


def open_audit(
    by: Actor, place: Place, title: str, questions: str, since: date, until: date, ends: date, now: datetime
) -> Audit:
    """Open an audit of the days `since` to `until`, running until `ends`, and publish its scope."""
    permit(by, "audit.open", place.id, place.path)
    require_independent(by, place.path)
    today = now.astimezone(ZONE).date()
    require(questions.strip(), rules.SAYS_NOTHING)
    require(rules.scope_ok(since, until, today), rules.BACKWARDS)
    require(rules.term_ok(ends, today), rules.TERM_WRONG)
    code = f"{place.code}-A{today.year}-{queries.next_number(place.id, today.year)}"
    subject = audit_trail.new_subject("audit", code, place.id, place.path, None)
    audit = Audit(
        id=subject.id,
        subject=subject,
        title=title,
        questions=questions,
        since_on=since,
        until_on=until,
        ends_at=midnight(ends, ZONE, 1),
        opened_by=by.id,
        opened_at=now,
        secret=secret_of(code),
        draft=None,
        hear_until=None,
        reminded_at=None,
        report=None,
        reported_at=None,
        state=AUDIT.start,
        state_since=now,
    )
    db.session.add(audit)
    db.session.flush()
    audit_trail.write_audit_entry(by, "audit.open", audit.ref, now)
    log_entries.opened(audit, place, now)
    notifications.to_audited(audit, notifications.OPENED, now, by=by, ends=audit.ends_at)
    return audit


def secret_of(code: str) -> bytes:
    """Return the audit's sampling secret.

    The sampling secret derives from the code, so that the preview and the real transaction agree.
    """
    return vault().index("audit", code)


def extend(by: Actor, audit: Audit, ends: date, now: datetime) -> None:
    permit(by, "audit.extend", audit.place_id, audit.path)
    require_independent(by, audit.path)
    require(audit.state in queries.RUNNING, rules.NOT_RUNNING)
    require(rules.term_ok(ends, now.astimezone(ZONE).date()), rules.TERM_WRONG)
    new_end = midnight(ends, ZONE, 1)
    require(new_end > audit.ends_at, rules.ONLY_LONGER)
    audit.ends_at = new_end
    audit_trail.write_audit_entry(by, "audit.extend", audit.ref, now, ends=new_end.isoformat())
    log_entries.extended(audit, now)


def send_draft_for_comment(by: Actor, audit: Audit, draft: str, now: datetime) -> None:
    """Every sampled item needs a working paper before the audited staff get the draft."""
    permit(by, "audit.hear", audit.place_id, audit.path)
    require_independent(by, audit.path)
    require(draft.strip(), rules.SAYS_NOTHING)
    unchecked = len(queries.items(audit.id)) - len(queries.outcomes(queries.papers(audit.id)))
    require(unchecked == 0, rules.NEEDS_PAPER, left=unchecked)
    audit.draft = draft
    audit.hear_until = place_queries.due_after(now, rules.HEARING_DAYS)
    audit.reminded_at = None
    audit_trail.apply_transition(audit, AUDIT, "hear", by=by, at=now)
    notifications.to_audited(audit, notifications.HEAR, now, by=by, until=audit.hear_until)


def resume(by: Actor, audit: Audit, now: datetime) -> None:
    permit(by, "audit.resume", audit.place_id, audit.path)
    require_independent(by, audit.path)
    audit_trail.apply_transition(audit, AUDIT, "resume", by=by, at=now)
    notifications.to_audited(audit, notifications.RESUMED, now, by=by)


def respond(by: Actor, audit: Audit, text: str, now: datetime) -> None:
    """Record an audited staff member's response to the draft, within the hearing period."""
    office = require_found(queries.find_auditee_role(by, audit), NOT_ALLOWED)
    permit(by, "audit.respond", office.place_id, office.path)
    require(audit.state == "hearing", rules.NO_DRAFT)
    has_ended = rules.is_hearing_complete(0, audit.hear_until, now)
    require(not (has_ended and _find_extended_deadline(audit, now)), DAYS_OWED)
    require(not has_ended, rules.HEARING_OVER)
    require(text.strip(), rules.SAYS_NOTHING)
    db.session.add(AuditResponse(audit_id=audit.id, by_id=by.id, at=now, text=text))
    db.session.flush()
    audit_trail.write_audit_entry(by, "audit.respond", audit.ref, now)
    notifications.to_auditors(audit, notifications.RESPONDED, now)


def report(by: Actor, audit: Audit, text: str, now: datetime) -> None:
    """Publish the report after the hearing period, or earlier once a sole community has responded."""
    permit(by, "audit.report", audit.place_id, audit.path)
    require_independent(by, audit.path)
    require(text.strip(), rules.SAYS_NOTHING)
    responses = queries.responses(audit.id)
    AUDIT.target(audit.state, "report")
    if rules.covers_several_communities(audit.path):
        _require_hearing_over(audit, rules.HEARING_ALL, now)
    elif not responses:
        _require_hearing_over(audit, rules.STILL_HEARING, now)
    audit.report = text
    audit.reported_at = now
    audit_trail.apply_transition(audit, AUDIT, "report", by=by, at=now)
    log_entries.reported(audit, responses, now)
    notifications.to_audited(audit, notifications.REPORTED, now, by=by)


def _require_hearing_over(audit: Audit, refusal: Refusal, now: datetime) -> None:
    """Raise `refusal` while the draft report is open for comment.

    The comment period includes outage days that the scheduler has yet to add.
    """
    require(rules.is_hearing_complete(0, audit.hear_until, now), refusal, until=audit.hear_until)
    new_end = _find_extended_deadline(audit, now)
    require(new_end is None, refusal, until=new_end)


def _find_extended_deadline(audit: Audit, now: datetime) -> datetime | None:
    """Return the comment deadline extended for outages, or None if no extension is owed."""
    since = audit.state_since
    return outage_deadlines.later_end(since, place_queries.due_after(since, rules.HEARING_DAYS), now)


def end(by: Actor, audit: Audit, reason: str, now: datetime) -> None:
    """End an audit without a report, publishing the reason and the unmasking count."""
    permit(by, "audit.end", audit.place_id, audit.path)
    require_independent(by, audit.path)
    require(reason.strip(), rules.SAYS_NOTHING)
    audit_trail.apply_transition(audit, AUDIT, "end", by=by, at=now)
    log_entries.ended(audit, reason, now)
    notifications.to_audited(audit, notifications.ENDED, now, by=by)


def remind_heard(by: Actor, audit: Audit, now: datetime) -> None:
    """Notify the auditors that the hearing period is over, or extend it first if an outage took days from it."""
    permit(by, "audit.remind", audit.place_id, audit.path)
    if new_end := _find_extended_deadline(audit, now):
        audit.hear_until = new_end
        audit_trail.write_audit_entry(by, "audit.extend_hearing", audit.ref, now, until=new_end.isoformat())
        notifications.to_audited(audit, notifications.LONGER, now, by=by, until=new_end)
        return
    audit.reminded_at = now
    notifications.to_auditors(audit, notifications.HEARD, now)


def period(audit: Audit) -> tuple[datetime, datetime]:
    """Return the audited period as a half-open range of datetimes."""
    return midnight(audit.since_on, ZONE), midnight(audit.until_on, ZONE, 1)


def require_independent(by: Actor, path: str) -> None:
    """Raise `Refused` if the actor also holds an operational role in the audited area."""
    require(
        rules.independent(path, [(holding.role, holding.path) for holding in by.bound_by]),
        NOT_INDEPENDENT,
    )
