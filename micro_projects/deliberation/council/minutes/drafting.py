"""Pure functions that turn a session's `Record` into the text of its minutes."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from itertools import groupby
from typing import Any, TypeAlias

from micro_projects.deliberation.council.minutes import drafting_words as words
from micro_projects.deliberation.council.minutes.drafting_items import items
from micro_projects.deliberation.council.minutes.drafting_record import Record
from micro_projects.deliberation.council.paper.models import PaperRecord
from micro_projects.deliberation.council.sessions.hall import choice_of
from micro_projects.deliberation.council.sessions.models import Attendance
from micro_projects.deliberation.council.sessions.wording import kept
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

Paragraph: TypeAlias = list[dict[str, Any]]
"""A paragraph as stored: a list of serialised messages (see `wording.kept`)."""


def correction(text: str, name: str) -> Sentence:
    """Build the sentence that shows an accepted correction, proposed by `name`, below its paragraph."""
    return build_message(words.CORRECTION, text=text, name=name)


def draft(record: Record) -> list[Paragraph]:
    """Return the paragraphs of the minutes: time and venue, attendance, arrivals and departures, items, and
    closing.
    """
    # A paper record says who missed each vote, but not when they came or left.
    course = _describe_entry(record, record.paper) if record.paper else _on_the_way(record)
    told = [_how(record), _present(record), course, *items(record)]
    if not record.hall.items:
        told.append([build_message(words.NOTHING)])
    told.append(_ended(record))
    return [kept(*sentences) for sentences in told if sentences]


def _how(record: Record) -> list[Sentence]:
    """Draft the sentences stating when, where and under which chair the session was held."""
    session = record.hall.session
    assert session.opened_at is not None
    assert session.ended_at is not None
    facts = {
        "place": record.place,
        "session": session.code,
        "at": {"moment": session.opened_at.isoformat()},
        "end": _end(session.opened_at, session.ended_at),
        "venue": session.venue,
        "chair": record.chair,
    }
    how = Sentence(words.HELD[session.form], facts)
    return [how, build_message(words.THIRD)] if session.third else [how]


def _describe_entry(record: Record, paper: PaperRecord) -> list[Sentence]:
    """Draft the sentence on when a paper record was entered and who confirmed it."""
    assert paper.reviewed_by is not None
    facts = {
        "chair": record.chair,
        "at": {"moment": paper.entered_at.isoformat()},
        "name": record.hall.named[paper.reviewed_by],
        "scan": paper.scan.sha256.hex(),
    }
    return [Sentence(words.ENTERED_AFTERWARDS, facts)]


def _present(record: Record) -> list[Sentence]:
    """Draft the sentences on the opening quorum, attendance, absences and observers."""
    hall = record.hall
    opening = next(c for c in record.checks if c.occasion == "opening")
    quorum = words.PAPER_QUORUM if record.paper else words.QUORUM
    said = [build_message(quorum, base=opening.base, needed=opening.needed, present=opening.present)]
    first = _at_opening(record)
    for channel, text in words.CAME.items():
        said += _named(text, [hall.named[a.person_id] for a in first if a.channel == channel])
    there = hall.there
    said += _named(words.ABSENT, [m.name for m in hall.members if m.person_id not in there])
    observers = record.observers
    return [
        *said,
        build_message(words.OBSERVERS, count=observers) if observers else build_message(words.NO_OBSERVERS),
    ]


def _at_opening(record: Record) -> list[Attendance]:
    """Return the attendance rows of the members present when the session opened, in seat order."""
    hall, opened = record.hall, record.hall.session.opened_at
    assert opened is not None
    if record.paper:
        return [hall.came[person] for person in record.paper.proceedings.attendance]
    there = {
        a.person_id: a
        for a in hall.attendance
        if a.came_at <= opened and (a.left_at is None or a.left_at > opened)
    }
    return [there[person] for person in hall.named if person in there]


def _on_the_way(record: Record) -> list[Sentence]:
    """Return sentences for arrivals, departures and quorum changes after the opening, in chronological order."""
    hall, session = record.hall, record.hall.session
    assert session.opened_at is not None
    moves = []
    for a in hall.attendance:
        name = hall.named.get(a.person_id, "")
        if a.came_at > session.opened_at:
            moves.append((a.came_at, words.LATE[a.channel], name))
        if a.left_at is not None and session.opened_at < a.left_at < (session.ended_at or a.left_at):
            moves.append((a.left_at, words.LEFT, name))
    moves = sorted((m for m in moves if m[2]), key=lambda m: m[0])
    events: list[tuple[datetime, int, Sentence]] = []
    for (time, text), group in groupby(moves, key=lambda m: (_clock(m[0]), m[1])):
        people = list(group)
        events.append((people[-1][0], 0, build_message(text, time=time, names=listed(m[2] for m in people))))
    for change in record.quorum:
        facts: dict[str, Any] = {"time": _clock(change.at), "present": change.present}
        if not change.met:
            facts["needed"] = change.needed
        events.append((change.at, 1, build_message(words.BACK if change.met else words.LOST, **facts)))
    return [sentence for _, _, sentence in sorted(events, key=lambda event: event[:2])]


def _end(start: datetime, end: datetime) -> Any:
    """Return the end time as a message argument: ``HH:MM``, or a full timestamp if it falls on a later day."""
    same = start.astimezone(ZONE).date() == end.astimezone(ZONE).date()
    return _clock(end) if same else {"moment": end.isoformat()}


def _clock(at: datetime) -> str:
    """Format a time as local HH:MM."""
    return f"{at.astimezone(ZONE):%H:%M}"


def _named(text: str, names: Sequence[str]) -> list[Sentence]:
    """Return a message listing and counting `names`, or an empty list if there are none."""
    return [build_message(text, count=len(names), names=listed(names))] if names else []


def listed(names: Iterable[str]) -> dict[str, list[str]]:
    """Wrap names as a message argument that is joined into a list in the reader's language."""
    return {"names": list(names)}


def _ended(record: Record) -> list[Sentence]:
    """Draft the closing sentences: decisions taken, items postponed and the final quorum count."""
    hall, session = record.hall, record.hall.session
    decided = hall.decisive()
    said = []
    if hall.items:
        carried = sum(choice_of(motion) == "carry" for _, motion, _ in decided)
        said.append(build_message(words.DECIDED, decided=len(decided), carried=carried))
    later = [str(i.number) for i in hall.items if i.state == "put_off"]
    if later:
        said.append(build_message(words.NEXT_TIME, items=listed(later)))
    ends = [c for c in record.checks if c.occasion == "closing"]
    if ends and not record.paper:
        last = ends[-1]
        short = last.present < last.needed
        if short and session.quorum_lost_at is not None and record.quorum and not record.quorum[-1].met:
            waited = (last.at - record.quorum[-1].at).total_seconds() // 60
            said += [build_message(words.WAITED, minutes=int(waited))] if waited >= 1 else []
        text = words.SHORT if short else words.CLOSED
        said.append(build_message(text, base=last.base, needed=last.needed, present=last.present))
    return [*said, build_message(words.REPORTED)] if session.form == "committee" else said
