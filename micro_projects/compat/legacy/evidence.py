"""The records from which earlier releases built the readable page of an evidence bundle."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, NamedTuple

from micro_projects.disclosure.facts.layout import FactBlock
from micro_projects.kernel.money import Money

QUIET = ("calendar.", "people.", "roll.", "log.", "uptime.")
"""Prefixes of disclosure kinds that verification needs but the timeline omits."""


class Step(NamedTuple):
    """A disclosure in the bundle's timeline."""

    log: str
    entry: int
    kind: str
    at: datetime
    subject: str | None
    sentence: str | None
    """None if redacted."""
    block: FactBlock
    pictures: Sequence[str]
    papers: Sequence[str]
    withheld: Sequence[str]


class Period(NamedTuple):
    """A notice with its period."""

    code: str
    kind: str
    posted: datetime
    days: int | None
    ends: datetime | None
    step: Step


class Posting(NamedTuple):
    """A ledger entry."""

    number: int
    at: datetime
    act: str
    source: str
    target: str
    amount: Money
    log: str
    entry: int


@dataclass
class Story:
    """The page's content, collected while reading the log."""

    title: str = ""
    """The latest disclosed title of the bundle's project or proposal."""
    steps: list[Step] = field(default_factory=list)
    others: list[Step] = field(default_factory=list)
    notices: list[Period] = field(default_factory=list)
    postings: dict[int, Posting] = field(default_factory=dict)
    objections: dict[str, list[Step]] = field(default_factory=dict)
    redactions: list[tuple[Step, Mapping[str, Any]]] = field(default_factory=list)
