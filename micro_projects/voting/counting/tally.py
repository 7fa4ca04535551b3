"""The `tally` command: count a round file and print the result as a table or as JSON."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path

import click

from micro_projects.kernel.refusal import N_, Refusal, Refused
from micro_projects.voting.counting.figures import decimal, grouped
from micro_projects.voting.counting.file_count import FILE_TIES, FileCount, as_json, count_file
from micro_projects.voting.counting.messages.formatter import Formatter
from micro_projects.voting.counting.messages.method import describe_method
from micro_projects.voting.counting.messages.texts import describe_projects, tie_sentence
from micro_projects.voting.counting.rules import RULES

TRANSLATE = "micro_projects.translate"
"""The ``ctx.meta`` key of the CLI's translation function; without one, output is in Chinese."""

CANNOT_OPEN = Refusal("cannot_open", N_("无法打开文件“%(path)s”。"), N_("请核对路径和读取权限。"), 422)
SPENT = N_("入选 %(winners)s 个，共 %(spent)s，剩余 %(left)s。")
HEADS = (N_("名次"), N_("入选"), N_("得分"), N_("费用"), N_("项目"))
TIES = N_("影响结果的并列：")
NOTES = N_("读取文件时发现：")
REASONS = N_("逐项说明：")
UNREADABLE = 2
REFUSED = 1


@click.command("tally")
@click.argument("path", metavar="FILE", type=click.Path(dir_okay=False, path_type=Path))
@click.option("--rule", help=f"Counting rule: {', '.join(RULES)}. Default: the file's rule and threshold.")
@click.option(
    "--ties", type=click.Choice(FILE_TIES), help="Tie-breaking rule. Default: the file's, if it names one."
)
@click.option("--budget", help="Use this budget instead of the file's.")
@click.option("--json", "as_text", is_flag=True, help="Print the result as JSON.")
@click.pass_context
def tally_command(
    ctx: click.Context, path: Path, rule: str | None, ties: str | None, budget: str | None, as_text: bool
) -> None:
    """Count a round from a Pabulib or JSON file (计票)."""
    translate: Callable[[str], str] = ctx.meta.get(TRANSLATE, str)
    try:
        file_count = count_file(file_bytes(path), rule, ties, budget)
    except Refused as error:
        message = (
            f"{translate(error.refusal.why) % error.facts} {translate(error.refusal.next) % error.facts}"
        )
        click.echo(f"{path}: {message}", err=True)
        ctx.exit(UNREADABLE if error.refusal.status == 422 else REFUSED)
    if as_text:
        click.echo(json.dumps(as_json(file_count), ensure_ascii=False, indent=1))
    else:
        click.echo(table(file_count, translate))


def file_bytes(path: Path) -> bytes:
    try:
        return path.read_bytes()
    except OSError:
        raise Refused(CANNOT_OPEN, path=str(path)) from None


def table(counted: FileCount, translate: Callable[[str], str] = str) -> str:
    """Format a count as readable text: the rule, the ranked projects, ties, explanations and warnings."""
    result = counted.count
    formatter = Formatter(translate, grouped, {project.id: project.name for project in result.data.projects})
    lines = [
        describe_method(result, formatter, counted.file.digest),
        "\t".join(translate(heading) for heading in HEADS),
    ]
    for explanation in counted.explanations.values():
        rank = "–" if explanation.rank is None else str(explanation.rank)
        mark = "✓" if explanation.funded else "·"
        lines.append(
            "\t".join(
                [
                    rank,
                    mark,
                    decimal(explanation.score),
                    grouped(explanation.cost),
                    f"{explanation.project} {explanation.name}",
                ]
            )
        )
    remaining = grouped(max(0, result.data.budget - result.spent))
    winners = str(len(result.winners))
    lines.append(formatter.say(SPENT, winners=winners, spent=grouped(result.spent), left=remaining))
    form = None if result.allocation.trace else result.data.form
    if result.ties:
        lines += ["", translate(TIES)]
        lines += [tie_sentence(tie, form, formatter) for tie in result.ties]
    lines += ["", translate(REASONS)]
    lines += [
        formatter.text(sentences)
        for sentences in describe_projects(counted.explanations.values(), formatter).values()
    ]
    if counted.notes:
        lines += ["", translate(NOTES), *(note.say(translate) for note in counted.notes)]
    return "\n".join(lines)
