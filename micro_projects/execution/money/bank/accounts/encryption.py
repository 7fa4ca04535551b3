"""Encryption of bank details, and blind indexes for comparing them without decryption."""

from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import asdict, dataclass

from micro_projects.community.people import queries as people_queries
from micro_projects.execution.money.bank.rules import digits, plain_name

# Context labels that bind each ciphertext to its purpose.
PAYEE = "payee_account"
OWN = "paying_account"
LINE = "bank_line"
RULE = "bank_rule"


@dataclass(frozen=True, slots=True)
class AccountDetails:
    """A bank account's details in plain text."""

    number: str
    bank: str
    bank_code: str = ""
    holder: str = ""
    """A contributor's or other payer's name at the bank. Other holders' names are stored unencrypted."""


@dataclass(frozen=True, slots=True)
class LineText:
    """The text of a bank statement line: counterparty name and account, memo and serial number."""

    name: str
    number: str
    text: str
    serial: str = ""


# What is left once the personal-data key is lost.
_LOST_ACCOUNT = json.dumps(asdict(AccountDetails("", "")))
_LOST_LINE = json.dumps(asdict(LineText("", "", "")))


def seal(wrapped: bytes, kind: str, what: AccountDetails | LineText) -> bytes:
    """Encrypt under the `wrapped` data key; the label `kind` is needed to decrypt it."""
    return people_queries.vault().seal(wrapped, kind, json.dumps(asdict(what), ensure_ascii=False))


def details(wrapped: bytes, kind: str, sealed: bytes) -> AccountDetails:
    """Decrypt an account's details. The caller is responsible for the audit entry."""
    return AccountDetails(**json.loads(people_queries.vault().open(wrapped, kind, sealed) or _LOST_ACCOUNT))


def decrypt_line_text(wrapped: bytes, sealed: bytes) -> LineText:
    return LineText(**json.loads(people_queries.vault().open(wrapped, LINE, sealed) or _LOST_LINE))


def reader(wrapped: bytes) -> Callable[[bytes], LineText]:
    """Return a function that decrypts many lines of one statement, unwrapping the key once."""
    open_ = people_queries.vault().opener(wrapped)
    return lambda sealed: LineText(**json.loads(open_(LINE, sealed) or _LOST_LINE))


def decrypt_rule_pattern(wrapped: bytes, sealed: bytes) -> LineText:
    return LineText(**json.loads(people_queries.vault().open(wrapped, RULE, sealed) or _LOST_LINE))


def name_index(name: str) -> bytes:
    return people_queries.vault().index("bank_name", plain_name(name))


def number_index(number: str) -> bytes:
    return people_queries.vault().index("bank_number", digits(number))


def tail(number: str) -> str:
    """Return the last four digits of an account number, the only part that pages show unasked."""
    return number[-4:]
