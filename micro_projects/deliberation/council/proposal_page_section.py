"""The council's decisions on a proposal and their recorded reasons, for the proposal's page."""

from __future__ import annotations

from functools import cache
from typing import Any, NamedTuple

from flask import render_template
from flask_babel import gettext as _
from markupsafe import Markup
from sqlalchemy import Select, exists, select

from micro_projects.community.people.models import Person
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.minutes.models import Minutes, Suggestion
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.paper_records.rules import Proceedings
from micro_projects.deliberation.council.sessions import outcomes
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.speeches.models import Speech
from micro_projects.deliberation.council.summaries.models import DiscussionSummary
from micro_projects.disclosure.corrections.queries import list_published
from micro_projects.disclosure.log.models import ContentPart, LogEntry, Notice, NoticeSubject
from micro_projects.disclosure.notices import current_text
from micro_projects.disclosure.notices import page_queries as notice_page_queries
from micro_projects.disclosure.redactions.redacted_columns import is_withheld
from micro_projects.extensions import db
from micro_projects.proposals.proposal import procedure
from micro_projects.proposals.proposal.models import Proposal


class CouncilDecision(NamedTuple):
    outcome: outcomes.Outcome
    session: CouncilSession
    speeches: list[tuple[str, str]]
    """Each speaker's name and points, or a paper record's reasons. Empty if the minutes were corrected or redacted."""


def render_decisions(proposal: Proposal) -> str:
    """Render the decisions, newest first, and the summary of the open discussion; empty if there are none."""
    if proposal.state in procedure.UNSCREENED:
        return ""
    decisions = list_decisions(proposal.id)
    is_summarised = proposal.simplified and proposal.state not in ("screened_in", "deliberating")
    summary = _find_summary(proposal.id) if is_summarised else None
    if not decisions and not summary:
        return ""
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template("deliberation/council/_proposal_decisions.html", decisions=decisions, summary=summary)
    )


def list_decisions(proposal_id: int) -> list[CouncilDecision]:
    decisions: dict[int, CouncilDecision] = {}
    rows = db.session.execute(*_select_motions(proposal_id))
    is_reworded = cache(lambda code: bool(list_published(code, "minutes", "attendance")))
    for item, motion, session, name, points, paper, is_revised in rows:
        if outcomes.is_decision(motion):
            decision = decisions.setdefault(
                motion.id, CouncilDecision(outcomes.Outcome(item, motion), session, [])
            )
            reasons = Proceedings.from_json(paper).get_grounds(item.number) if paper else points
            if (
                reasons
                and not is_revised
                and not (session.subject.is_corrected and is_reworded(session.code))
            ):
                decision.speeches.append((name or _("主要理由"), reasons))
    return list(decisions.values())


@built_once
def _select_motions(proposal_id: int) -> Select[*tuple[Any, ...]]:
    """Build the query for the motions on a proposal, with a row for each speech once there are minutes."""
    is_revised = exists().where(
        Suggestion.session_id == CouncilSession.id, Suggestion.state == "accepted"
    ) | is_withheld("session", CouncilSession.id, "session.minutes", "minutes")
    return (
        select(
            AgendaItem,
            Motion,
            CouncilSession,
            Person.public_name,
            Speech.said,
            PaperRecord.proceedings_json,
            is_revised,
        )
        .select_from(AgendaItem)
        .join(Motion, Motion.item_id == AgendaItem.id)
        .join(CouncilSession, CouncilSession.id == AgendaItem.session_id)
        .outerjoin(Minutes, Minutes.session_id == CouncilSession.id)
        .outerjoin(Speech, (Speech.item_id == AgendaItem.id) & (Speech.session_id == Minutes.session_id))
        .outerjoin(Person, Person.id == Speech.person_id)
        .outerjoin(PaperRecord, (PaperRecord.session_id == Minutes.session_id) & PaperRecord.confirmed)
        .where(AgendaItem.subject_id == proposal_id)
        .order_by(Motion.id.desc(), Speech.given_at, Speech.number)
    )


def _find_summary(proposal_id: int) -> tuple[Notice, str] | None:
    """Return the notice and corrected text of the latest summary that covers a proposal, unless it is redacted."""
    rows = db.session.execute(*_select_summary_parts(proposal_id)).all()
    if not rows:
        return None
    notice, entry, _part = rows[0]
    published = notice_page_queries.facts_of({part.name: part for _notice, _entry, part in rows})
    _sentence, facts = current_text.read_notice(notice, entry, published)
    text = (facts or {}).get("discussion_summary")
    return (notice, text) if text else None


@built_once
def _select_summary_parts(proposal_id: int) -> Select[Notice, LogEntry, ContentPart]:
    newest = (
        select(DiscussionSummary.notice_id)
        .join(NoticeSubject, NoticeSubject.notice_id == DiscussionSummary.notice_id)
        .where(NoticeSubject.subject_id == proposal_id)
        .order_by(DiscussionSummary.notice_id.desc())
        .limit(1)
    )
    return (
        select(Notice, LogEntry, ContentPart)
        .select_from(Notice)
        .join(LogEntry, (LogEntry.log_id == Notice.log_id) & (LogEntry.index == Notice.log_index))
        .join(ContentPart, (ContentPart.log_id == LogEntry.log_id) & (ContentPart.index == LogEntry.index))
        .where(Notice.id == newest.scalar_subquery())
    )
