"""`micro-projects files …`: moving photos and documents between a folder and a bucket."""

from __future__ import annotations

import click
from flask import current_app

from micro_projects.community.files import queries, storage_backends, storage_copy
from micro_projects.settings import WrongSetting


@click.group()
def files() -> None:
    """Manage uploaded photos and documents."""


@files.command()
@click.argument("source")
@click.argument("target")
def copy(source: str, target: str) -> None:
    """Copy all files from SOURCE to TARGET, each a directory or s3://BUCKET/PREFIX, and verify their hashes.

    The server can stay running. Files already in TARGET are skipped.
    """
    settings = current_app.extensions["settings"]
    source_store = storage_backends.open_store(source, settings)
    target_store = storage_backends.open_store(target, settings)
    if fault := source_store.fault() or target_store.fault():
        raise WrongSetting(fault)
    recorded = queries.list_recorded_files()
    totals = storage_copy.copy(source_store, target_store)
    click.echo(f"{totals.files} files in {totals.parts} parts, {totals.size} bytes: copied and verified")
    storage_copy.verify_recorded_files(recorded, target_store)
    count = len({file.token for file in recorded})
    click.echo(f"{count} of them are recorded in the database, and match their upload hashes")


COMMANDS = (files,)
