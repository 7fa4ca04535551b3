"""The types of the rows that `step_queries.py` selects."""

from __future__ import annotations

from datetime import datetime
from typing import Protocol

from micro_projects.community.places.models import Place
from micro_projects.kernel.money import Money


class AccountRow(Protocol):
    """A project, and who entered the payee's account that awaits its check."""

    code: str
    title: str
    place_id: int
    cycle_id: int
    entered_by: int | None


class UnsentRow(AccountRow, Protocol):
    """Money that has not left the account."""

    number: int
    amount: Money
    has_account: bool
    uses_bank: bool


class PaymentRow(UnsentRow, Protocol):
    project_id: int
    contractor_id: int
    released_by: int
    order_id: int | None
    can_enter_account: bool
    sending: str
    is_held: bool
    is_unearned: bool
    is_confirmed: bool
    is_frozen: bool
    due_at: datetime | None


class RefundRow(UnsentRow, Protocol):
    name: str


class PayeeRow(AccountRow, Protocol):
    """A contractor whose account is missing or unchecked."""

    project_id: int
    contractor_id: int
    person_id: int
    name: str
    credit_code: str
    kind: str
    is_current: bool


class PayingAccountRow(Protocol):
    id: int
    closed_at: datetime | None
    Place: Place
