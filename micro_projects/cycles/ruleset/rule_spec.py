"""Types that describe each cycle rule: its label, unit and bounds. Used by `groups`."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from micro_projects.kernel.refusal import N_

# Special units: fen, basis points, boolean, and single or multiple choice from `RuleSpec.words`.
MONEY = "money"
SHARE = "share"
YES = "yes"
ONE = "one"
SEVERAL = "several"
# Units of optional free text, on one line or several, of at most `RuleSpec.high` characters.
TEXT = "text"
LINES = "lines"

WORKING_DAYS = N_("%(n)s 个工作日")
DAYS = N_("%(n)s 天")
MONTHS = N_("%(n)s 个月")
PEOPLE = N_("%(n)s 人")
PIECES = N_("%(n)s 件")
VOTES = N_("%(n)s 票")

TOO_SHORT = N_("期限过短难以办结，过长则失去约束力。")


@dataclass(frozen=True, slots=True)
class RuleSpec:
    """The definition of one cycle rule: label, unit and allowed values."""

    name: str
    label: str
    says: str
    """A one-sentence explanation of the rule."""
    low: int = 1
    high: int = 60
    unit: str = WORKING_DAYS
    """A message template for the number, or one of the special units above."""
    why: str = TOO_SHORT
    """The reason for the lower and upper bounds."""
    when: tuple[str, ...] = ()
    """Conditions for the rule to apply: in each string, one of the ``rule=value`` alternatives must hold."""
    words: Mapping[str, str] = field(default_factory=dict)
    """Labels by code: the choices of a choice rule, or the parts of a multi-part numeric rule."""

    @property
    def parts(self) -> Mapping[str, str]:
        """The labels by code if the rule has several values (a cost cap per category), else empty."""
        return {} if self.unit in (ONE, SEVERAL) else self.words


@dataclass(frozen=True, slots=True)
class Group:
    code: str
    title: str
    says: str
    entries: tuple[RuleSpec, ...]
