"""Bring vote checks through a restore, so that restoring can neither erase a denial nor draw another list."""

from __future__ import annotations

from collections import defaultdict
from contextlib import suppress
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.engine import Connection

from micro_projects.community.people import queries as people_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.ops import old_databases, vote_copy
from micro_projects.ops.old_databases import UNREADABLE, OldDatabase
from micro_projects.ops.vote_copy import Row, read_rows
from micro_projects.voting.rounds import turnout_record
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.samples.check_actions import report_denial
from micro_projects.voting.samples.check_queries import find_check
from micro_projects.voting.samples.rules import DENIALS
from micro_projects.web.transactions import begin_write


class _Progress(NamedTuple):
    """How far one database has got in asking a round's voters."""

    steps: set[tuple[object, ...]]
    """The vote check's draw, and each answer and review."""
    sampled: set[tuple[object, ...]]
    """The auditors' samples and their denials. They are not copied, as a draw commits to its place in the old log."""


class _Version(NamedTuple):
    database: OldDatabase
    row: Row
    progress: _Progress


def keep_checks() -> list[Round]:
    """Copy each round's most advanced check, after its vote. Return the rounds that may have lost a list or answer."""
    rounds = db.session.scalars(select(Round).where(Round.public_key.is_not(None), ~Round.imported)).all()
    versions = _find_versions()
    return [round_ for round_ in rounds if not _keep_check(round_, versions[round_.public_key])]


def _find_versions() -> defaultdict[bytes | None, list[_Version]]:
    """Return the closed rounds of the old databases by public key, those that got furthest first."""
    versions: defaultdict[bytes | None, list[_Version]] = defaultdict(list)
    for old in (*old_databases.list_set_aside(), *old_databases.list_moved_by_hand()):
        with suppress(*UNREADABLE), old.connect() as source:
            for row in read_rows(source, "round"):
                if row["public_key"] and row["mark_root"]:
                    with suppress(*UNREADABLE):  # the damage may spare the other rounds
                        versions[row["public_key"]].append(
                            _Version(old, row, _read_progress(source, row["id"]))
                        )
    for each in versions.values():
        each.sort(key=lambda version: len(version.progress.steps), reverse=True)
    return versions


def _read_progress(connection: Connection, round_id: int) -> _Progress:
    steps: set[tuple[object, ...]] = {
        (row["at"],) for row in read_rows(connection, "vote_check", round_id=round_id)
    }
    for call in read_rows(connection, "vote_call", round_id=round_id):
        if call["answered_at"]:
            steps.add((call["entry_id"], "answer", call["answer"]))
        if call["reviewer_id"]:
            steps.add((call["entry_id"], "review", call["is_upheld"]))
    samples = read_rows(connection, "mark_sample", round_id=round_id)
    asked = read_rows(connection, "mark_asked", sample_id={sample["id"] for sample in samples})
    sampled: set[tuple[object, ...]] = {(sample["number"], sample["at"]) for sample in samples}
    sampled |= {
        (row["sample_id"], row["entry_id"], row["answer"]) for row in asked if row["answer"] in DENIALS
    }
    return _Progress(steps, sampled)


def _keep_check(round_: Round, versions: list[_Version]) -> bool:
    """Return whether the restored database now holds all that is known to have been drawn and answered."""
    check = find_check(round_)
    is_open = round_.state not in ("adopted", "void") and not (check and check.outcome)
    may_be_checked = is_open and round_.ballots is not None
    kept = _read_progress(db.session.connection(), round_.id)
    for version in versions if may_be_checked else ():
        is_same_vote = (version.row["id"], version.row["mark_root"]) == (round_.id, round_.mark_root)
        if is_same_vote and version.progress.steps > kept.steps:
            with suppress(*UNREADABLE, vote_copy.MismatchError):
                with version.database.connect() as source, begin_write() as now:
                    had_upheld = bool(_list_upholders(round_))
                    vote_copy.copy_check(source, round_.id)
                    is_reported = had_upheld or _report_denial_again(round_, now)
                if not is_reported:
                    return False
                kept = kept._replace(steps=version.progress.steps)
    if may_be_checked and not versions and not turnout_record.count_ballots(round_):
        return False  # on a new host, nothing says how far it got
    if is_open and len(kept.steps) < turnout_record.count_check_steps(round_):
        return False
    return all(
        version.progress.steps <= kept.steps and version.progress.sampled <= kept.sampled
        for version in versions
    )


def _list_upholders(round_: Round) -> list[int]:
    check = find_check(round_)
    return [
        call.reviewer_id for call in (check.drawn if check else ()) if call.is_upheld and call.reviewer_id
    ]


def _report_denial_again(round_: Round, now: datetime) -> bool:
    """Raise the finding that an upheld denial had raised. Return False if the backup lacks its reviewers' roles."""
    upholders = _list_upholders(round_)
    for reviewer in filter(None, (people_queries.actor(person_id, now) for person_id in upholders)):
        with suppress(Refused):
            report_denial(reviewer, round_, now)
            return True
    return not upholders
