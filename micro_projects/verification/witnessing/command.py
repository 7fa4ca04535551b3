"""The `micro-projects witness` command for independent witnesses. It needs no database or settings."""

from __future__ import annotations

import os
import socket
import sys
import time
from pathlib import Path

import click

from micro_projects.kernel.tlog import note
from micro_projects.verification.witnessing import http_server, messages
from micro_projects.verification.witnessing.cosigning import NotSigned
from micro_projects.verification.witnessing.polling import submit_cosignature, witness_log
from micro_projects.verification.witnessing.state_store import WitnessState

STATE = (
    Path(os.environ.get("XDG_STATE_HOME", "") or Path.home() / ".local" / "state") / "micro-projects-witness"
)
LONGEST_PAUSE = 366 * 24 * 3600


@click.command()
@click.argument("url", required=False)
@click.option(
    "--state", type=click.Path(path_type=Path), default=STATE, help="Folder for the witness's key and state."
)
@click.option(
    "--name", default=socket.gethostname, help="Name for a new witness key (default: the host name)."
)
@click.option("--key", default="", help="The log's public key line to trust on first use.")
@click.option("--print", "only_print", is_flag=True, help="Print the cosignature instead of submitting it.")
@click.option("--every", type=click.IntRange(1, LONGEST_PAUSE), help="Repeat at this interval, in seconds.")
@click.option(
    "--serve", "port", type=click.IntRange(0, 65535), help="Run a tlog-witness server on this port."
)
@click.option("--lang", type=click.Choice(["zh", "en"]), default=None, help="Language of the messages.")
def witness(
    url: str | None,
    state: Path,
    name: str,
    key: str,
    only_print: bool,
    every: int | None,
    port: int | None,
    lang: str | None,
) -> None:
    """Act as a witness (见证人) for the public log at URL.

    Check that its checkpoint extends the last one seen, then cosign it with the current time.
    """
    language = lang or ("zh" if os.environ.get("LANG", "").startswith("zh") else "en")
    if (url is None) == (port is None):
        raise click.UsageError("give the address of a log, or --serve PORT")
    is_new = not (state / "witness.key").exists()
    try:
        memory = WitnessState(state, name)
    except note.BadNote as error:
        raise click.BadParameter(str(error), param_hint="--name") from None
    if is_new:
        click.echo(messages.format_message(messages.MINE, language), err=True)
        click.echo(memory.line, err=True)
    if port is not None:
        _run_server(memory, port, language)
        return
    assert url is not None
    while True:
        exit_status = _witness_once(memory, url, key, only_print, language)
        if every is None:
            sys.exit(exit_status)
        time.sleep(every)


def _witness_once(memory: WitnessState, url: str, key: str, only_print: bool, lang: str) -> int:
    """Check and cosign the log once; return the exit status: 0 signed, 1 refused, 2 unreachable or unreadable."""
    try:
        result = witness_log(memory, url, _get_unix_time, key=key)
        for fingerprint in result.trusted:
            click.echo(messages.format_message(messages.TRUSTED, lang, result.log, fingerprint), err=True)
        click.echo(messages.format_message(messages.SEEN, lang, result.log, result.size), err=True)
        if only_print:
            click.echo(result.line, nl=False)
        else:
            submit_cosignature(result, url)
            click.echo(messages.format_message(messages.LEFT, lang), err=True)
    except NotSigned as refused:
        click.echo(messages.format_message(messages.WHY[refused.code], lang, refused.detail), err=True)
        return 2 if refused.code in ("unreachable", "unreadable", "no_log") else 1
    return 0


def _run_server(memory: WitnessState, port: int, lang: str) -> None:
    """Run the witness HTTP server on `port` until interrupted."""
    try:
        server = http_server.server(memory, port, _get_unix_time)
    except OSError as error:
        raise click.BadParameter(f"{port}: {error.strerror}; give another", param_hint="--serve") from None
    click.echo(
        messages.format_message(messages.SERVING, lang, f"http://127.0.0.1:{server.server_port}"), err=True
    )
    server.serve_forever()


def _get_unix_time() -> int:
    """Return the current Unix time in seconds."""
    return int(time.time())
