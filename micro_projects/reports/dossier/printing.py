"""Typeset a dossier. Like every printed document it is in Chinese, the binding language."""

from __future__ import annotations

from base64 import b64encode
from datetime import datetime

from flask_babel import gettext as _

from micro_projects.community.files import storage
from micro_projects.community.files.models import File
from micro_projects.community.files.rules import WIDTHS
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.notices import display, page_queries
from micro_projects.disclosure.printouts import template_blocks
from micro_projects.execution.project.machine import STATES
from micro_projects.execution.project.models import Project
from micro_projects.proposals.proposal.redacted_text import redact_version
from micro_projects.reports.dossier import queries, rules
from micro_projects.web.formatting import last_minute, moment, money
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.pdf.documents import Data, frame
from micro_projects.web.pdf.render import typeset

MAX_PHOTOS = 120
"""Per chapter; it bounds the memory that one request can use."""


def render_dossier(project: Project, now: datetime) -> bytes:
    """Return the project's public dossier as a PDF."""
    sections = queries.load_sections(project)
    parts = queries.load_parts([entry for section in sections.values() for entry in section.entries])
    place = place_queries.by_id(project.place_id)
    images: list[str] = []
    with force_chinese():
        chapters = [
            {
                "title": _(section.title),
                "status": "" if section.status == "complete" else _(rules.STATUSES[section.status][0]),
                "lines": _describe_proposal(project) if key == "proposal" else [],
                "records": [
                    _describe_entry(log_entry, parts[log_entry.log_id, log_entry.index], project.code)
                    for log_entry in section.entries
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
        data = frame(_("项目档案"), place.name, project.code) | {"cover": cover, "chapters": chapters}
    return typeset("dossier", data, dated=now, images=images)


def _describe_proposal(project: Project) -> list[list[str]]:
    """Return the proposal's final text as labelled lines, with redactions applied."""
    version = queries.find_final_text(project)
    return [[_(field.label), field.value] for field in redact_version(version).shown()] if version else []


def _describe_entry(entry: LogEntry, parts: dict[str, ContentPart], code: str) -> Data:
    """Return a log entry's print data. A notice about a whole batch keeps only this project's rows."""
    facts, texts = page_queries.facts_of(parts), [display.sentence(entry)]
    for name in ("minutes", "answer", "words"):
        if name in parts:
            body = parts[name].body
            texts.append(_("这部分内容已依法遮盖。") if body is None else body.decode())
    if facts is None and "facts" in parts:
        texts.append(_("这部分内容已依法遮盖。"))
    facts = {} if facts is None or "minutes" in parts else facts
    if isinstance(period := facts.get("period"), dict) and period.get("ends_at"):
        texts.append(_("公示截止时间：%(at)s。", at=last_minute(datetime.fromisoformat(period["ends_at"]))))
    if entry.subject_kind == "cycle":
        for name in {"proposals", "projects"} & facts.keys():
            rows = [row for row in facts[name] if code in (row.get("proposal"), row.get("code"))]
            # The first chapter has the text, with the redactions of every notice applied.
            facts[name] = [{key: value for key, value in row.items() if key != "text"} for row in rows]
    if entry.kind.startswith("money.") and entry.kind != "money.contract":
        facts = {}  # the sentence says it all
    block = display.content(entry.kind, facts)
    return {
        "title": _("%(kind)s（公开日志第 %(n)s 条）", kind=display.kind_name(entry.kind), n=entry.index),
        "at": moment(entry.issued_at),
        "texts": texts,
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
    return {"photos": printed, "omitted": _("另有%(n)d张照片未收入。", n=omitted) if omitted else ""}


def _embed_photo(file: File) -> str:
    """Wrap a photo in SVG, because Typst's inputs are text."""
    content = b64encode(storage.read(file.token, str(WIDTHS[0]))).decode()
    size = f'width="{file.width}" height="{file.height}"'
    image = f'<image {size} href="data:image/jpeg;base64,{content}"/>'
    return f'<svg xmlns="http://www.w3.org/2000/svg" {size}>{image}</svg>'
