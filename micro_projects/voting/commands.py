"""The `round` CLI commands: import, export and recount."""

from __future__ import annotations

import sys
from pathlib import Path

import click
from flask import current_app
from flask.cli import with_appcontext

from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.voting.decryption import recounting
from micro_projects.voting.results import files as result_files
from micro_projects.voting.round_import import actions, batches
from micro_projects.voting.rounds import queries, rules
from micro_projects.web.access import permit
from micro_projects.web.context import now

UNREADABLE = 2
REFUSED = 1


@click.group("round")
def round_group() -> None:
    """Import, export or recount a voting round (投票轮次)."""


@round_group.command("import")
@click.argument("path", metavar="FILE", type=click.Path(dir_okay=False, path_type=Path))
@click.option(
    "--community", required=True, metavar="PLACE", help="Name or code of the community to import into."
)
@click.option(
    "--by", "login", default="admin", show_default=True, help="Login of the account that imports it."
)
@click.pass_context
@with_appcontext
def import_command(ctx: click.Context, path: Path, community: str, login: str) -> None:
    """Import a published round (.pb or .json) with its ballots, as already counted."""
    try:
        by = _require_actor(login)
        place = place_queries.named(community)
        permit(by, "round.import", place.id, place.path)
        file_count = actions.read(path)
        for existing in queries.imported(place.id):
            if existing.frozen_hash.hex() == file_count.file.digest:
                click.echo(
                    f"This file was already imported as {existing.code}; importing it again as a new round.",
                    err=True,
                )
        for note in file_count.notes:
            click.echo(note.say(), err=True)
        label = "Counted; finding out why each project was funded or not"
        length = len(file_count.file.published)
        with click.progressbar(length=length, label=label, file=sys.stderr) as bar:
            # Computed before the write transaction, so that it blocks no other writer.
            prepared = actions.prepare_import(file_count, lambda done, of: bar.update(done - bar.pos))
        label = "Saving ballots (they appear together)"
        length = file_count.count.data.cast
        with click.progressbar(length=length, label=label, file=sys.stderr) as bar:
            round_ = batches.import_round(
                by, place, file_count, prepared, lambda done, of: bar.update(done - bar.pos)
            )
        code = round_.code
        ballots = round_.ballots
    except Refused as error:
        _exit_with_error(ctx, str(path), error)
        return
    base = current_app.extensions["settings"].base_url
    click.echo(f"{code}\t{ballots}\t{base}/rounds/{code}/result")


@round_group.command("export")
@click.argument("code", metavar="ID")
@click.option(
    "--format", "format_", type=click.Choice(list(result_files.FORMATS)), default="pb", show_default=True
)
@click.pass_context
@with_appcontext
def export_command(ctx: click.Context, code: str, format_: str) -> None:
    """Write a counted round to standard output."""
    try:
        click.echo(result_files.export(queries.round_or_404(code), format_), nl=False)
    except Refused as error:
        _exit_with_error(ctx, code, error)


@round_group.command("recount")
@click.argument("code", metavar="ID")
@click.pass_context
@with_appcontext
def recount_command(ctx: click.Context, code: str) -> None:
    """Recount a round from its stored records; exit with 1 if the result differs."""
    try:
        recount = recounting.recount_round(queries.round_or_404(code))
    except Refused as error:
        _exit_with_error(ctx, code, error)
        return
    click.echo("project\tvotes\tagain\tscore\tagain\tfunded\tagain\t")
    for row in recount.rows:
        figures = (row.votes, row.votes_again, row.score, row.score_again, row.funded, row.funded_again)
        click.echo("\t".join([row.code, *map(str, figures), "same" if row.agrees else "DIFFERS"]))
    verdict = "the same" if recount.agrees else "NOT the same"
    click.echo(f"{code}: {recount.ballots} ballots kept, {recount.records} records counted: {verdict}")
    if not recount.agrees:
        ctx.exit(REFUSED)


def _require_actor(login: str) -> Actor:
    """Return the actor for a login name; raises `Refused` if there is no such account."""
    account = require_found(people_queries.account(login), rules.NO_ACCOUNT, login=login)
    return require_found(people_queries.actor(account.person_id, now()), rules.NO_ACCOUNT, login=login)


def _exit_with_error(ctx: click.Context, subject: str, error: Refused) -> None:
    """Print the error on one line and exit: 2 for unreadable input, 1 for any other refusal."""
    message = " ".join(
        text % error.facts if "%(" in text else text for text in (error.refusal.why, error.refusal.next)
    )
    click.echo(f"{subject}: {message}", err=True)
    ctx.exit(UNREADABLE if error.refusal.status == 422 else REFUSED)


COMMANDS = (round_group,)
