"""Voting again on an item whose quorum or majority fell with a corrected attendance (invariant 7).

Where the decision can be taken back, its subject returns to its usual motion. Otherwise the same text is put again.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import Select, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.next_steps.assignment import get_place_code
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people import queries as people_queries
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles.hookspecs import AwaitedMotion
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.motions import vote_effects
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.sessions.outcomes import Outcome, is_decision
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.notices.voiding import review_notices
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link, OpenRecord
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject
from micro_projects.web.i18n.messages import AgendaDue, Sentence, build_message, translate_message

PURPOSE = "motion.repeat"
BASES = {"C1": ("cycle.open",), "D2": ("proposal.advance",), "D3": ("result.adopt", "proposal.resolve")}
"""The purposes of the votes on which each kind of notice rests."""
TITLE = N_("重新表决：%(title)s")
CONVENE = N_("会议%(session)s的记录有误，部分表决因此无效，请列入下次会议议程。")
REVERSED = N_("%(code)s重新表决的结果与原结果相反。如已按原结果执行，请申请终止或变更，或重新提出该事项。")


def send_to_new_vote(by: Actor, session: CouncilSession, motions: Sequence[Motion], now: datetime) -> None:
    """Void these results, which keep their votes and totals, and make their items due again."""
    for motion in motions:
        item = db.session.get_one(AgendaItem, motion.item_id)
        later = select(Motion.id).join(AgendaItem, AgendaItem.id == Motion.item_id)
        later = later.where(
            AgendaItem.purpose == item.purpose,
            AgendaItem.subject_id == item.subject_id,
            AgendaItem.id > item.id,
            Motion.state.in_(("carried", "lost")),
        )
        is_settled = item.subject_id is not None and (
            db.session.scalar(later.limit(1)) is not None
            or any(cycle_hookspecs.reopen_decision.emit(item.purpose, item.subject_id, by, now))
        )
        if motion.state != "voided":
            vote_effects.void(by, [motion], now)
        motion.awaits_repeat = not is_settled
        review_notices([item.subject_id], now)
    _notify(session.subject, "moderator", build_message(CONVENE, session=session.code), now)


def _select_awaiting() -> Select[Motion, AgendaItem, SubjectRow]:
    """Build the query for the motions to repeat. A free item is filed under its session."""
    return (
        select(Motion, AgendaItem, SubjectRow)
        .join(AgendaItem, AgendaItem.id == Motion.item_id)
        .join(SubjectRow, SubjectRow.id == func.coalesce(AgendaItem.subject_id, AgendaItem.session_id))
        .where(Motion.state == "voided", Motion.awaits_repeat.is_(True))
        .order_by(Motion.id)
    )


def list_due_repeats(place_id: int, now: datetime) -> list[AgendaDue]:
    """Return the oldest motion to repeat on each subject."""
    due: dict[int, AgendaDue] = {}
    for motion, item, subject in db.session.execute(
        _select_awaiting().where(SubjectRow.place_id == place_id)
    ):
        title = build_message(TITLE, title=Sentence(item.title, json.loads(item.title_facts)))
        text = Sentence(motion.text, json.loads(motion.text_facts))
        due.setdefault(subject.id, AgendaDue(Subject(subject.kind, subject.id), subject.code, title, text))
    return list(due.values())


def list_awaited_repeats(scope: Scope) -> list[AwaitedMotion]:
    """Return the subjects that need a new vote, so that the moderator is asked to call a session."""
    awaited = {}
    for motion, item, subject in db.session.execute(*_select_awaiting_in(scope.place_ids)):
        title = build_message(TITLE, title=Outcome(item, motion).title)
        record = OpenRecord(
            subject.kind,
            subject.code,
            translate_message(title),
            N_("重新表决"),
            subject.place_id,
            Link("council.sessions", {"place": get_place_code(scope, subject.place_id)}),
            subject.cycle_id,
        )
        awaited[subject.id] = AwaitedMotion(PURPOSE, subject.id, record)
    return list(awaited.values())


@built_once
def _select_awaiting_in(place_ids: Sequence[int]) -> Select[Motion, AgendaItem, SubjectRow]:
    return _select_awaiting().where(SubjectRow.place_id.in_(place_ids))


def apply_repeated_vote(subject_id: int, choice: str, by: Actor, now: datetime) -> None:
    """Record the new vote, and tell the officers if it goes against what was done under the old one."""
    row = db.session.execute(_select_awaiting().where(SubjectRow.id == subject_id)).first()
    if row is None or choice not in ("carry", "lose"):
        return
    motion, _item, subject = row
    motion.awaits_repeat = False
    review_notices([subject_id], now)
    if (choice == "carry") != ((motion.ayes or 0) >= (motion.needed or 0)):
        session = db.session.get_one(SubjectRow, motion.session_id)
        _notify(session, "officer", build_message(REVERSED, code=subject.code), now)


def find_fallen_votes(notice: Notice, subject_ids: Sequence[int]) -> dict[int, bool]:
    """Return the subjects whose vote before a notice fell, and is yet to be repeated or went the other way."""
    query = (
        select(AgendaItem, Motion)
        .join(Motion, Motion.item_id == AgendaItem.id)
        .where(AgendaItem.subject_id.in_(subject_ids), Motion.kind == "main")
        .order_by(Motion.id)
    )
    bases: dict[int, Motion] = {}
    repeats: dict[tuple[int, str], Motion] = {}
    for item, motion in db.session.execute(query):
        assert item.subject_id is not None
        if item.purpose == PURPOSE and is_decision(motion):
            repeats[item.subject_id, motion.text] = motion
        elif (
            item.purpose in BASES[notice.kind]
            and is_decision(motion)
            and item.state_since <= notice.posted_at
        ):
            bases[item.subject_id] = motion
    fallen = {}
    for subject_id, motion in bases.items():
        repeat = repeats.get((subject_id, motion.text)) if motion.state == "voided" else None
        if motion.awaits_repeat or (repeat and repeat.awaits_repeat):
            fallen[subject_id] = True
        elif repeat and (repeat.state in ("carried", "granted")) != (
            (motion.ayes or 0) >= (motion.needed or 0)
        ):
            fallen[subject_id] = False
    return fallen


def _notify(session: SubjectRow, role: str, message: Sentence, now: datetime) -> None:
    people = {holder.person_id for holder in people_queries.holders(session.path, now, (role,))}
    inbox.send_notification(people, message, f"/corrections/{session.code}", now)
