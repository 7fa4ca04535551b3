"""Apply redactions made in notices to proposal pages and later notices.

Redacted text is matched by author, because a notice covers a whole cycle and text is copied between versions.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from sqlalchemy import String, cast, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.masks.queries import read_original, select_original
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.redactions.redacted_columns import WITHHELD
from micro_projects.disclosure.redactions.rules import IN_FORCE
from micro_projects.extensions import db
from micro_projects.proposals.proposal import page_queries, queries
from micro_projects.proposals.proposal.corrected_text import read_corrected
from micro_projects.proposals.proposal.models import (
    NOTICES,
    DisclosedText,
    Proposal,
    ProposalVersion,
    Screening,
)
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS, Text

OWN_WORDS = tuple(name for name, about in FIELD_SPECS.items() if about.own)


def redact_version(version: ProposalVersion) -> Text:
    return redact_versions([version])[0]


def redact_versions(versions: Sequence[ProposalVersion], *, as_hashed: bool = False) -> list[Text]:
    """Return the versions' texts as every reader shows them: redacted and, unless `as_hashed`, corrected."""
    texts = []
    for version, redacted in zip(versions, list_redacted_strings(versions), strict=True):
        text = redact_text(version.words, redacted)
        if version.is_corrected and not as_hashed:
            text = read_corrected(queries.by_id(version.proposal_id), text)[0]
        texts.append(text)
    return texts


def redact_version_and_reason(
    version: ProposalVersion, screening: Screening | None
) -> tuple[Text, str | None]:
    """Return a version's text and its screening reason, both redacted and corrected."""
    (redacted,) = list_redacted_strings([version])
    reason = screening.reason_told if screening else None
    reason = WITHHELD if reason and reason in redacted else reason
    return read_corrected(queries.by_id(version.proposal_id), redact_text(version.words, redacted), reason)


def list_redacted_strings(versions: Sequence[ProposalVersion]) -> list[Collection[str]]:
    """Return each version's author's redacted strings; this runs no query if there are no redactions."""
    ids = [version.proposal_id for version in versions if version.any_withheld]
    proposals = queries.by_ids(ids) if ids else ()
    places = {
        place_id: withheld_words(place_id) for place_id in {proposal.place_id for proposal in proposals}
    }
    redacted = {proposal.id: places[proposal.place_id].get(proposal.author_id, ()) for proposal in proposals}
    return [redacted.get(version.proposal_id, ()) for version in versions]


def redact_text(text: Text, gone: Collection[str]) -> Text:
    """Replace each free-text field whose value is in `gone` with the placeholder for withheld text."""
    replacements: dict[str, Any] = {name: WITHHELD for name in OWN_WORDS if getattr(text, name) in gone}
    return replace(text, **replacements) if replacements else text


def withheld_words(place_id: int, states: Sequence[str] = IN_FORCE) -> dict[int, set[str]]:
    """Return the proposal fields and screening reasons redacted from a community's notices, by author id."""
    by_author: dict[int, set[str]] = {}
    withheld = redaction_queries.withheld_in(place_id, NOTICES, states)
    pairs = _load_field_texts(
        [reference for facts, part in withheld for reference in _iter_field_references(facts, {"part": part})]
    )
    if not all(facts for facts, _part in withheld):
        pairs += [
            pair
            for notice in redaction_queries.without_facts(place_id, NOTICES)
            for pair in _infer_redacted_texts(notice)
        ]
    for author_id, text in pairs:
        by_author.setdefault(author_id, set()).add(text)
    return by_author


def _iter_field_references(
    facts: Mapping[str, Any], part: Mapping[str, str]
) -> Iterator[tuple[str, int, str]]:
    """Yield (proposal code, version number, field name) for each reference to the redacted `part`."""
    for proposal_facts in [{**facts, "text": facts}] if "wish" in facts else facts.get("proposals", ()):
        fields = {**proposal_facts.get("text", {}), "reason": proposal_facts.get("reason")}
        for name in (*OWN_WORDS, "reason"):
            if fields.get(name) == part:
                yield proposal_facts["proposal"], proposal_facts.get("version", 1), name


def _load_field_texts(references: Sequence[tuple[str, int, str]]) -> list[tuple[int, str]]:
    """Return (author id, text) per (code, version, field); the field `reason` is the screening reason."""
    if not references:
        return []
    row_key = cast(ProposalVersion.proposal_id, String) + " " + cast(ProposalVersion.number, String)
    originals = [select_original(getattr(ProposalVersion, name), row_key) for name in OWN_WORDS]
    query = (
        select(SubjectRow.code, Proposal.author_id, Screening.reason, ProposalVersion.number, *originals)
        .select_from(SubjectRow)
        .join(Proposal, Proposal.id == SubjectRow.id)
        .join(ProposalVersion, ProposalVersion.proposal_id == Proposal.id)
        .outerjoin(Screening, Screening.proposal_id == Proposal.id)
        .where(SubjectRow.kind == Proposal.KIND, SubjectRow.code.in_({code for code, _, _ in references}))
    )
    texts: dict[tuple[str, int, str], tuple[int, str]] = {}
    for code, author_id, reason, number, *written in db.session.execute(query):
        values = dict(zip(OWN_WORDS, written, strict=True)) | {"reason": reason or ""}
        texts |= {(code, number, name): (author_id, text) for name, text in values.items()}
    return [texts[reference] for reference in references]


def _infer_redacted_texts(notice: Notice) -> list[tuple[int, str]]:
    """The facts were destroyed, so infer (author id, text) from byte sizes and the remaining texts."""
    sizes, surviving = redaction_queries.load_user_texts(notice.log_id, notice.log_index)
    texts = _list_published_versions(notice)
    screened = [version.proposal_id for _, version in texts] if notice.kind == "D1" else []
    reasons = {id_: screening.reason for id_, screening in page_queries.screenings(screened).items()}
    published = [
        (author_id, text)
        for author_id, version in texts
        for text in (
            *(read_original(version, name) for name in OWN_WORDS),
            reasons.get(version.proposal_id) or "",
        )
        if len(text.encode()) in sizes
    ]
    missing = Counter(text for _author_id, text in published) - Counter(surviving)
    return [pair for pair in published if pair[1] in missing]


def _list_published_versions(notice: Notice) -> list[tuple[int, ProposalVersion]]:
    """Return (author id, version) for each printed text; the first D1 includes rejected ones."""
    listed = select(SubjectRow).join(NoticeSubject, NoticeSubject.subject_id == SubjectRow.id)
    subjects = db.session.scalars(listed.where(NoticeSubject.notice_id == notice.id)).all()
    if any(subject.kind == "round" for subject in subjects):  # a result prints titles alone
        return []
    rows = db.session.scalars(select(DisclosedText).where(DisclosedText.notice_id == notice.id))
    disclosed_versions = {row.proposal_id: row.version for row in rows}
    is_first_notice = (notice.kind, notice.number) == ("D1", 1)
    proposals = (
        queries.received(notice.cycle_id)
        if is_first_notice
        else queries.by_ids([subject.id for subject in subjects])
    )
    authors = {proposal.id: proposal.author_id for proposal in proposals}
    query = select(ProposalVersion).where(
        ProposalVersion.proposal_id.in_(authors), ProposalVersion.made_at <= notice.posted_at
    )
    newest = {
        version.proposal_id: version
        for version in db.session.scalars(query.order_by(ProposalVersion.number))
        if version.number == disclosed_versions.get(version.proposal_id, version.number)
    }
    return [(authors[id_], version) for id_, version in newest.items()]
