"""The ``roll`` and ``people`` commands. An import with any invalid row writes nothing."""

from __future__ import annotations

import os
import secrets
import sys
from collections import Counter
from collections.abc import Container, Sequence
from dataclasses import replace
from pathlib import Path

import click

from micro_projects import tables
from micro_projects.community.people import (
    actions,
    merge_actions,
    queries,
    staff_import,
    staff_import_actions,
    staff_import_queries,
)
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation import slip_pdf
from micro_projects.community.people.activation.rules import AT_ONCE
from micro_projects.community.people.integrity import require_own_key
from micro_projects.community.people.role_conflict_queries import format_warnings, list_conflicts
from micro_projects.community.people.roll import (
    answer_flags,
    file_parser,
    import_actions,
    import_comparison,
    importer,
)
from micro_projects.community.people.roll.batched_import import BatchedImport
from micro_projects.community.people.roll.comparison_rules import MOVED
from micro_projects.community.people.roll.file_columns import WITH_HOME
from micro_projects.community.people.roll.resident_rules import RESTORED
from micro_projects.community.people.staff_import import RoleLine
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.tables.rows import Fault, strip_formula_prefix
from micro_projects.web.context import now
from micro_projects.web.i18n.messages import translate_message
from micro_projects.web.import_commands import explain_refusal, report_reading, stop_at_faults
from micro_projects.web.import_feedback import TOLD, note, read_command_choices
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
@click.option(
    "--answer",
    "answers",
    multiple=True,
    metavar="KEY=ANSWER",
    help="Answer a question that an earlier run printed.",
)
@TOLD
def import_roll(
    file: Path, community: str, whole: bool, columns: Sequence[str], answers: Sequence[str] = ()
) -> None:
    """Import a resident roll from FILE (XLSX, CSV). If any row is invalid, list the errors and import nothing."""
    require_own_key()
    place = place_queries.named(community)
    choices = read_command_choices(WITH_HOME, columns, place.code)
    if answers:
        given = {key: answer for key, _, answer in (argument.rpartition("=") for argument in answers)}
        choices = replace(choices, meanings={**choices.meanings, file_parser.SAME_AS: given})
    with explain_refusal(WITH_HOME):
        parsed = file_parser.read(place, _read_import_file(file), now(), choices)
    assert parsed.shown and parsed.shown.asked
    questions = parsed.shown.asked
    _print_notes(parsed.shown.notes)
    _print_notes(answer_flags.suggest_for_questions(parsed.questions))
    stop_at_faults(parsed.faults, questions)
    if whole and not choices.hidden and any(layout.has_hidden_rows for layout in questions.layouts):
        raise click.UsageError(
            "--whole would remove the people in hidden rows: add --hidden-rows skip or --hidden-rows read"
        )
    if (
        whole
        and not choices.sheets
        and (unread := file_parser.list_unread_rolls(_read_import_file(file), questions.layouts))
    ):
        raise click.UsageError(
            f"--whole would remove the people on unread sheets ({', '.join(unread)}): "
            f"import each sheet without --whole, or add --sheet '{questions.sheet}' if that is the whole roll"
        )
    renewal = import_comparison.compare_with_roll(place, parsed.lines)
    _print_notes(answer_flags.suggest_for_doubts(renewal))
    stop_at_faults(renewal.comparison.faults, questions)
    _print_notes([translate_message(resident.describe(RESTORED)) for resident in renewal.list_restored()])
    _print_notes([note(warning) for warning in (*renewal.guesses(), *renewal.doubts())])
    with click.progressbar(length=1, label="Saving rows (they take effect together)", file=sys.stderr) as bar:

        def report_progress(done: int, of: int) -> None:
            """Advance the progress bar to `done` out of `of`."""
            bar.length = of
            bar.update(done - bar.pos)

        prepared = importer.run_import(
            CLOCK_ACTOR,
            place,
            parsed.lines,
            import_actions.renew,
            leave=whole,
            arrivals=lambda _: True,
            chain=BatchedImport(CLOCK_ACTOR, place, report=report_progress),
        )
    remember_choices(WITH_HOME, choices, questions.layouts, place.code)
    comparison = prepared.renewal.comparison
    gone_label = "left" if whole or not comparison.gone else "not in the file and kept (--whole removes them)"
    counts = {
        "new": len(prepared.newcomers),
        "of them from another community": len(prepared.renewal.arrivals),
        gone_label: len(comparison.gone),
        "moved": len(comparison.of(MOVED)),
        "corrected": len(comparison.corrected),
        "unchanged": comparison.same + len(comparison.older),
        "with an outdated phone number in the file (the newer number is kept)": prepared.renewal.outdated,
        "under 18, left out": len(parsed.children),
    }
    click.echo("\n".join(f"{count} {label}" for label, count in counts.items() if count))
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
    lines, existing = _parse_staff_file(file, columns)
    if existing:
        click.echo(f"{len(existing)} rows were already imported", err=True)
    for name, (count, persons) in staff_import.namesakes(lines).items():
        taken_for = "one person" if persons == 1 else f"{persons} people"
        _print_notes(
            [
                f"{name}: {count} rows have no identity number, phone or account, and are treated as {taken_for}"
            ]
        )
    accounts = queries.find_taken_logins([line.login for line in existing]) | {""}
    new_lines = [line for line in lines if line not in existing or line.login not in accounts]
    person_ids = [*existing.values(), *_import_staff_lines(new_lines, existing, with_passwords=not slips)]
    imported = set(person_ids)
    _print_notes(
        format_warnings(
            (conflict for conflict in list_conflicts([""]) if conflict.first.person in imported), now()
        )
    )
    waiting = activation_queries.without_password(list(dict.fromkeys(person_ids)))
    if slips and waiting:
        write_slips(db.session.get_one(Place, lines[0].place_id), waiting, slips)
    elif waiting:
        click.echo(
            f"{len(waiting)} people without an account: micro-projects people slips PLACE FILE.pdf", err=True
        )


def _parse_staff_file(file: Path, columns: Sequence[str]) -> tuple[list[RoleLine], dict[RoleLine, int]]:
    """Parse a staff file, exiting on errors; return its lines, and the person id for each line already imported."""
    table = staff_import.TABLE
    choices = read_command_choices(table, columns)
    with explain_refusal(table):
        parsed = tables.read(tables.read_workbook(_read_import_file(file)), table, choices)
    place_ids = _load_place_ids()
    grids = {place.id: place.parent_id or 0 for place in place_queries.below([""]) if place.level == "grid"}
    valid_lines, _ = staff_import.read(parsed.rows, place_ids, frozenset(), grids)
    existing = staff_import_queries.find_existing_holders(valid_lines)
    imported_logins = staff_import_queries.own_logins(existing) - {
        line.login for line in valid_lines if line not in existing
    }
    taken_logins = (
        queries.find_taken_logins([row.cells.get("login", "").lower() for row in parsed.rows])
        - imported_logins
    )
    lines, faults = staff_import.read(parsed.rows, place_ids, taken_logins, grids)
    new_lines = [line for line in valid_lines if line not in existing]
    mismatched_numbers = staff_import_queries.find_mismatched_id_numbers(new_lines)
    deceased = staff_import_queries.find_deceased(new_lines)
    faults += [
        Fault(row.line, staff_import.STRANGER, {})
        for row in parsed.rows
        if row.cells.get("national_id") in mismatched_numbers
    ]
    faults += [
        Fault(row.line, staff_import.DECEASED, {"name": name})
        for row in parsed.rows
        for name in [strip_formula_prefix(row.cells.get("name", ""))]
        if (name, row.cells.get("national_id", ""), row.cells.get("phone", "")) in deceased
    ]
    report_reading(table, parsed, [*parsed.faults, *faults])
    remember_choices(table, choices, parsed.layouts)
    return lines, existing


def _import_staff_lines(
    lines: Sequence[RoleLine], existing: Container[RoleLine], *, with_passwords: bool
) -> list[int]:
    """Import a staff file's lines in short transactions, printing each batch's new passwords on commit; return the
    person ids. Lines in `existing` already have their role.
    """
    person_ids: list[int] = []
    heading = ["login,password"]
    for batch in staff_import.split_into_batches(lines):
        passwords = {line.login: _generate_password() for line in batch if line.login and with_passwords}
        hashes = {login: actions.hash_password(password) for login, password in passwords.items()}
        with begin_write() as at:
            person_ids += staff_import_actions.import_roles(CLOCK_ACTOR, batch, hashes, at, existing)
        created_logins = queries.find_taken_logins(list(passwords))
        for login, password in passwords.items():
            if login in created_logins:
                click.echo("\n".join([*heading, f"{login},{password}"]))
                heading = []
            else:
                click.echo(f"account {login} was not created: that person already has one", err=True)
    return person_ids


@people.command("slips")
@click.argument("place")
@click.argument("to", metavar="FILE.pdf", type=click.Path(dir_okay=False, writable=True, path_type=Path))
def print_slips(place: str, to: Path) -> None:
    """Write activation slips for the staff without an account in PLACE (name or code) and below it."""
    require_own_key()
    area = place_queries.named(place, "")
    waiting = [official.person_id for official in activation_queries.officials(area.path, now())]
    if not waiting:
        click.echo(f"every role holder in {area.code} has an account", err=True)
        sys.exit(1)
    if len(waiting) > MOST_SLIPS:
        raise click.ClickException(
            f"{len(waiting)} role holders in {area.code} have no account, but a file holds at most "
            f"{MOST_SLIPS} slips: name a smaller area, or print them at /people/{area.code}/slips"
        )
    write_slips(area, waiting, to)


def write_slips(place: Place, person_ids: list[int], target: Path) -> dict[int, str]:
    """Write the slips to an owner-only PDF file, and only then activate their codes; return those by person id."""
    new_codes = activation_actions.generate_codes(person_ids)
    pdf = slip_pdf.slips(place, new_codes, now())
    target.unlink(missing_ok=True)
    with os.fdopen(os.open(target, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as file:
        file.write(pdf)
    code_items = list(new_codes.items())
    for start in range(0, len(code_items), AT_ONCE):
        with begin_write() as at:
            activation_actions.put_in_force(
                CLOCK_ACTOR, place.id, dict(code_items[start : start + AT_ONCE]), at
            )
    click.echo(f"{len(new_codes)} slips in {target}: print them, hand them out, delete the file", err=True)
    return new_codes


# A person's token may start with "-h", which must not be parsed as an option.
@people.command("join", context_settings={"ignore_unknown_options": True, "help_option_names": ["--help"]})
@click.argument("kept")
@click.argument("double")
def join_people(kept: str, double: str) -> None:
    """Merge the duplicate person DOUBLE into KEPT, using the codes that `doctor` prints.

    Check their identity documents first. KEPT should be the one who holds a role or has taken part in something.
    """
    with begin_write() as at:
        round_codes = merge_actions.join(CLOCK_ACTOR, queries.by_token(kept), queries.by_token(double), at)
    click.echo(f"merged {double} into {kept}")
    _print_notes(
        [
            f"this person is still on the frozen roll of {code} twice: tell its workers to issue only one ballot"
            for code in round_codes
        ]
    )


@people.command("reset")
@click.argument("login")
def reset(login: str) -> None:
    """Reset LOGIN's password and print the new one, for example for the only administrator.

    This also turns off two-step verification. Like any reset by others, it is disclosed and blocks the user from
    handling payments for seven days.
    """
    account = queries.account(login)
    actor = queries.actor(account.person_id, now()) if account else None
    place_ids = (
        [holding.place_id for holding in actor.holdings] + [entry.place_id for entry in actor.rolls]
        if actor
        else []
    )
    if account is None or not place_ids:
        click.echo(f"no active account {login} belongs to a role holder or a resident on a roll", err=True)
        sys.exit(2)
    password = _generate_password()
    new_hash = actions.hash_password(password)
    with begin_write() as at:
        actions.force_password_reset(
            CLOCK_ACTOR, db.session.get_one(Place, place_ids[0]), account, new_hash, at
        )
    click.echo(f"login,password\n{account.login},{password}")


def _generate_password() -> str:
    """Return a random password without a leading hyphen, which a spreadsheet would read as a formula."""
    while (password := secrets.token_urlsafe(12)).startswith("-"):
        pass
    return password


def _read_import_file(file: Path) -> bytes:
    """Read a file, stopping just past the import size limit."""
    with file.open("rb") as stream:
        return stream.read(tables.LARGEST + 1)


def _load_place_ids() -> dict[str, int]:
    """Return administrative area ids by code, and also by name where the name is unique."""
    all_places = place_queries.below([""])
    names = Counter(place.name for place in all_places)
    by_name = {place.name: place.id for place in all_places if names[place.name] == 1}
    return {place.code: place.id for place in all_places} | by_name


def _print_notes(notes: Sequence[str]) -> None:
    """Print each note to stderr."""
    for message in notes:
        click.echo(message, err=True)


COMMANDS = (roll, people)
