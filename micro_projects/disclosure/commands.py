"""The `signer` and `log` commands: signing, key rotation, witnesses and recovery.

Commands that use private keys must run on the host that stores them, as the account that owns them.
"""

from __future__ import annotations

import signal
import sys
import threading
from pathlib import Path

import click
from flask import current_app

from micro_projects.disclosure.signing import actions, refusals
from micro_projects.disclosure.signing import keys as signing_keys
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.disclosure.signing import signer as signing_signer
from micro_projects.disclosure.signing import succession as signing_succession
from micro_projects.disclosure.signing.queries import LogStatus
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import require_found
from micro_projects.kernel.tlog import note
from micro_projects.web.transactions import begin_write


@click.command()
def signer() -> None:
    """Sign the public log until stopped.

    Run this as the only account that can read the keys, and run the server with SIGNER=0.
    """
    _require_private_key_folder()
    stop = threading.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: stop.set())
    signing_signer.run_signer(current_app._get_current_object(), stop)  # type: ignore[attr-defined]


@click.group()
def log() -> None:
    """Manage the public log's signing keys and witnesses, and recover from a loss."""


@log.command()
@click.option("--finish", is_flag=True, help="Retire the old key and destroy its private key file.")
def rotate(finish: bool) -> None:
    """Rotate the log's signing key.

    Both keys sign until you run `log rotate --finish`, which gives readers time to switch.
    """
    folder = _require_private_key_folder()
    with signing_keys.lock_folder(folder):
        head = _require_log_head()
        if finish:
            with begin_write() as now:
                retired_key = actions.end_key(CLOCK_ACTOR, signing_queries.by_id(head.id), now)
            signing_keys.destroy(folder, head.code, retired_key.number)
            click.echo(f"key {retired_key.number} of {head.code} is retired")
            return
        with begin_write() as now:
            key = actions.add_key(
                CLOCK_ACTOR,
                signing_queries.by_id(head.id),
                lambda number: signing_keys.make(folder, head.code, number, head.origin).verifier.public,
                now,
            )
    click.echo(f"key {key.number} of {head.code} signs from now on: {note.fingerprint(key.public)}")
    click.echo(note.Verifier(head.origin, key.public).line)


@log.command()
@click.option("--lost-key", "why", flag_value="lost_key", help="The signing key was lost.")
@click.option("--restored", "why", flag_value="restored", help="An older backup was restored.")
@click.option("--moved", "why", flag_value="moved", help="BASE_URL has a new host; does nothing otherwise.")
def succeed(why: str | None) -> None:
    """Start a successor log after losing the key, restoring a backup or changing the domain.

    Its first entry records the old log, how much of it was signed, and which entries are lost.
    """
    if why is None:
        raise click.UsageError("say --lost-key, --restored or --moved")
    folder = _require_private_key_folder()
    address = current_app.extensions["settings"].base_url
    if why == "moved":
        # the old log is never signed again, so sign what is still waiting
        signing_signer.sign_due(current_app._get_current_object())  # type: ignore[attr-defined]
        successor = signing_succession.after_move(folder, address)
    else:
        begin = signing_succession.after_loss if why == "lost_key" else signing_succession.after_restore
        successor = require_found(begin(folder, address), refusals.NOTHING_LOST)
    if successor is None:
        click.echo(f"nothing to do: no log in use is named after another address than {address}")
        return
    click.echo(f"started the successor log {successor.code}; its key is generated when it is first signed")


@log.group()
def witness() -> None:
    """Manage the independent witnesses that cosign the log."""


@witness.command("add")
@click.argument("line")
@click.argument("title")
def add_witness(line: str, title: str) -> None:
    """Register a witness.

    LINE is the key line they provided (name+id+key). TITLE describes them, in Chinese.
    """
    with begin_write() as now:
        new_witness = actions.name_witness(CLOCK_ACTOR, line.strip(), title.strip(), now)
    click.echo(f"registered {new_witness.name} as a witness")


@witness.command("list")
def list_witnesses() -> None:
    """List the witnesses and the last checkpoint each cosigned."""
    for status in signing_queries.witnesses(_require_log_head().id):
        last = status.cosignature
        when = f"{last.size} entries, {last.seen_at.isoformat()}" if last else "nothing yet"
        click.echo(f"{status.witness.name}\t{status.witness.title}\t{when}")


@witness.command("ask")
@click.argument("address")
def ask_witness(address: str) -> None:
    """Request a cosignature of the latest checkpoint from the tlog-witness server at ADDRESS."""
    from micro_projects.disclosure.signing import witness_client  # slow to import

    head = _require_log_head()
    new_count = witness_client.request_cosignature(head.code, address)
    click.echo(f"{new_count} new cosignatures of {head.code}")


def _require_log_head() -> LogStatus:
    """Return the current log's status. Raises `Refused` if there is no log yet."""
    return require_found(signing_queries.head(), refusals.NO_LOG_YET)


def _require_private_key_folder() -> Path:
    """Return the key directory. Print an error and exit with status 2 if other accounts can read it."""
    folder: Path = current_app.extensions["settings"].keys
    if line := signing_keys.exposed(folder):
        click.echo(line, err=True)
        sys.exit(2)
    return folder


COMMANDS = (signer, log)
