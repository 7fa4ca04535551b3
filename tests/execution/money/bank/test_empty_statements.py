"""Statements with only headings can be imported for several months, although the files are identical."""

from __future__ import annotations

import pytest

from builders.bank import Bank, refused
from micro_projects.execution.money.bank import refusals
from micro_projects.execution.money.bank.statements import actions, columns, upload_parsing
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


def test_empty_statement_can_be_imported_once_per_month(bank: Bank) -> None:
    def import_empty_statement() -> int:
        data, balance = columns.SAMPLE.encode(), Money.yuan(100)
        ready = upload_parsing.prepare(
            bank.account, data, upload_parsing.read(data, bank.today(), balance, balance).statements
        )
        with begin_write() as now:
            return actions.import_statement(bank.as_("finance"), bank.place, bank.account, ready, now).number

    bank.with_account()
    assert import_empty_statement() == 1
    with refused(refusals.KNOWN_STATEMENT.code):
        import_empty_statement()
    bank.pass_days(31)
    assert import_empty_statement() == 2
