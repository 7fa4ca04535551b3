"""Actions by which a reporter confirms or denies a solution. A request can be reopened twice."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.deliberation.moderation import actions as moderation_actions
from micro_projects.deliberation.moderation import holding
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.mentions import names_person
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.neighbourhood.service_requests import log_entries, notifications, queries, rules
from micro_projects.neighbourhood.service_requests.actions import clean_public_text
from micro_projects.neighbourhood.service_requests.dispatching import add_history_entry, assign
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.rules import MACHINE
from micro_projects.web.access import permit


def record_reply(
    by: Actor, matter: ServiceRequest, solved: bool, text: str, now: datetime, *, helper: Actor | None = None
) -> None:
    """Confirm or deny a solution, replacing a reply that staff entered for the reporter."""
    is_follow_up = matter.state == "solved" and matter.asked > 1
    if not (helper or is_follow_up) and queries.find_replaceable_reply(
        by, matter, queries.load_history(matter)
    ):
        replace_reply(by, matter, solved, text, now)
    elif solved:
        confirm(by, matter, now, helper=helper)
    else:
        deny(by, matter, text, now, helper=helper)


def replace_reply(by: Actor, matter: ServiceRequest, solved: bool, text: str, now: datetime) -> None:
    """Put the reporter's own reply in place of the one that staff entered for them."""
    _require_reporter(by, matter, None)
    earlier = require_found(
        queries.find_replaceable_reply(by, matter, queries.list_history_entries(matter.id)), WRONG_STATE
    )
    if solved == (earlier.act == "confirm"):
        add_history_entry(matter, earlier.act, by, now)
        audit_trail.write_audit_entry(by, "matter.repeat_reply", matter.ref, now)
        return
    if solved:
        add_history_entry(matter, "confirm", by, now)
    if matter.state != "solved":
        matter.asked = 1
        matter.due_at = now + rules.ASK_AGAIN
        apply_transition(matter, MACHINE, "replace_reply", by=by, at=now)
    if not solved:
        deny(by, matter, text, now)


def confirm(by: Actor, matter: ServiceRequest, now: datetime, *, helper: Actor | None = None) -> None:
    """Record that the reporter considers the problem solved. Confirming the follow-up question closes the request."""
    _require_reporter(by, matter, helper)
    require(matter.state == "answered" or (matter.state == "solved" and matter.asked > 1), WRONG_STATE)
    add_history_entry(matter, "confirm", by, now, helper=helper)
    _notify_if_assisted(by, matter, helper, now)
    if matter.state == "answered":
        _transition_request(by, helper, matter, "confirm", now)
    if matter.asked > 1:
        _close_request(by, helper, matter, "close", now)


def deny(by: Actor, matter: ServiceRequest, text: str, now: datetime, *, helper: Actor | None = None) -> None:
    """Reopen the request as unsolved. The second denial escalates it; the third ends it as failed."""
    _require_reporter(by, matter, helper)
    require(MACHINE.can(matter.state, "reopen"), WRONG_STATE)
    text = clean_public_text(text)
    is_held = holding.covers_text(text, matter.place_id)
    is_public = is_held or helper is not None or queries.has_account(by.id)
    entry = add_history_entry(matter, "deny", by, now, text, helper=helper, shown=is_public)
    _notify_if_assisted(by, matter, helper, now)
    moderation_actions.register_contribution(
        "matter", entry.id, by.id, matter.place_id, now, may_hold=is_held
    )
    if matter.reopened == rules.MOST_REOPENED:
        _close_request(by, helper, matter, "fail", now)
        return
    _transition_request(by, helper, matter, "reopen", now)
    matter.reopened = matter.reopened + 1
    matter.asked = 0
    assign(matter, rules.get_office_after_reopening(matter.office, matter.reopened), now)
    log_entries.reopened(matter, now)


def _notify_if_assisted(by: Actor, matter: ServiceRequest, helper: Actor | None, now: datetime) -> None:
    """Tell a reporter that staff replied in their name."""
    if helper is not None:
        notifications.notify_about_request([by.id], notifications.REPLIED_FOR_YOU, matter, now)


def _require_reporter(by: Actor, service_request: ServiceRequest, helper: Actor | None) -> None:
    permit(by, "matter.reply", service_request.place_id, service_request.path)
    require(by.person_id in queries.reporters(service_request), rules.NOT_REPORTER)
    answered = queries.answerers(queries.list_history_entries(service_request.id))
    require(by.id not in answered and (helper is None or helper.id not in answered), rules.OWN_ANSWER)
    if helper is not None:
        require(not names_person(queries.get_complaint_text(service_request), helper.name), rules.NOT_YOURS)


def _transition_request(
    by: Actor, helper: Actor | None, service_request: ServiceRequest, act: str, now: datetime
) -> None:
    """Apply the transition `act` to a request.

    If there is a `helper`, the transition is attributed to them on the reporter's behalf.
    """
    apply_transition(
        service_request, MACHINE, act, by=helper or by, at=now, on_behalf_of=by.id if helper else None
    )


def _close_request(
    by: Actor, helper: Actor | None, service_request: ServiceRequest, act: str, now: datetime
) -> None:
    _transition_request(by, helper, service_request, act, now)
    service_request.due_at = None
    db.session.flush()
    log_entries.closed(service_request, now)
