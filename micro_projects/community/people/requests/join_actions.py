"""Apply by the joining link, confirm applicants by their check numbers, and carry out what they came to do."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Collection, Mapping
from datetime import datetime

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people import queries
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.matching import fold_name
from micro_projects.community.people.models import Account, RollEntry
from micro_projects.community.people.own_records import mark_disputable
from micro_projects.community.people.requests import join_queries, join_rules, rules
from micro_projects.community.people.requests import queries as request_queries
from micro_projects.community.people.requests.join_models import JoinApplication, PendingAction
from micro_projects.community.people.requests.sender_rules import Directory
from micro_projects.community.people.sign_in import tokens
from micro_projects.community.people.sign_in.resident_actions import open_without_password
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.kernel.text import public_name
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.community.people.requests import actions as request_actions
lazy from micro_projects.community.people.roll.resident_actions import Details, add_resident
lazy from micro_projects.community.people.roll.restore_actions import restore_resident

_RECOVERED = N_(
    "您的账号已在一部手机上找回，原有的登录和密码均已失效。持该手机的人可以用您的名义投票。如非本人申请，请向居务监督委员会反映。"
)


def apply_to_join(
    by: Actor,
    place: Place,
    details: Details,
    code: str,
    now: datetime,
    *,
    recovery: bool = False,
    phone_mark: str = "",
) -> JoinApplication:
    """File an application under the tracking `code`, once. Its outcome does not depend on who is on the roll.

    `phone_mark` is the same for all applications from one browser.
    """
    permit(by, "people.ask_counter", place.id, place.path)
    typed = {"name": details.name, "household": details.household, "recovery": "yes" if recovery else ""}
    request_actions.file_request(by, place, "register", typed, now, code)
    request = require_found(request_queries.by_mac(activation_queries.mac(code)), rules.NO_REQUEST)
    application = db.session.get(JoinApplication, request.id)
    if application is None:
        application = JoinApplication(
            request=request,
            masked_name=public_name(details.name),
            phone_mac=activation_queries.mac(phone_mark) if phone_mark else None,
        )
        db.session.add(application)
        db.session.flush()
    return application


def keep_action(
    by: Actor,
    application: JoinApplication,
    intent: people_hookspecs.Intent,
    words: Mapping[str, str],
    now: datetime,
) -> None:
    """Keep a support, comment or proposal until the application is decided.

    Keep it once, until the decision, and unaudited: staff must not learn what an applicant wants.
    """
    permit(by, "people.ask_counter", 0, "")
    wrapped = require_found(application.request.wrapped, rules.DECIDED)
    kept = join_queries.list_pending_actions(application.id)
    wanted = (intent.kind, intent.subject_id, intent.version, words)
    if wanted in [(row.kind, row.subject_id, row.version, _read_words(wrapped, row)) for row in kept]:
        return
    require(len(kept) < join_rules.MOST_ACTIONS, join_rules.TOO_MANY_ACTIONS, most=join_rules.MOST_ACTIONS)
    db.session.add(
        PendingAction(
            application_id=application.id,
            kind=intent.kind,
            subject_id=intent.subject_id,
            version=intent.version,
            sealed=queries.vault().seal(wrapped, "pending", json.dumps(dict(words))),
            asked_at=now,
            due_at=intent.due_at,
        )
    )


def _read_words(wrapped: bytes, pending: PendingAction) -> dict[str, str]:
    assert pending.sealed is not None
    words: dict[str, str] = json.loads(queries.vault().open(wrapped, "pending", pending.sealed))
    return words


def withdraw_application(by: Actor, application: JoinApplication, now: datetime) -> None:
    """End an application at its applicant's wish, with everything that waits for it."""
    permit(by, "people.ask_counter", 0, "")
    require(application.request.decided_at is None, rules.DECIDED)
    request_actions.record_outcome(by, application.request, "lapsed", None, now)


def enter_numbers(by: Actor, place: Place, pasted: str, now: datetime) -> None:
    """Record who was given these applicants' check numbers, so that the auditor sees who left them waiting."""
    permit(by, "people.decide_request", place.id, place.path)
    numbers = {line.number for line in join_rules.read_chat(pasted)}
    found = [
        row for row in join_queries.list_waiting(place.id) if join_queries.get_check_number(row) in numbers
    ]
    for application in found:
        application.entered_by = by.id
    request_ids = [application.id for application in found]
    audit_trail.write_audit_entry(by, "people.enter_numbers", None, now, place=place.id, requests=request_ids)


def confirm_many(
    by: Actor,
    place: Place,
    pasted: str,
    choices: Collection[str],
    now: datetime,
    directory: Directory | None = None,
) -> int:
    """Confirm the chosen applicants of a pasted chat, all or none, and return how many.

    `choices` are keys of `Match.bulk_choices`. Raises `Refused` if one is set apart or no longer matches as shown.
    """
    permit(by, "people.decide_request", place.id, place.path)
    require(choices, join_rules.NONE_CHOSEN)
    found = join_queries.match_chat(place, pasted, now, directory).found
    chosen = [
        (match, candidate, match.additions.get(choice, match.flat))
        for _line, match in found
        for choice, candidate in match.bulk_choices.items()
        if choice in choices
    ]
    application_ids = {match.application.id for match, _candidate, _home in chosen}
    require(len(application_ids) == len(chosen) == len(set(choices)), join_rules.MATCH_CHANGED)
    residents = Counter((row.person_id, row.name) for _match, row, _home in chosen if row)
    for (_person_id, name), count in residents.items():
        require(count == 1, join_rules.CHOSEN_TWICE, name=name)
    for match, candidate, home in chosen:
        _admit(by, place, match, candidate, home, now)
    return len(chosen)


def confirm_one(
    by: Actor, place: Place, token: str, number: str, person_id: int, now: datetime, *, home: str = ""
) -> None:
    """Confirm that an applicant is the candidate or removed resident `person_id`, or with 0 somebody new.

    Any account is recovered. Somebody new joins `home`, one of `Match.homes`; by default the flat as they wrote it.
    """
    permit(by, "people.decide_request", place.id, place.path)
    match = _get_match(place, token, now)
    require(number == join_queries.get_check_number(match.application), join_rules.WRONG_NUMBER)
    if former := next((row for row in match.removed if row.person_id == person_id), None):
        restore_resident(by, place, db.session.get_one(RollEntry, former.entry_id), now)
        match = _get_match(place, token, now)
    candidate = next((row for row in match.candidates + match.housemates if row.person_id == person_id), None)
    require(candidate or not person_id, join_rules.MATCH_CHANGED)
    require(candidate or match.may_be_added, join_rules.NOT_ADDED)
    require(not home or home in match.homes, join_rules.MATCH_CHANGED)
    _admit(by, place, match, candidate, home or match.flat, now)


def _get_match(place: Place, token: str, now: datetime) -> join_queries.Match:
    matches = {row.application.request.token: row for row in join_queries.match_waiting(place, now)}
    return require_found(matches.get(token), rules.DECIDED)


def _admit(
    by: Actor,
    place: Place,
    match: join_queries.Match,
    candidate: join_queries.Candidate | None,
    home: str,
    now: datetime,
) -> None:
    """Open the applicant's account for their phone, and do what they came to do."""
    application = match.application
    request = application.request
    assert request.mac is not None and request.wrapped is not None
    if candidate is None:
        person_id = add_resident(by, place, Details(match.name, household=home), now).person_id
        application.way = "added"
    else:
        person_id = candidate.person_id
        application.way = "recovered" if candidate.has_account else "listed"
    require(activation_queries.helped_by(by, place.path, [person_id], now), rules.IN_OFFICE)
    if candidate and candidate.in_office:  # a role needs a password, so their phone gets an activation code
        activation_actions.store_codes(by, place.id, {person_id: request.mac}, now)
    else:
        application.epoch = open_without_password(person_id, now).epoch
    if application.way == "recovered" and application.epoch is not None:
        message = mark_disputable(build_message(_RECOVERED, alert=True), "account", place.id, by.id)
        review_url = url_for("counter.review_own_actions")
        people_hookspecs.notify_people.emit([person_id], message, review_url, now, at_once=True)
    application.person_id = person_id
    application.entered_by = by.id
    wrapped = request.wrapped
    request_actions.record_outcome(by, request, "confirmed", None, now)
    audit_trail.write_audit_entry(
        by,
        "people.admit",
        None,
        now,
        on_behalf_of=person_id,
        place=place.id,
        request=application.id,
        way=application.way,
        other_name=candidate is not None and fold_name(candidate.name) != fold_name(match.name),
        in_office=candidate is not None and candidate.in_office,
        during_vote=any(people_hookspecs.list_frozen_roll_entries.emit(person_id)),
    )
    carry_out_pending(application, wrapped, now)


def carry_out_pending(application: JoinApplication, wrapped: bytes, now: datetime) -> None:
    """Do what a confirmed applicant came to do. `wrapped` is the key that their request had until its decision."""
    for pending in join_queries.list_pending_actions(application.id):
        resident = require_found(queries.actor(application.person_id or 0, now), rules.NO_REQUEST)
        if people_hookspecs.carry_out_intent(resident, pending, _read_words(wrapped, pending), now):
            pending.done_at = now
        pending.sealed = None


def refuse_all(by: Actor, place: Place, now: datetime) -> None:
    """Refuse every waiting application whose number nobody has entered, to clear a flooded queue.

    Those that compete with an entered one stay until that is decided, or an impostor would be left undoubted.
    """
    permit(by, "people.decide_request", place.id, place.path)
    reason = _("工作人员未收到您的核对号。请重新申请，并把核对号告知工作人员。")
    matches = join_queries.match_waiting(place, now)
    entered = [match for match in matches if match.application.entered_by is not None]
    names = {fold_name(match.name) for match in entered}
    person_ids = {row.person_id for match in entered for row in match.candidates + match.housemates}
    for match in matches:
        if fold_name(match.name) not in names and person_ids.isdisjoint(
            row.person_id for row in match.candidates
        ):
            request_actions.refuse(by, place, match.application.request, reason, now)


def claim_account(by: Actor, application: JoinApplication, token: str, now: datetime) -> Account | None:
    """Return the account that a confirmed application opens for its phone. Its one sign-in, `token`, begins at the
    first claim; a retry gets in only while that lasts.
    """
    permit(by, "people.sign_in", 0, "")
    confirmed_at = application.request.decided_at
    if application.epoch is None or confirmed_at is None or now > confirmed_at + join_rules.SIGN_IN_WITHIN:
        return None
    account = db.session.get_one(Account, application.person_id)
    if application.signed_in_at is None:
        application.signed_in_at = now
        tokens.issue_token(account.person_id, application.epoch, token=token)
    is_in_time = now <= application.signed_in_at + join_rules.SIGN_IN_RETRY
    return account if is_in_time and tokens.find_live([token]) else None


def forget_phones(person_id: int) -> None:
    db.session.execute(update(JoinApplication).filter_by(person_id=person_id).values(phone_mac=None))
