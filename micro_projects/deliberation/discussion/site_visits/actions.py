"""Commands to plan, join, leave, cancel and report site visits."""

from __future__ import annotations

import secrets
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.models import File
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.discussion import notifications, rules
from micro_projects.deliberation.discussion.contributions import (
    clean_contribution,
    get_author_id,
    get_on_behalf_of,
)
from micro_projects.deliberation.discussion.real_days import check_day
from micro_projects.deliberation.discussion.site_visits import queries
from micro_projects.deliberation.discussion.site_visits import rules as site_visit_rules
from micro_projects.deliberation.discussion.site_visits.models import (
    SiteVisit,
    VisitCancelled,
    VisitJoin,
    VisitPhoto,
    VisitPresent,
    VisitReport,
)
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel import pii
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.text import clean_line
from micro_projects.proposals.proposal import endings
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.page_queries import authors
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

REPORTED = N_("提案%(code)s《%(title)s》已经现场踏勘：%(came)d人参加，照片%(photos)d张。")
RECORDED = N_("提案%(code)s《%(title)s》已经踏勘或入户走访：%(came)d人参加，照片%(photos)d张。")


@dataclass(frozen=True, slots=True)
class Plan:
    starts_at: datetime
    meeting: str
    leader: str
    look_at: str = ""


@dataclass(frozen=True, slots=True)
class VisitFindings:
    text: str
    came: Collection[int]
    """Person ids of those who signed up and attended."""
    others: Sequence[str] = ()
    """Names of other participants."""
    photos: Sequence[tuple[StoredUpload, str]] = ()
    """Prepared photos, each with its alt text."""
    happened_on: date | None = None
    """The day of the visit, if it was not the planned one."""


def plan(by: Actor, proposal: Proposal, what: Plan, now: datetime) -> SiteVisit:
    """Announce and return a future site visit for a proposal under discussion, and notify the author."""
    permit(by, "deliberation.plan_visit", proposal.place_id, proposal.path)
    require(queries.may_plan(by, proposal), site_visit_rules.NOT_PLANNER)
    require(rules.may_speak(proposal.state), rules.NOT_DELIBERATING)
    require(now < what.starts_at, site_visit_rules.IN_THE_PAST)
    visit = _add_visit(by, proposal, what, secrets.token_urlsafe(9), now)
    recipients = authors(proposal.id) - {by.id}
    notifications.visit(
        recipients, notifications.VISIT_PLANNED, proposal, now, token=visit.token, at=visit.starts_at
    )
    return visit


def record_past_visit(
    by: Actor, proposal: Proposal, meeting: str, leader: str, findings: VisitFindings, now: datetime
) -> None:
    """Publish an unannounced visit or a door-to-door survey with its report. Only its day is known."""
    permit(by, "deliberation.report_visit", proposal.place_id, proposal.path)
    require(queries.may_record(by, proposal), site_visit_rules.NOT_PLANNER)
    starts_at = midnight(check_day(proposal, findings.happened_on, now), ZONE)
    token = f"{proposal.code}-V{queries.count_visits(proposal.id) + 1}"  # a random one would differ from the preview's
    visit = _add_visit(by, proposal, Plan(starts_at, meeting, leader), token, now)
    report(by, visit, proposal, findings, now)


def _add_visit(by: Actor, proposal: Proposal, what: Plan, token: str, now: datetime) -> SiteVisit:
    pii.require_no_personal_numbers(what.look_at)
    visit = SiteVisit(
        token=token,
        proposal_id=proposal.id,
        starts_at=what.starts_at,
        meeting=clean_contribution(what.meeting, site_visit_rules.LONGEST),
        leader=clean_contribution(what.leader, site_visit_rules.LONGEST),
        look_at=what.look_at,
        by_id=by.id,
        at=now,
        report_due_at=place_queries.due_after(what.starts_at, site_visit_rules.REPORT_DAYS),
    )
    db.session.add(visit)
    db.session.flush()
    audit_trail.write_audit_entry(by, "deliberation.plan_visit", proposal.ref, now, visit=visit.token)
    return visit


def join(
    by: Actor, visit: SiteVisit, proposal: Proposal, now: datetime, *, entry: RollEntry | None = None
) -> None:
    """Sign a resident up for an upcoming site visit. A community worker passes `entry` to act on their behalf."""
    permit(by, "deliberation.join_visit", proposal.place_id, proposal.path)
    person_id = get_author_id(by, proposal, entry)
    _require_coming(visit, now)
    require(queries.joined(visit.id, person_id) is None, site_visit_rules.IS_COMING)
    db.session.add(VisitJoin(visit_id=visit.id, person_id=person_id, at=now, left_at=None))
    db.session.flush()
    audit_trail.write_audit_entry(
        by,
        "deliberation.join_visit",
        proposal.ref,
        now,
        on_behalf_of=get_on_behalf_of(by, person_id),
        visit=visit.token,
    )


def leave(by: Actor, visit: SiteVisit, proposal: Proposal, now: datetime) -> None:
    permit(by, "deliberation.leave_visit", proposal.place_id, proposal.path)
    _require_coming(visit, now)
    row = queries.joined(visit.id, by.id)
    require(row is not None, site_visit_rules.NOT_COMING)
    assert row is not None
    row.left_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "deliberation.leave_visit", proposal.ref, now, visit=visit.token)


def cancel(by: Actor, visit: SiteVisit, proposal: Proposal, reason: str, now: datetime) -> None:
    """Cancel an unreported site visit, before or after its date, and notify the author and those signed up."""
    permit(by, "deliberation.cancel_visit", proposal.place_id, proposal.path)
    require(queries.may_plan(by, proposal), site_visit_rules.NOT_PLANNER)
    _require_open(visit)
    _cancel_visit(by, visit, proposal, clean_contribution(reason, site_visit_rules.LONGEST), now)


def cancel_visits_of_ended(proposals: Sequence[Proposal], act: str, by: Actor, now: datetime) -> None:
    """Cancel the coming visits of proposals that have ended. One that took place is still to be reported."""
    reasons = endings.find_ending_reasons(proposals)
    for visit, proposal in queries.list_coming_visits(list(reasons), now) if reasons else ():
        _cancel_visit(by, visit, proposal, reasons[proposal.id], now)


def _cancel_visit(by: Actor, visit: SiteVisit, proposal: Proposal, reason: str, now: datetime) -> None:
    # The row needs a person. When the scheduler ends a proposal, only the audit entry shows that.
    db.session.add(
        VisitCancelled(visit_id=visit.id, by_id=by.person_id or visit.by_id, at=now, reason=reason)
    )
    db.session.flush()
    audit_trail.write_audit_entry(by, "deliberation.cancel_visit", proposal.ref, now, visit=visit.token)
    recipients = {*queries.coming(visit.id), *authors(proposal.id), visit.by_id} - {by.person_id}
    notifications.visit(
        recipients,
        notifications.VISIT_CANCELLED,
        proposal,
        now,
        at_once=now < visit.starts_at,
        token=visit.token,
        reason=endings.quote_reason(reason),
    )


def report(by: Actor, visit: SiteVisit, proposal: Proposal, what: VisitFindings, now: datetime) -> None:
    """Record and publish a site visit's participants, findings and photos. Allowed once, after its start time."""
    permit(by, "deliberation.report_visit", proposal.place_id, proposal.path)
    require(queries.may_plan(by, proposal), site_visit_rules.NOT_PLANNER)
    _require_open(visit)
    require(visit.starts_at <= now, site_visit_rules.NOT_YET)
    text = clean_contribution(what.text, site_visit_rules.LONGEST)
    happened_on = check_day(proposal, what.happened_on or visit.planned_on, now)
    signed_up = queries.coming(visit.id)
    others = [name for name in map(clean_line, what.others) if name]
    require(
        len(others) <= site_visit_rules.MOST_NAMED,
        site_visit_rules.TOO_MANY_NAMED,
        most=site_visit_rules.MOST_NAMED,
    )
    for name in others:
        pii.require_no_personal_numbers(name)
    attended = [(person_id, signed_up[person_id]) for person_id in signed_up if person_id in what.came]
    require(attended or others or not visit.was_announced, site_visit_rules.NOBODY_CAME)
    present = [VisitPresent(visit_id=visit.id, person_id=person_id, name="") for person_id, _ in attended]
    present += [VisitPresent(visit_id=visit.id, person_id=None, name=name) for name in others]
    for number, row in enumerate(present, 1):
        row.number = number
    names = [*(name for _, name in attended), *others] or [visit.leader]  # who may have gone alone
    db.session.add(
        VisitReport(
            visit_id=visit.id, by_id=by.id, at=now, happened_on=happened_on, found=text, count=len(names)
        )
    )
    db.session.flush()
    files = [
        attach_file(by, upload, proposal.ref, proposal.place_id, proposal.path, alt, now)
        for upload, alt in what.photos
    ]
    db.session.add_all([*present, *(VisitPhoto(visit_id=visit.id, file_id=file.id) for file in files)])
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "deliberation.report_visit", proposal.ref, now, visit=visit.token, came=len(names)
    )
    recipients = set(signed_up) | authors(proposal.id)
    notifications.visit(
        recipients - {by.person_id}, notifications.VISIT_REPORTED, proposal, now, token=visit.token
    )
    _disclose_report(visit, proposal, happened_on, text, names, files, now)


def _disclose_report(
    visit: SiteVisit,
    proposal: Proposal,
    happened_on: date,
    text: str,
    names: Sequence[str],
    photos: Sequence[File],
    now: datetime,
) -> None:
    is_hour_known = visit.was_announced and happened_on == visit.planned_on
    disclose_about(
        proposal,
        "visit.reported",
        build_message(
            REPORTED if visit.was_announced else RECORDED,
            code=proposal.code,
            title=proposal.title,
            came=len(names),
            photos=len(photos),
        ),
        at=now,
        facts={
            "proposal": proposal.code,
            "version": proposal.version,
            "site_visit": visit.token,
            "happened_on": happened_on.isoformat(),
            **({"visited_at": visit.starts_at.isoformat()} if is_hour_known else {}),
            "led_by": mark_person_name(visit.leader),
            "took_part": [mark_person_name(name) for name in names],
            "seen_there": mark_user_text(text),
            "photos": [photo.sha256.hex() for photo in photos],
        },
    )


def _require_open(visit: SiteVisit) -> None:
    reported, cancelled = queries.outcome(visit.id)
    require(not cancelled, site_visit_rules.IS_CANCELLED)
    require(not reported, site_visit_rules.IS_REPORTED)


def _require_coming(visit: SiteVisit, now: datetime) -> None:
    _require_open(visit)
    require(now < visit.starts_at, site_visit_rules.STARTED)
