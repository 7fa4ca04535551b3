"""The cycle rules (实施细则): configurable numbers and choices, frozen and hashed when a cycle opens.

Percentages are integer basis points (1/10,000), so the canonical JSON contains no floats.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, fields, replace
from fractions import Fraction
from functools import lru_cache
from typing import Any

from micro_projects.cycles.ruleset.groups import ENTRIES
from micro_projects.cycles.ruleset.groups.money import KINDS as _KINDS
from micro_projects.kernel import canonical
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_

KINDS = _KINDS
"""Proposal categories, each with its own cost cap."""
PROCEDURES = {False: N_("一般程序"), True: N_("简易程序")}
"""The name of a procedure, by whether it is the simplified one."""

_IMPLIED: dict[str, Any] = {
    "procedure": "standard",
    "simplified_limit": 20_000_00,
    "simplified_notice_days": 3,
    "simplified_resolve_by": "council",
    "simplified_round_days": 3,
    "by_kind": False,
}
"""What frozen rules mean if they do not mention these. Never change a value: stored cycles depend on it."""
SHARED_PERIODS = {"E9": "D3"}
"""Notices without a rule of their own. A reviewed import stands in for a decision, and takes its period."""
_OMITTED: dict[str, Any] = {
    "supervisor_panel": False,
    "evaluation_by_roll": False,
    "committee_proposals": False,
    "negative_list": "",
    "prior_review_body": "",
    "open_discussion": False,
    "posting_photo_optional": False,
    "skip_repeated_notice": False,
    "small_repairs": False,
    "urgent_start": False,
    "streamlined": False,
    "no_objection_box": False,
    "small_council": False,
    "evaluation_for_all": False,
}
"""Later rules. Each is left out of the frozen rules while it has this value, so that earlier hashes stay valid."""
ALWAYS_ON: dict[str, Any] = {
    "by_kind": True,
    "committee_proposals": True,
    "evaluation_by_roll": True,
    "open_discussion": True,
    "posting_photo_optional": True,
    "skip_repeated_notice": True,
    "small_repairs": True,
    "streamlined": True,
    "supervisor_panel": True,
    "urgent_start": True,
}
"""Rules that every new batch has. A stored batch without one keeps the draws, holds and periods that it promised."""


@dataclass(frozen=True, slots=True)
class Ruleset:
    """The defaults are the `shenzhen` set. Amounts are in fen, percentages in basis points."""

    name: str = "shenzhen"
    pool: int = 2_000_000_00
    variation_reserve: int = 500
    urgent_reserve: int = 500
    caps: Mapping[str, int] = field(
        default_factory=lambda: {"service": 200_000_00, "goods": 200_000_00, "works": 400_000_00}
    )
    proposals_per_resident: int = 3
    seconders: int = 5
    notice_days: Mapping[str, int] = field(
        default_factory=lambda: {
            "C1": 5,
            "D1": 5,
            "D2": 5,
            "D3": 5,
            "E1": 3,
            "E3": 3,
            "E6": 3,
            "E7": 3,
            "E8": 1,
        }
    )
    quorum: int = 6667
    majority: int = 5000
    convene_days: int = 3
    resolve_by: str = "residents"
    ballot_form: str = "approval"
    ballot_choices: int = 3
    ballot_points: int = 10
    channels: str = "web paper booth letter_code"
    receipts: bool = True
    key_keepers: bool = False
    entering_days: int = 3
    round_days: int = 10
    rule: str = "greedy_threshold"
    min_score_floor: int = 5
    min_score_share: int = 100
    add_step: int = 1_00
    overshoot: int = 0
    unit: str = "resident"
    min_turnout: int = 500
    extension_days: int = 5
    records_from: int = 20
    quotations_from: int = 50_000_00
    quotations: int = 3
    advance: int = 3000
    retention: int = 300
    retention_months: int = 12
    variation: int = 1000
    evaluate_after_days: int = 30
    evaluate_again_days: int = 365
    solved: int = 6000
    seconding_days: int = 5
    screening_days: int = 10
    opinion_days: int = 10
    freeze_days: int = 25
    approval_days: int = 10
    refusal_days: int = 20
    acknowledge_days: int = 3
    decide_days: int = 10
    appeal_days: int = 3
    minutes_days: int = 5
    inspect_days: int = 5
    verify_days: int = 5
    accept_days: int = 10
    pay_days: int = 30
    residents_require: int = 50
    require_days: int = 5
    observers: int = 20
    speech_seconds: int = 180
    recall_minutes: int = 15
    recusal_metres: int = 30
    vacancy_days: int = 60
    answer_days: int = 5
    feedback_days: int = 10
    appeal_council_days: int = 20
    said_per_hour: int = 10
    report_days: int = 2
    carry_over: int = 0
    quote_days: int = 3
    procure_days: int = 10
    award_days: int = 5
    contract_days: int = 10
    penalty: int = 5
    penalty_most: int = 500
    suspension_months: int = 12
    vary_days: int = 10
    rectify_days: int = 10
    settle_days: int = 20
    supervisor_load: int = 3
    evaluation_asked: int = 60
    evaluation_least: int = 10
    matter_days: int = 10
    defect_days: int = 10
    procedure: str = "standard"
    simplified_limit: int = 20_000_00
    simplified_notice_days: int = 3
    simplified_resolve_by: str = "council"
    simplified_round_days: int = 3
    by_kind: bool = False
    posting_photo_optional: bool = False
    skip_repeated_notice: bool = False
    supervisor_panel: bool = False
    evaluation_by_roll: bool = False
    small_repairs: bool = False
    open_discussion: bool = False
    prior_review_body: str = ""
    negative_list: str = ""
    committee_proposals: bool = False
    urgent_start: bool = False
    streamlined: bool = False
    no_objection_box: bool = False
    small_council: bool = False
    evaluation_for_all: bool = False

    def for_new_batch(self) -> Ruleset:
        """Return the rules with which a new batch repeats these."""
        return replace(self, **ALWAYS_ON)

    def is_small(self, cost: Money) -> bool:
        """Return whether a project of this cost qualifies for the simplified procedure."""
        return self.procedure == "simplified" and 0 < cost.fen <= self.simplified_limit

    def lets_residents_vote(self) -> bool:
        """Return whether residents, not only the council, decide on some projects."""
        small_ones = self.for_procedure(self.procedure == "simplified")
        return "residents" in (self.resolve_by, small_ones.resolve_by)

    def for_procedure(self, simplified: bool) -> Ruleset:
        """Return the rules with the notice periods and the vote of the simplified or the standard procedure."""
        if not simplified:
            return self
        return replace(
            self,
            notice_days={
                kind: min(days, self.simplified_notice_days) for kind, days in self.notice_days.items()
            },
            resolve_by=self.simplified_resolve_by,
            round_days=self.simplified_round_days,
        )

    def get_notice_days(self, kind: str) -> int | None:
        """Return a notice's working days, if it has a period."""
        return self.notice_days.get(SHARED_PERIODS.get(kind, kind))

    def quorum_share(self) -> Fraction:
        """Return the quorum as an exact fraction; 6667 basis points means exactly ⅔."""
        return Fraction(2, 3) if self.quorum == 6667 else Fraction(self.quorum, 10_000)

    def cap(self, kind: str) -> Money:
        """Return the maximum cost of a proposal of category `kind`."""
        return Money(self.caps[kind])

    def share(self, basis_points: int, of: Money) -> Money:
        """Return `basis_points` of the amount `of`, rounded down to the fen."""
        return of * Fraction(basis_points, 10_000)

    def round_budget(self) -> Money:
        """Return the budget put to the vote: the cycle's budget less both reserves."""
        pool = Money(self.pool)
        return pool - self.share(self.variation_reserve, pool) - self.share(self.urgent_reserve, pool)

    def frozen(self) -> bytes:
        """Serialise the rules to the canonical JSON that is hashed, published and stored."""
        rules = {name: value for name, value in asdict(self).items() if (name, value) not in _OMITTED.items()}
        if all(rules[name] == value for name, value in _IMPLIED.items()):  # older rules keep their hash
            rules = {name: value for name, value in rules.items() if name not in _IMPLIED}
        return canonical.dump(rules)

    @classmethod
    @lru_cache(maxsize=1024)
    def thawed(cls, frozen: bytes) -> Ruleset:
        """Parse rules from canonical JSON (cached). Raises `TypeError` for an unknown rule."""
        value: Any = canonical.load(frozen)
        return cls.said(value)

    @classmethod
    def said(cls, value: Mapping[str, Any]) -> Ruleset:
        """Build rules from a stored mapping.

        Rules introduced later get their defaults, except that late-delivery penalties are zero and every
        kind of project follows the same standard procedure.
        """
        days = {**Ruleset().notice_days, **value["notice_days"]}
        rules = {"penalty": 0, "penalty_most": 0, **_IMPLIED, **_OMITTED, **value, "notice_days": days}
        rules.pop("vote_check", None)  # a switch in release 1.5.0
        return cls(**rules)


SOURCE = frozenset({"caps", "quorum", "majority"})
"""Rules whose defaults come from published guidance (Shenzhen 2015–2016). The other defaults are ours."""

LABELS: dict[str, str] = {name: entry.label for name, entry in ENTRIES.items()}
"""The display label of each rule, in `groups` order."""

assert set(LABELS) | {"name"} == {rule_field.name for rule_field in fields(Ruleset)}
