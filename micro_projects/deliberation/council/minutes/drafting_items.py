"""Pure functions that draft the minutes of each agenda item: papers, recusals, speakers, motions and results."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from itertools import groupby
from typing import Any

from micro_projects.deliberation.council.minutes import sentence_templates
from micro_projects.deliberation.council.minutes.drafting_record import Record
from micro_projects.deliberation.council.sessions import rules
from micro_projects.deliberation.council.sessions.models import AgendaItem, Motion
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.deliberation.council.speeches.models import Speech
from micro_projects.web.i18n.messages import Sentence, build_message


def items(record: Record) -> Iterator[list[Sentence]]:
    """Yield the paragraphs for every agenda item: heading, recusal motions, discussion, then the other motions."""
    for item in record.hall.items:
        motions = _list_motions(record, item)
        yield _describe_item_opening(record, item)
        for motion in (candidate for candidate in motions if candidate.kind == "recuse"):
            yield _describe_motion(record, item, motion)
        discussion = _describe_discussion(record, item)
        yield discussion
        for motion in (candidate for candidate in motions if candidate.kind != "recuse"):
            yield _describe_motion(record, item, motion)
        if item.state == "put_off":
            yield [build_message(_choose_postponement_message(record, item, motions, discussion))]


def _list_motions(record: Record, item: AgendaItem) -> list[Motion]:
    """A paper record of a vote on a reduced sum does not say that the prescribed motion was ever put."""
    motions = record.hall.motions_on(item)
    if record.paper and not record.lists_replaced_motions and any(motion.reduced_to for motion in motions):
        return [
            motion
            for motion in motions
            if motion.reduced_to or (motion.kind, motion.state) != ("main", "lapsed")
        ]
    return motions


def _choose_postponement_message(
    record: Record, item: AgendaItem, motions: list[Motion], discussion: list[Sentence]
) -> str:
    """Return the minutes' sentence on why an item was postponed.

    `discussion` holds the sentences on the item's discussion.
    """
    session_state = record.hall
    if session_state.overtaken(item):
        return sentence_templates.OVERTAKEN
    if ended := sentence_templates.ENDED.get(record.postponed_states.get(item.number, "")):
        was_voted_on = record.paper and record.paper.proceedings.find_vote(item.number)
        return sentence_templates.ENDED_SINCE if was_voted_on else ended
    if item.purpose != rules.FREE and any(
        (motion.kind, motion.state) == ("main", "carried") for motion in motions
    ):
        return sentence_templates.INCOMPLETE
    if any(motion.state == "lapsed" and motion.reason == rules.REPLACED for motion in motions):
        return sentence_templates.REPLACED
    too_few = any(session_state.count(item, motion).base < rules.SMALLEST_BASE for motion in motions)
    if too_few and session_state.session.form == "committee":
        return sentence_templates.TO_COUNCIL
    return sentence_templates.PUT_OFF if motions or discussion else sentence_templates.NOT_TAKEN_UP


def _quote_message(msgid: str, facts: str) -> dict[str, Any]:
    """Wrap a stored message (id and JSON arguments) as an argument of another message."""
    return {"msgid": msgid, "facts": json.loads(facts)}


def _describe_item_opening(record: Record, item: AgendaItem) -> list[Sentence]:
    sentences = [
        build_message(
            sentence_templates.ITEM, number=item.number, title=_quote_message(item.title, item.title_facts)
        )
    ]
    if item.paper_hash is not None and record.hall.motions_on(item) and not record.paper:
        sentences.append(build_message(sentence_templates.PAPERS))
    if item.taken_with is not None and item.state == "decided":
        sentences.append(build_message(sentence_templates.JOINED, number=item.taken_with))
    for recusal in record.hall.recusals.get(item.id, ()):
        if recusal.source == "declared" and record.paper and not recusal.reason:
            sentences.append(build_message(sentence_templates.NOTED_WITHOUT_REASON, name=recusal.name))
        elif recusal.source == "declared":
            msgid = (
                sentence_templates.NOTED
                if (item.number, recusal.person_id) in record.noted
                else sentence_templates.DECLARED
            )
            sentences.append(
                build_message(msgid, name=recusal.name, reason=_strip_final_punctuation(recusal.reason))
            )
        elif recusal.source == "found":
            sentences.append(build_message(sentence_templates.FOUND[recusal.reason], name=recusal.name))
    mentioned_ids = set()
    for challenge in (candidate for candidate in record.challenges if candidate.item_id == item.id):
        if challenge.person_id not in mentioned_ids:
            name = record.hall.named.get(challenge.person_id, challenge.name)
            sentences.append(build_message(sentence_templates.CHALLENGED, name=name))
            if challenge.state == "moot" and challenge.person_id in record.hall.recused(item):
                sentences.append(build_message(sentence_templates.MOOT, name=name))
            mentioned_ids.add(challenge.person_id)
    return sentences


def _strip_final_punctuation(text: str) -> str:
    return text.rstrip("。.;； ")


def _describe_discussion(record: Record, item: AgendaItem) -> list[Sentence]:
    """Return sentences that name an item's speakers.

    Consecutive ordinary speakers share one sentence. A paper record has the main reasons instead.
    """
    if record.paper and (grounds := record.paper.proceedings.get_grounds(item.number)):
        return [build_message(sentence_templates.MAIN_REASONS, said=_strip_final_punctuation(grounds))]
    ordered = sorted(
        (
            (speech.given_at, speech.number, speech)
            for speech in record.speeches
            if speech.item_id == item.id and speech.given_at is not None
        ),
        key=lambda entry: entry[:2],
    )
    sentences: list[Sentence] = []
    for is_ordinary, group in groupby((speech for _, _, speech in ordered), key=_is_ordinary_speech):
        speeches = list(group)
        if is_ordinary:
            names = list(dict.fromkeys(_get_speaker_name(record.hall, speech) for speech in speeches))
            text = sentence_templates.SPOKE if len(names) == 1 else sentence_templates.SPOKE_IN_TURN
            sentences.append(build_message(text, names={"names": names}))
        else:
            sentences += [
                sentence for speech in speeches for sentence in _describe_special_speech(record.hall, speech)
            ]
    return sentences


def _is_ordinary_speech(speech: Speech) -> bool:
    """An ordinary speech is not a point of order, out of turn, or summarised for the minutes."""
    return speech.kind == "speech" and not speech.out_of_order_reason and not speech.said


def _describe_special_speech(session_state: SessionState, speech: Speech) -> Iterator[Sentence]:
    """Describe a speech that was out of turn, was summarised or raised a point of order."""
    name = _get_speaker_name(session_state, speech)
    if speech.out_of_order_reason:
        yield build_message(
            sentence_templates.OUT_OF_ORDER,
            name=name,
            reason=_strip_final_punctuation(speech.out_of_order_reason),
        )
    if speech.said:
        yield build_message(
            sentence_templates.SAID,
            name=name,
            said=_strip_final_punctuation(speech.said),
            quotes=f"speech {speech.id}",
        )
    if speech.kind == "point_of_order":
        yield build_message(sentence_templates.POINT_OF_ORDER, name=name)
        facts = {"reason": _strip_final_punctuation(speech.ruling_reason)} if speech.ruling else {}
        yield build_message(sentence_templates.RULED[speech.ruling], name=name, **facts)


def _get_speaker_name(session_state: SessionState, speech: Speech) -> str:
    return session_state.named.get(speech.person_id, "")


def _describe_motion(record: Record, item: AgendaItem, motion: Motion) -> list[Sentence]:
    session_state = record.hall
    sentences = [_introduce_motion(session_state, item, motion)]
    if (
        motion.seconded_by is not None
        and not motion.part
        and not _is_amended_text(session_state, item, motion)
    ):
        sentences.append(
            build_message(
                sentence_templates.SECONDED, seconder=session_state.named.get(motion.seconded_by, "")
            )
        )
    if motion.ayes is not None:
        sentences += _describe_vote(record, item, motion)
    elif motion.state in sentence_templates.RESULT:
        sentences.append(build_message(sentence_templates.RESULT[motion.state]))
    return sentences


def _introduce_motion(session_state: SessionState, item: AgendaItem, motion: Motion) -> Sentence:
    text = _quote_message(motion.text, motion.text_facts)
    if motion.kind == "recuse":
        return build_message(sentence_templates.PUT_RECUSAL, text=text)
    if _is_amended_text(session_state, item, motion):
        return build_message(sentence_templates.AS_AMENDED, text=text)
    if motion.part:
        return build_message(sentence_templates.PART, part=motion.part, text=text)
    if motion.moved_by is None:
        return build_message(sentence_templates.PUT, text=text)
    return build_message(
        sentence_templates.MOVED[motion.kind], mover=session_state.named.get(motion.moved_by, ""), text=text
    )


def _is_amended_text(session_state: SessionState, item: AgendaItem, motion: Motion) -> bool:
    """Return whether `motion` is the new text of a main motion that resulted from a carried amendment."""
    return motion.kind == "main" and any(
        other.kind == "amendment"
        and other.state == "carried"
        and other.number < motion.number
        and (other.text, other.text_facts) == (motion.text, motion.text_facts)
        for other in session_state.motions_on(item)
    )


def _describe_vote(record: Record, item: AgendaItem, motion: Motion) -> list[Sentence]:
    session_state = record.hall
    counts: Mapping[str, Any] = {
        "base": motion.base,
        "quorum": motion.quorum,
        "entitled": motion.entitled,
        "needed": motion.needed,
    }
    sentences = []
    if motion.secret_asked_by is not None:
        sentences.append(
            build_message(
                sentence_templates.SECRET_ASKED, name=session_state.named.get(motion.secret_asked_by, "")
            )
        )
    sentences += [
        build_message(sentence_templates.CALLED[motion.form], **counts),
        build_message(
            sentence_templates.COUNTED, yes=motion.ayes, no=motion.noes, abstain=motion.abstentions
        ),
    ]
    if motion.form == "secret":
        not_cast = (motion.entitled or 0) - sum(
            count or 0 for count in (motion.ayes, motion.noes, motion.abstentions)
        )
        sentences += [build_message(sentence_templates.NOT_CAST, count=not_cast)] if not_cast else []
    else:
        sentences += _describe_named_votes(record, item, motion)
    tied = motion.state == "lost" and motion.ayes == motion.noes
    return [
        *sentences,
        build_message(sentence_templates.TIED if tied else sentence_templates.RESULT[motion.state]),
    ]


def _describe_named_votes(record: Record, item: AgendaItem, motion: Motion) -> list[Sentence]:
    session_state = record.hall
    votes = session_state.votes.get(motion.id, [])
    sentences = []
    for choice in rules.VOTES:
        names = [vote.name for vote in votes if vote.choice == choice]
        if names:
            sentences.append(build_message(sentence_templates.BY_NAME[choice], names={"names": names}))
    recusals = session_state.recusals.get(item.id, ())  # includes former members
    excluded_ids = (
        {vote.person_id for vote in votes} | {recusal.person_id for recusal in recusals} | {motion.target_id}
    )
    if record.paper:
        missing = [person for person in record.paper_attendees if person not in excluded_ids]
        for msgid, people in (
            (sentence_templates.SILENT["open"], [person for person in missing if person in record.added]),
            (sentence_templates.AWAY, [person for person in missing if person not in record.added]),
        ):
            names = [session_state.named[person] for person in people]
            sentences += [build_message(msgid, names={"names": names})] if names else []
        return sentences
    at = motion.declared_at
    assert at is not None
    silent = [
        session_state.named[attendance.person_id]
        for attendance in session_state.attendance
        if attendance.came_at <= at and (attendance.left_at is None or attendance.left_at > at)
        if attendance.person_id not in excluded_ids and attendance.person_id in session_state.named
    ]
    return (
        [*sentences, build_message(sentence_templates.SILENT[motion.form], names={"names": silent})]
        if silent
        else sentences
    )
