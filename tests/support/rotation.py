"""Deal the files of rotating tests into parts of equal duration. A file stays whole, as its tests share states."""

from __future__ import annotations

import re
from argparse import ArgumentTypeError
from dataclasses import dataclass

from support.durations import Durations


@dataclass(frozen=True)
class Part:
    """Part `number` of `count`."""

    number: int
    count: int

    def __str__(self) -> str:
        return f"{self.number}/{self.count}"

    def find_resting_files(self, durations: Durations) -> set[str]:
        """Return the files whose rotating tests belong to other parts. A file without a duration is in every part."""
        totals = [0.0] * self.count
        resting = set()
        for file in sorted(durations, key=lambda file: (-durations[file]["rotating"], file)):
            shortest = totals.index(min(totals))
            totals[shortest] += durations[file]["rotating"]
            if shortest != self.number - 1:
                resting.add(file)
        return resting


def parse_part(text: str) -> Part:
    """Parse the value of ``--rotation``, such as ``1/2``."""
    match = re.fullmatch(r"(\d+)/(\d+)", text)
    if not match or not 1 <= int(match[1]) <= int(match[2]):
        raise ArgumentTypeError(f"{text!r} is not a part; give N/COUNT with N from 1 to COUNT, such as 1/2")
    return Part(int(match[1]), int(match[2]))
