"""Vouch for, or reject, a request for an administrator's account."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.recovery import queries, rules
from micro_projects.community.people.requests import actions as request_actions
from micro_projects.community.people.requests.join_actions import carry_out_pending
from micro_projects.community.people.requests.join_models import JoinApplication
from micro_projects.community.people.requests.rules import DECIDED
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

VOUCHED = N_("%(name)s已核实您的管理员密码重设申请。如非您本人申请，请立即驳回并更改密码。")
NOT_THE_OWNER = N_("未能核实是本人申请。")
"""The applicant reads it, so it does not say whose account they named."""


def vouch_for_request(by: Actor, token: str, check_number: str, now: datetime) -> bool:
    """Vouch for a request.

    Return whether this second voucher made the tracking code (unseen by both) an activation code.
    """
    recovery = _get_recovery(by, token, now)
    request = recovery.request
    assert request.mac is not None and request.administrator_id is not None
    require(by.id in recovery.vouchers, rules.NOT_VOUCHER)
    require(check_number == rules.derive_check_number(request.mac), rules.WRONG_NUMBER)
    audit_trail.write_audit_entry(
        by, "people.vouch", None, now, person=request.administrator_id, place=request.place_id
    )
    message = build_message(VOUCHED, name=by.name, alert=True)
    people_hookspecs.notify_people.emit([request.administrator_id], message, "/recoveries", now, at_once=True)
    if not recovery.has_first_voucher:
        request.vouched_by = by.id
        return False
    activation_actions.store_codes(
        by, request.place_id, {request.administrator_id: request.mac}, now, life=rules.CODE_LIFE
    )
    wrapped = require_found(request.wrapped, DECIDED)
    request_actions.record_outcome(by, request, "confirmed", None, now)
    if application := db.session.get(JoinApplication, request.id):
        application.person_id = request.administrator_id
        application.entered_by = by.id
        application.way = "recovered"
        carry_out_pending(application, wrapped, now)
    return True


def reject_request(by: Actor, token: str, now: datetime) -> None:
    recovery = _get_recovery(by, token, now)
    request = recovery.request
    require(by.id in {*recovery.vouchers, request.vouched_by, request.administrator_id}, rules.NOT_VOUCHER)
    request_actions.record_outcome(by, request, "refused", NOT_THE_OWNER, now)


def _get_recovery(by: Actor, token: str, now: datetime) -> queries.Recovery:
    found = (recovery for recovery in queries.list_recoveries(now) if recovery.request.token == token)
    recovery = require_found(next(found, None), DECIDED)
    place = db.session.get_one(Place, recovery.request.place_id)
    permit(by, "people.vouch", place.id, place.path)
    return recovery
