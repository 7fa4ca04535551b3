"""Builders for bank accounts, payment orders and statements."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime

import pytest

from builders.projects import Works, credit
from micro_projects.community.places.models import Place
from micro_projects.execution.money.bank import queries
from micro_projects.execution.money.bank.accounts import actions as account_actions
from micro_projects.execution.money.bank.accounts.encryption import AccountDetails
from micro_projects.execution.money.bank.models import (
    BankStatement,
    PayeeAccount,
    PayingAccount,
    PaymentOrder,
)
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.execution.money.bank.rules import payment_code
from micro_projects.execution.money.bank.statements import actions as statement_actions
from micro_projects.execution.money.bank.statements import review_actions, review_queries, upload_parsing
from micro_projects.execution.money.funds import project_actions
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.payments import advance_actions, reversal_actions
from micro_projects.execution.on_screen.payments import queries as payment_queries
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.sending import actions as sending_actions
from micro_projects.execution.on_screen.sending.rules import SendingDetails
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.state_cache import cached_state

OWN = "4000021209200001234"
NUMBERS = {1: "755900000000011111", 2: "755900000000022222", 3: "755900000000033333"}
HEADINGS = "交易日期,借方金额,贷方金额,余额,对方户名,对方账号,摘要,流水号"


def refused(code: str) -> pytest.RaisesExc[Refused]:
    """Assert that the block raises `Refused` with this code."""
    return pytest.raises(Refused, check=lambda error: error.refusal.code == code)


def name(n: int) -> str:
    """Return the company name of contractor `n`."""
    return f"青禾{n}号工程有限公司"


@dataclass(frozen=True)
class Entry:
    """A line of a bank statement."""

    on: date
    amount: Money
    who: str = ""
    number: str = ""
    text: str = ""
    serial: str = ""


def csv_of(entries: Sequence[Entry], opening: Money, title: str = f"账号：{OWN}") -> bytes:
    """Return a statement in a bank's CSV format, newest line first."""
    balance, rows = opening, []
    for n, entry in enumerate(entries, 1):
        balance += entry.amount
        out, in_ = (-entry.amount, ZERO) if entry.amount < ZERO else (ZERO, entry.amount)
        sums = ",".join(f'"{m.fen / 100:,.2f}"' if m else "" for m in (out, in_))
        serial = entry.serial or f"{entry.on:%Y%m%d}{n:04d}"
        rows.append(
            f'{entry.on},{sums},"{balance.fen / 100:,.2f}",{entry.who},{entry.number},{entry.text},{serial}'
        )
    return "\r\n".join([title, HEADINGS, *reversed(rows)]).encode("gb18030")


@dataclass
class Bank(Works):
    """A community whose projects are paid through a bank."""

    def describe_sending(self) -> None:
        """A released payment waits for its order."""

    @property
    def place(self) -> Place:
        """The community."""
        return self.founded.place()

    @property
    def account(self) -> PayingAccount:
        """The community's paying account."""
        account = queries.paying_account(self.place.id)
        assert account is not None
        return account

    @cached_state
    def with_account(self) -> Bank:
        """Register the paying account."""
        with begin_write() as now:
            details = AccountDetails(OWN, "工商银行深圳莲花支行", "102584000002")
            account_actions.open_account(self.as_("finance"), self.place, "莲花社区居委会", details, now)
        return self

    @cached_state
    def entered(self, n: int = 1, number: str = "") -> PayeeAccount:
        """Enter a contractor's bank account."""
        with begin_write() as now:
            details = AccountDetails(number or NUMBERS[n], "建设银行深圳青禾支行")
            return account_actions.enter_account(self.as_(f"contractor{n}"), name(n), details, now)

    @cached_state
    def confirmed(self, n: int = 1, number: str = "") -> PayeeAccount:
        """Enter a contractor's bank account and confirm it by phone."""
        account = self.entered(n, number)
        with begin_write() as now:
            finance = self.as_("finance")
            contractor = queries.contractor_in_finance_area(credit(n), finance)
            account_actions.confirm_account(finance, contractor, account, number or NUMBERS[n], "0000-1", now)
        return account

    @cached_state
    def ordered(self, *numbers: int) -> PaymentOrder:
        """Put the project's payments into one payment order."""
        with begin_write() as now:
            codes = [payment_code(self.code, number) for number in numbers]
            return order_actions.make_order(self.as_("finance"), self.place, codes, now)

    @cached_state
    def advanced(self, *yuan: int) -> Bank:
        """Pay the advance in parts, each with its own invoice."""
        for n, amount in enumerate(yuan, 1):
            number = self.requested("advance", amount, invoice=f"{self.code}-{n}")
            for login, action in (
                ("worker1", payment_actions.verify_payment),
                ("finance", payment_actions.release_payment),
            ):
                with begin_write() as now:
                    action(
                        self.as_(login), self.project, project_queries.payment(self.project.id, number), now
                    )
        return self

    @cached_state
    def paid_advance(self) -> Bank:
        """Start a project, release its advance of ¥4,000 and register both accounts."""
        self.to_execution().paid("advance", 4_000)
        self.with_account().confirmed()
        return self

    @cached_state
    def taken_back(self, number: int = 1) -> Bank:
        """Have two people reverse a returned payment."""
        for login, action in (("finance", self._propose), ("officer", reversal_actions.confirm_reversal)):
            with begin_write() as now:
                action(self.as_(login), self.project, project_queries.payment(self.project.id, number), now)
        return self

    def sent_by_hand(self, number: int = 1) -> Bank:
        """Record that a payment was transferred on the day of its release, without an order."""
        with begin_write() as now:
            payment = project_queries.payment(self.project.id, number)
            assert payment.released_at is not None
            details = SendingDetails("transfer", payment.released_at.astimezone(ZONE).date())
            sending_actions.record_sending(self.as_("finance"), self.project, payment, details, now)
        return self

    def repaid_to_sources(self) -> Bank:
        """Record a replaced contractor's repayment as release 1.1 did: in full, shared with the contributors."""
        with begin_write() as now:
            project, finance = self.project, self.as_("finance")
            (contract,) = project_queries.contracts(project.id)
            owed, amount = payment_queries.advance_owed(project.id), advance_actions.unearned(contract)
            assert owed is not None
            owed.returned_at, owed.recorded_by = now, finance.id
            message = build_message(
                advance_actions.RECLAIMED, code=project.code, title=project.title, amount=amount
            )
            project_actions.reclaim(finance, project.subject, amount, message, now, {"contract": 1})
        return self

    @staticmethod
    def _propose(by: Actor, project: Project, payment: PaymentRequest, now: datetime) -> None:
        reversal_actions.propose_reversal(by, project, payment, "bank", "账号不符，银行退汇。", now)

    def confirm_explanations(self) -> None:
        """The sub-district officer confirms every explanation that waits for a second person."""
        with begin_write() as now:
            if pending := [item.review.id for item in review_queries.list_pending(self.place.id)]:
                review_actions.confirm_explanations(self.as_("officer"), self.place, pending, now)

    def imported(self, data: bytes) -> BankStatement:
        """Import a bank statement."""
        read = upload_parsing.read(data, self.today(), None, None)
        assert not read.faults
        ready = upload_parsing.prepare(self.account, data, read.statements)
        given = (self.as_("finance"), self.place, self.account, ready)
        with begin_write() as now:
            return statement_actions.import_statement(*given, now)
