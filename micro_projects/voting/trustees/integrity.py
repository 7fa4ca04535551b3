"""Check invariant 6: a key held by trustees is not on the server, and audit samples cover every roll mark."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import select

from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.voting.rounds import keys as round_keys
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.samples import queries as sample_queries
from micro_projects.voting.samples.models import MarkSample
from micro_projects.voting.trustees import queries
from micro_projects.voting.trustees.models import KeyShare, KeySplit

SECRECY = "6 secrecy"


def keepers() -> Iterator[Finding]:
    """Report keys that stayed on the server, were restored by one person, or had a share back early."""
    splits = {split.round_id: split for split in db.session.scalars(select(KeySplit))}
    query = select(Round).where(Round.keepers.is_(True), Round.public_key.is_not(None)).order_by(Round.id)
    for round_ in db.session.scalars(query):
        split = splits.get(round_.id)
        given_up = split is not None and split.given_up_at is not None
        if round_.state not in ("frozen", "void") and not given_up:
            yield Finding(
                SECRECY, f"round {round_.code}: voting opened while the server still had the trustees' key"
            )
        if (
            split is not None
            and given_up
            and split.restored_at is None
            and round_keys.has_private_key(round_.code)
        ):
            yield Finding(
                SECRECY,
                f"round {round_.code}: its key was handed to the trustees, but is still on the server",
            )
        if split is not None and split.restored_at is not None:
            returned = [
                share for share in queries.list_taken_shares(round_.id) if share.returned_at is not None
            ]
            if len({share.returned_by for share in returned}) < 2:
                yield Finding(
                    SECRECY, f"round {round_.code}: its key was restored by fewer than two trustees"
                )
    returned_early = (
        select(KeyShare.seat, Round)
        .join(Round, Round.id == KeyShare.round_id)
        .where(KeyShare.returned_at < Round.closes_at)
    )
    for seat, round_ in db.session.execute(returned_early):
        yield Finding(SECRECY, f"round {round_.code}: the key share of {seat} was returned before closing")


def samples() -> Iterator[Finding]:
    """Report samples not drawn from all who voted, or whose contacted voters are not the first drawn."""
    for sample in db.session.scalars(select(MarkSample).order_by(MarkSample.id)):
        if sample.lot_id is None:  # the vote check
            continue
        entrants = log_queries.draw_entrants(sample.lot_id)
        if {entrant.code: entrant.member_id for entrant in entrants} != sample_queries.fingerprints(
            sample.round_id
        ):
            yield Finding(SECRECY, f"voter sample {sample.id} was not drawn from everyone who voted")
        drawn_ids = [entrant.member_id for entrant in entrants if entrant.rank is not None][: sample.size]
        if [row.entry_id for row in sample_queries.asked(sample.id)] != drawn_ids:
            yield Finding(SECRECY, f"voter sample {sample.id}: the people contacted differ from those drawn")


CHECKS = (keepers, samples)
