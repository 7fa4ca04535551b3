"""The types of the rows that `queries.py` selects."""

from __future__ import annotations

from datetime import date, datetime
from typing import Protocol

from micro_projects.kernel.money import Money


class RecordRow(Protocol):
    id: int
    place_id: int
    cycle_id: int
    title: str
    state: str
    code: str


class ProjectRow(RecordRow, Protocol):
    """An open project. It has a flag for each of `step_rules.OBSTACLES`; those read by name are listed."""

    kind: str
    by_kind: bool
    purchase: bool
    on_paper: bool
    has_task: bool
    planned_on: date | None
    retention_until: date | None
    notice_ends_at: datetime | None
    draft_due_at: datetime | None
    proposal_id: int | None
    draft_state: str | None
    not_ratified: bool
    objected: bool
    open_payments: bool
    termination_open: bool
    vote_reversed: bool
    correction_open: bool
    undescribed: bool


class TaskRow(Protocol):
    """An open task. The fields of records that it does not concern are None."""

    id: int
    project_id: int
    ref_id: int
    what: str
    title: str
    holder: str
    due_at: datetime | None
    missed_at: datetime | None
    overdue_at: datetime | None
    carried_at: datetime | None
    hear_until: datetime | None
    opens_at: datetime | None
    number: int | None
    delivered_by: int | None
    inspected_by: int | None
    cosigned_by: int | None
    requested_by: int | None
    verified_by: int | None
    released_by: int | None
    proposed_by: int | None
    replied_by: int | None
    answered_by: int | None
    contract_id: int | None
    mending_id: int | None
    payment_id: int | None
    author_id: int | None
    repairer_id: int | None
    payment_kind: str | None
    payment_state: str | None
    token: str | None
    method: str | None


class ContractRow(Protocol):
    id: int
    project_id: int
    person_id: int
    credit_code: str
    ends_early: bool
    has_repair: bool
    has_returned_repair: bool
    starts_on: date
    ends_on: date
    ended_at: datetime | None
    presented_at: datetime | None
    penalty: int
    penalty_most: int
    progress: int
    amount: Money
    advance: Money
    planned: Money
    varied: Money
    verified: Money
    verified_varied: Money
    advance_requested: Money
    work_requested: Money
    retention_requested: Money
    withheld: Money
