"""The scheduler's commands for surveys: store opinion groups, close a survey and anonymise its answers."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Mapping, Sequence
from datetime import datetime
from random import SystemRandom

from sqlalchemy import delete, insert, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.deliberation.viewpoints import queries, rules, sealed_answers
from micro_projects.deliberation.viewpoints.groups import results
from micro_projects.deliberation.viewpoints.groups.results import Result
from micro_projects.deliberation.viewpoints.models import (
    AnonymisedStance,
    Conversation,
    OpinionResult,
    Participant,
    Statement,
)
from micro_projects.disclosure.facts import redactable_parts
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

CLOSED = N_(
    "观点征集“%(question)s”结束：%(participants)d位居民参加，观点和按组的统计附后，不含任何个人的回答。"
)
TOO_FEW = N_("观点征集“%(question)s”结束：%(participants)d位居民参加，不足%(fewest)d人，不公开统计。")
ENDED = N_("您发起的观点征集“%(question)s”已结束，请查看结果。")
AT_ONCE = 2000
"""Target number of answers anonymised per transaction.

A smaller batch would hide each person among too few others.
"""


def keep_groups(
    by: Actor,
    conversation: Conversation,
    version: int,
    found: Result,
    clusters: dict[int, int | None],
    now: datetime,
) -> None:
    """Store the opinion groups of one `version` of the answers.

    `clusters` maps roll entry ids to groups; each participant is shown only their own.
    """
    permit(by, "conversation.group", conversation.place_id, conversation.path)
    require(conversation.state == "open", rules.NOT_OPEN)
    _store_result(conversation.id, version, found, now)
    _store_clusters(conversation.id, clusters)
    audit_trail.write_audit_entry(
        by, "conversation.group", conversation.ref, now, version=version, groups=len(found.sizes)
    )


def _store_clusters(conversation_id: int, clusters: Mapping[int, int | None]) -> None:
    """Store each participant's opinion group, by roll entry id, skipping those that are unchanged."""
    changed = {
        entry: sheet._replace(cluster=clusters[entry])
        for entry, sheet in sealed_answers.load_sheets(conversation_id).items()
        if clusters.get(entry, sheet.cluster) != sheet.cluster
    }
    sealed_answers.store_sheets(conversation_id, changed)


def _store_result(conversation_id: int, version: int, result: Result, now: datetime) -> None:
    row = db.session.get(OpinionResult, conversation_id)
    content = results.serialise(result)
    if row is None:
        db.session.add(
            OpinionResult(conversation_id=conversation_id, version=version, at=now, content=content)
        )
    else:
        row.version = version
        row.at = now
        row.content = content
    db.session.flush()


def close(by: Actor, conversation: Conversation, found: Result, now: datetime) -> None:
    """Close a viewpoint survey whose period or proposal has ended, storing its final opinion groups `found`.

    A small survey is anonymised and published at once; for a large one the scheduler does that afterwards, in
    batches.
    """
    permit(by, "conversation.close", conversation.place_id, conversation.path)
    require(now >= conversation.closes_at or queries.has_proposal_ended(conversation), rules.NOT_OPEN)
    sealed_answers.ensure_sealed(conversation)
    totals = sealed_answers.read_totals(conversation)
    for statement in _list_statements(conversation.id):
        statement.agree, statement.disagree, statement.passed = (
            totals[statement.number, value] for value in (1, -1, 0)
        )
    conversation.sealed_totals = None
    _store_result(conversation.id, conversation.answers, found, now)
    audit_trail.apply_transition(
        conversation, rules.MACHINE, "close", by=by, at=now, participants=conversation.participants
    )
    if totals.total() <= AT_ONCE:
        anonymise_batch(conversation.id, is_whole=True)
        disclose_closed(conversation, commitment(conversation.id), now)


def disclose_closed(conversation: Conversation, answers_hash: str, now: datetime) -> None:
    """Publish the aggregate result with the hash of the anonymised answers, and notify the opener."""
    sealed_answers.get_key(conversation.id).destroy_after_commit()
    result = results.read(db.session.get_one(OpinionResult, conversation.id).content)
    sentence = TOO_FEW if rules.missing(conversation.participants) else CLOSED
    params = {"question": conversation.question, "participants": conversation.participants}
    public_message = build_message(
        sentence, **params, **({"fewest": rules.FEWEST} if sentence == TOO_FEW else {})
    )
    notification = (
        public_message if sentence == TOO_FEW else build_message(ENDED, question=conversation.question)
    )
    inbox.send_notification([conversation.opened_by], notification, _build_survey_url(conversation), now)
    disclose_about(
        conversation,
        "conversation.closed",
        public_message,
        at=now,
        facts={"answers_hash": answers_hash, **_build_log_facts(conversation, result)},
    )


def _build_survey_url(conversation: Conversation) -> str:
    return f"/conversations/{conversation.code}"


def _list_statements(conversation_id: int) -> Sequence[Statement]:
    """Return all of a survey's statements, including hidden ones."""
    return db.session.scalars(select(Statement).filter_by(conversation_id=conversation_id)).all()


def anonymise_batch(conversation_id: int, *, is_whole: bool = False) -> bool:
    """Anonymise the answers of a random batch of a closed survey's participants; return False if none were left.

    The answers are copied under random keys, in key order, and the rows that identify the people are deleted.
    """
    entries = db.session.scalars(
        select(Participant.entry_id).filter_by(conversation_id=conversation_id)
    ).all()
    if not entries:
        return False
    ids = {statement.number: statement.id for statement in _list_statements(conversation_id)}
    if not is_whole:
        entries = SystemRandom().sample(entries, min(len(entries), max(1, AT_ONCE // len(ids))))
    in_batch = Participant.entry_id.in_(entries)
    sheets = {
        os.urandom(16): sheet for sheet in sealed_answers.load_sheets(conversation_id, in_batch).values()
    }
    rows = [
        {"key": key, "statement_id": ids[number], "conversation_id": conversation_id, "value": value}
        for key in sorted(sheets)
        for number, value in sheets[key].values.items()
    ]
    if rows:
        db.session.execute(insert(AnonymisedStance), rows)
    db.session.execute(delete(Participant).filter_by(conversation_id=conversation_id).where(in_batch))
    return True


def commitment(conversation_id: int) -> str:
    """Hash the anonymised answers with their random keys, which commits without revealing them."""
    query = select(AnonymisedStance.key, AnonymisedStance.statement_id, AnonymisedStance.value)
    query = query.where(AnonymisedStance.conversation_id == conversation_id)
    digest = hashlib.sha256()
    for key, statement, value in db.session.execute(
        query.order_by(AnonymisedStance.key, AnonymisedStance.statement_id)
    ):
        digest.update(f"{key.hex()} {statement} {value}\n".encode())
    return digest.hexdigest()


def _build_log_facts(conversation: Conversation, result: Result) -> dict[str, object]:
    return {
        "conversation": conversation.code,
        "participants": conversation.participants,
        "topic": conversation.question,
        "statements": [
            {"statement": statement.number, "text": redactable_parts.mark_user_text(statement.text)}
            for statement in queries.statements(conversation.id)
        ],
        **results.published(result),
    }
