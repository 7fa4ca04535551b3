"""The ``roll`` and ``people`` commands. An import with any invalid row writes nothing."""

from __future__ import annotations

import os
import secrets
import sys
from collections import Counter
from collections.abc import Container, Sequence
from pathlib import Path

import click

from micro_projects import tables
from micro_projects.community.people import (
    account_file,
    account_file_actions,
    account_file_queries,
    actions,
    queries,
)
from micro_projects.community.people import joining_actions as joining
from micro_projects.community.people.account_file import RoleLine
from micro_projects.community.people.activation import actions as activating
from micro_projects.community.people.activation import printing
from micro_projects.community.people.activation import queries as codes
from micro_projects.community.people.activation.rules import AT_ONCE
from micro_projects.community.people.checks import require_own_key
from micro_projects.community.people.role_conflict_queries import format_warnings, list_conflicts
from micro_projects.community.people.roll import comparing, renewal_actions, renewing
from micro_projects.community.people.roll import file as roll_file
from micro_projects.community.people.roll.chain import Chain
from micro_projects.community.people.roll.comparison_rules import MOVED
from micro_projects.community.people.roll.table import WITH_HOME
from micro_projects.community.places import queries as places
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.tables.rows import Fault
from micro_projects.web.context import now
from micro_projects.web.import_commands import explain_refusal, report_reading, stop_at_faults
from micro_projects.web.import_feedback import TOLD, note, told_in
from micro_projects.web.import_memory import remember_choices
from micro_projects.web.transactions import begin_write

MOST_SLIPS = 2_000
"""Maximum slips in one ``people slips`` PDF, which is rendered in memory."""
_FILE = click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))


@click.group()
def roll() -> None:
    """Manage a community's resident roll (名册)."""


@roll.command("import")
@_FILE
@click.option("--community", required=True, metavar="PLACE", help="The community's name or code.")
@click.option("--whole", is_flag=True, help="Remove residents who are not in the file.")
@TOLD
def import_roll(file: Path, community: str, whole: bool, columns: Sequence[str]) -> None:
    """Import a resident roll from FILE (XLSX, CSV). If any row is invalid, list the errors and import nothing."""
    require_own_key()
    place = places.named(community)
    choices = told_in(WITH_HOME, columns, place.code)
    with explain_refusal(WITH_HOME):
        checked = roll_file.read(place, _read(file), now(), choices)
    assert checked.shown and checked.shown.asked
    asked = checked.shown.asked
    _say(checked.shown.notes)
    stop_at_faults(checked.faults, asked)
    if whole and not choices.hidden and any(one.has_hidden_rows for one in asked.layouts):
        raise click.UsageError(
            "--whole would remove the people in hidden rows: add --hidden-rows skip or --hidden-rows read"
        )
    if whole and not choices.sheets and (unread := roll_file.list_unread_rolls(_read(file), asked.layouts)):
        raise click.UsageError(
            f"--whole would remove the people on unread sheets ({', '.join(unread)}): "
            f"import each sheet without --whole, or add --sheet '{asked.sheet}' if that is the whole roll"
        )
    compared = comparing.renewal(place, checked.lines)
    stop_at_faults(compared.comparison.faults, asked)
    _say([note(one) for one in (*compared.guesses(), *compared.doubts())])
    with click.progressbar(length=1, label="Written, in force when all are", file=sys.stderr) as bar:

        def report(done: int, of: int) -> None:
            """Advance the progress bar to `done` out of `of`."""
            bar.length = of
            bar.update(done - bar.pos)

        ready = renewing.renew(
            CLOCK_ACTOR,
            place,
            checked.lines,
            renewal_actions.renew,
            leave=whole,
            arrivals=lambda _: True,
            chain=Chain(CLOCK_ACTOR, place, report=report),
        )
    remember_choices(WITH_HOME, choices, asked.layouts, place.code)
    found = ready.renewal.comparison
    gone = "left" if whole or not found.gone else "not in the file and kept (--whole takes them off)"
    told = {
        "new": len(ready.newcomers),
        "of them from another community": len(ready.renewal.arrivals),
        gone: len(found.gone),
        "moved": len(found.of(MOVED)),
        "corrected": len(found.corrected),
        "unchanged": found.same + len(found.older),
        "with a telephone that was replaced since: the newer stays": ready.renewal.outdated,
        "under 18, left out": len(checked.children),
    }
    click.echo("\n".join(f"{count} {what}" for what, count in told.items() if count))
    click.echo(f"{queries.roll_size(place.id)} residents on the roll of {place.code}")


@click.group()
def people() -> None:
    """Manage accounts and roles."""


_SLIPS = click.option(
    "--slips",
    type=click.Path(dir_okay=False, writable=True, path_type=Path),
    metavar="FILE.pdf",
    help="Write activation slips for new accounts to this file instead of printing passwords.",
)


@people.command("import")
@_FILE
@_SLIPS
@TOLD
def import_people(file: Path, slips: Path | None, columns: Sequence[str]) -> None:
    """Import staff and their roles from FILE (XLSX, CSV), matching people who already exist.

    Accounts named in the file get a password that is printed once; with --slips, or without a login, the owner
    chooses one. Nothing is imported if any row is invalid. To resume an interrupted import, run it again.
    """
    require_own_key()
    lines, there = _role_lines(file, columns)
    if there:
        click.echo(f"{len(there)} lines are there already", err=True)
    for name, (count, persons) in account_file.namesakes(lines).items():
        taken_for = "one person" if persons == 1 else f"{persons} people"
        _say([f"{name}: {count} lines without number, telephone or account are taken for {taken_for}"])
    accounts = queries.taken([line.login for line in there]) | {""}
    new = [line for line in lines if line not in there or line.login not in accounts]
    everybody = [*there.values(), *_take_up(new, there, with_passwords=not slips)]
    imported = set(everybody)
    _say(format_warnings((one for one in list_conflicts([""]) if one.first.person in imported), now()))
    waiting = codes.without_password(list(dict.fromkeys(everybody)))
    if slips and waiting:
        _print_slips(db.session.get_one(Place, lines[0].place_id), waiting, slips)
    elif waiting:
        click.echo(
            f"{len(waiting)} people without an account: micro-projects people slips PLACE FILE.pdf", err=True
        )


def _role_lines(file: Path, columns: Sequence[str]) -> tuple[list[RoleLine], dict[RoleLine, int]]:
    """Parse a staff file, exiting on errors; return its lines, and the person id for each line already imported."""
    table = account_file.TABLE
    choices = told_in(table, columns)
    with explain_refusal(table):
        read = tables.read(tables.read_workbook(_read(file)), table, choices)
    known = _known_places()
    grids = {one.id: one.parent_id or 0 for one in places.below([""]) if one.level == "grid"}
    good, _ = account_file.read(read.rows, known, frozenset(), grids)
    there = account_file_queries.there_already(good)
    done = account_file_queries.own_logins(there) - {line.login for line in good if line not in there}
    taken = queries.taken([row.cells.get("login", "").lower() for row in read.rows]) - done
    lines, faults = account_file.read(read.rows, known, taken, grids)
    strangers = account_file_queries.of_strangers([line for line in good if line not in there])
    faults += [
        Fault(row.line, account_file.STRANGER, {})
        for row in read.rows
        if row.cells.get("national_id") in strangers
    ]
    report_reading(table, read, [*read.faults, *faults])
    remember_choices(table, choices, read.layouts)
    return lines, there


def _take_up(lines: Sequence[RoleLine], there: Container[RoleLine], *, with_passwords: bool) -> list[int]:
    """Import a staff file's lines in short transactions, printing each batch's new passwords on commit; return the
    person ids. Lines in `there` already have their role.
    """
    everybody: list[int] = []
    heading = ["login,password"]
    for turn in account_file.in_turns(lines):
        passwords = {line.login: _password() for line in turn if line.login and with_passwords}
        hashes = {login: actions.hash_password(password) for login, password in passwords.items()}
        with begin_write() as at:
            everybody += account_file_actions.take_up(CLOCK_ACTOR, turn, hashes, at, there)
        made = queries.taken(list(passwords))
        for login, password in passwords.items():
            if login in made:
                click.echo("\n".join([*heading, f"{login},{password}"]))
                heading = []
            else:
                click.echo(f"{login} is not made: that person has an account and keeps it", err=True)
    return everybody


@people.command("slips")
@click.argument("place")
@click.argument("to", metavar="FILE.pdf", type=click.Path(dir_okay=False, writable=True, path_type=Path))
def print_slips(place: str, to: Path) -> None:
    """Write activation slips for the staff without an account in PLACE (name or code) and below it."""
    require_own_key()
    where = places.named(place, "")
    waiting = [one.person_id for one in codes.officials(where.path, now())]
    if not waiting:
        click.echo(f"everybody in office in {where.code} has an account", err=True)
        sys.exit(1)
    if len(waiting) > MOST_SLIPS:
        raise click.ClickException(
            f"{len(waiting)} in office in {where.code} have no account, and a file takes {MOST_SLIPS}: "
            f"name a place below it, or print them at /people/{where.code}/slips"
        )
    _print_slips(where, waiting, to)


def _print_slips(place: Place, person_ids: list[int], to: Path) -> None:
    """Write the slips to an owner-only PDF file, and only then activate their codes."""
    drawn = activating.draw(person_ids)
    made = printing.slips(place, drawn, now())
    to.unlink(missing_ok=True)
    with os.fdopen(os.open(to, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as file:
        file.write(made)
    codes_of = list(drawn.items())
    for start in range(0, len(codes_of), AT_ONCE):
        with begin_write() as at:
            activating.put_in_force(CLOCK_ACTOR, place.id, dict(codes_of[start : start + AT_ONCE]), at)
    click.echo(f"{len(drawn)} slips in {to}: print them, hand them out, delete the file", err=True)


# A person's token may start with "-h", which must not be parsed as an option.
@people.command("join", context_settings={"ignore_unknown_options": True, "help_option_names": ["--help"]})
@click.argument("kept")
@click.argument("double")
def join_people(kept: str, double: str) -> None:
    """Merge the duplicate person DOUBLE into KEPT, using the codes that `doctor` prints.

    Check their identity documents first. KEPT should be the one who holds a role or has taken part in something.
    """
    with begin_write() as at:
        twice = joining.join(CLOCK_ACTOR, queries.by_token(kept), queries.by_token(double), at)
    click.echo(f"{double} is {kept} now")
    _say([f"still twice on the frozen roll of {code}: tell its workers to give one ballot" for code in twice])


@people.command("reset")
@click.argument("login")
def reset(login: str) -> None:
    """Reset LOGIN's password and print the new one, for example for the only administrator.

    This also turns off two-step verification. Like any reset by others, it is disclosed and blocks the user from
    handling payments for seven days.
    """
    account = queries.account(login)
    actor = queries.actor(account.person_id, now()) if account else None
    where = [one.place_id for one in actor.holdings] + [one.place_id for one in actor.rolls] if actor else []
    if account is None or not where:
        click.echo(f"no open account {login} with a role or on a roll", err=True)
        sys.exit(2)
    password = _password()
    new_hash = actions.hash_password(password)
    with begin_write() as at:
        actions.set_anew(CLOCK_ACTOR, db.session.get_one(Place, where[0]), account, new_hash, at)
    click.echo(f"login,password\n{account.login},{password}")


def _password() -> str:
    """Return a random password without a leading hyphen, which a spreadsheet would read as a formula."""
    while (password := secrets.token_urlsafe(12)).startswith("-"):
        pass
    return password


def _read(file: Path) -> bytes:
    """Read a file, stopping just past the import size limit."""
    with file.open("rb") as opened:
        return opened.read(tables.LARGEST + 1)


def _known_places() -> dict[str, int]:
    """Return administrative area ids by code, and also by name where the name is unique."""
    known = places.below([""])
    names = Counter(place.name for place in known)
    by_name = {place.name: place.id for place in known if names[place.name] == 1}
    return {place.code: place.id for place in known} | by_name


def _say(notes: Sequence[str]) -> None:
    """Print each note to stderr."""
    for one in notes:
        click.echo(one, err=True)


COMMANDS = (roll, people)
