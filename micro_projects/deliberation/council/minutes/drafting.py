"""Pure functions that turn a session's `Record` into the text of its minutes."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from itertools import groupby
from typing import Any

from micro_projects.deliberation.council.minutes import sentence_templates
from micro_projects.deliberation.council.minutes.drafting_items import items
from micro_projects.deliberation.council.minutes.drafting_record import Record
from micro_projects.deliberation.council.minutes.rules import shorten_hash
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.sessions.models import Attendance
from micro_projects.deliberation.council.sessions.state import choice_of
from micro_projects.deliberation.council.sessions.stored_messages import serialize_paragraph
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

type Paragraph = list[dict[str, Any]]
"""A paragraph as stored: a list of serialised messages (see `stored_messages.serialize_paragraph`)."""


def correction(text: str, name: str) -> Sentence:
    return build_message(sentence_templates.CORRECTION, text=text, name=name)


def draft(record: Record) -> list[Paragraph]:
    """Return the paragraphs of the minutes.

    The paragraphs cover time and venue, attendance, arrivals and departures, items, and closing.
    """
    return [paragraph for paragraph in draft_with_gaps(record) if paragraph]


def draft_with_gaps(record: Record) -> list[Paragraph]:
    """Return the paragraphs with the empty ones, so that two versions of a record can be compared."""
    # A paper record says who missed each vote, but not when they came or left.
    course = (
        _describe_entry(record, record.paper) if record.paper else _describe_arrivals_and_departures(record)
    )
    paragraphs = [_describe_opening(record), _describe_attendance(record), course, *items(record)]
    if not record.hall.items:
        paragraphs.append([build_message(sentence_templates.NOTHING)])
    paragraphs.append(_describe_closing(record))
    return [serialize_paragraph(*sentences) for sentences in paragraphs]


def _describe_opening(record: Record) -> list[Sentence]:
    session = record.hall.session
    assert session.opened_at is not None
    assert session.ended_at is not None
    facts = {
        "place": record.place,
        "session": session.code,
        "at": {"moment": session.opened_at.isoformat()},
        "end": _format_end_time(session.opened_at, session.ended_at),
        "venue": session.venue,
        "chair": record.chair,
    }
    sentences = [Sentence(sentence_templates.HELD[session.form], facts)]
    if session.third:
        sentences.append(build_message(sentence_templates.THIRD))
    if session.announced_on:
        noticed, typed = ({"day": day.isoformat()} for day in (session.announced_on, session.convened_at))
        sentences.append(build_message(sentence_templates.PAPER_NOTICE, noticed=noticed, typed=typed))
    return sentences


def _describe_entry(record: Record, paper: PaperRecord) -> list[Sentence]:
    """Draft the sentence on when a paper record was entered and who confirmed it."""
    assert paper.reviewed_by is not None
    facts = {
        "chair": record.chair,
        "at": {"moment": paper.entered_at.isoformat()},
        "name": record.hall.named[paper.reviewed_by],
        "code": shorten_hash(paper.scan.sha256.hex()),
        "scan": paper.scan.sha256.hex(),  # not printed: the page shows it beside the code
    }
    return [Sentence(sentence_templates.ENTERED_AFTERWARDS, facts)]


def _describe_attendance(record: Record) -> list[Sentence]:
    session_state = record.hall
    opening = next(check for check in record.checks if check.occasion == "opening")
    quorum = sentence_templates.PAPER_QUORUM if record.paper else sentence_templates.QUORUM
    if opening.present < opening.needed:  # after a correction
        quorum = sentence_templates.NO_QUORUM
    sentences = [build_message(quorum, base=opening.base, needed=opening.needed, present=opening.present)]
    at_opening = _list_present_at_opening(record)
    for channel, text in sentence_templates.CAME.items():
        sentences += _build_name_sentences(
            text,
            [
                session_state.named[attendance.person_id]
                for attendance in at_opening
                if attendance.channel == channel
            ],
        )
    attendee_ids = session_state.there
    sentences += _build_name_sentences(
        sentence_templates.ABSENT,
        [member.name for member in session_state.members if member.person_id not in attendee_ids],
    )
    observers = record.observers
    return [
        *sentences,
        build_message(sentence_templates.OBSERVERS, count=observers)
        if observers
        else build_message(sentence_templates.NO_OBSERVERS),
        *record.remarks,
    ]


def _list_present_at_opening(record: Record) -> list[Attendance]:
    session_state = record.hall
    opened = record.hall.session.opened_at
    assert opened is not None
    if record.paper:
        return [session_state.came[person] for person in record.paper_attendees]
    present = {
        attendance.person_id: attendance
        for attendance in session_state.attendance
        if attendance.came_at <= opened and (attendance.left_at is None or attendance.left_at > opened)
    }
    return [present[person] for person in session_state.named if person in present]


def _describe_arrivals_and_departures(record: Record) -> list[Sentence]:
    """Return sentences for arrivals, departures and quorum changes after the opening, in chronological order."""
    session_state = record.hall
    session = record.hall.session
    assert session.opened_at is not None
    moves = []
    for attendance in session_state.attendance:
        name = session_state.named.get(attendance.person_id, "")
        if attendance.came_at > session.opened_at:
            moves.append((attendance.came_at, sentence_templates.LATE[attendance.channel], name))
        if attendance.left_at is not None and session.opened_at < attendance.left_at < (
            session.ended_at or attendance.left_at
        ):
            moves.append((attendance.left_at, sentence_templates.LEFT, name))
    moves = sorted((move for move in moves if move[2]), key=lambda move: move[0])
    events: list[tuple[datetime, int, Sentence]] = []
    for (time, text), group in groupby(moves, key=lambda move: (_format_time(move[0]), move[1])):
        people = list(group)
        events.append(
            (people[-1][0], 0, build_message(text, time=time, names=as_name_list(move[2] for move in people)))
        )
    for change in record.quorum:
        facts: dict[str, Any] = {"time": _format_time(change.at), "present": change.present}
        if not change.met:
            facts["needed"] = change.needed
        events.append(
            (
                change.at,
                1,
                build_message(sentence_templates.BACK if change.met else sentence_templates.LOST, **facts),
            )
        )
    return [sentence for _, _, sentence in sorted(events, key=lambda event: event[:2])]


def _format_end_time(start: datetime, end: datetime) -> Any:
    """Return the end time as a message argument: ``HH:MM``, or a full timestamp if it falls on a later day."""
    same_day = start.astimezone(ZONE).date() == end.astimezone(ZONE).date()
    return _format_time(end) if same_day else {"moment": end.isoformat()}


def _format_time(at: datetime) -> str:
    return f"{at.astimezone(ZONE):%H:%M}"


def _build_name_sentences(text: str, names: Sequence[str]) -> list[Sentence]:
    """Return a message listing and counting `names`, or an empty list if there are none."""
    return [build_message(text, count=len(names), names=as_name_list(names))] if names else []


def as_name_list(names: Iterable[str]) -> dict[str, list[str]]:
    """Wrap names as a message argument that is joined into a list in the reader's language."""
    return {"names": list(names)}


def _describe_closing(record: Record) -> list[Sentence]:
    session_state = record.hall
    session = record.hall.session
    decided = session_state.decisive()
    sentences = []
    if session_state.items:
        carried = sum(choice_of(motion) == "carry" for _, motion, _ in decided)
        sentences.append(build_message(sentence_templates.DECIDED, decided=len(decided), carried=carried))
    postponed = [
        str(item.number)
        for item in session_state.items
        if item.state == "put_off"
        and record.postponed_states.get(item.number) not in sentence_templates.ENDED
    ]
    if postponed:
        sentences.append(build_message(sentence_templates.NEXT_TIME, items=as_name_list(postponed)))
    closing_checks = [check for check in record.checks if check.occasion == "closing"]
    if closing_checks and not record.paper:
        last = closing_checks[-1]
        short = last.present < last.needed and not record.remarks
        if short and session.quorum_lost_at is not None and record.quorum and not record.quorum[-1].met:
            waited = (last.at - record.quorum[-1].at).total_seconds() // 60
            sentences += (
                [build_message(sentence_templates.WAITED, minutes=int(waited))] if waited >= 1 else []
            )
        text = sentence_templates.SHORT if short else sentence_templates.CLOSED
        sentences.append(build_message(text, base=last.base, needed=last.needed, present=last.present))
    return (
        [*sentences, build_message(sentence_templates.REPORTED)] if session.form == "committee" else sentences
    )
