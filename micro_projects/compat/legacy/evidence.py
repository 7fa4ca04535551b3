"""The records from which earlier releases built the readable page of an evidence bundle."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, NamedTuple

from micro_projects.disclosure.facts.view import Block
from micro_projects.kernel.money import Money

QUIET = ("calendar.", "people.", "roll.", "log.", "uptime.")
"""Kinds that checks rest on and that tell no part of the story."""


class Step(NamedTuple):
    """One disclosure, as the story tells it."""

    log: str
    entry: int
    kind: str
    at: datetime
    subject: str | None
    sentence: str | None
    """None: withheld."""
    block: Block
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
    """One line of the ledger."""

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
    """What the page shows, gathered while the log is read."""

    title: str = ""
    """Of the one project or proposal, as last disclosed."""
    steps: list[Step] = field(default_factory=list)
    others: list[Step] = field(default_factory=list)
    notices: list[Period] = field(default_factory=list)
    postings: dict[int, Posting] = field(default_factory=dict)
    objections: dict[str, list[Step]] = field(default_factory=dict)
    redactions: list[tuple[Step, Mapping[str, Any]]] = field(default_factory=list)
