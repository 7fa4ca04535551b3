"""The confirmation page that previews what an action would publish (see `web.preview`)."""

from __future__ import annotations

import base64
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from flask import render_template, request
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.facts import layout as fact_layout
from micro_projects.disclosure.facts.layout import FactBlock, Table
from micro_projects.disclosure.log.notice_kinds import KINDS
from micro_projects.disclosure.notices import display, headings
from micro_projects.disclosure.notices.digest import build_digest
from micro_projects.disclosure.notices.display import RulesetDisplay
from micro_projects.web import preview
from micro_projects.web.formatting import format_yuan
from micro_projects.web.i18n.locale import language, translate_signed
from micro_projects.web.i18n.messages import format_message
from micro_projects.web.pending_disclosure import DRAWN, PublicPage, PublicRow, WouldPublish

MOST_PICTURE = 2 * 1024 * 1024
"""The largest image shown inline, in bytes. Larger ones are only listed by name."""


@dataclass(frozen=True, slots=True)
class AttachmentPreview:
    name: str
    media: str
    text: str = ""
    picture: str = ""


@dataclass(frozen=True, slots=True)
class EntryPreview:
    name: str
    text: str
    """The binding Chinese text."""
    ends_at: datetime | None
    """The end of the notice period that the entry starts, or None."""
    glance: Table | None
    block: FactBlock
    pack: RulesetDisplay | None
    papers: Sequence[AttachmentPreview]
    drawn: bool
    """Whether the entry is a random draw, whose result cannot be previewed."""
    provisional: bool = False
    """Whether its period depends on a year whose holidays are not in the calendar yet."""
    summary: str = ""
    """`text` in the reader's language."""
    page: PublicPage | None = None
    """Its own page, if residents read it elsewhere than in the log."""
    key_facts: FactBlock | None = None


def page(would: Sequence[WouldPublish], changed: bool, fields: Sequence[tuple[str, str]]) -> str:
    """Render the preview of the entries in `would`, with confirm and back buttons that resubmit `fields`."""
    return render_template(
        "disclosure/preview.html",
        previews=build_previews(would),
        changed=changed,
        fields=fields,
        back_name=preview.BACK,
        action=request.full_path.rstrip("?"),
    )


def build_previews(would: Sequence[WouldPublish]) -> list[EntryPreview]:
    return [_build_entry_preview(publication) for publication in would]


def _build_entry_preview(publication: WouldPublish) -> EntryPreview:
    """Format one prospective log entry for the preview page, omitting the facts of a random draw."""
    prefix, _dot, rest = publication.kind.partition(".")
    is_draw = publication.kind.startswith(DRAWN)
    facts: dict[str, Any] = {} if is_draw else dict(publication.facts)
    period = facts.get("period") if prefix == "notice" and rest in KINDS else None
    ends = period.get("ends_at") if isinstance(period, dict) else None
    entry = EntryPreview(
        display.kind_name(publication.kind),
        publication.sentence.chinese(),
        datetime.fromisoformat(ends) if ends else None,
        fact_layout.overview(facts),
        display.content(publication.kind, facts),
        display.format_ruleset(facts),
        [
            _build_attachment_preview(name, media, body)
            for name, (media, body) in sorted(publication.attachments.items())
        ],
        is_draw,
        isinstance(period, dict) and bool(period.get("provisional")),
        summary=format_message(
            translate_signed(publication.sentence.msgid), publication.sentence.kept(), language()
        ),
        page=publication.page,
    )
    return _show_as_notice(entry, publication, rest) if prefix == "notice" and rest in KINDS else entry


def _show_as_notice(entry: EntryPreview, publication: WouldPublish, kind: str) -> EntryPreview:
    """Give a notice the title and digest of its page."""
    digest = build_digest(kind, publication.facts)
    place = place_queries.place(publication.place)
    project_title = publication.sentence.kept().get("title")
    public_page = PublicPage(
        title=headings.format_draft_title(
            kind, publication.facts["notice"], place, project_title if isinstance(project_title, str) else ""
        ),
        headline=digest.headline,
        details=[_("%(issuer)s发布", issuer=headings.format_issuer(place)), entry.name],
        rows=[
            PublicRow(
                item.title,
                [item.outcome, format_yuan(item.amount) if item.amount else "", item.votes, item.location],
                item.reduction or item.reason,
            )
            for item in digest.items
        ],
        paragraphs=[entry.summary] if digest.needs_summary else [],
    )
    return replace(
        entry,
        page=public_page,
        key_facts=display.content(publication.kind, digest.key_facts),
        block=display.content(publication.kind, digest.other_facts),
    )


def _build_attachment_preview(name: str, media: str, body: bytes) -> AttachmentPreview:
    """Prepare an attachment for preview: text inline, a small image as a data URL, anything else by name."""
    if media == "text/plain":
        return AttachmentPreview(name, media, text=body.decode())
    if media.startswith("image/") and len(body) <= MOST_PICTURE:
        return AttachmentPreview(
            name, media, picture=f"data:{media};base64,{base64.b64encode(body).decode()}"
        )
    return AttachmentPreview(name, media)
