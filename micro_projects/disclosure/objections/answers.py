"""The answers to objections, as they read after their corrections and redactions."""

from __future__ import annotations

from collections import defaultdict
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, and_, exists, select

from micro_projects.db.query_cache import get_alias
from micro_projects.disclosure.corrections.answers import load_corrected_answers
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.log.models import LogEntry, Notice
from micro_projects.disclosure.objections.models import Objection, ObjectionDecision
from micro_projects.disclosure.objections.queries import upheld
from micro_projects.disclosure.objections.rules import LAST_LEVEL
from micro_projects.disclosure.redactions.redacted_columns import redact_column_among
from micro_projects.extensions import db

KIND = "answer"


class Answer(NamedTuple):
    objection_id: int
    objection_number: int
    notice_code: str
    level: int
    office: str
    outcome: str
    at: datetime
    given_on: date | None
    by_id: int
    signed: str
    """Even if redacted; never shown."""
    answer: str
    is_corrected: bool = False

    @property
    def key(self) -> tuple[int, int]:
        """The id and number of its correctable record, if it is the first of those given together."""
        return self.objection_id, (self.objection_number - 1) * (LAST_LEVEL + 1) + self.level + 1


def list_answers(objection_id: int) -> list[Answer]:
    return load_answers(Objection.id == objection_id)


def load_answers(*conditions: ColumnElement[bool]) -> list[Answer]:
    """Return the matching answers, lowest level first. Only a notice with a corrected one costs further queries."""
    answers, corrected_codes = _load_signed(*conditions)
    current = {
        answer.key: answer
        for code in corrected_codes
        for joint in list_joint_answers(code)
        for answer in joint
    }
    return [current.get(answer.key, answer) for answer in answers]


def list_joint_answers(notice_code: str) -> list[list[Answer]]:
    """Return a notice's answers. Those given together form a group, which is corrected as one."""
    answers, is_corrected = _load_signed(Notice.code == notice_code)
    texts = (
        load_corrected_answers(Correction.code == notice_code, Correction.kind == KIND)
        if is_corrected
        else {}
    )
    groups = defaultdict(list)
    for answer in answers:
        groups[answer.at, answer.by_id, answer.outcome, answer.signed].append(answer)
    return [
        [answer._replace(answer=text, is_corrected=True) for answer in joint]
        if (text := texts.get(joint[0].key))
        else joint
        for joint in groups.values()
    ]


def _load_signed(*conditions: ColumnElement[bool]) -> tuple[list[Answer], set[str]]:
    """Return the answers as first published, and the codes of their notices that have a corrected one."""
    row = ObjectionDecision
    shown = redact_column_among(row.answer, "objection.decided", LogEntry.issued_at == row.at, part="answer")
    is_corrected = exists().where(Correction.code == Notice.code, Correction.kind == KIND)
    query = (
        select(Objection.id, Objection.number, Notice.code, row.level, row.office, row.outcome, row.at)
        .add_columns(
            row.given_on, row.by_id, row.answer, shown.label("shown"), is_corrected.label("is_corrected")
        )
        .join_from(row, Objection, Objection.id == row.objection_id)
        .join(Notice, Notice.id == Objection.notice_id)
        .where(*conditions)
        .order_by(row.level, Objection.id)
    )
    rows = db.session.execute(query).all()
    return [Answer(*found[:-1]) for found in rows], {found.code for found in rows if found.is_corrected}


def match_series(notice_id: int) -> ColumnElement[bool]:
    """Match a notice, and the earlier ones of its kind and owner."""
    last = get_alias(Notice, "corrected")
    is_like = and_(last.kind == Notice.kind, last.owner_code == Notice.owner_code, Notice.id <= last.id)
    return exists().where(last.id == notice_id, is_like)


def upheld_answer(notice_id: int, subject_id: int, outcome: str = "fact") -> str | None:
    """Return the latest reply upheld as `outcome`, also on earlier notices of the kind and owner."""
    answers = load_answers(
        match_series(notice_id), upheld(subject_id, outcome), ObjectionDecision.level == Objection.level
    )
    return max(answers, key=lambda row: (row.at, row.objection_id)).answer if answers else None
