"""How many ballots each round has acknowledged, kept beside the keys so that a restore can tell whether it lost any.

A round's file grows by one zero byte for each ballot, so it holds nothing but their number. A second file counts the
steps of its vote check in the same way.
"""

from __future__ import annotations

import logging
import os
from functools import partial
from pathlib import Path

from flask import current_app

from micro_projects.db.transactions import after_commit
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.queries import CastingRound

log = logging.getLogger(__name__)


def add_ballots(round_: Round | CastingRound, count: int) -> None:
    """Count these ballots once their transaction has committed."""
    after_commit(partial(_append, _name_file(round_), count))


def count_ballots(round_: Round) -> int:
    """Return at least how many ballots were acknowledged, including those that an earlier restore lost."""
    return _measure(_name_file(round_))


def add_check_steps(round_: Round, count: int) -> None:
    """Count the draw, answers or reviews once their transaction has committed."""
    after_commit(partial(_append, f"{_name_file(round_)}-check", count))


def count_check_steps(round_: Round) -> int:
    return _measure(f"{_name_file(round_)}-check")


def list_round_codes() -> set[str]:
    return {file.stem for file in _get_folder().glob("*")}


def _measure(name: str) -> int:
    file = _get_folder() / name
    return file.stat().st_size if file.exists() else 0


def _append(name: str, count: int) -> None:
    try:
        folder = _get_folder()
        folder.mkdir(mode=0o700, exist_ok=True)
        with open(folder / name, "ab", opener=partial(os.open, mode=0o600)) as file:
            file.write(bytes(count))
    except OSError:  # the ballots are stored, and their voters must hear so
        log.exception("could not write keys/turnout/%s", name)


def _get_folder() -> Path:
    folder: Path = current_app.extensions["settings"].keys / "turnout"
    return folder


def _name_file(round_: Round | CastingRound) -> str:
    """The key tells apart two rounds of one code, as when a lost one is frozen again."""
    return f"{round_.code}.{(round_.public_key or b'').hex()[:16]}"
