"""Correcting the answer to an objection, and the notice that was posted again with it. Its outcome stays."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from sqlalchemy import select

from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.corrections.answers import AnswerText
from micro_projects.disclosure.corrections.clerical_rules import is_clerical
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.queries import list_records, load_published
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.log.notifications import notify_about_objection
from micro_projects.disclosure.notices.correctable import list_notices_about
from micro_projects.disclosure.objections import answers, handler_assignment, hold_messages, queries, rules
from micro_projects.disclosure.objections.models import Objection, ObjectionVote
from micro_projects.disclosure.objections.quoted_answers import QuotedAnswer
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.i18n.messages import build_message

_VERDICT = re.compile("(?:不[予能]?)?成立|驳回")  # zh only
_OUTCOME_FIXED = Refusal(
    "objection_outcome_fixed",
    N_("更正不得改变异议是否成立。"),
    N_("如结论有误，请由提出人申请复核，或对重新发布的公示提出异议。"),
    422,
)
_LABEL = N_("对异议%(objection)s的答复")
_APPEAL_LABEL = N_("对异议%(objection)s的第%(level)d次复核答复")
_RESTARTS = N_("申请复核的期限从更正之日起重新计算。")
_CORRECTED = N_("对异议%(code)s的答复已更正，结论不变，请查看。")


@dataclass
class _Answer(AnswerText):
    """It is filed under the notice, because one answer may settle several objections to it."""

    kind = answers.KIND
    hint = N_("结论不能更正，合并答复的一并更正。答复全文公开，请勿写入能认出提出人的内容。")

    notice: Notice
    joint: Sequence[tuple[Objection, answers.Answer]]

    def _list_appealable(self) -> list[Objection]:
        return [row for row, answer in self.joint if row.state == "rejected" and row.level == answer.level]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        outcome = self.joint[0][1].outcome
        is_rejected = outcome == rules.REJECTED
        added = set(_VERDICT.findall(edit.values["answer"])) - set(_VERDICT.findall(self.text))
        require(all((verdict != "成立") == is_rejected for verdict in added), _OUTCOME_FIXED)  # zh only
        require(outcome != rules.HEEDED or not added, _OUTCOME_FIXED)
        return Assessment([build_message(_RESTARTS)] if self._list_appealable() else [])

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Tell the objectors and those who answered. Nobody loses an appeal by relying on the wrong text."""
        due = place_queries.due_after(now, handler_assignment.ruleset_of(self.notice).appeal_days)
        extended = [row for row in self._list_appealable() if row.due_at and row.due_at < due]
        longer = hold_messages.LONGER_BY_CORRECTION.choose(self.notice)
        for row, _answer in self.joint:
            if row in extended:
                row.due_at = due
                handler_assignment.disclose_step(row, self.notice, "objection.extended", longer, now, due=due)
            msgid, facts = (longer, {"due": due}) if row in extended else (_CORRECTED, {})
            notify_about_objection([row.person_id], msgid, row.code, now, private=row.shielded, **facts)
        first, answer = self.joint[0]
        panel = select(ObjectionVote.person_id).filter_by(objection_id=first.id)
        authors = {answer.by_id, *db.session.scalars(panel)} - {by.id, edit.requester.id}
        send_notification(
            authors, build_message(_CORRECTED, code=first.code), f"/corrections/{self.code}", now
        )

    def list_quoting(self) -> Sequence[Correctable]:
        notice = self.notice
        is_like = (Notice.kind == notice.kind) & (Notice.owner_code == notice.owner_code)
        records = list_records(self.subject.code) if self.subject.kind == "project" else []
        copies = [record for record in records if isinstance(record, QuotedAnswer)]
        return [*list_notices_about([], is_like & (Notice.id > notice.id)), *copies]


def list_answer_records(notice: Notice) -> list[Correctable]:
    objections = {row.id: (row, subject) for row, subject in queries.of_notice(notice.id)}
    if not objections:
        return []
    owner = queries.owner_row(notice)
    records: list[Correctable] = []
    for joint in answers.list_joint_answers(notice.code):
        answer = joint[0]
        first, subject = objections[answer.objection_id]
        label = (
            build_message(_APPEAL_LABEL, objection=first.code, level=answer.level)
            if answer.level
            else build_message(_LABEL, objection=first.code)
        )
        page = Link("notices.objection", {"code": first.code})
        shared = (owner, notice.code, first.id, label, page, answer.answer, subject or owner)
        pairs = [(objections[row.objection_id][0], row) for row in joint]
        records.append(_Answer(*shared, notice, pairs, number=answer.key[1]))
    return records


def rebuild_answer(notice: Notice, facts: dict[str, Any], arguments: dict[str, Any]) -> None:
    """Follow the corrections of the upheld answer that a notice gives as its reason. A typo may have been mended."""
    if not facts.get("correction"):
        return
    upheld = answers.load_answers(answers.match_series(notice.id), Objection.outcome == "fact")
    keys = {row.key for row in upheld if row.outcome == "fact"}
    is_own = Correction.record_id.in_([row.objection_id for row in upheld])
    for correction, _log, published, _entry in load_published(Correction.kind == answers.KIND, is_own):
        for change in published.get("changes", ()):
            is_quoted = (correction.record_id, correction.record_number) in keys
            if is_quoted and is_clerical(change["old_value"], facts["correction"]):
                facts["correction"] = change["new_value"]
