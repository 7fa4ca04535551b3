"""Correcting a notice's text and the reports of its posting."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.actions import replace_file
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.disclosure.corrections import clerical_rules
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit, Field
from micro_projects.disclosure.corrections.rules import SUMMARY
from micro_projects.disclosure.extensions import actions as extension_actions
from micro_projects.disclosure.facts.key_types import LABELS, LONG
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import LogEntry, Notice, PostingReport
from micro_projects.disclosure.notices import current_text, page_queries
from micro_projects.disclosure.redactions.redacted_columns import WITHHELD
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.i18n.messages import build_message

MAX_TEXT = 5000
MAX_FIELDS = 900
"""Keeps the form of a very large batch below Flask's limit of 1,000 parts."""
_LINE_LENGTH = 18  # what a phone shows in one line
_TYPED_KEYS = LONG | {"title", "location", "maintainer"}
_FIXED_KEYS = frozenset({"pack", "period", "projects", "motion"})
"""Frozen rules, counted results and what was put to the vote."""
RESTARTS = N_("这项更正可能影响是否提出异议，公示期从更正之日起重新计算。")
KEEPS_PERIOD = N_("公示期不变。")
REPOST = N_("公示%(notice)s已经更正，请重新打印，换下公告栏上的那一张。")
FIGURES_FIXED = Refusal(
    "notice_figures_fixed",
    N_("公示正文里的金额、票数、日期和编号来自原始记录，不能只改公示。"),
    N_("请到那件提案或项目的页面更正；表决结果和中选结果有误的，请提出异议。"),
    422,
)
PROPOSAL_TEXT_FIXED = Refusal(
    "notice_proposal_text_fixed",
    N_("提案的原文在公示里只能改错别字。"),
    N_("要改内容，请提案人在商议时修改提案。"),
    422,
)


@dataclass
class NoticeText(Correctable):
    """A notice's summary and the texts that people typed into it."""

    kind = current_text.KIND
    roles = frozenset({"worker", "officer", "moderator"})
    hint = N_("改错别字，公示期不变；改了意思，正在进行的公示重新计算公示期。")

    notice: Notice

    def list_fields(self) -> Sequence[Field]:
        """Return the summary and the typed texts that are not redacted."""
        entry = log_queries.entry_of(self.notice)
        parts = page_queries.parts(entry)
        with force_chinese():
            summary, facts = current_text.read_notice(self.notice, entry, page_queries.facts_of(parts))
        typed = {part.body.decode() for name, part in parts.items() if name.startswith("said-") and part.body}
        arguments = json.loads(entry.sentence_facts or "{}")
        names = [arguments[key] for key in ("firm", "name") if isinstance(arguments.get(key), str)]
        fields = [Field(SUMMARY, N_("公示正文"), "text", summary, max_length=MAX_TEXT, names=names)]
        originals = {path: text for path, _key, _about, text in _iter_texts(page_queries.facts_of(parts))}
        for path, key, about, text in _iter_texts(facts):
            if key in LABELS and text != WITHHELD and (key in _TYPED_KEYS or originals.get(path) in typed):
                fields.append(
                    Field(
                        path,
                        LABELS[key],
                        "text" if len(text) > _LINE_LENGTH or "\n" in text else "line",
                        text,
                        about,
                        MAX_TEXT,
                        names=names,
                        derived=(key == "title" and bool(about)) or len(fields) > MAX_FIELDS,
                    )
                )
        return fields if entry.sentence_facts else fields[1:]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Refuse what would make the notice contradict its records, and say whether it starts again."""
        fields = {field.name: field for field in self.list_fields()}
        if SUMMARY in edit.values:
            require(self._keeps_figures(edit.values[SUMMARY]), FIGURES_FIXED)
        for name, text in edit.values.items():
            if name.startswith("proposals-") and "-text-" in name and not fields[name].derived:
                require(clerical_rules.is_minor(fields[name].value, text), PROPOSAL_TEXT_FIXED)
        if not extension_actions.is_running(self.notice, now):
            return Assessment()
        return Assessment([build_message(KEEPS_PERIOD if edit.is_clerical else RESTARTS)])

    def _keeps_figures(self, summary: str) -> bool:
        """Return whether a summary still has every figure that the system put into it."""
        entry = log_queries.entry_of(self.notice)
        published = (page_queries.parts(entry)["text"].body or b"").decode()
        for key, value in json.loads(entry.sentence_facts).items():
            if key in _TYPED_KEYS and isinstance(value, str):
                published = published.replace(value, " ", 1)
        figures = iter(clerical_rules.list_figures(summary))
        return all(figure in figures for figure in clerical_rules.list_figures(published))

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Mark the notice as corrected and, while it runs, restart it if need be and have it posted again."""
        notice = self.notice
        notice.corrected_at = now
        codes = {field.about for field in self.list_fields() if field.name in edit.values}
        for proposal in db.session.scalars(
            select(SubjectRow).where(SubjectRow.kind == "proposal", SubjectRow.code.in_(codes))
        ):
            proposal.is_corrected = True
        if not extension_actions.is_running(notice, now):
            return
        if not edit.is_clerical:
            extension_actions.restart_after_correction(by, notice, now)
        workers = {holder.person_id for holder in people_queries.holders(notice.path, now, ("worker",))}
        inbox.send_notification(
            workers, build_message(REPOST, notice=notice.code), f"/notices/{notice.code}", now
        )

    def find_entry(self) -> LogEntry:
        """Return the entry whose QR code is on the current sheet."""
        return current_text.find_latest_correction(self.notice) or log_queries.entry_of(self.notice)

    def list_related(self) -> Sequence[tuple[str, str]]:
        """Return the proposals or the project that the notice is about."""
        listed = [
            row for row in log_queries.subjects(self.notice.id) if row.subject.kind in ("proposal", "project")
        ]
        links = page_queries.described(row.subject for row in listed)
        return [(row.code, links[row.subject.id].title) for row in listed]


@dataclass
class Posting(Correctable):
    """Where a notice was posted, and the photo of it."""

    kind = "posting"
    roles = frozenset({"worker", "officer"})
    hint = N_("换了照片，原来的那张不再公开，留给审计查阅。张贴时间不变。")

    report: PostingReport

    def list_fields(self) -> Sequence[Field]:
        """Return the board and the photo."""
        return [
            Field("board", N_("张贴地点"), "line", self.report.board, max_length=80),
            Field("photo", N_("张贴后的照片"), "photo", self.report.file_id),
        ]

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Rename the board, and publish the new photo in place of the old one."""
        self.report.is_corrected = True
        self.report.board = edit.values.get("board", self.report.board)
        if "photo" in edit.values:
            old_id = self.report.file_id
            self.report.file_id = edit.values["photo"]
            # One photo of a board may also be the evidence for other notices.
            is_shared = db.session.scalar(select(PostingReport.id).filter_by(file_id=old_id).limit(1))
            replace_file(None if is_shared else old_id, edit.values["photo"])


def _iter_texts(facts: Any, path: str = "", about: str = "") -> Iterator[tuple[str, str, str, str]]:
    """Yield (path, key, proposal's code, text) for each string in a notice's facts."""
    if isinstance(facts, list):
        for index, item in enumerate(facts):
            yield from _iter_texts(item, f"{path}{index}-", about)
    elif isinstance(facts, dict):
        about = facts.get("proposal") or about
        for key, value in facts.items():
            if key in _FIXED_KEYS or not value:
                continue
            if isinstance(value, str):
                yield path + key, key, about, value
            else:
                yield from _iter_texts(value, f"{path}{key}-", about)


def _build_notice_text(notice: Notice) -> NoticeText:
    owner = db.session.get_one(SubjectRow, log_queries.entry_of(notice).subject_id)
    page = Link("notices.notice", {"code": notice.code})
    return NoticeText(owner, notice.code, notice.id, build_message(N_("公示文字")), page, notice)


def list_notice_records(notice: Notice) -> list[Correctable]:
    """Return a notice's text and each report of its posting."""
    text = _build_notice_text(notice)
    records: list[Correctable] = [text]
    reports = db.session.scalars(
        select(PostingReport).filter_by(notice_id=notice.id).order_by(PostingReport.id)
    )
    for number, report in enumerate(reports, 1):
        label = build_message(N_("第%(number)d次张贴登记"), number=number)
        records.append(Posting(text.subject, notice.code, report.id, label, text.page, report, number=number))
    return records


def list_retitled_notices(
    subject: SubjectRow, old: str, new: str
) -> list[tuple[Correctable, Mapping[str, Any]]]:
    """Return the notices that print a subject's `old` title, each with the texts that have the `new` one."""
    copies: list[tuple[Correctable, Mapping[str, Any]]] = []
    for notice in log_queries.of_subject(subject.id):
        record = _build_notice_text(notice)
        values = {}
        for field in record.list_fields():
            if field.name == SUMMARY:
                text = field.value.replace(f"“{old}”", f"“{new}”").replace(
                    f"《{old}》", f"《{new}》"
                )  # zh only
            else:
                is_title = field.name.endswith("title") and field.about in ("", subject.code)
                text = new if is_title and field.value == old else field.value
            if text != field.value:
                values[field.name] = text
        if values:
            copies.append((record, values))
    return copies
