"""Data integrity checks for invariant 12: content is missing if and only if a redaction covers it."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import and_, exists, or_, select

from micro_projects.community.files.models import File
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.disclosure.masks import shown_parts
from micro_projects.disclosure.masks.entry_texts import load_texts
from micro_projects.disclosure.masks.models import MaskedPassage, MaskedText, ShownPart
from micro_projects.disclosure.masks.sources import Sources
from micro_projects.disclosure.redactions.models import Redaction, RedactionPart
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding

WITHHELD = "12 withheld"


def withheld() -> Iterator[Finding]:
    """Report each content part that is missing without a redaction, or present despite one."""
    in_force = (
        select(RedactionPart.name)
        .join(Redaction, Redaction.id == RedactionPart.redaction_id)
        .where(
            RedactionPart.log_id == ContentPart.log_id,
            RedactionPart.index == ContentPart.index,
            RedactionPart.name == ContentPart.name,
            Redaction.state.in_(("hidden", "destroyed")),
        )
        .correlate(ContentPart)
        .exists()
    )
    query = (
        select(Log.code, ContentPart.index, ContentPart.name, ContentPart.body.is_(None))
        .join(Log, Log.id == ContentPart.log_id)
        .where(
            or_(and_(ContentPart.body.is_(None), ~in_force), and_(ContentPart.body.is_not(None), in_force))
        )
    )
    for code, index, name, is_missing in db.session.execute(query):
        problem = "is missing without a redaction" if is_missing else "is visible despite a redaction"
        yield Finding(WITHHELD, f"log {code}: entry {index}: part {name} {problem}")


def disclosed() -> Iterator[Finding]:
    """Yield a finding for each confirmed redaction that was not published, or is destroyed but still has content."""
    was_published = exists().where(LogEntry.kind == "redaction", LogEntry.issued_at >= Redaction.confirmed_at)
    query = select(Redaction.code).where(
        Redaction.state.in_(("hidden", "restored", "destroyed")), ~was_published
    )
    for code in db.session.scalars(query):
        yield Finding(WITHHELD, f"redaction {code} is missing from the public log")
    undestroyed = (
        select(Redaction.code)
        .join(RedactionPart, RedactionPart.redaction_id == Redaction.id)
        .where(Redaction.state == "destroyed", RedactionPart.body.is_not(None))
    )
    for code in db.session.scalars(undestroyed):
        yield Finding(WITHHELD, f"redaction {code}: content recorded as destroyed is still stored")


def files() -> Iterator[Finding]:
    """Yield a finding for each photo or document that is hidden without a redaction, or visible despite one."""
    redacted_tokens = mask_queries.load_redacted_tokens() | mask_queries.load_masked_tokens()
    query = select(File).where(or_(File.sealed_alt.is_not(None), File.token.in_(redacted_tokens)))
    for file in db.session.scalars(query):
        if file.is_withheld != (file.token in redacted_tokens):
            problem = (
                "is missing without a redaction" if file.is_withheld else "is visible despite a redaction"
            )
            yield Finding(WITHHELD, f"the file {file.token} {problem}")


def check_masks() -> Iterator[Finding]:
    """Yield a finding for each table whose triggers a mask has left open."""
    for name in db.session.scalars(select(MaskedText.table_name).where(MaskedText.is_changing).distinct()):
        yield Finding(
            WITHHELD, f"text in table {name} can be changed, because a mask is marked as unfinished"
        )


def check_shown_parts() -> Iterator[Finding]:
    """Yield a finding for each part that is not rendered as its signed text, masks and replacement require."""
    stored = {
        (part.log_id, part.index, part.name): part.body for part in db.session.scalars(select(ShownPart))
    }
    linked = db.session.execute(select(MaskedPassage.log_id, MaskedPassage.index))
    keys = {key[:2] for key in stored} | {(log_id, index) for log_id, index in linked}
    expected = shown_parts.compute_shown(load_texts(keys), Sources()) if keys else {}
    for _log_id, index, name in sorted({key for key, _body in stored.items() ^ expected.items()}):
        yield Finding(WITHHELD, f"entry {index}: part {name} is not shown as its masks require")


CHECKS = (withheld, disclosed, files, check_masks, check_shown_parts)
