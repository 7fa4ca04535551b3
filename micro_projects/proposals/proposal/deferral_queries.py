"""Of a `Proposal` that is deferred: its newest deferral, and how its D2 stood at that moment. Parts of a statement."""

from __future__ import annotations

from typing import Any

from sqlalchemy import ScalarSelect, Text, cast, exists, func, select

from micro_projects.community.journal.models import JournalEntry
from micro_projects.db.expressions import inline_literal
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.objections import holds
from micro_projects.disclosure.objections.models import Objection
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.rules import DEFERRALS


def newest(column: Any) -> ScalarSelect[Any]:
    """A column of the journal's entry."""
    query = select(column).order_by(JournalEntry.id.desc()).limit(1).correlate(Proposal)
    acts = [inline_literal(act) for act in DEFERRALS]
    return query.where(JournalEntry.subject_id == Proposal.id, JournalEntry.act.in_(acts)).scalar_subquery()


def objected() -> ScalarSelect[Any]:
    """The objections to a D2 that held it then, for `codes`; None without any."""
    each = cast(Objection.id, Text).concat(inline_literal(":")).concat(Objection.code)
    held = holds.select_at(Proposal.id, inline_literal("D2"), newest(JournalEntry.at))
    return held.with_only_columns(func.aggregate_strings(each, " ")).correlate(Proposal).scalar_subquery()


def codes(objections: str) -> list[str]:
    """The codes in what `objected` found, oldest first."""
    pairs = (one.partition(":") for one in objections.split())
    return [code for _id, _colon, code in sorted(pairs, key=lambda pair: int(pair[0]))]


def let_go() -> ScalarSelect[Any]:
    """Whether its newest D2 had let it go by then; a notice from before the council's last vote is none."""
    voted_since = exists().where(
        JournalEntry.subject_id == Proposal.id,
        JournalEntry.act == inline_literal("proposal.advance"),
        JournalEntry.at > Notice.posted_at,
    )
    in_time = NoticeSubject.released_at <= newest(JournalEntry.at)
    query = select(in_time & ~voted_since.correlate(Proposal, Notice)).select_from(NoticeSubject)
    query = query.join(Notice, Notice.id == NoticeSubject.notice_id)
    query = query.where(NoticeSubject.subject_id == Proposal.id, Notice.kind == inline_literal("D2"))
    return query.order_by(Notice.id.desc()).limit(1).correlate(Proposal).scalar_subquery()
