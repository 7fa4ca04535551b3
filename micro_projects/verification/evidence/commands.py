"""The `evidence` command, which writes an evidence bundle to a file."""

from __future__ import annotations

from pathlib import Path

import click

from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.verification.evidence import bundle, queries


@click.command()
@click.argument("code")
@click.option(
    "-o",
    "output",
    type=click.Path(dir_okay=False, path_type=Path),
    required=True,
    help="Path of the ZIP file to write.",
)
@click.option(
    "--size", type=click.IntRange(min=1), help="Use the checkpoint at this log size (default: the newest)."
)
def evidence(code: str, output: Path, size: int | None) -> None:
    """Write an evidence bundle to a ZIP file.

    CODE is a project or proposal code, or PLACE/YEAR. Witness cosignatures are written next to it, in
    FILE.zip.cosignatures.
    """
    scope = queries.scope(code)
    heads = queries.heads(scope, size)
    partial_path = output.with_name(f"{output.name}.part")
    with partial_path.open("wb") as file:
        for chunk in bundle.stream(scope, heads):
            file.write(chunk)
    partial_path.replace(output)
    newest = heads[-1]
    lines = [
        cosignature.line
        for cosignature in signing_queries.cosignatures(newest.log.id, newest.checkpoint.size)
    ]
    cosignatures_path = output.with_name(f"{output.name}.cosignatures")
    cosignatures_path.unlink(missing_ok=True)  # cosignatures of another checkpoint would not match
    if lines:
        cosignatures_path.write_text("".join(lines), "utf-8")
    click.echo(f"{output}: {output.stat().st_size:,} bytes, {newest.log.code} {newest.checkpoint.size}")


COMMANDS = (evidence,)
