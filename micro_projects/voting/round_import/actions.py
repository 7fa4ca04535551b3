"""Import a finished round from a published file: its ballots, its official winners and this system's recount."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, date, datetime
from fractions import Fraction
from pathlib import Path
from typing import Any
from unicodedata import is_normalized

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import text
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, require
from micro_projects.voting.counting import Count, Explanation, Project, RoundData, Ties, count, explain
from micro_projects.voting.counting.explanations.explain import ProgressCallback
from micro_projects.voting.counting.figures import decimal
from micro_projects.voting.counting.file_count import FileCount, count_file
from micro_projects.voting.counting.pabulib.format import dates_of
from micro_projects.voting.counting.round_data import Number
from micro_projects.voting.counting.round_file import PublishedProject
from micro_projects.voting.counting.rule_types import Rule
from micro_projects.voting.counting.ties import TieRule
from micro_projects.voting.freezing import terms as freezing_terms
from micro_projects.voting.rounds import queries, rules
from micro_projects.voting.rounds.actions import disclose_step
from micro_projects.voting.rounds.models import Round, RoundProject
from micro_projects.voting.rounds.rules import MACHINE
from micro_projects.web.access import permit
from micro_projects.web.converters import parse_integer
from micro_projects.web.formatting import ZONE

IMPORTED = N_("导入已公布的投票%(title)s：选票%(ballots)d张，项目%(projects)d个，按规则%(rule)s重新计票。")
_DAY = re.compile(r"(?:(\d\d)\.(\d\d)\.)?(\d{4})")
_MOST_CENTS = 10**14


def read(path: str | Path) -> FileCount:
    """Read and count a round file. This is slow for large files, so call it outside a transaction."""
    try:
        source = Path(path).read_bytes()
    except OSError:
        source = b""
    require(source, rules.CANNOT_READ, path=str(path))
    return count_file(source)


@dataclass(frozen=True, slots=True)
class PreparedImport:
    """An imported round's count, in hundredths of its currency, with each project's explanation."""

    counted: Count
    explanations: Mapping[str, Explanation]


def prepare_import(counted: FileCount, report: ProgressCallback = lambda done, of: None) -> PreparedImport:
    """Recount and explain the round before any transaction; `report` receives (done, total)."""
    rows = _sort_projects(counted)
    rule = counted.count.rule
    for row in rows:
        require(
            is_normalized("NFC", row.project.id), rules.NOT_OUR_TERMS, what=f"project_id {row.project.id}"
        )
    form = freezing_terms.COUNTED_AS[_get_ballot_form(counted)]
    data = RoundData(
        tuple(
            Project(
                row.project.id,
                _to_money(row.project.cost).fen,
                _get_project_title(row),
                row.project.withdrawn,
            )
            for row in rows
        ),
        counted.count.data.ballots,
        _to_money(counted.file.budget).fen,
        form,
        counted.file.borda_top if form == "ranked" else None,
    )
    groups = _map_exclusive_groups(counted)
    terms = freezing_terms.counting_rule(
        rule.name,
        rule.min_score,
        [(row.project.id, groups.get(row.project.id, "")) for row in rows],
        _get_overshoot_basis_points(rule),
        _get_add1_step(rule).fen,
    )
    result = count(data, terms, Ties(_get_tie_rule(counted)))
    return PreparedImport(result, explain(result, report))


def begin(place: Place, counted: FileCount, now: datetime) -> Round:
    """Create the round with its projects but no ballots; it stays hidden until the import is complete."""
    round_ = _build_round(place, counted, now)
    db.session.add(round_)
    db.session.flush()
    _store_projects(round_, counted)
    return round_


def publish_import(by: Actor, round_: Round, counted: FileCount, now: datetime) -> None:
    """Mark a fully stored imported round as counted, making it visible, and publish the import."""
    permit(by, "round.import", round_.place_id, round_.path)
    audit_trail.apply_transition(round_, MACHINE, "bring_in", by=by, at=now, digest=counted.file.digest)
    disclose_step(
        round_,
        "round.imported",
        IMPORTED,
        now,
        title=round_.title,
        ballots=counted.count.data.cast,
        projects=len(counted.file.published),
        rule=round_.rule,
        file={"sha256": counted.file.digest},
    )


def _build_round(place: Place, file_count: FileCount, now: datetime) -> Round:
    number = queries.next_number(place.id, None)
    subject = audit_trail.new_subject("round", f"{place.code}-I{number}", place.id, place.path)
    meta = dict(file_count.file.meta)
    opens, closes = _parse_dates(dates_of(meta))
    frozen: dict[str, Any] = {"digest": file_count.file.digest, "meta": meta, "round": subject.code}
    if file_count.file.borda_top is not None:
        frozen["borda_top"] = file_count.file.borda_top
    rule = file_count.count.rule
    return Round(
        id=subject.id,
        subject=subject,
        state=MACHINE.start,
        state_since=now,
        number=number,
        imported=True,
        title=text.clean_line(meta.get("description", "")) or subject.code,
        currency=meta.get("currency") or "CNY",
        form=_get_ballot_form(file_count),
        most=_get_max_choices(meta, len(file_count.file.published)),
        points=0,
        rule=rule.name,
        least=_format_fraction(rule.min_score),
        overshoot=_get_overshoot_basis_points(rule),
        add_step=_get_add1_step(rule),
        tie_rule=_get_tie_rule(file_count),
        number_source="",
        budget=_to_money(file_count.file.budget),
        unit="resident",
        channels="web",
        roll_size=0,
        min_turnout=0,
        records_from=0,
        extension_days=0,
        entering_days=0,
        receipts=False,
        keepers=False,
        opens_at=opens,
        closes_at=closes,
        resolve_by="residents",
        frozen_hash=bytes.fromhex(file_count.file.digest),
        frozen_json=json.dumps(frozen, ensure_ascii=False, sort_keys=True),
        ballot_size=0,
        ballots=file_count.count.data.cast,
        invalid=0,
        opened_at=now,
    )


def _get_ballot_form(file_count: FileCount) -> str:
    """Return the file's ballot form: ``budgeted`` if approval ballots are limited only by the whole budget."""
    file = file_count.file
    limit = file.meta.get("max_sum_cost", "")
    limit_is_budget = re.fullmatch(r"\d{1,15}(\.\d{1,2})?", limit) and Fraction(limit) == file.budget
    return (
        "budgeted"
        if file.form == "approval" and limit_is_budget and "max_length" not in file.meta
        else file.form
    )


def _get_overshoot_basis_points(rule: Rule) -> int:
    """Return the rule's overshoot allowance.

    The allowance must be whole basis points, and Add1 must round budgets as this system does.
    """
    points = rule.overshoot * 10_000
    require(points.denominator == 1, rules.NOT_OUR_TERMS, what="overshoot")
    is_supported = not rule.name.startswith("mes_add1") or rule.whole == 1
    require(is_supported, rules.NOT_OUR_TERMS, what="whole")
    return points.numerator


def _get_add1_step(rule: Rule) -> Money:
    """Return Add1's raise of the per-voter budget, by default one currency unit."""
    return _to_money(1 if rule.step is None else rule.step)


def _get_project_title(row: PublishedProject) -> str:
    return row.project.name or row.project.id


def _get_tie_rule(file_count: FileCount) -> TieRule:
    """Return the tie rule to store for an imported round.

    A random draw becomes `file`, because its projects are stored in drawn order.
    """
    rule = file_count.count.standing.ties.rule
    return "file" if rule == "lot" else rule


def _sort_projects(file_count: FileCount) -> list[PublishedProject]:
    """Return the file's projects in file order or, if ties were drawn at random, by cost and then draw order."""
    ties = file_count.count.standing.ties
    published = list(file_count.file.published)
    if ties.rule == "lot":
        published.sort(key=lambda row: ties.key(row.project, row.project.cost, 0, 0))
    return published


def _map_exclusive_groups(file_count: FileCount) -> dict[str, str]:
    """Map each project to its exclusive group. Raises `Refused` if one is in several, which a round cannot store."""
    groups_by_project = file_count.count.rule.groups()
    require(
        all(len(groups) == 1 for groups in groups_by_project.values()), rules.NOT_OUR_TERMS, what="exclusive"
    )
    return {project: groups[0] for project, groups in groups_by_project.items()}


def _store_projects(round_: Round, file_count: FileCount) -> None:
    groups = _map_exclusive_groups(file_count)
    db.session.add_all(
        RoundProject(
            round_id=round_.id,
            proposal_id=None,
            code=row.project.id,
            title=_get_project_title(row),
            text_hash=None,
            cost=_to_money(row.project.cost),
            place=position,
            exclusive_group=groups.get(row.project.id, ""),
            withdrawn=row.project.withdrawn,
            official=row.selected,
        )
        for position, row in enumerate(_sort_projects(file_count), start=1)
    )
    db.session.flush()


def _to_money(amount: Number) -> Money:
    """Convert to hundredths of the file's currency, refusing an amount that is too precise or large."""
    cents = Fraction(amount) * 100
    require(cents.denominator == 1, rules.FRACTION_OF_FEN, value=decimal(amount))
    require(cents < _MOST_CENTS, rules.NOT_OUR_TERMS, what=str(amount))
    return Money(cents.numerator)


def _format_fraction(value: Number | None) -> str | None:
    return None if value is None else str(Fraction(value))


def _get_max_choices(meta: dict[str, str], projects: int) -> int:
    return parse_integer(meta.get("max_length", "")) or projects


def _parse_dates(meta: dict[str, str]) -> tuple[datetime, datetime]:
    """Return the start of the first day and the end of the last; 1970 if META has no dates."""
    first = _parse_date(meta.get("date_begin", ""), last=False)
    last = max(first, _parse_date(meta.get("date_end", "") or meta.get("date_begin", ""), last=True))
    return midnight(first, ZONE).astimezone(UTC), midnight(last, ZONE, 1).astimezone(UTC)


def _parse_date(date_text: str, *, last: bool) -> date:
    """Parse a Pabulib date.

    A bare year becomes its first day, or its last if `last`; unrecognised text becomes 1970-01-01.
    """
    match = _DAY.fullmatch(date_text)
    if match is None:
        return date(1970, 1, 1)
    day, month, year = match.groups()
    if day is None:
        return date(int(year), 12, 31) if last else date(int(year), 1, 1)
    try:
        return date(int(year), int(month), int(day))
    except ValueError:
        return date(int(year), 1, 1)
