"""Commands to open a viewpoint survey (conversation), add statements to it and answer them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.moderation import actions as moderation_actions
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.viewpoints import queries, rules, sealed_answers
from micro_projects.deliberation.viewpoints.models import Conversation, Participant, Statement
from micro_projects.extensions import db
from micro_projects.kernel import pii
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.kernel.text import clean_line, clean_paragraphs
from micro_projects.proposals.proposal.endings import ENDED_STATES, HAS_ENDED
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.rules import GONE, IS_GONE
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.web.access import permit


def open_conversation(
    by: Actor,
    place: Place,
    question: str,
    about: str,
    period: tuple[datetime, datetime],
    seeds: Sequence[str],
    now: datetime,
    *,
    proposal: Proposal | None = None,
) -> Conversation:
    """Create a viewpoint survey.

    `seeds` are the initial statements. The question and `period` (opens, closes) cannot change.
    """
    permit(by, "conversation.open", place.id, place.path)
    question = clean_line(question)
    about = clean_paragraphs(about)
    require(question, rules.EMPTY)
    require(len(question) <= rules.LONGEST_QUESTION, rules.TOO_LONG, most=rules.LONGEST_QUESTION)
    require(len(about) <= rules.LONGEST_ABOUT, rules.TOO_LONG, most=rules.LONGEST_ABOUT)
    require(rules.right_period(*period, now), rules.WRONG_TIME)
    seeds = [clean_line(seed) for seed in seeds]
    require(rules.right_seeds(seeds), rules.WRONG_SEEDS)
    require(proposal is None or proposal.place_id == place.id, rules.ELSEWHERE)
    require(proposal is None or proposal.state not in GONE, IS_GONE)
    require(proposal is None or proposal.state not in ENDED_STATES, HAS_ENDED)
    code = queries.next_code(place.id, place.code)
    cycle = proposal.cycle_id if proposal else None
    subject = audit_trail.new_subject("conversation", code, place.id, place.path, cycle)
    row = Conversation(
        id=subject.id,
        subject=subject,
        state=rules.MACHINE.start,
        state_since=now,
        question=question,
        about=about,
        proposal_id=proposal.id if proposal else None,
        opens_at=period[0],
        closes_at=period[1],
        opened_by=by.id,
        answers=0,
        participants=0,
    )
    db.session.add(row)
    db.session.flush()
    for number, text in enumerate(seeds, 1):
        _store_statement(row, number, text, author=by.id, seed=True, now=now)
    audit_trail.write_audit_entry(by, "conversation.open", row.ref, now, statements=len(seeds))
    return row


def add_statement(
    by: Actor, conversation: Conversation, words: str, now: datetime, *, entry: RollEntry | None = None
) -> Statement:
    """Add a resident's statement to an open survey and return it. Statements cannot be edited.

    A community worker passes the resident's roll `entry`. Raises `Refused` for a duplicate or over the per-person
    limit.
    """
    permit(by, "conversation.say", conversation.place_id, conversation.path)
    _require_open(conversation, now)
    author_id = get_author_id(by, conversation, entry)
    words = clean_line(words)
    require(words, rules.EMPTY)
    require(len(words) <= rules.LONGEST, rules.TOO_LONG, most=rules.LONGEST)
    own_count = queries.written_by(conversation.id, author_id)
    require(own_count < rules.OWN_STATEMENTS, rules.ENOUGH_SAID, most=rules.OWN_STATEMENTS)
    existing_texts = queries.all_words(conversation.id)
    require(len(existing_texts) < rules.MOST_STATEMENTS, rules.FULL)
    require(words not in existing_texts, rules.SAID_ALREADY)
    ruleset = cycle_queries.ruleset_of(conversation.place_id)
    moderation_actions.enforce_posting_limit(
        by, conversation.place_id, conversation.path, now, ruleset, speaker=author_id
    )
    row = _store_statement(
        conversation, number=len(existing_texts) + 1, text=words, author=author_id, seed=False, now=now
    )
    on_behalf_of = None if by.person_id == author_id else author_id
    audit_trail.write_audit_entry(
        by, "conversation.say", conversation.ref, now, on_behalf_of=on_behalf_of, statement=row.number
    )
    return row


def _store_statement(
    conversation: Conversation, number: int, text: str, author: int, seed: bool, now: datetime
) -> Statement:
    """Add a statement to a survey.

    `seed` marks an initial statement. Personal numbers, such as a phone number, are refused.
    """
    pii.require_no_personal_numbers(text)
    row = Statement(
        conversation_id=conversation.id,
        number=number,
        text=text,
        seed=seed,
        author_id=author,
        at=now,
        agree=0,
        disagree=0,
        passed=0,
    )
    db.session.add(row)
    db.session.flush()
    moderation_actions.register_contribution("statement", row.id, author, conversation.place_id, now)
    return row


def answer(by: Actor, conversation: Conversation, number: int, answer: str, now: datetime) -> None:
    """Record an answer to a statement.

    Answers can change until closing. The audit trail records only that the person took part, once.
    """
    permit(by, "conversation.answer", conversation.place_id, conversation.path)
    entry_id = by.roll_entry(conversation.place_id)
    require(entry_id is not None, rules.NOT_LISTED)
    assert entry_id is not None
    _record_answers(by, conversation, entry_id, person=by.id, answers={number: answer}, now=now)


def answer_for(
    by: Actor, conversation: Conversation, entry: RollEntry, answers: Mapping[int, str], now: datetime
) -> None:
    """Record a resident's answers, keyed by statement number, as a community worker. Other answers are unchanged."""
    permit(by, "conversation.answer_for", conversation.place_id, conversation.path)
    require(entry.place_id == conversation.place_id and entry.removed_at is None, rules.NOT_LISTED)
    require(answers, rules.NO_ANSWERS)
    _record_answers(by, conversation, entry.id, person=entry.person_id, answers=answers, now=now)


def _record_answers(
    by: Actor,
    conversation: Conversation,
    entry_id: int,
    person: int,
    answers: Mapping[int, str],
    now: datetime,
) -> None:
    """Record a resident's answers to a viewpoint survey's statements, keyed by statement number, adding them as a
    participant the first time. Raises `Refused` unless the survey is open and the answers are valid.
    """
    _require_open(conversation, now)
    require(set(answers.values()) <= set(rules.VALUES), rules.UNKNOWN_ANSWER)
    ids = queries.ids_of(conversation.id, list(answers))
    require(len(ids) == len(answers), rules.NO_STATEMENT)
    require(not moderation_queries.hidden("statement", list(ids.values())), rules.HIDDEN)
    sealed_answers.ensure_sealed(conversation)
    before = sealed_answers.load_sheet(conversation.id, entry_id)
    after = before._replace(
        values=before.values | {number: rules.VALUES[said] for number, said in answers.items()}
    )
    sealed = sealed_answers.seal_sheet(sealed_answers.get_key(conversation.id), after)
    db.session.merge(Participant(conversation_id=conversation.id, entry_id=entry_id, sealed=sealed))
    if not before.values:
        conversation.participants += 1
        on_behalf_of = None if by.person_id == person else person
        audit_trail.write_audit_entry(
            by, "conversation.answer", conversation.ref, now, on_behalf_of=on_behalf_of
        )
    conversation.answers += len(after.values.items() - before.values.items())
    totals = sealed_answers.read_totals(conversation)
    totals.update(after.values.items())
    totals.subtract(before.values.items())
    sealed_answers.store_totals(conversation, totals)
    db.session.flush()


def _require_open(conversation: Conversation, now: datetime) -> None:
    open_now = rules.open_now(conversation.state, conversation.opens_at, conversation.closes_at, now)
    require(open_now and not queries.has_proposal_ended(conversation), rules.NOT_OPEN)


def get_author_id(by: Actor, subject: Conversation | Proposal, entry: RollEntry | None) -> int:
    """Return `by`, or the resident for whom a community worker acts; either must be on the roll."""
    if entry is None:
        require(by.roll_entry(subject.place_id) is not None, rules.NOT_LISTED)
        return by.id
    require(is_worker(by, subject.path), rules.NOT_LISTED)
    require(entry.place_id == subject.place_id and entry.removed_at is None, rules.NOT_LISTED)
    return entry.person_id
