"""Bring residents' votes through a restore: take each from the old database that knows most, and say what was lost."""

from __future__ import annotations

from collections import defaultdict
from contextlib import suppress
from dataclasses import dataclass, field
from typing import NamedTuple

import click
from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.extensions import db
from micro_projects.ops import old_databases, vote_copy
from micro_projects.ops.old_databases import UNREADABLE, OldDatabase
from micro_projects.ops.vote_copy import STAGES, Row
from micro_projects.voting.backup_recovery import has_lost_ballots, has_lost_marks
from micro_projects.voting.rounds import keys, queries, turnout_record
from micro_projects.voting.rounds.models import Round
from micro_projects.web.transactions import begin_write

_UNCOUNTED = STAGES[: STAGES.index("counted")]
_RETRY = (
    "Before starting the server, try a newer backup, or look for the old database: see "
    "docs/admin/backup-and-restore.md"
)


class _Version(NamedTuple):
    """A round as one old database has it."""

    database: OldDatabase
    row: Row
    voter_ids: set[int]
    denials: int
    """How many of them have said "I have not voted"."""


@dataclass
class KeptVotes:
    whole_ids: set[int] = field(default_factory=set)
    """The rounds that lost no ballot."""
    lost_codes: set[str] = field(default_factory=set)
    """The rounds that were frozen after the backup, and could not be copied."""
    lines: list[str] = field(default_factory=list)
    """What the operator is told, once the restore has succeeded."""
    warnings: list[str] = field(default_factory=list)
    spare_boxes: list[tuple[OldDatabase, int]] = field(default_factory=list)
    """The old boxes, by round id, of which every ballot is now in the restored database."""


def keep_votes() -> KeptVotes:
    """Copy every vote that is not counted in the restored database. The old databases are only read."""
    kept = KeptVotes()
    versions = _find_versions()
    for code in sorted(versions, key=lambda code: versions[code][0].row["id"]):
        _keep_vote(code, versions[code], kept)
    copied_ids = {round_id for _database, round_id in kept.spare_boxes}
    for round_ in queries.in_states(*_UNCOUNTED):
        if round_.id not in copied_ids and round_.public_key and (fault := _describe_loss(round_)):
            kept.warnings.append(f"{round_.code}: {fault}. {_RETRY}")
    restored_codes = set(db.session.scalars(select(SubjectRow.code).filter_by(kind="round")))
    kept.lost_codes = (
        versions.keys() | keys.list_round_codes() | turnout_record.list_round_codes()
    ) - restored_codes
    kept.warnings += [
        f"{code}: it was frozen after this backup and could not be copied from an old database, so the vote must be "
        f"repeated, and the roll is told. {_RETRY}"
        for code in sorted(kept.lost_codes)
    ]
    return kept


def finish(kept: KeptVotes, *, is_same_server: bool) -> None:
    """Wipe the copied boxes, as two copies of one reveal votes, and report. Call it when nothing can be undone.

    A database that was moved by hand is left alone elsewhere: a trial restore must not take a site's only box.
    """
    for old, round_id in kept.spare_boxes:
        is_ours = old in old_databases.list_set_aside()
        if not (is_ours or (is_same_server and old in old_databases.list_moved_by_hand())):
            continue
        try:
            old_databases.wipe_box(old, round_id)
        except UNREADABLE:
            if is_ours:
                old_databases.delete(old)
            outcome = "it was deleted" if is_ours else "delete it now: it shows how later voters vote"
            kept.warnings.append(f"the ballot box in {old} could not be wiped, so {outcome}")
    for line in kept.lines:
        click.echo(line)
    for warning in kept.warnings:
        click.echo(warning, err=True)


def _find_versions() -> dict[str, list[_Version]]:
    """Return by code the residents' votes in the old databases that the restored one lacks, or has not counted."""
    ended = set(db.session.scalars(select(Round.public_key).where(Round.state.not_in(_UNCOUNTED))))
    db.session.rollback()
    versions = defaultdict(list)
    for old in (*old_databases.list_set_aside(), *old_databases.list_moved_by_hand()):
        with suppress(*UNREADABLE), old.connect() as source:
            for row in vote_copy.read_rows(source, "round"):
                if row["public_key"] and row["public_key"] not in ended and row["state"] in (*STAGES, "void"):
                    with suppress(*UNREADABLE):  # the damage may spare the other rounds
                        code = vote_copy.read_rows(source, "subject", id=row["id"])[0]["code"]
                        denials = vote_copy.read_rows(source, "missing_ballot", round_id=row["id"])
                        version = _Version(old, row, vote_copy.read_marks(source, row["id"]), len(denials))
                        versions[code].append(version)
    return versions


def _keep_vote(code: str, versions: list[_Version], kept: KeptVotes) -> None:
    """Copy the most advanced version that is complete and continues the backup."""
    restored = db.session.scalar(select(Round).where(Round.subject.has(code=code)))
    public_key = restored.public_key if restored else versions[0].row["public_key"]
    versions = [version for version in versions if version.row["public_key"] == public_key]
    if not versions or any(version.row["state"] == "void" for version in versions):
        return  # a voided round's ballots must not count after all
    versions.sort(
        key=lambda each: (STAGES.index(each.row["state"]), len(each.voter_ids), each.denials), reverse=True
    )
    least_stage = STAGES.index(restored.state) if restored else 0
    failures = []
    for version in (each for each in versions if STAGES.index(each.row["state"]) >= least_stage):
        try:
            with version.database.connect() as source, begin_write() as now:
                round_ = vote_copy.copy_vote(source, version.row, now)
                if restored is None and keys.is_lost(round_):
                    raise vote_copy.MismatchError("its key is gone")
        except (*UNREADABLE, vote_copy.MismatchError) as error:
            failures.append(f"{code} was not copied from {version.database}: {getattr(error, 'orig', error)}")
        else:
            # A box with other ballots stays, as a restore from another backup may still take them.
            spare = [each.database for each in versions if each.voter_ids <= version.voter_ids]
            kept.spare_boxes += [(database, round_.id) for database in spare]
            _report_copy(round_, version, max(len(each.voter_ids) for each in versions), kept)
            return
    kept.warnings += failures


def _report_copy(round_: Round, source: _Version, most_marks: int, kept: KeptVotes) -> None:
    marks, acknowledged = len(source.voter_ids), max(most_marks, turnout_record.count_ballots(round_))
    if keys.is_lost(round_):
        kept.warnings.append(f"{round_.code}: its key is missing, so the vote must be repeated. {_RETRY}")
    elif round_.state in ("frozen", "open") and marks < acknowledged:
        kept.warnings.append(
            f"{round_.code}: {source.database} holds only {marks} of the {acknowledged} ballots that were "
            f"cast. The roll is asked to check, and to vote again. {_RETRY}"
        )
    else:
        kept.whole_ids.add(round_.id)
        recount = "" if round_.ballots is None else ", and are counted again when the server starts"
        kept.lines.append(f"{round_.code}: all {marks} ballots were kept from {source.database}{recount}")


def _describe_loss(round_: Round) -> str:
    """Return what a round that could not be copied has lost, or ""."""
    if keys.is_lost(round_):
        return "its key is gone and no old database holds its count, so the vote must be repeated"
    if round_.state not in ("frozen", "open"):
        return ""
    if has_lost_ballots(round_):
        return (
            "backups hold no open ballot box, and none could be read from the old database, so the vote must be "
            "repeated"
        )
    if has_lost_marks(round_):
        return "the ballots cast after this backup could not be read from an old database, so their voters vote again"
    return ""
