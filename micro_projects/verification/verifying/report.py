"""The verifier's report: faults, unchecked items and counts, each attributed to a check."""

from __future__ import annotations

from collections import Counter
from collections.abc import Generator, Iterable, Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

from micro_projects.verification.verifying.limits import MOST_LINES

FactValue = str | int


class Fault(NamedTuple):
    """A failed check. `code` is a message key in `messages`, and `facts` are its arguments."""

    where: str
    code: str
    facts: dict[str, FactValue]


class Unchecked(NamedTuple):
    """Something that cannot be checked with the available data. It is neither a pass nor a fault."""

    where: str
    code: str
    facts: dict[str, FactValue]


class Checked(NamedTuple):
    """A count of items that a check examined."""

    things: int


ReportLine = Fault | Unchecked | Checked


def fault(where: str, code: str, **facts: FactValue) -> Fault:
    return Fault(where, code, facts)


def report_unchecked(where: str, code: str, **facts: FactValue) -> Unchecked:
    return Unchecked(where, code, facts)


class Unreadable(Exception):  # noqa: N818 - reads as what it says
    """The input is invalid or malicious and cannot be verified at all. The command exits with status 2."""

    def __init__(self, where: str, code: str, **facts: FactValue) -> None:
        super().__init__(code)
        self.where = where
        self.code = code
        self.facts = facts


class BrokenFile(Exception):  # noqa: N818 - reads as what it says
    """One file is missing or damaged. It is reported as a fault and verification continues."""

    def __init__(self, where: str, code: str, **facts: FactValue) -> None:
        super().__init__(code)
        self.fault = Fault(where, code, facts)


@dataclass(slots=True)
class Report:
    """The results of all checks, in the order they ran."""

    faults: list[tuple[str, Fault]] = field(default_factory=list)
    cannots: list[tuple[str, Unchecked]] = field(default_factory=list)
    checked: Counter[str] = field(default_factory=Counter)
    logs: dict[str, dict[str, FactValue]] = field(default_factory=dict)
    said: Counter[tuple[str, type]] = field(default_factory=Counter)
    codes: set[str] = field(default_factory=set)
    """Those of all lines, so that no flood of lines can push one out of the verdict."""

    def add(self, check: str, lines: Iterable[ReportLine]) -> None:
        """Add a check's report lines. Beyond `MOST_LINES` of one type, they are only counted."""
        for line in lines:
            if isinstance(line, Checked):
                self.checked[check] += line.things
                continue
            self.codes.add(line.code)
            self.said[check, type(line)] += 1
            if self.said[check, type(line)] <= MOST_LINES:
                if isinstance(line, Fault):
                    self.faults.append((check, line))
                else:
                    self.cannots.append((check, line))

    def take[T](self, check: str, lines: Generator[ReportLine, None, T]) -> T:
        """Add the report lines that a check's generator yields, and return the generator's return value."""
        result: list[T] = []

        def relay_lines() -> Iterator[ReportLine]:
            result.append((yield from lines))

        self.add(check, relay_lines())
        return result[0]

    def close(self) -> None:
        """Append a line for each check saying how many of its lines were omitted."""
        for (check, kind), count in sorted(self.said.items(), key=lambda item: item[0][0]):
            if count <= MOST_LINES:
                continue
            if kind is Fault:
                self.faults.append((check, fault("…", "more", count=count - MOST_LINES)))
            else:
                self.cannots.append((check, report_unchecked("…", "more", count=count - MOST_LINES)))

    @property
    def unauthenticated(self) -> list[str]:
        """The pages and tables in a bundle that could not be regenerated from its signed entries."""
        return [
            line.where
            for check, line in self.cannots
            if check == "readable" and line.code not in ("program_unproved", "left_out")
        ]

    @property
    def unvouched(self) -> list[str]:
        """The codes which say that anybody could have made the key or the readable page."""
        return [code for code in ("key_unproved", "page_words") if code in self.codes]

    @property
    def ok(self) -> bool:
        return not self.faults
