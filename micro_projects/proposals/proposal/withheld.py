"""What was withheld of proposals in a notice: no page shows it, and no later notice prints it again.

A notice is about a whole cycle and a text is carried from version to version, so the words are known by their author.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from sqlalchemy import select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.redactions import queries as redactions
from micro_projects.disclosure.redactions.rules import IN_FORCE
from micro_projects.disclosure.redactions.telling import WITHHELD
from micro_projects.extensions import db
from micro_projects.proposals.proposal import page_queries, queries
from micro_projects.proposals.proposal.models import DisclosedText, ProposalVersion, Screening
from micro_projects.proposals.proposal.text_fields import SAID, Text

OWN_WORDS = tuple(name for name, about in SAID.items() if about.own)
NOTICES = ("notice.D1", "notice.D2", "notice.D3", "notice.E8")


def told_text(version: ProposalVersion) -> Text:
    """A version as a page shows it."""
    return told_texts([version])[0]


def told_texts(versions: Sequence[ProposalVersion]) -> list[Text]:
    """The same for several."""
    return [without(one.words, gone) for one, gone in zip(versions, gone_of(versions), strict=True)]


def told_reason(screening: Screening | None, version: ProposalVersion | None) -> str | None:
    """Why a proposal was screened as it was, as its page shows it."""
    reason = screening.reason if screening else None
    return WITHHELD if reason and version and reason in gone_of([version])[0] else reason


def gone_of(versions: Sequence[ProposalVersion]) -> list[Collection[str]]:
    """For each, the withheld words of its author; no statement where its community has withheld nothing."""
    ids = [one.proposal_id for one in versions if one.any_withheld]
    proposals = queries.by_ids(ids) if ids else ()
    places = {place_id: withheld_words(place_id) for place_id in {one.place_id for one in proposals}}
    gone = {one.id: places[one.place_id].get(one.author_id, ()) for one in proposals}
    return [gone.get(one.proposal_id, ()) for one in versions]


def without(text: Text, gone: Collection[str]) -> Text:
    """A text with `WITHHELD` in the place of these words."""
    instead: dict[str, Any] = {name: WITHHELD for name in OWN_WORDS if getattr(text, name) in gone}
    return replace(text, **instead) if instead else text


def withheld_words(place_id: int, states: Sequence[str] = IN_FORCE) -> dict[int, set[str]]:
    """By author, the fields and reasons of screening that were withheld from a community's notices."""
    found: dict[int, set[str]] = {}
    withheld = redactions.withheld_in(place_id, NOTICES, states)
    pairs = [one for facts, part in withheld for one in _named(facts, {"part": part})]
    if not all(facts for facts, _part in withheld):
        pairs += [one for notice in redactions.without_facts(place_id, NOTICES) for one in _lacking(notice)]
    for author_id, words in pairs:
        found.setdefault(author_id, set()).add(words)
    return found


def _named(facts: Mapping[str, Any], part: Mapping[str, str]) -> Iterator[tuple[int, str]]:
    """Author and words of the part that a notice's facts refer to. An urgent project's has one text, the first."""
    for one in [{**facts, "text": facts}] if "wish" in facts else facts.get("proposals", ()):
        fields = [name for name in OWN_WORDS if one.get("text", {}).get(name) == part]
        if fields or one.get("reason") == part:
            proposal = queries.by_code(one["proposal"])
            if fields:
                yield (
                    proposal.author_id,
                    getattr(queries.version(proposal.id, one.get("version", 1)), *fields),
                )
            else:
                yield proposal.author_id, page_queries.screenings([proposal.id])[proposal.id].reason or ""


def _lacking(notice: Notice) -> list[tuple[int, str]]:
    """Without its facts nothing says whose a withheld part was: the words it showed, as long as one, and not there."""
    sizes, there = redactions.own_words(notice.log_id, notice.log_index)
    texts = _shown(notice)
    screened = [version.proposal_id for _, version in texts] if notice.kind == "D1" else []
    reasons = {id_: one.reason for id_, one in page_queries.screenings(screened).items()}
    shown = [
        (author_id, words)
        for author_id, version in texts
        for words in (*(getattr(version, name) for name in OWN_WORDS), reasons.get(version.proposal_id) or "")
        if len(words.encode()) in sizes
    ]
    lacking = Counter(words for _author_id, words in shown) - Counter(there)
    return [one for one in shown if one[1] in lacking]


def _shown(notice: Notice) -> list[tuple[int, ProposalVersion]]:
    """Each text that a notice printed, with its author. The first D1 also has those that did not pass."""
    listed = select(SubjectRow).join(NoticeSubject, NoticeSubject.subject_id == SubjectRow.id)
    subjects = db.session.scalars(listed.where(NoticeSubject.notice_id == notice.id)).all()
    if any(one.kind == "round" for one in subjects):  # a result prints titles alone
        return []
    rows = db.session.scalars(select(DisclosedText).where(DisclosedText.notice_id == notice.id))
    noted = {row.proposal_id: row.version for row in rows}
    first = (notice.kind, notice.number) == ("D1", 1)
    proposals = queries.received(notice.cycle_id) if first else queries.by_ids([one.id for one in subjects])
    authors = {one.id: one.author_id for one in proposals}
    query = select(ProposalVersion).where(
        ProposalVersion.proposal_id.in_(authors), ProposalVersion.made_at <= notice.posted_at
    )
    newest = {
        one.proposal_id: one
        for one in db.session.scalars(query.order_by(ProposalVersion.number))
        if one.number == noted.get(one.proposal_id, one.number)
    }
    return [(authors[id_], one) for id_, one in newest.items()]
