"""Commands to ask and answer questions about a proposal, and to chase missing answers (P7)."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.models import Cycle
from micro_projects.deliberation.discussion import notifications, rules
from micro_projects.deliberation.discussion.comments import rules as comment_rules
from micro_projects.deliberation.discussion.contributions import (
    clean_contribution,
    get_author_id,
    get_on_behalf_of,
    notify_if_assisted,
)
from micro_projects.deliberation.discussion.photos.actions import attach_photo
from micro_projects.deliberation.discussion.questions import queries
from micro_projects.deliberation.discussion.questions import rules as question_rules
from micro_projects.deliberation.discussion.questions.models import Answer, Question
from micro_projects.deliberation.moderation import actions as moderation_actions
from micro_projects.deliberation.moderation.holding import hold_if_required
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.proposals.proposal import authorship, procedure
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.endings import ENDED_STATES, HAS_ENDED
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

LATE = {
    "worker": N_(
        "提问逾期：对提案%(code)s《%(title)s》的一个提问，社区工作者应在%(until)s前公开答复，目前尚无答复记录。"
    ),
    "officer": N_(
        "提问逾期：对提案%(code)s《%(title)s》的一个提问，街道专员应在%(until)s前公开答复，目前尚无答复记录。"
    ),
    "committee": N_(
        "提问逾期：对提案%(code)s《%(title)s》的一个提问，社区党委 · 居委会应在%(until)s前公开答复，目前尚无答复记录。"
    ),
    "author": N_(
        "提问逾期：对提案%(code)s《%(title)s》的一个提问，提案人应在%(until)s前公开答复，目前尚无答复记录。"
    ),
}


def may_ask(proposal: Proposal, cycle: Cycle) -> bool:
    """Return whether a proposal takes questions. An open discussion takes them from screening onwards."""
    return rules.may_speak(proposal.state) or procedure.awaits_summary(proposal, cycle)


def ask(
    by: Actor,
    proposal: Proposal,
    to_role: str,
    words: str,
    now: datetime,
    *,
    entry: RollEntry | None = None,
    photo: StoredUpload | None = None,
) -> Question:
    """Post a public question, and notify those who must answer.

    A community worker passes a resident's roll `entry` to ask on their behalf.
    """
    permit(by, "deliberation.ask", proposal.place_id, proposal.path)
    cycle = proposal_queries.cycle_of(proposal)
    require(may_ask(proposal, cycle), rules.NOT_DELIBERATING)
    words = clean_contribution(words, comment_rules.LONGEST)
    require(to_role in question_rules.ROLES_ASKED, rules.UNKNOWN_CHOICE)
    require(
        to_role != "committee" or people_queries.holders(proposal.path, now, (to_role,)),
        question_rules.NO_COMMITTEE_MEMBER,
    )
    author_id = get_author_id(by, proposal, entry)
    require(to_role != question_rules.AUTHOR or author_id != proposal.author_id, question_rules.OWN_PROPOSAL)
    ruleset = cycle.pack
    if entry is None:  # questions at the service counter are not rate-limited
        moderation_actions.enforce_posting_limit(by, proposal.place_id, proposal.path, now, ruleset)
    row = Question(
        token=secrets.token_urlsafe(9),
        proposal_id=proposal.id,
        author_id=author_id,
        to_role=to_role,
        text=words,
        at=now,
        due_at=place_queries.due_after(now, ruleset.answer_days),
    )
    db.session.add(row)
    db.session.flush()
    moderation_actions.register_contribution("question", row.id, author_id, proposal.place_id, now)
    notify_if_assisted(
        by, author_id, proposal.title, notifications.build_question_url(proposal, row.token), now
    )
    attach_photo(by, proposal, "question", row.id, photo, now)
    audit_trail.write_audit_entry(
        by, "deliberation.ask", proposal.ref, now, on_behalf_of=get_on_behalf_of(by, author_id), to=to_role
    )
    notifications.send_about_question(
        _list_answerers(row, proposal, now), notifications.ASKED, proposal, row, now
    )
    return row


def answer(by: Actor, question: Question, proposal: Proposal, words: str, now: datetime) -> None:
    """Post the single public answer to a question and notify the asker. Accepted until the proposal ends."""
    permit(by, "deliberation.answer", proposal.place_id, proposal.path)
    require(may_answer(by, question.to_role, proposal), question_rules.NOT_ASKED)
    require(not queries.is_answered(question.id), question_rules.ALREADY_ANSWERED)
    require(not queries.is_hidden(question.id), question_rules.QUESTION_HIDDEN)
    require(proposal.state not in ENDED_STATES, HAS_ENDED)
    words = clean_contribution(words, rules.LONGEST_ANSWER)
    answerer_id = (
        proposal.author_id
        if question.to_role == question_rules.AUTHOR and not proposal.by_committee
        else by.id
    )
    db.session.add(Answer(question_id=question.id, by_id=answerer_id, text=words, at=now))
    db.session.flush()
    if question.to_role == question_rules.AUTHOR:
        hold_if_required("answer", question.id, proposal.place_id, now)
    audit_trail.write_audit_entry(
        by,
        "deliberation.answer",
        proposal.ref,
        now,
        on_behalf_of=get_on_behalf_of(by, answerer_id),
        question=question.id,
    )
    notifications.send_about_question([question.author_id], notifications.ANSWERED, proposal, question, now)


def may_answer(by: Actor, to_role: str, proposal: Proposal) -> bool:
    """Return whether `by` may answer a question put to `to_role`. A community worker may answer for the author."""
    if to_role == question_rules.AUTHOR:
        return authorship.is_author(by, proposal) or is_worker(by, proposal.path)
    return by.holds(frozenset({to_role}), proposal.path)


def remind(by: Actor, question: Question, proposal: Proposal, now: datetime) -> None:
    permit(by, "deliberation.remind", proposal.place_id, proposal.path)
    notifications.send_about_question(
        _list_answerers(question, proposal, now), notifications.ANSWER_SOON, proposal, question, now
    )


def note_unanswered(by: Actor, question: Question, proposal: Proposal, now: datetime) -> None:
    """Publish that a question was not answered in time and notify those responsible; run by the scheduler."""
    permit(by, "deliberation.note_unanswered", proposal.place_id, proposal.path)
    audit_trail.write_audit_entry(by, "deliberation.unanswered", proposal.ref, now, question=question.id)
    notifications.send_about_question(
        _list_answerers(question, proposal, now), notifications.ANSWER_LATE, proposal, question, now
    )
    disclose_about(
        proposal,
        "question.overdue",
        build_message(
            LATE[question.to_role], code=proposal.code, title=proposal.title, until=question.answer_by
        ),
        at=now,
        facts={
            "proposal": proposal.code,
            "question": question.token,
            "asked_at": question.at.isoformat(),
            "until": question.answer_by.isoformat(),
            "held_by": question.to_role,
        },
    )


def _list_answerers(question: Question, proposal: Proposal, now: datetime) -> Sequence[int]:
    """Return the ids of those who must answer: the proposal's author or the holders of the role addressed."""
    if question.to_role == question_rules.AUTHOR:
        return [proposal.author_id]
    return [holder.person_id for holder in people_queries.holders(proposal.path, now, (question.to_role,))]
