"""After recovering an account, its resident disowns what somebody else did with it."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import datetime
from functools import partial
from typing import NamedTuple

from sqlalchemy import func, select

from micro_projects.assisted_service.intents import try_action
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.requests.join_queries import find_last_recovery
from micro_projects.deliberation.discussion.comments import actions as comment_actions
from micro_projects.deliberation.discussion.comments.models import Comment
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require_found
from micro_projects.kernel.subject import Subject
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal, Second
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.voting.rounds.models import Round
from micro_projects.web.access import permit

MOST_SHOWN = 100
_DISOWNED_COMMENT = "（账号本人声明：此发言并非本人发表。）"  # zh only
_STEPS_ON_THE_WAY = (
    "lot.prepare",
    "proposal.draft",
    "proposal.edit",
    "proposal.show_similar",
    "proposal.second",
    "proposal.lose_seconds",
    "proposal.skip_seconding",
)
_NOT_DISOWNABLE = Refusal(
    "not_disownable", N_("该事项不是找回账号前以您的名义办理的，或您已作过声明。"), N_("请刷新页面后再试。")
)


class OwnAction(NamedTuple):
    """Something done with an account before it was recovered."""

    entry: AuditEntry
    subject: SubjectRow
    is_disowned: bool


def _find_handover(person_id: int) -> datetime | None:
    """Return when an account last left an admitted phone: by a recovery, or by the slip that a role then called for."""
    admitted_at = select(func.max(AuditEntry.at)).filter_by(on_behalf_of=person_id, act="people.admit")
    activated_at = db.session.scalar(
        select(func.min(AuditEntry.at))
        .filter_by(on_behalf_of=person_id, act="people.activate")
        .where(AuditEntry.at >= admitted_at.correlate(None).scalar_subquery())
    )
    return activated_at or find_last_recovery(person_id)


def list_own_actions(person_id: int) -> Sequence[OwnAction]:
    """Return the newest things done with an account before its last recovery; nothing if it was never recovered."""
    recovered_at = _find_handover(person_id)
    if recovered_at is None:
        return []
    own = AuditEntry.person_id == person_id
    disownings = db.session.scalars(select(AuditEntry.facts).where(own, AuditEntry.act == "people.disown"))
    disowned_ids = {json.loads(facts)["entry"] for facts in disownings}
    query = (
        select(AuditEntry, SubjectRow)
        .join(SubjectRow, SubjectRow.id == AuditEntry.about_id)
        .where(
            own, AuditEntry.at < recovered_at, AuditEntry.act.not_in(("people.disown", *_STEPS_ON_THE_WAY))
        )
        .order_by(AuditEntry.id.desc())
        .limit(MOST_SHOWN)
    )
    return [
        OwnAction(entry, subject, entry.id in disowned_ids) for entry, subject in db.session.execute(query)
    ]


def list_own_rounds(person_id: int, own_actions: Sequence[OwnAction]) -> list[Round]:
    """Return the rounds in which the account voted before its recovery, or now has a ballot by another channel."""
    rolls = people_hookspecs.list_frozen_roll_entries.emit(person_id)
    codes = [code for entries in rolls for code, (*_, has_voted) in entries.items() if has_voted]
    codes += [row.subject.code for row in own_actions if row.entry.act == "ballot.cast"]
    return [round_queries.round_or_404(code) for code in dict.fromkeys(codes)]


def disown_action(by: Actor, entry_id: int, now: datetime) -> bool:
    """Record that an action was not the resident's, and return whether it could also be undone.

    A support stops counting, a comment is corrected and a proposal is withdrawn, while each is still possible.
    """
    permit(by, "counter.disown", 0, "")
    found = (row for row in list_own_actions(by.id) if row.entry.id == entry_id and not row.is_disowned)
    entry, subject, _ = require_found(next(found, None), _NOT_DISOWNABLE)
    is_undone = subject.kind == "proposal" and _undo(by, entry, proposal_queries.by_id(subject.id), now)
    audit_trail.write_audit_entry(
        by, "people.disown", Subject(subject.kind, subject.id), now, entry=entry.id, undone=is_undone
    )
    return is_undone


def _undo(by: Actor, entry: AuditEntry, proposal: Proposal, now: datetime) -> bool:
    if entry.act in ("proposal.support", "proposal.revise_second"):
        return try_action(partial(_uncount_support, by, _find_successor(proposal), now))
    if entry.act in ("proposal.submit", "proposal.pool"):
        return try_action(partial(proposal_actions.withdraw, by, proposal, now))
    if entry.act == "deliberation.comment":
        comment = db.session.get_one(Comment, json.loads(entry.facts)["comment"])
        correct = partial(
            comment_actions.revise, by, proposal, comment, _DISOWNED_COMMENT, now, correcting=True
        )
        return try_action(correct)
    return False


def _find_successor(proposal: Proposal) -> Proposal:
    """Return the proposal that now holds this one's supports, after any merging and carrying over."""
    query = select(Proposal).where(
        (Proposal.id == (proposal.merged_into_id or 0)) | (Proposal.carried_from_id == proposal.id)
    )
    successor = db.session.scalars(query).first()
    return _find_successor(successor) if successor else proposal


def _uncount_support(by: Actor, proposal: Proposal, now: datetime) -> None:
    """Stop counting the resident's support. Steps already taken stand."""
    proposal_actions.require_open_to_support(proposal, proposal_queries.cycle_of(proposal), now)
    query = select(Second).join(RollEntry, RollEntry.id == Second.entry_id)
    counted = query.where(
        Second.proposal_id == proposal.id, RollEntry.person_id == by.id, Second.disowned_at.is_(None)
    )
    require_found(db.session.scalar(counted), _NOT_DISOWNABLE).disowned_at = now
    proposal.seconds -= 1
