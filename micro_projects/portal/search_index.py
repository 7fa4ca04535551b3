"""Search index maintenance. Entries are written in the publishing transaction; the scheduler finishes long lists."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import delete, select

from micro_projects.community.places.models import Place
from micro_projects.db import bulk
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import ContentPart, Notice
from micro_projects.disclosure.log.notice_kinds import KINDS
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.disclosure.notices.current_text import read_published
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.disclosure.redactions.rules import IN_FORCE, SHOWN_STATES
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.neighbourhood.duty_lists import queries as duty_list_queries
from micro_projects.neighbourhood.duty_lists.models import ListLine
from micro_projects.portal import search_queries, search_rules
from micro_projects.portal.models import SearchEntry, SearchTerm
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import NOTICES, Proposal, ProposalVersion
from micro_projects.proposals.proposal.redacted_text import redact_version, redact_versions, withheld_words
from micro_projects.proposals.proposal.text_fields import Text
from micro_projects.web.i18n.messages import format_message

EXCERPT = 120
# The approximate maximum list entries and terms indexed per transaction.
ENTRIES = 50
TERMS = 1500


def notice_posted(notice: Notice, subjects: Sequence[Any], now: datetime) -> None:
    put("notice", notice.code, notice.path, KINDS[notice.kind].name, _read_sentence(notice), now)


def reword_notice(notice_id: int, now: datetime) -> None:
    notice_posted(db.session.get_one(Notice, notice_id), (), now)


def _read_sentence(notice: Notice) -> str:
    """Return a notice's Chinese summary as corrected; empty if it is redacted."""
    part = db.session.get_one(ContentPart, (notice.log_id, notice.log_index, "text"))
    sentence = (part.shown_body or b"").decode()
    if notice.corrected_at and sentence and (entry := log_queries.entry_of(notice)).shown_facts:
        published = read_published(notice, entry, None)
        sentence = published.wording or format_message(entry.sentence, published.arguments, "zh")
    return f"本公示的依据已失效，不予生效。原内容：{sentence}" if notice.is_void else sentence  # zh only


def reindex_after_redaction(log_id: int, index: int) -> None:
    """Reindex the notice and its related proposals after content was redacted or restored."""
    notice = db.session.scalar(select(Notice).where(Notice.log_id == log_id, Notice.log_index == index))
    if notice is None:
        return
    notice_posted(notice, (), notice.posted_at)
    if f"notice.{notice.kind}" in NOTICES:
        _reindex_redacted_proposals(notice.place_id, notice.posted_at)


def forget_withheld(now: datetime) -> None:
    """Reindex proposals in areas with redactions, because earlier releases also indexed redacted text."""
    places = select(Redaction.place_id).where(Redaction.state.in_(IN_FORCE)).distinct()
    for place_id in db.session.scalars(places).all():
        _reindex_redacted_proposals(place_id, now)


def _reindex_redacted_proposals(place_id: int, now: datetime) -> None:
    """Reindex, with redacted text, all proposals by authors who have redactions in the community."""
    authors = [*withheld_words(place_id, SHOWN_STATES)]
    query = select(Proposal).where(Proposal.author_id.in_(authors), Proposal.version > 0)
    affected = db.session.scalars(query).all()
    versions = proposal_queries.versions([proposal.id for proposal in affected])
    for proposal, text in zip(
        affected, redact_versions([versions[proposal.id] for proposal in affected]), strict=True
    ):
        _index_proposal(proposal, text, now)


def proposal_written(proposal: Proposal, words: ProposalVersion, now: datetime) -> None:
    """Index a proposal's current version with redactions applied. Drafts have no version and are not indexed."""
    _index_proposal(proposal, redact_version(words), now)


def renumber_proposal(proposal: Proposal, old_code: str, now: datetime) -> None:
    if row := search_queries.entry("proposal", old_code):
        row.code = proposal.code
    proposal_written(proposal, proposal_queries.version(proposal.id, proposal.version), now)


def _index_proposal(proposal: Proposal, text: Text, now: datetime) -> None:
    body = "\n".join(line.value for line in text.shown())
    put("proposal", proposal.code, proposal.path, proposal.title, body, now)


def retitle_proposal(proposal_id: int, now: datetime) -> None:
    proposal = proposal_queries.by_id(proposal_id)
    version = proposal_queries.version(proposal.id, proposal.version)
    db.session.refresh(version, ["is_corrected"])
    proposal_written(proposal, version, now)


def retitle_project(project_id: int, now: datetime) -> None:
    project = db.session.get_one(Project, project_id)
    put("project", project.code, project.path, project.title, project.location, now)


def reindex_masked_proposal(proposal_id: int, now: datetime) -> None:
    proposal = proposal_queries.by_id(proposal_id)
    if proposal.is_public:
        retitle_proposal(proposal_id, now)
        _reindex_notices(proposal)


def reindex_masked_project(project_id: int, now: datetime) -> None:
    retitle_project(project_id, now)
    _reindex_notices(db.session.get_one(Project, project_id))


def _reindex_notices(subject: Proposal | Project) -> None:
    for notice in log_queries.of_subject(subject.id):
        sentence = mask_queries.mask_title(subject, _read_sentence(notice))
        put("notice", notice.code, notice.path, KINDS[notice.kind].name, sentence, notice.posted_at)


def project_funded(project: Project, by: Actor, now: datetime) -> None:
    put("project", project.code, project.path, project.title, project.location, now)


def list_published(place: Place, kind: str, lines: Sequence[ListLine], now: datetime) -> None:
    """Drop a batch of old entries and index one batch of the new list; the scheduler does the rest."""
    _delete_entries([entry_id for entry_id, _ in _load_list_entries(place.path, kind).values()][:ENTRIES])
    index_list_batch(place.id, kind)


def index_list_batch(place_id: int, kind: str) -> bool:
    """Index one batch of the area's newest list; return False once nothing is left to do."""
    edition = duty_list_queries.newest(place_id, kind)
    path = db.session.get_one(Place, place_id).path
    assert edition is not None
    indexed = _load_list_entries(path, kind)
    if older := [entry_id for entry_id, at in indexed.values() if at != edition.at]:
        _delete_entries(older[:ENTRIES])
        return True
    entries = []
    terms = []
    for line in duty_list_queries.lines_but(edition.id, indexed, ENTRIES):
        body = "\n".join(filter(None, (line.said, line.whom, line.how, line.spot, line.unit)))
        entries.append(
            (kind, line.code, path, line.name, _build_excerpt(body), bulk.encode_instant(edition.at))
        )
        terms.append(search_rules.indexed(f"{line.name} {line.code}", body))
        if sum(map(len, terms)) > TERMS:
            break
    ids = bulk.reserve_ids(SearchEntry, len(entries))
    bulk.insert_rows(
        SearchEntry,
        "id kind code path title excerpt at",
        [(new_id, *entry) for new_id, entry in zip(ids, entries, strict=True)],
    )
    bulk.insert_rows(
        SearchTerm,
        "term entry_id",
        [(term, new_id) for new_id, entry_terms in zip(ids, terms, strict=True) for term in entry_terms],
    )
    return bool(entries)


def _load_list_entries(path: str, kind: str) -> dict[str, tuple[int, datetime]]:
    """Return (search entry id, edition time) by line code."""
    query = select(SearchEntry.code, SearchEntry.id, SearchEntry.at)
    rows = db.session.execute(query.where(SearchEntry.kind == kind, SearchEntry.path == path))
    return {code: (entry_id, at) for code, entry_id, at in rows}


def _delete_entries(entry_ids: Sequence[int]) -> None:
    db.session.execute(delete(SearchTerm).where(SearchTerm.entry_id.in_(entry_ids)))
    db.session.execute(delete(SearchEntry).where(SearchEntry.id.in_(entry_ids)))


def _build_excerpt(body: str) -> str:
    lines = (" ".join(line.split()) for line in body.splitlines())
    return " / ".join(filter(None, lines))[:EXCERPT]


def put(kind: str, code: str, path: str, title: str, body: str, now: datetime) -> None:
    row = search_queries.entry(kind, code)
    if row is None:
        row = SearchEntry(kind=kind, code=code, path=path, title=title, excerpt="", at=now)
        db.session.add(row)
    row.title = title
    row.excerpt = _build_excerpt(body)
    db.session.flush()
    db.session.execute(delete(SearchTerm).where(SearchTerm.entry_id == row.id))
    terms = search_rules.indexed(f"{title} {code}", body)
    bulk.insert_rows(SearchTerm, "term entry_id", [(term, row.id) for term in terms])
