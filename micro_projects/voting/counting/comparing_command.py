"""The `simulate` command: compare the counting rules on a file's ballots, without a database."""

from __future__ import annotations

import json
from collections.abc import Callable, Sequence
from fractions import Fraction
from pathlib import Path
from typing import Any

import click

from micro_projects.kernel.refusal import Refused
from micro_projects.voting.counting.comparing import Outcome, compare, variants
from micro_projects.voting.counting.figures import grouped, json_number
from micro_projects.voting.counting.file_count import budget_of, read_declared_rules, read_file
from micro_projects.voting.counting.messages.comparing import describe_difference, headline, rule_name
from micro_projects.voting.counting.messages.formatter import Formatter
from micro_projects.voting.counting.round_data import Number
from micro_projects.voting.counting.round_file import Note
from micro_projects.voting.counting.tally import REFUSED, TRANSLATE, UNREADABLE, file_bytes

SHARE = 20
"""The default threshold is one in this many ballots."""
HEADS = ("#", "winners", "spent", "left", "served", "realised")


def outcomes_of(
    source: bytes,
    least: Sequence[str] = (),
    budget: str | None = None,
    odd: Callable[[Note], object] = lambda note: None,
) -> tuple[list[Outcome], dict[str, str]]:
    """Count a round file under every rule, its own first; return the outcomes and the project names by id.

    `least` lists minimum scores to try; `odd` is called with each warning. Raises `Refused` if the file cannot be
    read or counted.
    """
    file = read_file(source)
    rule, ties, notes = read_declared_rules(file)
    for note in notes:
        odd(note)
    data = file.data(budget_of(budget))
    thresholds: list[Number] = [budget_of(text) or 0 for text in least] or [-(-data.cast // SHARE)]
    return compare(data, variants(rule, thresholds), ties), {
        project.id: project.name for project in data.projects
    }


@click.command("simulate")
@click.argument("path", metavar="FILE", type=click.Path(dir_okay=False, path_type=Path))
@click.option("--least", multiple=True, help="Minimum score for greedy_threshold; may be repeated.")
@click.option("--budget", help="Use this budget instead of the file's.")
@click.option("--json", "as_text", is_flag=True, help="Print the comparison as JSON.")
@click.pass_context
def simulate_command(
    ctx: click.Context, path: Path, least: tuple[str, ...], budget: str | None, as_text: bool
) -> None:
    """Compare what each counting rule would fund from a file's ballots (比较计票规则)."""
    translate: Callable[[str], str] = ctx.meta.get(TRANSLATE, str)
    try:
        outcomes, names = outcomes_of(
            file_bytes(path), least, budget, lambda note: click.echo(note.say(translate), err=True)
        )
    except Refused as error:
        message = (
            f"{translate(error.refusal.why) % error.facts} {translate(error.refusal.next) % error.facts}"
        )
        click.echo(f"{path}: {message}", err=True)
        ctx.exit(UNREADABLE if error.refusal.status == 422 else REFUSED)
    if as_text:
        click.echo(
            json.dumps([serialize_outcome(outcome) for outcome in outcomes], ensure_ascii=False, indent=1)
        )
        return
    formatter = Formatter(translate, _format_money, names)
    click.echo(headline(outcomes, formatter))
    click.echo("\t".join(HEADS))
    for index, outcome in enumerate(outcomes):
        figures = (
            len(outcome.counted.winners),
            grouped(outcome.spent),
            grouped(outcome.left),
            outcome.served,
            _format_percent(outcome.realised),
        )
        click.echo("\t".join([str(index + 1), *map(str, figures)]))
    for index, outcome in enumerate(outcomes):
        name = rule_name(outcome.rule, outcome.counted.data.form, formatter)
        click.echo(f"{index + 1} {name}\t{describe_difference(outcomes, index, formatter)}".rstrip())


def _format_money(value: Number) -> str:
    """Format an amount with at most two decimals, rounded down."""
    return grouped(Fraction(int(value * 100), 100))


def _format_percent(basis_points: int | None) -> str:
    """Format basis points as a percentage truncated to one decimal, or a dash for None."""
    return "–" if basis_points is None else f"{basis_points // 100}.{basis_points % 100 // 10} %"


def serialize_outcome(one: Outcome) -> dict[str, Any]:
    """Convert one rule's outcome to a JSON-serialisable dict."""
    min_score = one.rule.min_score
    return {
        "rule": one.rule.name,
        "min_score": None if min_score is None else str(Fraction(min_score)),
        "winners": list(one.counted.winners),
        "spent": json_number(one.spent),
        "left": json_number(one.left),
        "served": one.served,
        "ballots": one.counted.data.cast,
        "realised_basis_points": one.realised,
        "same_as": one.like + 1,
    }
