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
from micro_projects.disclosure.facts.values import get_format
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import LogEntry, Notice, PostingReport
from micro_projects.disclosure.masks.rules import has_placeholder
from micro_projects.disclosure.notices import correction_rules, current_text, display, page_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.disclosure import disclosure_facts
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.i18n.messages import Sentence, build_message

MAX_TEXT = 5000
MAX_FIELDS = 900
"""Keeps the form of a very large batch below Flask's limit of 1,000 parts."""
_LINE_LENGTH = 18  # what a phone shows in one line
_TYPED_KEYS = frozenset({"title", "location", "maintainer"})
_FIXED_KEYS = frozenset({"pack", "period", "projects", "motion"})
"""Frozen rules, counted results and what was put to the vote."""
_QUOTED_KEYS = frozenset({"comments", "opinions"})
"""Other people's words, which have records of their own."""
_CHOICES = {"yes": N_("赞成"), "no": N_("反对"), "abstain": N_("弃权")}
RESTARTS = N_("这项更正可能影响是否提出异议，公示期从更正之日起重新计算。")
KEEPS_PERIOD = N_("公示期不变。")
REPOST = N_("公示%(notice)s已更正，请重新打印并替换公告栏上的原公示。")
FIGURES_FIXED = Refusal(
    "notice_figures_fixed",
    N_("公示正文中的金额、票数、日期和编号来自原始记录，不能仅在公示中修改。"),
    N_("请到相应提案或项目的页面更正或添加补充说明。如表决结果或中选结果有误，请提出异议。"),
    422,
)
RECORD_FIXED = Refusal(
    "notice_record_fixed",
    N_("公示中的单位、办理方式、理由和结论来自原始记录，不能单独修改。此处仅可更正错别字。"),
    N_("请到相应提案或项目的页面更正或添加补充说明。如表决结果或中选结果有误，请提出异议。"),
    422,
)
CONTRADICTS = N_("更正后的公示正文可能与原始记录不符。按原始记录应为：%(summary)s")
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
    """A notice's summary and the texts that people typed into it."""

    kind = current_text.KIND
    roles = frozenset({"worker", "officer", "moderator"})
    hint = N_("更正错别字不影响公示期；如改变原意，尚未结束的公示期将重新计算。")

    notice: Notice

    def list_fields(self) -> Sequence[Field]:
        """Return the summary and the typed texts that are neither hidden nor redacted."""
        entry = log_queries.entry_of(self.notice)
        parts = page_queries.parts(entry)
        with force_chinese():
            summary, facts = current_text.read_notice(self.notice, entry, page_queries.facts_of(parts))
        typed = {part.body.decode() for name, part in parts.items() if name.startswith("said-") and part.body}
        names = list(correction_rules.iter_party_names(json.loads(entry.sentence_facts or "{}")))
        fields = [Field(SUMMARY, N_("公示正文"), "text", summary, max_length=MAX_TEXT, names=names)]
        originals = {path: text for path, _key, _about, text in _iter_texts(page_queries.facts_of(parts))}
        for path, key, about, text in _iter_texts(facts):
            if (
                key in disclosure_facts.labels
                and not has_placeholder(text)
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
        if facts and "days_late" in facts:
            fields.append(
                Field(
                    "days_late",
                    disclosure_facts.labels["days_late"],
                    "count",
                    facts["days_late"],
                    derived=True,
                )
            )
        fields += _iter_copied_fields(facts or {})
        return fields if entry.sentence_facts and not has_placeholder(summary) else fields[1:]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Refuse what would make the notice contradict its records, and say whether it starts again."""
        if not edit.follows_source:
            self._require_agreement(edit.values)
        if not extension_actions.is_running(self.notice, now):
            return Assessment()
        return Assessment([build_message(RESTARTS if _may_prompt_objections(edit) else KEEPS_PERIOD)])

    def _require_agreement(self, values: Mapping[str, str]) -> None:
        """Compare the new texts with the published ones, so that small corrections cannot add up."""
        facts = page_queries.facts_of(page_queries.parts(log_queries.entry_of(self.notice)))
        originals = {path: text for path, _key, _about, text in _iter_texts(facts)}
        for field in (field for field in self.list_fields() if field.name in values):
            new = values[field.name]
            published = originals.get(field.name, field.value)
            if field.name == SUMMARY:
                is_allowed = correction_rules.may_replace_summary(
                    published=self._read_published_summary(), current=field.value, new=new, names=field.names
                )
                keeps_figures = clerical_rules.list_figures(new) == clerical_rules.list_figures(field.value)
                require(is_allowed, RECORD_FIXED if keeps_figures else FIGURES_FIXED)
            elif not field.name.startswith("proposals-") or _QUOTED_KEYS & set(field.name.split("-")):
                require(clerical_rules.is_clerical(published, new, field.names), RECORD_FIXED)
            elif "-text-" in field.name:
                require(clerical_rules.is_minor(published, new), PROPOSAL_TEXT_FIXED)
            else:  # the proposal's page reads these reasons from the notice
                require(not correction_rules.adds_outcome(published, new), RECORD_FIXED)

    def _read_published_summary(self) -> str:
        with force_chinese():
            return display.sentence(log_queries.entry_of(self.notice))

    def describe_disagreement(self) -> Sentence | None:
        """Give the published summary, if a correction has changed more than its typos."""
        field = next((field for field in self.list_fields() if field.name == SUMMARY), None)
        published = self._read_published_summary()
        if not field or correction_rules.keeps_wording(published, field.value, field.names):
            return None
        return build_message(CONTRADICTS, summary=correction_rules.restore_summary(published, field.value))

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Mark the notice as corrected and, while it runs, restart it if need be and have it posted again."""
        notice = self.notice
        notice.corrected_at = now
        codes = {field.about for field in self.list_fields() if field.name in edit.values}
        for subject in db.session.scalars(
            select(SubjectRow).where(SubjectRow.kind.in_(("proposal", "project")), SubjectRow.code.in_(codes))
        ):
            subject.is_corrected = True
        if not extension_actions.is_running(notice, now):
            return
        if _may_prompt_objections(edit):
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
    hint = N_("更换照片后，原照片不再公开，留存供审计查阅。张贴时间不变。")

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


def _may_prompt_objections(edit: Edit) -> bool:
    """Return whether an edit is more than a typo, or a recount that leaves every result as it was."""
    return not edit.is_clerical and not all("-vote-" in name for name in edit.values)


def _iter_copied_fields(facts: Mapping[str, Any]) -> Iterator[Field]:
    """Yield the council's counts and the titles in a result, which only follow their own records."""
    for index, row in enumerate(facts.get("proposals", ())):
        for key, label in _CHOICES.items() if row.get("vote") else ():
            name = f"proposals-{index}-vote-{key}"
            yield Field(name, label, "count", row["vote"][key], row["proposal"], derived=True)
    for index, row in enumerate(facts.get("projects", ())):
        if row.get("title"):
            yield Field(
                f"projects-{index}-title",
                disclosure_facts.labels["title"],
                "line",
                row["title"],
                row["code"],
                derived=True,
            )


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


def find_notice_field(subject_id: int, kind: str, name: str) -> tuple[Correctable, Field] | None:
    """Return the text of a subject's newest notice of a kind with one of its fields, if both exist."""
    newest = log_queries.newest(subject_id, kind)
    if newest is None:
        return None
    record = _build_notice_text(newest[0])
    return next(((record, field) for field in record.list_fields() if field.name == name), None)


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
    subject: SubjectRow, old: str, new: str, key: str = "title"
) -> list[tuple[Correctable, Mapping[str, Any]]]:
    """Return the notices that print a subject's `old` title or other `key`, each with the texts as they should be."""
    copies: list[tuple[Correctable, Mapping[str, Any]]] = []
    for notice in log_queries.of_subject(subject.id):
        record = _build_notice_text(notice)
        values = {}
        for field in record.list_fields():
            if field.name == SUMMARY and key == "title":
                text = field.value.replace(f"“{old}”", f"“{new}”").replace(
                    f"《{old}》", f"《{new}》"
                )  # zh only
            else:
                is_copy = field.name.endswith(key) and field.about in ("", subject.code)
                text = new if is_copy and field.value == old else field.value
            if text != field.value:
                values[field.name] = text
        if values:
            copies.append((record, values))
    return copies


def list_recounted_notices(
    session: str, counts: Mapping[int, Mapping[str, int]]
) -> list[tuple[Correctable, Mapping[str, Any]]]:
    """Return the notices of a session's votes that differ from `counts`, which are by proposal id."""
    by_code = {db.session.get_one(SubjectRow, key).code: figures for key, figures in counts.items()}
    copies: list[tuple[Correctable, Mapping[str, Any]]] = []
    for notice in dict.fromkeys(notice for key in counts for notice in log_queries.of_subject(key)):
        facts = page_queries.facts_of(page_queries.parts(log_queries.entry_of(notice))) or {}
        record = _build_notice_text(notice)
        values = {
            field.name: count
            for field in (record.list_fields() if facts.get("session") == session else ())
            if (count := by_code.get(field.about, {}).get(field.name.partition("-vote-")[2]))
            not in (None, field.value)
        }
        if values:
            copies.append((record, values))
    return copies
