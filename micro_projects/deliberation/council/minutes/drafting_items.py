"""Pure functions that draft the minutes of each agenda item: papers, recusals, speakers, motions and results."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from itertools import groupby
from typing import Any

from micro_projects.deliberation.council.minutes import drafting_words as words
from micro_projects.deliberation.council.minutes.drafting_record import Record
from micro_projects.deliberation.council.sessions import rules
from micro_projects.deliberation.council.sessions.hall import SessionState
from micro_projects.deliberation.council.sessions.models import AgendaItem, Motion
from micro_projects.deliberation.council.speaking.models import Speech
from micro_projects.web.i18n.messages import Sentence, build_message


def items(record: Record) -> Iterator[list[Sentence]]:
    """Yield the paragraphs for every agenda item: heading, recusal motions, discussion, then the other motions."""
    for item in record.hall.items:
        motions = record.hall.motions_on(item)
        yield _head(record, item)
        for motion in (m for m in motions if m.kind == "recuse"):
            yield _motion(record, item, motion)
        talked = _discussion(record, item)
        yield talked
        for motion in (m for m in motions if m.kind != "recuse"):
            yield _motion(record, item, motion)
        if item.state == "put_off":
            yield [build_message(_why_put_off(record.hall, item, motions, talked))]


def _why_put_off(hall: SessionState, item: AgendaItem, motions: list[Motion], talked: list[Sentence]) -> str:
    """Return the message id of the sentence in the minutes that explains why an agenda item was postponed.

    `talked` holds the sentences on its discussion.
    """
    if hall.overtaken(item):
        return words.OVERTAKEN
    if any(m.state == "lapsed" and m.reason == rules.REPLACED for m in motions):
        return words.REPLACED
    few = any(hall.count(item, m).base < rules.SMALLEST_BASE for m in motions)
    if few and hall.session.form == "committee":
        return words.TO_COUNCIL
    return words.PUT_OFF if motions or talked else words.NOT_TAKEN_UP


def _quoted(msgid: str, facts: str) -> dict[str, Any]:
    """Wrap a stored message (id and JSON arguments) as an argument of another message."""
    return {"msgid": msgid, "facts": json.loads(facts)}


def _head(record: Record, item: AgendaItem) -> list[Sentence]:
    """Draft an agenda item's opening sentences: title, papers, recusals and challenges."""
    said = [build_message(words.ITEM, number=item.number, title=_quoted(item.title, item.title_facts))]
    if item.paper_hash is not None and record.hall.motions_on(item) and not record.paper:
        said.append(build_message(words.PAPERS))
    if item.taken_with is not None and item.state == "decided":
        said.append(build_message(words.JOINED, number=item.taken_with))
    for stood in record.hall.recusals.get(item.id, ()):
        if stood.source == "declared" and record.paper and not stood.reason:
            said.append(build_message(words.NOTED_WITHOUT_REASON, name=stood.name))
        elif stood.source == "declared":
            how = words.NOTED if (item.number, stood.person_id) in record.noted else words.DECLARED
            said.append(build_message(how, name=stood.name, reason=_unstopped(stood.reason)))
        elif stood.source == "found":
            said.append(build_message(words.FOUND[stood.reason], name=stood.name))
    told = set()
    for challenge in (c for c in record.challenges if c.item_id == item.id):
        if challenge.person_id not in told:
            name = record.hall.named.get(challenge.person_id, challenge.name)
            said.append(build_message(words.CHALLENGED, name=name))
            if challenge.state == "moot" and challenge.person_id in record.hall.recused(item):
                said.append(build_message(words.MOOT, name=name))
            told.add(challenge.person_id)
    return said


def _unstopped(text: str) -> str:
    """Strip trailing full stops, semicolons and spaces."""
    return text.rstrip("。.;； ")


def _discussion(record: Record, item: AgendaItem) -> list[Sentence]:
    """Return sentences naming an item's speakers in order; consecutive ordinary speakers share one sentence."""
    given = sorted(
        (
            (s.given_at, s.number, s)
            for s in record.speeches
            if s.item_id == item.id and s.given_at is not None
        ),
        key=lambda one: one[:2],
    )
    said: list[Sentence] = []
    for usual, group in groupby((s for _, _, s in given), key=_in_turn):
        speeches = list(group)
        if usual:
            names = list(dict.fromkeys(_name(record.hall, s) for s in speeches))
            text = words.SPOKE if len(names) == 1 else words.SPOKE_IN_TURN
            said.append(build_message(text, names={"names": names}))
        else:
            said += [sentence for s in speeches for sentence in _unusual(record.hall, s)]
    return said


def _in_turn(speech: Speech) -> bool:
    """Return whether this is an ordinary speech: no point of order, not given the floor out of turn, and without a
    summary for the minutes.
    """
    return speech.kind == "speech" and not speech.out_of_order_reason and not speech.said


def _unusual(hall: SessionState, speech: Speech) -> Iterator[Sentence]:
    """Yield the minutes' sentences for a speech that was given the floor out of turn, was summarised or raised a
    point of order.
    """
    name = _name(hall, speech)
    if speech.out_of_order_reason:
        yield build_message(words.OUT_OF_ORDER, name=name, reason=_unstopped(speech.out_of_order_reason))
    if speech.said:
        yield build_message(words.SAID, name=name, said=_unstopped(speech.said))
    if speech.kind == "point_of_order":
        yield build_message(words.POINT_OF_ORDER, name=name)
        facts = {"reason": _unstopped(speech.ruling_reason)} if speech.ruling else {}
        yield build_message(words.RULED[speech.ruling], name=name, **facts)


def _name(hall: SessionState, speech: Speech) -> str:
    """Return the speaker's name, or "" if it is unknown."""
    return hall.named.get(speech.person_id, "")


def _motion(record: Record, item: AgendaItem, motion: Motion) -> list[Sentence]:
    """Draft the sentences on one motion: how it was moved, who seconded it and its outcome."""
    hall = record.hall
    said = [_opener(hall, item, motion)]
    if motion.seconded_by is not None and not motion.part and not _replaces(hall, item, motion):
        said.append(build_message(words.SECONDED, seconder=hall.named.get(motion.seconded_by, "")))
    if motion.state in ("carried", "lost"):
        said += _vote(record, item, motion)
    elif motion.state in words.RESULT:
        said.append(build_message(words.RESULT[motion.state]))
    return said


def _opener(hall: SessionState, item: AgendaItem, motion: Motion) -> Sentence:
    """Draft the sentence that introduces a motion and quotes its text."""
    text = _quoted(motion.text, motion.text_facts)
    if motion.kind == "recuse":
        return build_message(words.PUT_RECUSAL, text=text)
    if _replaces(hall, item, motion):
        return build_message(words.AS_AMENDED, text=text)
    if motion.part:
        return build_message(words.PART, part=motion.part, text=text)
    if motion.moved_by is None:
        return build_message(words.PUT, text=text)
    return build_message(words.MOVED[motion.kind], mover=hall.named.get(motion.moved_by, ""), text=text)


def _replaces(hall: SessionState, item: AgendaItem, motion: Motion) -> bool:
    """Return whether `motion` is the new text of a main motion that resulted from a carried amendment."""
    return motion.kind == "main" and any(
        other.kind == "amendment"
        and other.state == "carried"
        and other.number < motion.number
        and (other.text, other.text_facts) == (motion.text, motion.text_facts)
        for other in hall.motions_on(item)
    )


def _vote(record: Record, item: AgendaItem, motion: Motion) -> list[Sentence]:
    """Draft the sentences on a motion's vote: method, quorum, counts and result."""
    hall = record.hall
    counts: Mapping[str, Any] = {
        "base": motion.base,
        "quorum": motion.quorum,
        "entitled": motion.entitled,
        "needed": motion.needed,
    }
    said = []
    if motion.secret_asked_by is not None:
        said.append(build_message(words.SECRET_ASKED, name=hall.named.get(motion.secret_asked_by, "")))
    said += [
        build_message(words.CALLED[motion.form], **counts),
        build_message(words.COUNTED, yes=motion.ayes, no=motion.noes, abstain=motion.abstentions),
    ]
    if motion.form == "secret":
        left = (motion.entitled or 0) - sum(n or 0 for n in (motion.ayes, motion.noes, motion.abstentions))
        said += [build_message(words.NOT_CAST, count=left)] if left else []
    else:
        said += _by_name(record, item, motion)
    tied = motion.state == "lost" and motion.ayes == motion.noes
    return [*said, build_message(words.TIED if tied else words.RESULT[motion.state])]


def _by_name(record: Record, item: AgendaItem, motion: Motion) -> list[Sentence]:
    """Draft the sentences naming how each member voted and who was present but did not vote."""
    hall = record.hall
    votes, said = hall.votes.get(motion.id, []), []
    for choice in rules.VOTES:
        names = [v.name for v in votes if v.choice == choice]
        if names:
            said.append(build_message(words.BY_NAME[choice], names={"names": names}))
    aside = hall.recusals.get(item.id, ())  # includes former members
    out = {v.person_id for v in votes} | {one.person_id for one in aside} | {motion.target_id}
    if record.paper:
        away = [hall.named[person] for person in record.paper.proceedings.attendance if person not in out]
        return [*said, build_message(words.AWAY, names={"names": away})] if away else said
    at = motion.declared_at
    assert at is not None
    silent = [
        hall.named[a.person_id]
        for a in hall.attendance
        if a.came_at <= at and (a.left_at is None or a.left_at > at)
        if a.person_id not in out and a.person_id in hall.named
    ]
    return [*said, build_message(words.SILENT[motion.form], names={"names": silent})] if silent else said
