"""Import a published round in many short transactions; it stays hidden until the last.

Importing the same file again resumes an interrupted import.
"""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Sequence
from itertools import islice

from sqlalchemy import func, select

from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.voting.counting.explanations.explain import ProgressCallback
from micro_projects.voting.counting.file_count import FileCount
from micro_projects.voting.decryption import actions as decryption_actions
from micro_projects.voting.round_import import actions
from micro_projects.voting.round_import.actions import PreparedImport
from micro_projects.voting.rounds import queries, record_content
from micro_projects.voting.rounds.models import CastVoteRecord, Round, Tally
from micro_projects.voting.rounds.record_content import Content
from micro_projects.web.access import permit
from micro_projects.web.transactions import begin_write

LOT = 1000
"""Ballots stored per transaction."""


def import_round(
    by: Actor,
    place: Place,
    counted: FileCount,
    found: PreparedImport,
    report: ProgressCallback = lambda done, of: None,
) -> Round:
    """Store a counted file in batches; `report` receives (ballots stored, total)."""
    round_id = _begin_or_resume(by, place, counted)
    missing = _list_unstored_ballots(round_id, counted)
    total = counted.count.data.cast
    done = total - len(missing)
    for start in range(0, len(missing), LOT):
        batch = missing[start : start + LOT]
        with begin_write():
            decryption_actions.keep_records(queries.by_id(round_id), batch)
        done += len(batch)
        report(done, total)
    with begin_write():
        if not _has_result(round_id):
            decryption_actions.keep_result(queries.by_id(round_id), found.counted, found.explanations)
    decryption_actions.check(
        queries.by_id(round_id)
    )  # Records and tallies are immutable, so no lock is needed.
    with begin_write() as now:
        round_ = queries.by_id(round_id)
        actions.publish_import(by, round_, counted, now)
    return round_


def _begin_or_resume(by: Actor, place: Place, file_count: FileCount) -> int:
    """Return the id of this file's unfinished import, or create the round without ballots and return its id."""
    with begin_write() as now:
        permit(by, "round.import", place.id, place.path)
        unfinished = queries.half_imported(place.id, bytes.fromhex(file_count.file.digest))
        return unfinished.id if unfinished else actions.begin(place, file_count, now).id


def _list_unstored_ballots(round_id: int, file_count: FileCount) -> Sequence[Content]:
    """Return the file's ballots that are not yet stored for round `round_id`, shuffled."""
    query = select(CastVoteRecord.content, func.count()).where(CastVoteRecord.round_id == round_id)
    stored_counts: Counter[str] = Counter()
    for stored_content, count in db.session.execute(query.group_by(CastVoteRecord.content)):
        stored_counts[stored_content] = count
    missing: list[Content] = []
    for ballot, times in file_count.file.ballots:
        content = Content(ballot)
        stored = min(times, stored_counts[record_content.record(content)]) if stored_counts else 0
        if stored:
            stored_counts[record_content.record(content)] -= stored
        missing += [content] * (times - stored)
    random.SystemRandom().shuffle(missing)
    return missing


def _has_result(round_id: int) -> bool:
    project_ids = [line.id for line in islice(queries.projects(round_id), 1)]
    return db.session.scalar(select(Tally.project_id).where(Tally.project_id.in_(project_ids))) is not None
