"""Load the running rounds of a scope, for their next steps."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from sqlalchemy import Executable, exists, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.scope import Scope
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, OpenRecord
from micro_projects.kernel.refusal import N_
from micro_projects.voting.reconciliation.models import RoundDifference
from micro_projects.voting.rounds import pages, rules
from micro_projects.voting.rounds.models import Round, RoundProject, VoidRequest


class OpenRound(NamedTuple):
    """A round that is running, or was voided recently enough to be repeated."""

    round: Round
    record: OpenRecord
    void_request: VoidRequest | None
    follows_void: bool
    has_difference: bool

    def link_to(self, endpoint: str, **args: Any) -> Link:
        return Link(endpoint, {"code": self.record.code, **args})

    @property
    def needs_consent(self) -> bool:
        """Whether the motion to void it waits for the district."""
        return self.void_request is not None and self.void_request.consented_at is None and self.follows_void


def load_rounds(scope: Scope) -> list[OpenRound]:
    """Return the open rounds, each with the proposals that wait for it."""
    rows = db.session.execute(*_select_rounds(scope.place_ids, scope.now - timedelta(days=rules.REPEAT_DAYS)))
    rounds = []
    for round_, codes, *facts in rows:
        stage = (
            N_("由议事会逐项表决")
            if round_.resolve_by == "council" and round_.state != "void"
            else rules.STATES[round_.state]
        )
        page = Link("voting.round", {"code": round_.code})
        record = OpenRecord(
            "round",
            round_.code,
            pages.title_of(round_),
            stage,
            round_.place_id,
            page,
            round_.cycle_id,
            tuple(sorted((codes or "").split())),
        )
        rounds.append(OpenRound(round_, record, *facts))
    return rounds


def list_resident_votes(scope: Scope, *states: str) -> list[OpenRound]:
    """Return the rounds in these states that residents decide."""
    return [
        row
        for row in scope.load_once(load_rounds)
        if row.round.state in states and row.round.resolve_by == "residents"
    ]


@built_once
def _select_rounds(place_ids: Sequence[int], voided_since: datetime) -> Executable:
    other = aliased(Round)
    other_subject = aliased(SubjectRow)
    codes = select(func.aggregate_strings(RoundProject.code, " ")).where(RoundProject.round_id == Round.id)
    follows_void = exists().where(
        other.state == "void", other_subject.id == other.id, other_subject.cycle_id == SubjectRow.cycle_id
    )
    return (
        select(
            Round,
            codes.scalar_subquery(),
            VoidRequest,
            follows_void,
            exists().where(RoundDifference.round_id == Round.id),
        )
        .join_from(Round, SubjectRow, SubjectRow.id == Round.id)
        .outerjoin(VoidRequest, (VoidRequest.round_id == Round.id) & VoidRequest.carried.is_(None))
        .where(SubjectRow.place_id.in_(place_ids), SubjectRow.kind == Round.KIND, ~Round.imported)
        .where(
            Round.state.in_(rules.RUNNING) | ((Round.state == "void") & (Round.state_since > voided_since))
        )
        .order_by(Round.id)
    )
