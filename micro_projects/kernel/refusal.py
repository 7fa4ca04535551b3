"""Business-rule errors. A `Refusal` (不予办理) declares one, and `Refused` is the exception that carries it.

The texts are Chinese message ids that `web.errors` translates. ``N_`` only marks a string for extraction, so the
kernel needs no translation library.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any


def N_(text: str) -> str:
    """Mark a Chinese message for the translation catalogue and return it unchanged."""
    return text


def NC_(_context: str, text: str) -> str:  # noqa: N802 - the name that gettext uses
    """Like `N_`, for a message that is later translated with `pgettext`."""
    return text


@dataclass(frozen=True, slots=True)
class Refusal:
    """A business-rule error, whose texts may have `%(name)s` placeholders."""

    code: str
    why: str
    next: str
    status: int = 409


class Refused(Exception):  # noqa: N818 - a refusal is an answer, not an error
    """A business rule was broken.

    `facts` fill the refusal's placeholders; `web.errors` renders it as a page or problem JSON.
    """

    def __init__(self, refusal: Refusal, **facts: Any) -> None:
        """Create the exception for the violated business rule `refusal`; `facts` fill its message's placeholders."""
        super().__init__(refusal.code)
        self.refusal = refusal
        self.facts = facts


def require(condition: object, refusal: Refusal, **facts: Any) -> None:
    if not condition:
        raise Refused(refusal, **facts)


def require_found[T](value: T | None, refusal: Refusal, **facts: Any) -> T:
    if value is None:
        raise Refused(refusal, **facts)
    return value
