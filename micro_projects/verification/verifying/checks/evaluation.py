"""The `evaluation` check: respondents must match the draw, and the verdict must follow from its figures (X10)."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from micro_projects.supervision.evaluations import rules
from micro_projects.supervision.evaluations.rules import Tally
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked

OF_PACK = {"least_answers": "evaluation_least", "solved_from": "solved"}
"""The thresholds that a result cites, mapped to their names in the cycle rules."""


def evaluation(case: VerificationRun) -> Iterator[ReportLine]:
    """Check each evaluation's invitees against the drawn order and recompute its result."""
    orders: dict[str, list[str]] = {}
    invited_counts: dict[tuple[str, int], int] = {}
    rulesets: dict[str, dict[str, int]] = {}
    full_samples: dict[str, int] = {}  # of the cycles whose minimum follows the roll
    undrawn_samples: dict[str, int] = {}  # 0 for a cycle whose rules always require a draw
    simplified: dict[str, bool] = {}
    never_draws: dict[str, bool] = {}  # by cycle
    invites_all: dict[str, bool] = {}  # by cycle

    def check_entry(entry: Entry) -> Iterator[ReportLine]:
        facts = entry.facts
        if entry.kind == "notice.C1":
            ruleset = strict_json.mapping(facts, "pack")
            thresholds = {
                key: strict_json.number(ruleset, rule) for key, rule in OF_PACK.items() if rule in ruleset
            }
            rulesets[strict_json.text(facts, "cycle")] = thresholds
            never_draws[strict_json.text(facts, "cycle")] = ruleset.get("small_council") is True
            invites_all[strict_json.text(facts, "cycle")] = ruleset.get("evaluation_for_all") is True
            undrawn_samples[strict_json.text(facts, "cycle")] = (
                strict_json.number(ruleset, "evaluation_asked", 1)
                if ruleset.get("streamlined") is True or ruleset.get("small_council") is True
                else 0
            )
            if ruleset.get("evaluation_by_roll") is True:
                full_samples[strict_json.text(facts, "cycle")] = strict_json.number(
                    ruleset, "evaluation_asked", 1
                )
            return
        if entry.kind == "notice.E3":
            simplified[entry.code.rpartition("-E3")[0]] = strict_json.mapping(facts).get("simplified") is True
            return
        if entry.kind == "lot.drawn":
            if strict_json.text(facts, "purpose") == rules.PURPOSE:
                orders[strict_json.text(facts, "lot")] = strict_json.texts(facts, "order")
            return
        if entry.kind == "notice.E5" and "asked" not in strict_json.mapping(facts):
            yield report_unchecked(entry.where, "older_rules")
            return
        number = strict_json.number(facts, "number", 1)
        if entry.kind == "evaluation.asked":
            drawn = strict_json.texts(facts, "drawn")
            invited_counts[entry.code, number] = len(drawn)
            order = orders.get(strict_json.text(facts, "lot"))
            yield from _check_invitees(
                entry, drawn, order, invites_all.get(entry.code.rpartition("-")[0], False)
            )
        elif entry.kind == "evaluation.invited":
            invited_counts[entry.code, number] = strict_json.number(facts, "asked")
            cycle = entry.code.rpartition("-")[0]
            needs_draw = not simplified.get(entry.code, True) and not never_draws.get(cycle)
            sample = 0 if needs_draw else undrawn_samples.get(cycle)
            yield from _check_undrawn(entry, strict_json.LARGEST_INT if invites_all.get(cycle) else sample)
        else:
            project = entry.code.rpartition("-E5")[0]
            yield from _check_result(entry, invited_counts.get((project, number)))
            if (cycle := project.rpartition("-")[0]) in rulesets:
                yield from _check_thresholds(entry, rulesets[cycle], full_samples.get(cycle))
                yield from _check_open_rule(entry, invites_all[cycle])
        yield Checked(1)

    kinds = ["lot.drawn", "evaluation.asked", "evaluation.invited", "notice.C1", "notice.E5"]
    if any(case.of("evaluation.invited")):
        kinds.append("notice.E3")
    yield from check_each_entry(case, check_entry, *kinds)


def _check_undrawn(entry: Entry, sample: int | None) -> Iterator[ReportLine]:
    """Check that the rules allowed inviting `sample` residents without a draw, and that no fewer were invited."""
    if sample is None:
        yield report_unchecked(entry.where, "not_prepared")
        return
    asked = strict_json.number(entry.facts, "asked")
    eligible = strict_json.number(entry.facts, "eligible_residents")
    if not sample:
        yield fault(entry.where, "not_the_first")
    elif asked != min(sample, eligible):
        yield fault(entry.where, "other_rule", what="asked", said=asked, right=min(sample, eligible))
    elif (said := strict_json.flag(entry.facts, "everybody_asked")) != (asked == eligible):
        yield fault(entry.where, "other_rule", what="everybody_asked", said=int(said), right=int(not said))


def _check_invitees(
    entry: Entry, drawn: list[str], order: list[str] | None, invites_all: bool
) -> Iterator[ReportLine]:
    """Yield a verifier fault unless the residents invited to evaluate a project are the first in the random draw's
    `order`, apart from those skipped; unchecked if the order is unknown. Rules that invite everybody allow no draw.
    """
    if invites_all:
        yield fault(entry.where, "other_rule", what="everybody_asked", said=0, right=1)
    if order is None:
        yield report_unchecked(entry.where, "not_prepared")
        return
    skipped = set(strict_json.texts(entry.facts, "gone"))
    first = order[: len(drawn) + len(skipped)]
    if [code for code in first if code not in skipped] != drawn or not skipped <= set(first):
        yield fault(entry.where, "not_the_first")


def _check_result(entry: Entry, invited_count: int | None) -> Iterator[ReportLine]:
    """Check the number invited, the suppression of small samples, the verdict and the interval."""
    facts = entry.facts
    published = strict_json.number(facts, "asked")
    fields = strict_json.mapping(facts)
    later = strict_json.number(facts, "asked_later") if "asked_later" in fields else 0
    if invited_count is None:
        yield report_unchecked(entry.where, "not_prepared")
    elif invited_count + later != published:
        yield fault(entry.where, "asked_others", said=published, asked=invited_count + later)
    min_answers = strict_json.number(facts, "least_answers")
    share = strict_json.number(facts, "solved_from")
    tally = _parse_tally(facts)
    solved = rules.solved(tally, share, min_answers)
    hidden = "yes" not in strict_json.mapping(facts)
    not_drawn = strict_json.mapping(facts, "not_drawn")
    too_few_not_drawn = rules.solved(_parse_tally(not_drawn), share, min_answers) is None
    if hidden != (solved is None) or ("yes" in not_drawn) == too_few_not_drawn:
        yield fault(entry.where, "few_shown", least=min_answers)
    good = rules.is_without_reservations(
        None if hidden else solved, strict_json.number(facts, "open_findings"), _follows_roll(entry)
    )
    if tally.answers > published or tally.yes > tally.answers or strict_json.flag(facts, "good") != good:
        yield fault(entry.where, "judged")
    if "staff_answers" in fields:
        yield from _check_staff_answers(entry, tally, is_hidden=hidden)
    if not hidden and tally.answers and ("share_low" in fields or fields.get("everybody_asked") is not True):
        low, high = rules.interval(min(tally.yes, tally.answers), tally.answers)
        if (low, high) != (strict_json.number(facts, "share_low"), strict_json.number(facts, "share_high")):
            yield fault(entry.where, "other_interval", low=low, high=high)


def _check_open_rule(entry: Entry, invites_all: bool) -> Iterator[ReportLine]:
    """Check that a result counts newcomers and staff's entries exactly if its cycle invites every resident."""
    fields = strict_json.mapping(entry.facts)
    signs = {"asked_later" in fields, "staff_answers" in fields}
    if signs != {invites_all} or (invites_all and fields.get("everybody_asked") is not True):
        said = int(not invites_all)
        yield fault(entry.where, "other_rule", what="evaluation_for_all", said=said, right=int(invites_all))


def _check_staff_answers(entry: Entry, tally: Tally, *, is_hidden: bool) -> Iterator[ReportLine]:
    """Staff's and newcomers' answers must fit the totals, and be split only if both are anonymous."""
    entered = strict_json.number(entry.facts, "staff_answers")
    is_split = "staff_yes" in strict_json.mapping(entry.facts)
    if is_split and (is_hidden or not rules.may_split_answers(tally.answers, entered)):
        yield fault(entry.where, "few_shown", least=rules.MIN_ANSWERS)
    possible_yes = range(max(0, tally.yes - (tally.answers - entered)), min(entered, tally.yes) + 1)
    if max(entered, strict_json.number(entry.facts, "asked_later")) > tally.answers or (
        is_split and strict_json.number(entry.facts, "staff_yes") not in possible_yes
    ):
        yield fault(entry.where, "judged")


def _follows_roll(entry: Entry) -> bool:
    """Return whether a result says that its minimum of answers follows the size of the roll."""
    return strict_json.mapping(entry.facts).get("least_by_roll") is True


def _check_thresholds(entry: Entry, ruleset: dict[str, int], full_sample: int | None) -> Iterator[ReportLine]:
    """Check that an evaluation used the thresholds in its cycle's rules, which are fixed once published."""
    if (by_roll := _follows_roll(entry)) != bool(full_sample):
        yield fault(
            entry.where, "other_rule", what="least_by_roll", said=int(by_roll), right=int(not by_roll)
        )
    if full_sample and "least_answers" in ruleset:
        invited = strict_json.number(entry.facts, "asked")
        ruleset = ruleset | {
            "least_answers": rules.scale_min_answers(ruleset["least_answers"], invited, full_sample)
        }
    for key, expected in ruleset.items():
        if (published := strict_json.number(entry.facts, key)) != expected:
            yield fault(entry.where, "other_rule", what=key, said=published, right=expected)


def _parse_tally(facts: Any) -> Tally:
    fields = strict_json.mapping(facts)
    yes, marks = (strict_json.number(facts, key) if key in fields else 0 for key in ("yes", "marks"))
    return Tally(strict_json.number(facts, "answers"), yes, marks)
