"""Confirm, decline or reverse a death, with all that depends on it."""

from __future__ import annotations

from datetime import date, datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation import revocation
from micro_projects.community.people.appointments.rules import holds_office_near
from micro_projects.community.people.deaths import queries, rules
from micro_projects.community.people.deaths.models import DeathReport, EndedTerm
from micro_projects.community.people.deaths.queries import NamedReport
from micro_projects.community.people.models import Account, PersonKey, RoleHolding, RollEntry
from micro_projects.community.people.roll import blind_index, pending_removals
from micro_projects.community.people.roll.resident_rules import REASONS
from micro_projects.community.people.rules import ROLES, UNNAMED
from micro_projects.community.people.sign_in.resident_actions import end_sign_ins
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.seats import member_actions, renewal_actions
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.disclosure.log.writer import disclose, has_log
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.onboarding.deaths.conditions import find_obstacle, may_decline
from micro_projects.web import slips
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

_CONFIRMED = N_("%(place)s任职人员%(name)s去世，已经两位任职人员核实，其席位和职务随之终止。")
_REVERSED = N_("%(place)s任职人员%(name)s的去世登记有误，经两位任职人员核实，现予撤销。")
_DECLINED = N_("%(name)s的去世登记已被退回，其席位、职务和账号不变。")
_DENIED = N_("%(name)s的去世登记已由其本人账号退回。如确已去世，请另一位同事重新登记。")
_REVERSAL_DECLINED = N_("撤销%(name)s去世登记的申请已被退回，去世登记仍然有效。")
_RESTORED = N_("%(name)s的去世登记有误，已予撤销，其账号已恢复。")
_EXTRA_HOLDER = N_("%(name)s已恢复%(role)s任职，接任人也仍在任。请管理员核对是否需要结束一方的任期。")
_SEAT_GONE = N_("%(name)s的原席位已有人接任或已撤销，不予恢复。")


def confirm_report(by: Actor, place: Place, report_id: int, now: datetime) -> None:
    """Confirm a death or its reversal as the second person, publish it and carry it out."""
    permit(by, "people.confirm_death", place.id, place.path)
    report = _get_report(by, report_id, confirmed=False)
    if obstacle := find_obstacle(by, report, now):
        raise obstacle
    row = report.row
    row.decided_by = by.id
    row.decided_at = now
    row.confirmed = True
    act = "people.reverse_death" if row.reverses_id else "people.confirm_death"
    audit_trail.write_audit_entry(by, act, None, now, person=row.person_id, place=row.place_id)
    if row.reverses_id:
        _reverse_death(by, report, now)
    else:
        _end_offices(by, report, now)
        _close_access(by, row, now)


def decline_report(by: Actor, place: Place, report_id: int, now: datetime) -> None:
    """Withdraw or send back a report, and put its subject back on the roll if it removed them."""
    permit(by, "people.confirm_death", place.id, place.path)
    report = _get_report(by, report_id, confirmed=False)
    require(may_decline(by, report), NOT_ALLOWED)
    row = report.row
    row.decided_by = by.id
    row.decided_at = now
    row.closed_at = now
    audit_trail.write_audit_entry(
        by, "people.decline_death", None, now, person=row.person_id, place=row.place_id
    )
    _restore_roll_entry(by, row, now)
    msgid = _REVERSAL_DECLINED if row.reverses_id else _DENIED if by.id == row.person_id else _DECLINED
    message = build_message(msgid, name=report.name)
    people_hookspecs.notify_people.emit({row.reported_by, row.person_id} - {by.id}, message, "/account", now)


def request_reversal(by: Actor, place: Place, report_id: int, now: datetime) -> None:
    """Put it to a second person that a confirmed death is untrue. One person alone could revive an account."""
    permit(by, "people.report_death", place.id, place.path)
    death = _get_report(by, report_id, confirmed=True).row
    require(queries.find_undecided(death.person_id) is None, rules.DECIDED)
    require(db.session.get_one(PersonKey, death.person_id).destroyed_at is None, rules.ERASED)
    db.session.add(
        DeathReport(
            person_id=death.person_id,
            place_id=death.place_id,
            reverses_id=death.id,
            reported_by=by.id,
            reported_at=now,
        )
    )
    audit_trail.write_audit_entry(
        by, "people.dispute_death", None, now, person=death.person_id, place=death.place_id
    )


def _get_report(by: Actor, report_id: int, *, confirmed: bool) -> NamedReport:
    found = (one for one in queries.list_open() if (one.row.id, one.row.confirmed) == (report_id, confirmed))
    report = require_found(next(found, None), rules.DECIDED)
    require(holds_office_near(by, report.place.path), NOT_ALLOWED)
    return report


def _end_offices(by: Actor, report: NamedReport, now: datetime) -> None:
    """End every term today. Going back to the day of the death would change the quorum of meetings since."""
    today = now.astimezone(ZONE).date()
    terms = queries.list_remaining_terms(report.row.person_id, now)
    db.session.add_all(
        EndedTerm(report_id=report.row.id, holding_id=term.id, until_on=term.until_on) for term in terms
    )
    if any(term.role not in UNNAMED for term in terms):
        _disclose("people.death_confirmed", _CONFIRMED, by, report, now)
    for term in terms:
        if term.role != "council_member":
            people_actions.end_role_holding(by, term, max(today, term.from_on), now)
        elif term.until_on != term.from_on:  # a renewal ends with the term before it
            member_actions.vacate_for_death(by, term, now)


def _close_access(by: Actor, death: DeathReport, now: datetime) -> None:
    """Close the account and the roll entry. The password stays, so that a reversal needs nobody's slip."""
    revocation.end_codes([death.person_id], now)
    pending_removals.release(death.person_id)
    if account := db.session.get(Account, death.person_id):
        account.closed_at = now
        end_sign_ins(account)
    if entry := people_queries.entry_of(death.person_id):
        death.entry_id = entry.id
        entry.removed_at = now
        entry.removed_reason = REASONS[1]
        blind_index.forget([entry.id])
        audit_trail.write_audit_entry(
            by, "people.remove_from_roll", None, now, entry=entry.id, place=entry.place_id
        )


def _reverse_death(by: Actor, report: NamedReport, now: datetime) -> None:
    """Reopen the account, and resume the terms from today. A successor keeps their seat or role."""
    death = db.session.get_one(DeathReport, report.row.reverses_id)
    death.closed_at = now
    report.row.closed_at = now
    if account := db.session.get(Account, death.person_id):
        account.closed_at = None
    _restore_roll_entry(by, death, now)
    terms = queries.list_ended_terms([death.id])
    if any(holding.role not in UNNAMED for _ended, holding in terms):
        _disclose("people.death_reversed", _REVERSED, by, report, now)
    concerned = {death.person_id, death.reported_by, report.row.reported_by}
    for ended, holding in terms:
        successors = _find_successors(holding, now)
        concerned |= successors
        since = max(now.astimezone(ZONE).date(), holding.until_on or date.min)
        # A substitute is named again if needed, and a project's supervisor was replaced by a reserve.
        if holding.acting or holding.role == "supervisor" or (ended.until_on or date.max) <= since:
            continue
        if holding.role != "council_member":
            people_actions.add_role_holding(
                by,
                holding.place_id,
                holding.person_id,
                holding.role,
                from_on=since,
                until_on=ended.until_on,
                now=now,
                confirmed_by=by.id,
            )
            if successors:
                _tell_of_extra_holder(report, holding, successors, now)
        elif not renewal_actions.reinstate_member(by, holding, since, ended.until_on, now):
            slips.warn(build_message(_SEAT_GONE, name=report.name))
    message = build_message(_RESTORED, name=report.name)
    people_hookspecs.notify_people.emit(concerned - {by.id}, message, "/account", now)


def _find_successors(holding: RoleHolding, now: datetime) -> set[int]:
    """Return who has been given the same role since a death ended this term, and still has it."""
    query = select(RoleHolding.person_id).where(
        RoleHolding.role == holding.role,
        RoleHolding.place_id == holding.place_id,
        RoleHolding.person_id != holding.person_id,
        RoleHolding.id > holding.id,
        RoleHolding.from_on >= holding.until_on,
        RoleHolding.until_on.is_(None) | (RoleHolding.until_on > now.astimezone(ZONE).date()),
    )
    return set(db.session.scalars(query))


def _tell_of_extra_holder(
    report: NamedReport, holding: RoleHolding, successors: set[int], now: datetime
) -> None:
    place = db.session.get_one(Place, holding.place_id)
    admins = {holder.person_id for holder in people_queries.holders(place.path, now, ["admin"])}
    message = build_message(_EXTRA_HOLDER, name=report.name, role=build_message(ROLES[holding.role]))
    people_hookspecs.notify_people.emit(admins, message, f"/people/{place.code}", now)
    people_hookspecs.notify_people.emit(successors - admins, message, "/account", now)


def _restore_roll_entry(by: Actor, report: DeathReport, now: datetime) -> None:
    """Restore the same entry, so that an open vote still knows whether it has voted."""
    if report.entry_id is None or people_queries.entry_of(report.person_id):
        return
    entry = db.session.get_one(RollEntry, report.entry_id)
    entry.removed_at = None
    entry.removed_reason = None
    blind_index.put(blind_index.prepare([entry]))
    audit_trail.write_audit_entry(by, "people.restore_entry", None, now, entry=entry.id, place=entry.place_id)


def _disclose(kind: str, msgid: str, by: Actor, report: NamedReport, now: datetime) -> None:
    if not has_log():
        return
    place = report.place
    reporter = people_queries.names([report.row.reported_by])[report.row.reported_by]
    facts = {
        "added_by": mark_person_name(reporter),
        "confirmed_by": mark_person_name(by.name),
        "person": mark_person_name(report.name),
        "place": place.code,
    }
    message = build_message(msgid, place=place.name, name=report.name)
    disclose(kind, message, place_id=place.id, path=place.path, at=now, facts=facts)
