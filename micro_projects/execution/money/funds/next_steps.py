"""The next steps of further grants, instalments, income reversals and freezes: each waits for its second person."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import groupby
from typing import Any

from flask_babel import gettext as _
from sqlalchemy import Executable, Select, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.scope import Scope
from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import built_once
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.money.funds.income_reversals.models import IncomeReversal
from micro_projects.execution.money.funds.instalments.queries import list_waiting
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.money.funds.pledges.queries import list_reported
from micro_projects.execution.money.funds.step_people import Assigner, is_wanted
from micro_projects.execution.money.funds.top_ups.models import TopUp
from micro_projects.execution.money.funds.two_person_rule import OFFICES
from micro_projects.execution.money.funds.year.lag_steps import list_lag_steps
from micro_projects.execution.money.funds.year.next_steps import list_account_steps
from micro_projects.execution.money.funds.year.queries import list_unspent
from micro_projects.execution.next_steps.queries import load_relations
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.project import interest_queries
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.batch import parse_slug
from micro_projects.kernel.money import Money
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
lazy from micro_projects.execution.money.funds.income_reversals.queries import NEAREST

TOP_UP = N_("核对并确认追加拨款%(amount)s（%(document)s）")
_CHECKS = {
    "top_up": TOP_UP,
    "gift": N_("核对捐赠%(amount)s（%(document)s），确认或退回"),
    "cut": N_("核对资金调减%(amount)s（%(document)s），确认或退回"),
}
_ARRIVAL = N_("对照回单核对到账的出资%(amount)s，登记入账")
STRIKE = N_("核对追加拨款%(amount)s（%(document)s）的冲销申请，予以确认或退回")
PROJECT_STRIKE = N_("核对第%(number)d号账目的冲销申请，予以确认或退回")
FREEZE = N_("核对并确认冻结资金（%(document)s）")
THAW = N_("核对并确认解冻资金（%(document)s）")
_RETURN = N_("未使用结余%(amount)s退回财政后，登记日期和凭证号")
_INSTALMENT = N_("对照凭证核对到账的拨款%(amount)s，确认或退回")
_TITLES = {"top_up": N_("追加拨款"), "gift": N_("捐赠到账"), "cut": N_("资金调减"), "remit": N_("退回财政")}
_STAGE = N_("待第二人确认")

label_task("funds.confirm_top_up", NC_("task", "确认资金调整"), Button.CHECK)
label_task("funds.confirm_instalment", NC_("task", "确认拨款到账"), Button.CHECK)
label_task("funds.contribute", NC_("task", "核对出资到账"), Button.CHECK)
label_task("funds.record_return", NC_("task", "登记结余退回"), Button.RECORD)
label_task("funds.confirm_thaw", NC_("task", "确认解冻资金"), Button.CHECK)
label_task("funds.confirm_freeze", NC_("task", "确认冻结资金"), Button.CHECK)
label_task("funds.confirm_strike", NC_("task", "核对冲销申请"), Button.CHECK)


def list_funds_steps(scope: Scope) -> list[NextStep]:
    """Return the steps of the entries that await confirmation, of incomplete accounts and of unspent money."""
    if not is_wanted(scope):
        return []
    return [
        *_list_top_up_steps(scope),
        *_list_instalment_steps(scope),
        *_list_arrival_steps(scope),
        *_list_freeze_steps(scope),
        *_list_reversal_steps(scope),
        *list_account_steps(scope),
        *_list_return_steps(scope),
        *list_lag_steps(scope),
    ]


def _build_record(
    kind: str, number: int, cycle_code: str, cycle_id: int, place_id: int, title: str
) -> OpenRecord:
    """Return an entry as a record. It is not public until it is confirmed."""
    place, _dash, slug = cycle_code.rpartition("-")
    page = Link(f"funds.{kind}", {"place": place, "year": parse_slug(slug), "number": number})
    code = f"{cycle_code}-{kind[0].upper()}E{number}"
    return OpenRecord(kind, code, title, _STAGE, place_id, page, cycle_id, confidential=True)


def _list_top_up_steps(scope: Scope) -> Iterator[NextStep]:
    for top_up, code, place_id in db.session.execute(*_select_top_ups(scope.place_ids)).all():
        record = _build_record(
            kind="top_up",
            number=top_up.number,
            cycle_code=code,
            cycle_id=top_up.cycle_id,
            place_id=place_id,
            title=_(_TITLES[top_up.act]),
        )
        facts = {"amount": top_up.amount, "document": top_up.document}
        roles = frozenset(OFFICES) - {top_up.office}
        step = NextStep("funds.confirm_top_up", record, _CHECKS[top_up.act], facts=facts, roles=roles)
        yield Assigner(scope).assign(step, step.name, second_to=[top_up.recorded_by])


def _list_instalment_steps(scope: Scope) -> Iterator[NextStep]:
    for instalment, code, place_id in list_waiting(scope.place_ids):
        record = _build_record(
            kind="instalment",
            number=instalment.number,
            cycle_code=code,
            cycle_id=instalment.cycle_id,
            place_id=place_id,
            title=_("拨款到账"),
        )
        step = NextStep("funds.confirm_instalment", record, _INSTALMENT, facts={"amount": instalment.amount})
        yield Assigner(scope).assign(step, step.name, second_to=[instalment.recorded_by])


def _list_arrival_steps(scope: Scope) -> Iterator[NextStep]:
    for row in list_reported(scope.place_ids):
        page = Link("funds.sources", {"code": row.code})
        code = f"{row.code}-G{row.number}"
        record = OpenRecord("pledge", code, row.title, _STAGE, row.place_id, page, row.cycle_id)
        form = Link("funds.contribute", {"code": row.code, "number": row.number})
        step = NextStep("funds.contribute", record, _ARRIVAL, form, {"amount": row.amount})
        yield Assigner(scope).assign(step, step.name, signs=True)


def _list_return_steps(scope: Scope) -> Iterator[NextStep]:
    unspent = list_unspent(scope.place_ids)
    for (place_id, year), rows in groupby(unspent, lambda row: (row[0].place_id, row[0].year)):
        batches, amounts = zip(*rows, strict=True)
        args = {"place": batches[0].url_args["place"], "year": year}
        title = _("%(year)d年度结余", year=year)
        page = Link("funds.year_budget", args)
        record = OpenRecord("unspent", batches[0].code, title, N_("已结账"), place_id, page, batches[0].id)
        form = Link("funds.record_return", args)
        step = NextStep("funds.record_return", record, _RETURN, form, {"amount": Money.sum(amounts)})
        yield Assigner(scope).assign(step, step.name, signs=True)


def _list_freeze_steps(scope: Scope) -> Iterator[NextStep]:
    place_ids = {path: place_id for place_id, path in scope.paths.items()}
    for freeze, code, path, _year in freeze_queries.waiting():
        if path not in place_ids:
            continue
        record = _build_record(
            kind="freeze",
            number=freeze.number,
            cycle_code=code,
            cycle_id=freeze.cycle_id,
            place_id=place_ids[path],
            title=_("资金冻结"),
        )
        name, what, document, asked_by = (
            ("funds.confirm_thaw", THAW, freeze.thaw_document, freeze.thaw_asked_by)
            if freeze.state == "thaw_asked"
            else ("funds.confirm_freeze", FREEZE, freeze.document, freeze.asked_by)
        )
        step = NextStep(name, record, what, facts={"document": document}, roles=frozenset({"finance"}))
        yield Assigner(scope).assign(step, "funds.confirm_freeze", second_to=[asked_by])


def _list_reversal_steps(scope: Scope) -> Iterator[NextStep]:
    rows: Any = db.session.execute(*_select_reversals(scope.place_ids)).all()
    assigner = Assigner(scope, [row.contractor_id for row in rows])
    relations = load_relations([row.project_id for row in rows if row.project_id])
    for row in rows:
        record = _build_record(
            kind="strike",
            number=row.number,
            cycle_code=row.code,
            cycle_id=row.cycle_id,
            place_id=row.place_id,
            title=row.title or _(_TITLES[row.act]),
        )
        facts = {"amount": row.amount, "document": row.document or "", "number": row.number}
        step = NextStep(
            "funds.confirm_strike", record, STRIKE if row.document else PROJECT_STRIKE, facts=facts
        )
        related = relations.get(row.project_id, {})
        barred = {key for relation in interest_queries.RECUSED for key in related.get(relation, ())}
        # The district is asked about a project's entry only if nobody nearer may confirm it.
        choices = [
            assigner.assign(
                replace(step, roles=frozenset(roles)),
                step.name,
                excluding=barred,
                untied_from=row.contractor_id,
                second_to=[row.proposed_by],
            )
            for roles in ([NEAREST, ("district",)] if row.project_id else [("district",)])
        ]
        yield next((choice for choice in choices if choice.people), choices[0])


@built_once
def _select_top_ups(place_ids: Sequence[int]) -> Select[TopUp, str, int]:
    return (
        select(TopUp, SubjectRow.code, SubjectRow.place_id)
        .join(SubjectRow, SubjectRow.id == TopUp.cycle_id)
        .join(Cycle, Cycle.id == TopUp.cycle_id)
        .where(SubjectRow.kind == "cycle", SubjectRow.place_id.in_(place_ids))
        .where(TopUp.state == "recorded", (Cycle.state == "open") | TopUp.is_cut)
    )


@built_once
def _select_reversals(place_ids: Sequence[int]) -> Executable:
    cycle = aliased(SubjectRow)
    return (
        select(
            IncomeReversal.number, IncomeReversal.amount, IncomeReversal.proposed_by, IncomeReversal.cycle_id
        )
        .add_columns(cycle.code, cycle.place_id, Project.id.label("project_id"), Project.title)
        .add_columns(Posting.act, TopUp.document, Contract.contractor_id)
        .join_from(IncomeReversal, cycle, cycle.id == IncomeReversal.cycle_id)
        .join(
            Posting, (Posting.cycle_id == IncomeReversal.cycle_id) & (Posting.number == IncomeReversal.number)
        )
        .outerjoin(Project, Project.id == Posting.subject_id)
        .outerjoin(TopUp, (TopUp.id == Posting.voucher_id) & (Posting.act == "top_up"))
        .outerjoin(Contract, Contract.id == IncomeReversal.contract_id)
        .where(IncomeReversal.decided_at.is_(None), cycle.kind == "cycle", cycle.place_id.in_(place_ids))
    )
