"""Commands for the standing committee: draft it, establish it by motion, and report its decisions to the council."""

from __future__ import annotations

import json
from collections.abc import Iterable
from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.committee import queries as committee_queries
from micro_projects.deliberation.council.committee import rules as committee_rules
from micro_projects.deliberation.council.committee.models import (
    CommitteeMember,
    CommitteePurpose,
    CommitteeReport,
    StandingCommittee,
)
from micro_projects.deliberation.council.committee.queries import Committee
from micro_projects.deliberation.council.committee.rules import COMMITTEE, MAY
from micro_projects.deliberation.council.convening import actions as convening_actions
from micro_projects.deliberation.council.sessions import queries, rules
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.sessions.state import typed_text
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import AgendaDue, build_message, format_message

SET_TITLE = N_("设立常务委员会（%(code)s）")
SET_TEXT = N_(
    "设立常务委员会，成员%(n)d人：%(names)s。在%(until)s以前，可以决定：%(may)s；涉及金额的，每项不超过%(limit)s。"
    "每次会议的结果都向议事会报告；议事会可以随时改变或者撤销。"
)
REPORT_TITLE = N_("常务委员会会议%(code)s的报告")
REPORT_TEXT = N_("听取常务委员会会议%(code)s的报告：%(results)s。")
DISCLOSED = N_("居民议事会设立常务委员会，成员%(n)d人，期限到%(until)s以前；每项决定都向议事会报告。")
REPLACED = "这一届常务委员会已由新一届取代"  # zh only


def draft(
    by: Actor,
    place: Place,
    members: Iterable[int],
    purposes: Iterable[str],
    limit: Money,
    until_on: date,
    now: datetime,
) -> StandingCommittee:
    """Create and return a draft standing committee for the council to vote on.

    `members` are person ids, `purposes` the kinds of motion it may decide, and `limit` the maximum amount per
    decision. Raises `Refused` if another draft is pending or the members, purposes or end date are invalid.
    """
    permit(by, "committee.draft", place.id, place.path)
    today = now.astimezone(ZONE).date()
    member_ids = sorted(set(members))
    allowed = sorted(set(purposes))
    require(committee_queries.drafted(place.id) is None, committee_rules.DRAFT_WAITS)
    in_office = {member.person_id for member in queries.members(place.id, today)}
    is_valid_size = (
        committee_rules.FEWEST <= len(member_ids) <= committee_rules.MOST and set(member_ids) <= in_office
    )
    size = {"fewest": committee_rules.FEWEST, "most": committee_rules.MOST}
    require(is_valid_size, committee_rules.WRONG_SIZE, **size)
    require(allowed and set(allowed) <= MAY.keys(), committee_rules.NO_PURPOSE)
    require(until_on > today, committee_rules.WRONG_UNTIL)
    number = committee_queries.next_number(place.code, today.year)
    subject = audit_trail.new_subject(
        StandingCommittee.KIND, f"{place.code}-{today.year}-CC{number:02d}", place.id, place.path
    )
    row = StandingCommittee(
        id=subject.id,
        subject=subject,
        until_on=until_on,
        amount_limit=limit,
        drafted_by=by.id,
        state=COMMITTEE.start,
        state_since=now,
    )
    db.session.add(row)
    db.session.flush()
    db.session.add_all(CommitteeMember(committee_id=row.id, person_id=person_id) for person_id in member_ids)
    db.session.add_all(CommitteePurpose(committee_id=row.id, purpose=purpose) for purpose in allowed)
    db.session.flush()
    audit_trail.write_audit_entry(by, "committee.draft", row.ref, now, members=len(member_ids))
    return row


def withdraw(by: Actor, place: Place, now: datetime) -> None:
    permit(by, "committee.draft", place.id, place.path)
    drafted = require_found(committee_queries.drafted(place.id), committee_rules.NO_DRAFT)
    audit_trail.apply_transition(drafted.row, COMMITTEE, "drop", by=by, at=now)


def list_due_establishment(place_id: int, now: datetime) -> list[AgendaDue]:
    drafted = committee_queries.drafted(place_id)
    if drafted is None:
        return []
    row = drafted.row
    text = build_message(
        SET_TEXT,
        n=len(drafted.members),
        names="、".join(_list_member_names(drafted, now)),
        until={"day": row.until_on.isoformat()},
        may="、".join(MAY[purpose] for purpose in drafted.purposes),
        limit=row.amount_limit,
    )
    return [AgendaDue(Subject(row.KIND, row.id), row.code, build_message(SET_TITLE, code=row.code), text)]


def _list_member_names(committee: Committee, now: datetime) -> list[str]:
    members = queries.members(committee.row.place_id, now.astimezone(ZONE).date())
    return list(committee_queries.as_named(committee, members).members.values())


def apply_establishment_vote(subject_id: int, choice: str, by: Actor, now: datetime) -> None:
    """If the vote carried, the draft replaces the current committee; otherwise it is dropped."""
    drafted = committee_queries.get_committee(subject_id)
    row = drafted.row
    if choice != "carry":
        audit_trail.apply_transition(row, COMMITTEE, "drop", by=by, at=now)
        return
    dissolve_committee(by, row.place_id, REPLACED, now)
    audit_trail.apply_transition(row, COMMITTEE, "set", by=by, at=now)
    _disclose_committee(drafted, now)


def dissolve_committee(by: Actor, place_id: int, reason: str, now: datetime) -> None:
    """End the committee, if any, and cancel its future sessions. One that has begun can no longer call a vote."""
    committee = committee_queries.find_established(place_id)
    if committee is None:
        return
    audit_trail.apply_transition(committee, COMMITTEE, "replace", by=by, at=now)
    for session, _ in committee_queries.sessions(committee.place_id):
        if session.committee_id == committee.id and session.state == "convened" and now < session.starts_at:
            convening_actions.call_off(by, session, reason, now)


def _disclose_committee(committee: Committee, now: datetime) -> None:
    row = committee.row
    disclose_about(
        row,
        "committee.set",
        build_message(DISCLOSED, n=len(committee.members), until={"day": row.until_on.isoformat()}),
        at=now,
        facts={
            "limit": row.amount_limit.fen,
            "members": [mark_person_name(name) for name in _list_member_names(committee, now)],
            "purposes": [{"purpose": purpose} for purpose in committee.purposes],
            "until_on": row.until_on.isoformat(),
        },
    )


def report_due(place_id: int, now: datetime) -> list[AgendaDue]:
    """Return an agenda entry for each committee session whose decisions have not yet been reported to the council."""
    unreported = committee_queries.unreported(place_id)
    results = committee_queries.results([session.id for session in unreported])
    return [
        AgendaDue(
            Subject(CouncilSession.KIND, session.id),
            session.code,
            build_message(REPORT_TITLE, code=session.code),
            build_message(
                REPORT_TEXT, code=session.code, results=_summarize_results(results.get(session.id, []))
            ),
        )
        for session in unreported
    ]


def _summarize_results(lines: Iterable[tuple[AgendaItem, Motion]]) -> str:
    """Return a Chinese summary of each item's outcome and vote counts, for the text of the report motion."""
    return "；".join(
        f"第{item.number}项“{format_message(item.title, json.loads(item.title_facts), 'zh')}”"
        + (f"的第{motion.part}部分“{typed_text(motion)}”" if motion.part else "")
        + rules.MOTION_STATES[motion.state]
        + ("（赞成{}、反对{}、弃权{}）".format(*motion.counts) if motion.declared_at else "")
        for item, motion in lines
    )


def report_decided(subject_id: int, choice: str, by: Actor, now: datetime) -> None:
    """Mark a committee session as reported to the council, whatever the outcome of the vote on the report."""
    if db.session.get(CommitteeReport, subject_id) is None:
        db.session.add(CommitteeReport(session_id=subject_id, heard_at=now))
        db.session.flush()
        audit_trail.write_audit_entry(
            by, "committee.report", Subject(CouncilSession.KIND, subject_id), now, choice=choice
        )
