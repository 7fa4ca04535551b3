"""What the guide strip shows."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Step:
    """The visitor's place in a story. Sentences and labels are message ids."""

    number: int
    total: int
    sentence: str
    url: str
    """The page on which the step is taken."""
    label: str
    """The text of the link to that page."""
    offers: Sequence[tuple[str, str]] = ()
    """Labels and URLs of other things to try."""
    simulation: tuple[str, str] | None = None
    """The label and URL of the button that has simulated people do their part."""
    result: tuple[str, str] | None = None
    """The label and URL of what a finished story has produced, which is then the main button."""
    state: str = ""
    """The label of a record's state, for a sentence that quotes it."""
