"""Correcting and rebuilding a notice's text, and correcting the reports of its posting."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from sqlalchemy import ColumnElement, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.actions import replace_file
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.boards.rules import PROVEN_DAY
from micro_projects.disclosure.corrections import clerical_rules
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Difference, Edit, Field
from micro_projects.disclosure.corrections.rules import (
    SUMMARY,
    flatten_facts,
    is_proceeding,
    patch_facts,
)
from micro_projects.disclosure.extensions import actions as extension_actions
from micro_projects.disclosure.extensions.queries import get_posting_deadline
from micro_projects.disclosure.facts.values import DATE, get_format
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import LogEntry, Notice, NoticeSubject, PostingReport
from micro_projects.disclosure.masks.rules import has_placeholder
from micro_projects.disclosure.notices import current_text, page_queries, voiding
from micro_projects.disclosure.notices.actions import get_earliest_posting_day
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import end_of_day
from micro_projects.kernel.disclosure import disclosure_facts
from micro_projects.kernel.money import Money
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message, format_message
lazy from micro_projects.disclosure.notices import correction_rules

MAX_TEXT = 5000
MAX_FIELDS = 900
"""Keeps the form of a very large batch below Flask's limit of 1,000 parts."""
_LINE_LENGTH = 18  # what a phone shows in one line
_TYPED_KEYS = frozenset({"title", "location", "maintainer"})
_FIXED_KEYS = frozenset({"pack", "period", "projects", "motion", "opinions", "conditions"})
"""Frozen rules, counted results, what was put to the vote, and what is corrected in its own record."""
_OWN_KEYS = frozenset({"discussion_summary"})
"""Texts that were written for the notice, and have no other record."""
_LABELS = {"total": N_("合计"), "money": N_("金额")}
"""For the arguments of summaries."""
RESTARTS = N_("这项更正可能影响是否提出异议，公示期从更正之日起重新计算。")
KEEPS_PERIOD = N_("公示期不变。")
RECORD_FIXED = Refusal(
    "notice_record_fixed",
    N_("公示中的单位、办理方式、理由和结论来自原始记录，不能单独修改。此处仅可更正错别字。"),
    N_("请到相应提案或项目的页面更正或添加补充说明。如表决结果或中选结果有误，请提出异议。"),
    422,
)
PROPOSAL_TEXT_FIXED = Refusal(
    "notice_proposal_text_fixed",
    N_("公示中的提案原文仅可更正错别字。"),
    N_(
        "如地点有误或需要说明情况，请到提案页面更正地点或添加补充说明。如需修改内容，请提案人在商议阶段修改提案。"
    ),
    422,
)


@dataclass
class NoticeText(Correctable):
    """A notice. Staff correct the texts that people typed into it; the rest is rebuilt from its sources."""

    kind = current_text.KIND
    roles = frozenset({"worker", "officer", "moderator"})
    hint = N_("更正错别字不影响公示期；如改变原意，尚未结束的公示期将重新计算。")

    notice: Notice

    def list_fields(self) -> Sequence[Field]:
        """Return the typed texts that are neither hidden nor redacted."""
        entry = log_queries.entry_of(self.notice)
        parts = page_queries.parts(entry)
        signed = page_queries.facts_of(parts)
        typed = {part.body.decode() for name, part in parts.items() if name.startswith("said-") and part.body}
        names = list(correction_rules.iter_party_names(json.loads(entry.sentence_facts or "{}")))
        originals = {path: text for path, _about, text in flatten_facts(signed)}
        fields: list[Field] = []
        for path, about, text in flatten_facts(current_text.read_published(self.notice, entry, signed).facts):
            key = path.rpartition("-")[2]
            if (
                _is_readable(text)
                and isinstance(text, str)
                and key in disclosure_facts.labels
                and not _FIXED_KEYS.intersection(path.split("-"))
                and not (path.startswith("proposals-") and key == "reason")
                and (get_format(key) == "prose" or key in _TYPED_KEYS or originals.get(path) in typed)
            ):
                fields.append(
                    Field(
                        path,
                        disclosure_facts.labels[key],
                        "text" if len(text) > _LINE_LENGTH or "\n" in text else "line",
                        text,
                        about,
                        MAX_TEXT,
                        names=names,
                        derived=(key == "title" and bool(about)) or len(fields) > MAX_FIELDS,
                    )
                )
        return fields

    def rebuild(self) -> Sequence[Difference]:
        """Have each package build its facts again, and the summary from them. Hidden text stays as it is."""
        entry = log_queries.entry_of(self.notice)
        signed = page_queries.facts_of(page_queries.parts(entry))
        published = current_text.read_published(self.notice, entry, signed)
        old = {**(published.facts or {}), SUMMARY: published.arguments}
        facts = deepcopy(published.facts or {})
        arguments = deepcopy(published.arguments)
        for name, quoted in json.loads(entry.shown_facts or "{}").items():
            for key, value in (signed or {}).items():
                if isinstance(value, str) and value == quoted:  # the summary repeats a typed fact
                    arguments[name] = facts[key]
        disclosure_hookspecs.rebuild_notice.emit(self.notice.kind, self.notice, facts, arguments)
        built = {path: value for path, _about, value in flatten_facts({**facts, SUMMARY: arguments})}
        changes = {
            path: (about, value)
            for path, about, value in flatten_facts(old)
            if built.get(path, value) != value and _is_readable(value) and _is_readable(built[path])
        }
        differences = [_describe_difference(path, *changes[path], built[path]) for path in changes]
        if entry.shown_facts:
            arguments = patch_facts(
                published.arguments, {path: built[path] for path in changes}, f"{SUMMARY}-"
            )
            summary = format_message(entry.sentence, arguments, "zh")
            shown = published.wording or format_message(entry.sentence, published.arguments, "zh")
            names = list(correction_rules.iter_party_names(arguments))
            # Earlier releases let staff mend the summary itself.
            stands = arguments == published.arguments and clerical_rules.is_clerical(summary, shown, names)
            if summary != shown and not stands and _is_readable(summary) and _is_readable(shown):
                differences.append(Difference(Field(SUMMARY, N_("公示正文"), "text", shown), summary))
        return differences

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Refuse what would make the notice contradict its records, and say whether it starts again."""
        if not edit.rebuilt:
            self._require_agreement(edit.values)
        if not extension_actions.is_running(self.notice, now):
            return Assessment()
        return Assessment([build_message(RESTARTS if _may_prompt_objections(edit) else KEEPS_PERIOD)])

    def _require_agreement(self, values: Mapping[str, str]) -> None:
        """Compare the new texts with the published ones, so that small corrections cannot add up."""
        facts = page_queries.facts_of(page_queries.parts(log_queries.entry_of(self.notice)))
        originals = {path: text for path, _about, text in flatten_facts(facts)}
        for field in (field for field in self.list_fields() if field.name in values):
            new = values[field.name]
            published = originals.get(field.name, field.value)
            if field.name.startswith("proposals-") and field.name.split("-")[2] == "text":
                require(clerical_rules.is_minor(published, new), PROPOSAL_TEXT_FIXED)
            elif field.name not in _OWN_KEYS:
                require(clerical_rules.is_clerical(published, new, field.names), RECORD_FIXED)

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Mark the notice as corrected, restart it if need be, and have it posted again."""
        notice = self.notice
        notice.corrected_at = now
        codes = {field.about for field in self.list_fields() if field.name in edit.values}
        for subject in db.session.scalars(
            select(SubjectRow).where(SubjectRow.kind.in_(("proposal", "project")), SubjectRow.code.in_(codes))
        ):
            subject.is_corrected = True
            disclosure_hookspecs.title_corrected.emit(subject.kind, subject.id, now)
        disclosure_hookspecs.title_corrected.emit("notice", notice.id, now)
        if extension_actions.is_running(notice, now) and _may_prompt_objections(edit):
            extension_actions.restart_after_correction(by, notice, now)
        voiding.ask_to_repost(notice, now)

    def follow_redaction(self, now: datetime) -> None:
        """Reindex the notice and its batch's corrected proposals, which are found by their corrected text."""
        query = select(SubjectRow.id).filter_by(kind="proposal", cycle_id=self.subject.id, is_corrected=True)
        for proposal_id in db.session.scalars(query).all():
            disclosure_hookspecs.title_corrected.emit("proposal", proposal_id, now)
        disclosure_hookspecs.title_corrected.emit("notice", self.notice.id, now)

    def find_entry(self) -> LogEntry:
        return current_text.find_latest_correction(self.notice) or log_queries.entry_of(self.notice)

    def list_related(self) -> Sequence[tuple[str, str]]:
        listed = [
            row for row in log_queries.subjects(self.notice.id) if row.subject.kind in ("proposal", "project")
        ]
        links = page_queries.described(row.subject for row in listed)
        return [(row.code, links[row.subject.id].title) for row in listed]


@dataclass
class Posting(Correctable):
    """Where and on which day a notice was posted, and the photo of it."""

    kind = "posting"
    roles = frozenset({"worker", "officer"})
    hint = N_(
        "更换照片后，原照片不再公开，留存供审计查阅。更正日期不改变公示期；如需证明按时张贴，请重新登记。"
    )

    report: PostingReport

    def list_fields(self) -> Sequence[Field]:
        day = self.report.happened_on
        return [
            Field("board", N_("张贴地点"), "line", self.report.board, max_length=80),
            *([Field("happened_on", N_("张贴日期"), "date", day)] if day else []),
            Field("photo", N_("张贴后的照片"), "photo", self.report.file_id),
        ]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """A day that is offered as proof of punctuality must remain so."""
        if day := edit.values.get("happened_on"):
            report = self.report
            notice = db.session.get_one(Notice, report.notice_id)
            check_real_day(day, report.at.astimezone(ZONE).date(), get_earliest_posting_day(notice))
            is_punctual = end_of_day(day, ZONE) < get_posting_deadline(notice)
            require(is_punctual or report.proof_due_at is None, PROVEN_DAY)
        return Assessment()

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Change the board and the day, and publish the new photo in place of the old one."""
        self.report.is_corrected = True
        self.report.board = edit.values.get("board", self.report.board)
        self.report.happened_on = edit.values.get("happened_on", self.report.happened_on)
        if "photo" in edit.values:
            old_id = self.report.file_id
            self.report.file_id = edit.values["photo"]
            # One photo of a board may also be the evidence for other notices.
            is_shared = db.session.scalar(select(PostingReport.id).filter_by(file_id=old_id).limit(1))
            replace_file(None if is_shared else old_id, edit.values["photo"])


def _may_prompt_objections(edit: Edit) -> bool:
    """Return whether an edit is more than a typo, or a figure that changes no result or gets a notice of its own."""
    return not edit.is_clerical and not all(map(is_proceeding, edit.values))


def _is_readable(value: object) -> bool:
    return value not in (None, "") and not (isinstance(value, str) and has_placeholder(value))


def _describe_difference(path: str, about: str, old: Any, new: Any) -> Difference:
    key = path.rpartition("-")[2]
    label = _LABELS.get(key) or disclosure_facts.labels.get(key, N_("公示正文"))
    if isinstance(old, str):
        is_code = key in ("kind", "level") or DATE.fullmatch(old)
        return Difference(Field(path, label, "choice" if is_code else "line", old, about), str(new))
    if key == "money" or (get_format(key) == "money" and not path.startswith(SUMMARY)):
        return Difference(Field(path, label, "money", Money(old), about), Money(new))
    return Difference(Field(path, label, "count", old, about), new)


def _build_notice_text(notice: Notice) -> NoticeText:
    owner = db.session.get_one(SubjectRow, log_queries.entry_of(notice).subject_id)
    page = Link("notices.notice", {"code": notice.code})
    return NoticeText(owner, notice.code, notice.id, build_message(N_("公示文字")), page, notice)


def list_notice_records(notice: Notice) -> list[Correctable]:
    text = _build_notice_text(notice)
    records: list[Correctable] = [text]
    reports = db.session.scalars(
        select(PostingReport).filter_by(notice_id=notice.id).order_by(PostingReport.id)
    )
    for number, report in enumerate(reports, 1):
        label = build_message(N_("第%(number)d次张贴登记"), number=number)
        records.append(Posting(text.subject, notice.code, report.id, label, text.page, report, number=number))
    return records


def list_notices_about(subject_ids: Collection[int | None], *more: ColumnElement[bool]) -> list[Correctable]:
    """Return the notices that list these subjects, or meet one of the further conditions."""
    listing = select(NoticeSubject.notice_id).where(NoticeSubject.subject_id.in_(subject_ids))
    conditions = (Notice.id.in_(listing), *more)
    notices = {row.id: row for match in conditions for row in db.session.scalars(select(Notice).where(match))}
    return [_build_notice_text(notices[key]) for key in sorted(notices)]


def list_quoting_notices(subject: SubjectRow) -> list[Correctable]:
    """Return a subject's notices. Those of proposals (D1) also list the rejected ones, without holding them."""
    lists_all = (Notice.cycle_id == subject.cycle_id) & (Notice.kind == "D1")
    return list_notices_about([subject.id], *([lists_all] if subject.kind == "proposal" else []))
