"""The next steps of notices: post them, keep them up, check the letter box, and wait for them to take effect."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import datetime
from functools import partial
from typing import Any

from sqlalchemy import Row, Select, exists, func, select, union

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.db.expressions import few_after
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure import task_queries
from micro_projects.disclosure.extensions import queries as extension_queries
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice, NoticeSubject, PostingReport
from micro_projects.disclosure.log.rules import gate_at
from micro_projects.disclosure.notices import display, page_queries
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.subject import Subject, SubjectLink
from micro_projects.kernel.task_labels import Button, label_task

POST = N_("张贴公示%(code)s并登记")
INSPECT = N_("查看公示%(code)s是否仍在张贴")
REPLACE = N_("公示%(code)s的内容或截止时间有变，请撤下原公示并重新张贴")
CHECK_BOX = N_("核对公示%(code)s的意见箱")
RUNS = N_("等待公示期满，公示期间居民可提出异议")
TAKES_EFFECT = N_("等待公示生效；如有异议，须先办结")
RUNNING = N_("公示中")
ENDED = N_("公示期满，尚未生效")

label_task("notice.post", NC_("task", "张贴公示并登记"), Button.RECORD)
label_task(
    "notice.replace", NC_("task", "重新张贴公示"), Button.RECORD, N_("内容或截止时间有变，请撤下原公示")
)
label_task("notice.inspect", NC_("task", "查看公示是否在贴"), Button.RECORD)
label_task("notice.check_box", NC_("task", "核对意见箱"), Button.RECORD)


def list_notice_steps(scope: Scope) -> list[NextStep]:
    """Return the steps of the notices that are running or still hold something back."""
    rows_by_notice: dict[Notice, list[Row[Any]]] = defaultdict(list)
    for row in db.session.execute(*_select_open_notices(scope.place_ids, scope.now)):
        if row.is_held or row.Notice.ends_at > scope.now:
            rows_by_notice[row.Notice].append(row)
    titles = page_queries.described(
        Subject(rows[0].kind, rows[0].id)
        for notice, rows in rows_by_notice.items()
        if rows[0].id and notice.kind not in display.OF_A_YEAR
    )
    steps: list[NextStep] = []
    for notice, rows in rows_by_notice.items():
        held_codes = tuple(row.code for row in rows if row.is_held and row.kind in ("proposal", "project"))
        record = _build_record(notice, titles.get(rows[0].id), held_codes, scope.now)
        if rows[0].had_outage and extension_queries.awaits_extension(notice, scope.now):
            steps.append(NextStep("notice.run", record, RUNS, not_before=scope.now))
        else:
            steps += _list_steps_of(notice, record, rows[0].chore, rows[0].proof_due_at, scope)
    return steps


def _build_record(
    notice: Notice, subject: SubjectLink | None, held_codes: tuple[str, ...], now: datetime
) -> OpenRecord:
    title = display.title(notice)
    return OpenRecord(
        kind="notice",
        code=notice.code,
        title=title.replace(notice.owner_code, subject.title) if subject else title,
        stage=RUNNING if notice.ends_at and now < notice.ends_at else ENDED,
        place_id=notice.place_id,
        page=Link("notices.notice", {"code": notice.code}),
        cycle_id=notice.cycle_id,
        concerns=held_codes,
    )


def _list_steps_of(
    notice: Notice, record: OpenRecord, chore: str | None, proof_due_at: datetime | None, scope: Scope
) -> Iterator[NextStep]:
    roles = get_roles("notice.report_posted")
    facts = {"code": notice.code}
    build_step = partial(NextStep, facts=facts, roles=roles, people=scope.find_people(roles, notice.place_id))
    posting_form = Link("notices.report_form", facts)
    if chore == "post":
        due = extension_queries.get_posting_deadline(notice)
        yield build_step("notice.post", record, POST, posting_form, due=due)
    elif chore == "new":
        yield build_step("notice.replace", record, REPLACE, posting_form)
    elif chore == "look":
        yield build_step("notice.inspect", record, INSPECT, posting_form)
    if chore == "box":
        yield build_step("notice.check_box", record, CHECK_BOX, due=notice.gate_confirmed_at)
    elif record.stage == RUNNING:
        yield NextStep("notice.run", record, RUNS, not_before=notice.ends_at)
    elif not notice.awaits_vote:  # otherwise the council's new vote is the next step
        gate = gate_at(notice.gate_confirmed_at, notice.gate_unconfirmed_at, notice.letter_box_at is not None)
        not_before = max(gate, proof_due_at) if gate and proof_due_at else gate
        yield NextStep("notice.take_effect", record, TAKES_EFFECT, not_before=not_before)


@built_once
def _select_open_notices(place_ids: Sequence[int], now: datetime) -> Select[*tuple[Any, ...]]:
    """Select each running or unreleased notice once for each of its subjects."""
    candidates = union(
        select(Notice.id).where(few_after(Notice.ends_at, now)).correlate(None),
        select(NoticeSubject.notice_id).where(NoticeSubject.waits()).correlate(None),
    )
    proof_due_at = select(func.max(PostingReport.proof_due_at)).where(
        PostingReport.notice_id == Notice.id, PostingReport.defers_period
    )
    return (
        select(
            Notice,
            proof_due_at.correlate(Notice).scalar_subquery().label("proof_due_at"),
            task_queries.select_board_chore(now).label("chore"),
            exists().where(extension_queries.unaccounted()).correlate(Notice).label("had_outage"),
            log_queries.is_release_pending().label("is_held"),
            SubjectRow.id,
            SubjectRow.kind,
            SubjectRow.code,
        )
        .select_from(Notice)
        .outerjoin(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .outerjoin(SubjectRow, SubjectRow.id == NoticeSubject.subject_id)
        .where(Notice.id.in_(candidates), Notice.place_id.in_(place_ids), Notice.ends_at.is_not(None))
        .order_by(Notice.ends_at, Notice.id, SubjectRow.id)
    )
