"""Part of the `tally` check: a round that the council decided must fund just what its recounted votes carried."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Set
from contextlib import suppress
from datetime import datetime, timedelta

from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import CouncilDecision, Entry, VerificationRun
from micro_projects.verification.verifying.report import ReportLine, fault, report_unchecked

_CHECK_IN_EARLY = timedelta(hours=2)
Agendas = Mapping[str, list[tuple[datetime, str]]]
"""The start and code of each session that was to decide a proposal, by the proposal's code."""


def read_agendas(case: VerificationRun) -> Agendas:
    """Return the sessions of each proposal. An unreadable agenda leaves its proposals unchecked."""
    starts: dict[str, datetime] = {}
    listed: dict[str, set[str]] = defaultdict(set)
    for entry in case.of("session.called", "session.supplemented"):
        with suppress(strict_json.Malformed):
            if entry.kind == "session.called":
                starts[entry.code] = strict_json.instant(entry.facts, "starts_at")
            for item in strict_json.get_list(entry.facts, "agenda"):
                if strict_json.text(item, "purpose") == "proposal.resolve":
                    listed[strict_json.text(item, "code")].add(entry.code)
    for entry in case.of("session.cancelled", "session.unrecorded"):
        starts.pop(entry.code, None)
    for entry in case.of("departure"):
        with suppress(strict_json.Malformed):
            if strict_json.text(entry.facts, "departure") in ("meeting_time", "late_record"):
                starts[entry.code] = strict_json.instant(entry.facts, "started_at")
    return {
        proposal: sorted((starts[code], code) for code in sessions if code in starts)
        for proposal, sessions in listed.items()
    }


def check_funding(
    case: VerificationRun,
    agendas: Agendas,
    frozen: Entry,
    adopted: Entry,
    funded: Set[str],
    *,
    reduced: Mapping[str, int] | None = None,
) -> Iterator[ReportLine]:
    """Check which proposals the council funded.

    The chair orders the items, so any order passes; `reduced` has the notice's reduced amounts.
    """
    reduced = reduced or {}
    projects = {
        strict_json.text(line, "code"): line for line in strict_json.get_list(frozen.facts, "projects")
    }
    projects |= {code: projects[code] | {"cost": fen} for code, fen in reduced.items() if code in projects}
    winners = [line for code, line in projects.items() if code in funded]
    left = strict_json.number(frozen.facts, "budget") - sum(
        strict_json.number(line, "cost") for line in winners
    )
    groups = Counter(group for line in winners if (group := strict_json.text(line, "group")))
    if left < 0 or len(groups) < groups.total():
        yield fault(adopted.where, "council_overfunded", round=frozen.code)
    for code, line in projects.items():
        decision = _find_decision(case, agendas, code, frozen, adopted)
        fits = strict_json.number(line, "cost") <= left and strict_json.text(line, "group") not in groups
        if decision and code in funded and not decision.carried:
            yield fault(adopted.where, "funded_but_lost", proposal=code, session=decision.minutes.code)
        elif decision and code not in funded and decision.carried and fits:
            yield fault(adopted.where, "carried_not_funded", proposal=code, session=decision.minutes.code)
        elif decision and case.reductions.get((decision.minutes.code, code)) != reduced.get(code):
            yield fault(adopted.where, "reduced_otherwise", proposal=code, session=decision.minutes.code)
        elif decision is None or not decision.is_recounted:
            yield report_unchecked(adopted.where, "by_council", round=f"{frozen.code} ({code})")


def _find_decision(
    case: VerificationRun, agendas: Agendas, proposal: str, frozen: Entry, adopted: Entry
) -> CouncilDecision | None:
    """Return the vote of the last session before the adoption; other sessions belong to other rounds."""
    held = [code for start, code in agendas.get(proposal, ()) if start - _CHECK_IN_EARLY <= adopted.issued_at]
    decision = case.decisions.get((held[-1], proposal)) if held else None
    return decision if decision and case.place(decision.minutes) > case.place(frozen) else None
