"""Correcting what staff answered to a question."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import actions as inbox
from micro_projects.deliberation.discussion.notifications import build_question_url
from micro_projects.deliberation.discussion.questions import queries, rules
from micro_projects.deliberation.discussion.questions.models import Question
from micro_projects.disclosure.corrections.answers import AnswerText
from micro_projects.disclosure.corrections.records import Correctable, Edit
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.proposals.correctable import find_ballot_obstacle
from micro_projects.web.i18n.messages import build_message

_CORRECTED = N_("关于提案%(code)s的一个提问，答复已更正，请查看。")


@dataclass
class _Reply(AnswerText):
    kind = rules.RECORD_KIND

    row: queries.DisplayedQuestion

    def find_obstacle(self) -> Refusal | None:
        return find_ballot_obstacle(self.row.proposal) or super().find_obstacle()

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        question, answer = self.row.question, self.row.answer
        assert answer is not None
        people = {question.author_id, answer.by_id} - {by.id, edit.requester.id}
        url = build_question_url(self.row.proposal, question.token)
        inbox.send_notification(people, build_message(_CORRECTED, code=self.code), url, now)


def list_reply_records(subject: SubjectRow) -> list[Correctable]:
    """Return the answers of staff, numbered like the questions. A resident's answer is not theirs to change."""
    ids = db.session.scalars(
        select(Question.id).filter_by(proposal_id=subject.id).order_by(Question.id)
    ).all()
    rows = {row.question.id: row for row in queries.of_proposal(subject.id, None, len(ids))} if ids else {}
    records: list[Correctable] = []
    for number, row in enumerate(map(rows.__getitem__, ids), 1):
        if row.answer and (row.question.to_role != rules.AUTHOR or row.proposal.by_committee):
            label = build_message(N_("对第%(number)d个提问的答复"), number=number)
            page = Link("deliberation.discussion", {"code": subject.code, "_anchor": row.question.token})
            owner = (subject, subject.code, row.question.id, label, page)
            records.append(_Reply(*owner, row.answer_text, subject, row, number=number))
    return records
