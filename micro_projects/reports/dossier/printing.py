"""Typeset a dossier. Like every printed document it is in Chinese, the binding language."""

from __future__ import annotations

import re
from base64 import b64encode
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime

from flask import current_app
from flask_babel import gettext as _

from micro_projects.community.files import storage
from micro_projects.community.files.models import File
from micro_projects.community.files.rules import WIDTHS
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.disclosure.corrections.links import build_history_url, describe_history
from micro_projects.disclosure.corrections.queries import list_notes
from micro_projects.disclosure.corrections.rules import ENTRY_KIND, read_new_values
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.notices import display, page_queries
from micro_projects.disclosure.open_data.tables.corrected_entries import apply_corrections
from micro_projects.disclosure.open_data.tables.input_types import Disclosure
from micro_projects.disclosure.printouts import template_blocks
from micro_projects.execution.project.description_queries import apply_description
from micro_projects.execution.project.machine import STATES
from micro_projects.execution.project.models import Project
from micro_projects.proposals.proposal.redacted_text import redact_version
from micro_projects.reports.dossier import fact_sheets, queries, rules
from micro_projects.reports.dossier.gaps import list_gaps
from micro_projects.reports.dossier.payment_queries import list_payments
from micro_projects.web.formatting import last_minute, moment, money
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.pdf.documents import Data, frame
from micro_projects.web.pdf.render import typeset

EntryKey = tuple[int, int]
"""A log's id and an index in it."""
MAX_PHOTOS = 120
"""Per chapter; it bounds the memory that one request can use."""
_OMITTED_FACTS = {
    "proposal.opinion": ("kind", "favourable"),
    "proposal.approved": ("approved",),
    "project.acceptance_requested": ("number",),
    "supervision.assigned": ("rotation",),
}
"""Facts that an entry's sentence already states, or that mean nothing without their draw codes."""


def render_dossier(project: Project, now: datetime, *, for_staff: bool = False) -> bytes:
    """Return the project's dossier as a PDF: the public one, or with the payments' internal details."""
    payments = list_payments(project)
    sections = queries.load_sections(project)
    entries = {
        (entry.log_id, entry.index): entry for section in sections.values() for entry in section.entries
    }
    parts = queries.load_parts(list(entries.values()))
    place = place_queries.by_id(project.place_id)
    images: list[str] = []
    with force_chinese():
        records = _describe_entries(entries, parts, project)
        gaps = [[_(sections[gap.chapter].title), gap.text] for gap in list_gaps(project, sections, payments)]
        sheets = {"payments": fact_sheets.describe_payments(project, payments, for_staff=for_staff)}
        sheets |= fact_sheets.describe_signers(project)
        chapters = [
            {
                "title": _(section.title),
                "status": "" if section.status == "complete" else _(rules.STATUSES[section.status][0]),
                "lines": _describe_proposal(project) if key == "proposal" else [],
                "sheets": sheets.get(key, []),
                "records": [
                    record
                    for entry in section.entries
                    if (record := records.get((entry.log_id, entry.index)))
                ],
                **_describe_photos(section.photos, images),
            }
            for key, section in sections.items()
        ]
        cover = [
            [_("项目名称"), project.title],
            [_("项目编号"), project.code],
            [_("社区"), place.name],
            [_("类别"), _(KINDS[project.kind])],
            [_("立项金额"), money(project.approved)],
            [_("状态"), _(STATES[project.state])],
            [_("生成时间"), moment(now)],
        ]
        if any(entry.kind == ENTRY_KIND and entry.subject_code == project.code for entry in entries.values()):
            cover.append([_("更正记录"), build_history_url(project.code)])
        cover += [[_("补充说明"), text] for text, _published in list_notes(project.code)]
        data = frame(_("项目档案"), place.name, project.code) | {
            "cover": cover,
            "chapters": chapters,
            "gaps": gaps,
            "exceptions": fact_sheets.describe_exceptions(project),
            "for_staff": for_staff,
        }
    return typeset("dossier", data, dated=now, images=images)


def _describe_proposal(project: Project) -> list[list[str]]:
    """Return the proposal's final text as labelled lines, with redactions applied."""
    version = queries.find_final_text(project)
    if version is None:
        return []
    text = apply_description(project, redact_version(version))
    if project.subject.is_corrected and text.title == version.title:  # a redacted title stays so
        text = replace(text, title=project.title)
    return [[_(field.label), field.value] for field in text.shown()]


def _describe_entries(
    entries: Mapping[EntryKey, LogEntry], parts: Mapping[EntryKey, dict[str, ContentPart]], project: Project
) -> dict[EntryKey, Data]:
    """Return the print data of the entries as corrected. The corrections themselves show the old values."""
    keys = sorted(entries)
    published = [_read_entry(entries[key], parts[key]) for key in keys]
    corrected = apply_corrections(published, current_app.extensions["settings"].base_url)
    corrections = [entry for entry in published if entry.kind == ENTRY_KIND]
    # A corrected claim is published again under its number.
    claims = {entry.facts.get("number"): entry for entry in corrected if entry.kind == "project.receipts"}
    other_items = queries.list_other_items(project)
    return {
        key: _describe_entry(entry, parts[key], project.code, corrections, other_items[entry.about])
        for key, entry in zip(keys, corrected, strict=True)
        if entry.kind != "project.receipts" or claims[entry.facts.get("number")] is entry
    }


def _read_entry(entry: LogEntry, parts: dict[str, ContentPart]) -> Disclosure:
    subject = (entry.subject_kind or "", entry.subject_code or "")
    facts = page_queries.facts_of(parts) or {}
    return Disclosure(
        str(entry.log_id), entry.index, entry.issued_at, entry.kind, *subject, display.sentence(entry), facts
    )


def correct_minutes(text: str, session: str, corrections: Sequence[Disclosure]) -> str:
    """Return the signed minutes with their corrected paragraphs and a link to the history."""
    values = read_new_values(
        change for entry in corrections if entry.about == session for change in entry.facts.get("changes", ())
    )
    for name, value in values.items():
        if name.startswith("paragraph-"):
            number = int(name.removeprefix("paragraph-"))
            if match := re.search(rf"(?ms)^{number}\. (.*?)(?=\n{number + 1}\. |\Z)", text):
                text = text[: match.start(1)] + (value or _("这部分内容已依法遮盖。")) + text[match.end(1) :]
    return f"{text}\n{describe_history(session)}" if values else text


def _describe_entry(
    entry: Disclosure,
    parts: dict[str, ContentPart],
    code: str,
    corrections: Sequence[Disclosure],
    others: Sequence[int],
) -> Data:
    """Return a log entry's print data. A notice about a whole batch keeps only this project's rows."""
    texts = [entry.text]
    for name in ("minutes", "answer", "words", "facts"):
        if name not in parts:
            continue
        if (body := parts[name].shown_body) is None:
            texts.append(_("这部分内容已依法遮盖。"))
        elif name == "minutes":
            minutes = correct_minutes(body.decode(), entry.about, corrections)
            texts.append(rules.omit_items(minutes, others, _("（其他项目的议题从略，全文见公开日志。）")))
        elif name != "facts":
            texts.append(body.decode())
    facts = {} if "minutes" in parts else rules.remove_hashes(entry.facts)
    if facts.get("reply") == "reimbursed":
        for key in ("reply", "contracted", "days_late"):  # there is no contractor or contract
            facts.pop(key, None)
    if isinstance(period := facts.get("period"), dict) and period.get("ends_at"):
        texts.append(_("公示截止时间：%(at)s。", at=last_minute(datetime.fromisoformat(period["ends_at"]))))
    if entry.about_kind == "cycle":
        for name in {"proposals", "projects"} & facts.keys():
            rows = [row for row in facts[name] if code in (row.get("proposal"), row.get("code"))]
            # The first chapter has the opinions and the text, with the redactions of every notice applied.
            facts[name] = [
                {key: value for key, value in row.items() if key not in ("text", "opinions")} for row in rows
            ]
    if entry.kind.startswith("money.") and (entry.kind != "money.contract" or "method" in facts):
        facts = {}  # the sentence says it all
    omitted = _OMITTED_FACTS.get(entry.kind, ())
    facts = {key: value for key, value in facts.items() if key not in omitted and value != code}
    block = display.content(entry.kind, facts)
    return {
        "title": display.kind_name(entry.kind),
        "index": entry.index,
        "at": moment(entry.at),
        "texts": [rules.HASH.sub(_("见公开日志"), text) for text in texts],
        "block": None if block.empty else template_blocks.block(block, hashes=False),
    }


def _describe_photos(photos: list[queries.Photo], images: list[str]) -> Data:
    """Append a chapter's photos to `images`, and return their captions with a note on any left out."""
    printed = []
    for file, notice in photos[:MAX_PHOTOS]:
        try:
            images.append(_embed_photo(file))
        except FileNotFoundError:
            continue
        caption = " · ".join(filter(None, (notice, file.alt, moment(file.uploaded_at))))
        printed.append({"image": len(images) - 1, "caption": caption})
    omitted = len(photos) - len(printed)
    return {"photos": printed, "omitted": _("另有%(n)d张照片未收录。", n=omitted) if omitted else ""}


def _embed_photo(file: File) -> str:
    """Wrap a photo in SVG, because Typst's inputs are text."""
    content = b64encode(storage.read(file.token, str(WIDTHS[0]))).decode()
    size = f'width="{file.width}" height="{file.height}"'
    image = f'<image {size} href="data:image/jpeg;base64,{content}"/>'
    return f'<svg xmlns="http://www.w3.org/2000/svg" {size}>{image}</svg>'
