"""Data check for invariant 9: only a reporter can confirm that a service request is solved."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import exists, select
from sqlalchemy.orm import aliased

from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.neighbourhood.service_requests.models import Matter, MatterTurn

CHECK = "9 three people"


def solved_by_reporter() -> Iterator[Finding]:
    """Yield a finding for each solved service request that no reporter confirmed after its last answer."""
    answer, other = aliased(MatterTurn), aliased(Matter)
    answered_later = exists().where(
        answer.matter_id == Matter.id, answer.act == "answer", answer.id > MatterTurn.id
    )
    by_reporter = exists().where(
        (other.id == Matter.id) | (other.joined_id == Matter.id), other.reporter_id == MatterTurn.by_id
    )
    answered_later, by_reporter = (
        answered_later.correlate(Matter, MatterTurn),
        by_reporter.correlate(Matter, MatterTurn),
    )
    confirmed = exists().where(
        MatterTurn.matter_id == Matter.id, MatterTurn.act == "confirm", by_reporter, ~answered_later
    )
    query = select(Matter).where(Matter.state.in_(("solved", "closed")), ~confirmed)
    for service_request in db.session.scalars(query):
        yield Finding(
            CHECK, f"matter {service_request.code}: counts as solved, but who reported it did not say so"
        )


CHECKS = (solved_by_reporter,)
