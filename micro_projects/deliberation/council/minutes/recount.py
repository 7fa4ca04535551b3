"""A session's record as it would be had attendance and votes been entered rightly. The entered rows stay."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from sqlalchemy import inspect

from micro_projects.deliberation.council.minutes import sentence_templates
from micro_projects.deliberation.council.minutes.drafting_record import Record
from micro_projects.deliberation.council.sessions.models import Attendance, Motion
from micro_projects.deliberation.council.sessions.quotations import correct_quotations
from micro_projects.deliberation.council.sessions.rules import VOTES, yes_needed
from micro_projects.deliberation.council.sessions.state import SessionState, Vote
from micro_projects.extensions import Base
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import build_message

NO_VOTE = "none"
CHOICES = {**VOTES, NO_VOTE: N_("未表态")}
_ABSENT = "absent:"
"""Put before the choice of a member who was not there, so that it returns if that was wrong too."""


@dataclass(frozen=True, slots=True)
class Count:
    """A vote as it reads with the corrected attendance and choices."""

    choices: dict[int, str]
    figures: dict[str, int]
    """As from `read_figures`. A secret vote keeps its own, as nobody knows which ballot to remove."""
    stands: bool
    """Whether its result holds, however the added members or secret voters may have voted."""


def read_figures(motion: Motion) -> dict[str, int]:
    """Return the counts and thresholds that pages show."""
    return dict(zip((*VOTES, "entitled", "needed"), (*motion.counts, *motion.thresholds), strict=True))


def read_choices(hall: SessionState, motion: Motion) -> dict[int, str]:
    """Return the choices by person id as corrected so far, with those of the absent."""
    return motion.corrected_choices or {vote.person_id: vote.choice for vote in hall.votes.get(motion.id, ())}


def list_open_votes(hall: SessionState, person_id: int) -> list[Motion]:
    """Return the counted votes by name from which a member was not recused, in the order of the minutes."""
    motions = [
        motion
        for motion in hall.motions
        if motion.ayes is not None
        and motion.form != "secret"
        and person_id not in hall.aside(hall.item_of(motion), motion)
    ]
    return sorted(motions, key=lambda motion: (hall.item_of(motion).number, motion.number))


def count_votes(record: Record, motion: Motion, present: set[int], values: Mapping[str, Any]) -> Count:
    """Count a vote among `present`, after the corrections so far and the `cast` fields in `values`."""
    hall = record.hall
    assert motion.declared_at is not None
    aside = hall.aside(hall.item_of(motion), motion)
    counted = hall.voted(motion) | (set() if record.paper else _list_in_room(hall, motion.declared_at))
    removed = (counted & hall.named.keys()) - aside - present
    added = present - hall.there - aside
    entitled = (motion.entitled or 0) - len(removed) + len(added)
    needed = yes_needed(entitled, hall.session.majority_share) if removed or added else motion.needed or 0
    earlier = read_choices(hall, motion)
    choices = {
        person: choice if person in present else _ABSENT + choice
        for person in (*earlier, *sorted(added - earlier.keys()))
        for default in [earlier.get(person, NO_VOTE).removeprefix(_ABSENT)]
        if (choice := values.get(f"cast:{motion.id}:{person}", default)) != NO_VOTE
    }
    if motion.form == "secret":
        figures = read_figures(motion)
        fewest = figures["yes"] - len(removed)
    else:
        figures = {key: list(choices.values()).count(key) for key in VOTES}
        figures |= {"entitled": entitled, "needed": needed}
        fewest = figures["yes"]
    most = figures["yes"] + len(added - choices.keys())
    holds = fewest >= needed if motion.state == "carried" else most < needed
    return Count(choices, figures, holds and entitled >= (motion.quorum or 0))


def _list_in_room(hall: SessionState, at: datetime) -> set[int]:
    return {
        row.person_id
        for row in hall.attendance
        if row.came_at <= at and (row.left_at is None or row.left_at > at)
    }


def restore_record(record: Record) -> Record:
    """Return the record as its minutes were drafted from it, before any vote was voided."""
    motions = [
        _copy_row(motion, state="carried" if motion.ayes >= (motion.needed or 0) else "lost")
        if motion.state == "voided" and motion.ayes is not None
        else motion
        for motion in record.hall.motions
    ]
    return replace(record, hall=replace(record.hall, motions=motions))


def correct_record(record: Record, present: set[int], values: Mapping[str, Any], fallen: set[int]) -> Record:
    """Return the record with these attendees and votes, and with the motions whose ids are in `fallen` void."""
    hall = record.hall
    opened_at = hall.session.opened_at
    added = [person for person in hall.named if person in present - hall.there]
    removed = (hall.there & hall.named.keys()) - present
    attendance = [row for row in hall.attendance if row.person_id not in removed]
    attendance += [Attendance(person_id=person, channel="in_person", came_at=opened_at) for person in added]

    def recount(counted: int, at: datetime) -> int:
        # At the close everybody is checked out, so look at the instant before.
        last = min(at, hall.session.ended_at or at)
        then = {row.person_id for row in hall.attendance if row.came_at <= last <= (row.left_at or last)}
        return counted + len(added) - len(removed if record.paper else removed & then)

    motions, votes = [], {}
    for motion in hall.motions:
        changes: dict[str, Any] = {"text_facts": correct_quotations(motion.text_facts, hall.item_of(motion))}
        if motion.ayes is not None:
            count = count_votes(record, motion, present, values)
            columns = ("ayes", "noes", "abstentions", "entitled", "needed")
            changes |= dict(zip(columns, count.figures.values(), strict=True))
            names = hall.named | {vote.person_id: vote.name for vote in hall.votes.get(motion.id, ())}
            votes[motion.id] = [
                Vote(person, names[person], choice, 0) for person, choice in count.choices.items()
            ]
        motions.append(_copy_row(motion, **changes, state="voided" if motion.id in fallen else motion.state))
    items = [_copy_row(item, title_facts=correct_quotations(item.title_facts, item)) for item in hall.items]
    remarks = [
        build_message(template, names={"names": struck})
        for template, voters in (
            (sentence_templates.STRUCK, {vote.person_id for cast in hall.votes.values() for vote in cast}),
            (sentence_templates.STRUCK_SECRETLY, set().union(*hall.marks.values())),
        )
        if (struck := [name for person, name in hall.named.items() if person in voters & removed])
    ]
    return replace(
        record,
        hall=replace(hall, attendance=attendance, items=items, motions=motions, votes=votes),
        checks=[_copy_row(check, present=recount(check.present, check.at)) for check in record.checks],
        quorum=[change._replace(present=recount(change.present, change.at)) for change in record.quorum],
        added=added,
        remarks=remarks,
    )


def _copy_row[Row: Base](row: Row, **changes: Any) -> Row:
    """Return a changed copy that belongs to no database session."""
    columns = {column.key: getattr(row, column.key) for column in inspect(type(row)).column_attrs}
    return type(row)(**columns | changes)
