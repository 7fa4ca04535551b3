"""The next steps of key trustees, for whom nobody can stand in."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from functools import partial

from sqlalchemy import select

from micro_projects.community.next_steps.assignment import (
    get_place_code,
    load_calendar,
)
from micro_projects.community.next_steps.scope import Scope
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link, NextStep, Remedy
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.voting.step_queries import OpenRound, list_resident_votes
from micro_projects.voting.trustees import actions, queries, rules
from micro_projects.voting.trustees.models import KeyShare
from micro_projects.voting.trustees.queries import find_barred
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.voting.trustees.pages import can_return_share, list_returned_shares

TAKE = N_("领取开票密钥份额（%(seat)s）")
CONFIRM = N_("核对已抄录的开票密钥份额")
RETURN = N_("交回开票密钥份额")
_TRUSTEE = frozenset({"trustee"})

label_task("round.take_share", NC_("task", "领取密钥份额"), Button.OPEN)
label_task("round.confirm_share", NC_("task", "核对密钥份额"), Button.CHECK, detail="")
label_task("round.return_share", NC_("task", "交回密钥份额"), Button.SUBMIT, detail="")


def list_steps(scope: Scope) -> list[NextStep]:
    rows = list_resident_votes(scope, "frozen", *queries.AFTER)
    rows = [row for row in rows if queries.has_trustees(row.round) and row.round.opened_at is None]
    if not rows:
        return []
    shares: dict[int, list[KeyShare]] = defaultdict(list)
    for share in db.session.scalars(
        select(KeyShare).where(KeyShare.round_id.in_([row.round.id for row in rows]))
    ):
        shares[share.round_id].append(share)
    steps: list[NextStep] = []
    for row in rows:
        if row.round.state == "frozen":
            steps += _iter_handover_steps(scope, row, shares[row.round.id])
        elif not rules.enough(list_returned_shares(row.round, shares[row.round.id])):
            steps.append(_build_return_step(scope, row, shares[row.round.id]))
    return steps


def _load_barred(scope: Scope) -> dict[tuple[int | None, str], set[int | None]]:
    return find_barred([row.round.id for row in list_resident_votes(scope, "frozen")])


def _iter_handover_steps(scope: Scope, row: OpenRound, shares: Sequence[KeyShare]) -> Iterator[NextStep]:
    """Yield a step for each seat without a confirmed share. Nobody may see the shares of two seats."""
    round_ = row.round
    admin = frozenset({"admin"})
    roles_page = Link("people.place_roles", {"place": get_place_code(scope, round_.place_id)})
    remedy = Remedy(
        N_("任命一名未领取过密钥份额的%(seat)s"), roles_page, admin, scope.find_people(admin, round_.place_id)
    )
    taken = {
        share.seat: share
        for share in shares
        if share.confirmed_at or share.person_id in scope.find_holders(share.seat, round_.place_id)
    }
    for seat, label in rules.SEATS.items():
        build_step = partial(
            NextStep,
            record=row.record,
            page=row.link_to("voting.key"),
            facts={"seat": build_message(label)},
            roles=_TRUSTEE,
            due=round_.opens_at,
            remedy=remedy,
        )
        if seat not in taken:
            barred_ids = scope.load_once(_load_barred)[round_.id, seat]
            holder_ids = scope.find_people({seat}, round_.place_id, excluding=barred_ids)
            yield build_step(
                "round.take_share",
                what=TAKE,
                people=frozenset(
                    person_id
                    for person_id in holder_ids
                    if scope.actors[person_id].holds_own(frozenset({seat}), round_.path)
                ),
            )
        elif taken[seat].confirmed_at is None:
            yield build_step("round.confirm_share", what=CONFIRM, people=frozenset({taken[seat].person_id}))


def _build_return_step(scope: Scope, row: OpenRound, shares: list[KeyShare]) -> NextStep:
    """Return the step for those who still have a share, in office or not, and for their successors."""
    round_ = row.round
    moderator = frozenset({"moderator"})
    candidates = {share.person_id: Actor(share.person_id, "", ()) for share in shares} | scope.actors
    people = frozenset(
        person_id for person_id, actor in candidates.items() if can_return_share(round_, actor, shares)
    )
    remedy = Remedy(
        N_("提出作废动议，重新投票"),
        row.record.page,
        moderator,
        scope.find_people(moderator, round_.place_id),
    )
    return NextStep(
        "round.return_share",
        row.record,
        RETURN,
        row.link_to("voting.key"),
        roles=_TRUSTEE,
        people=people,
        due=actions.return_by(round_, scope.load_once(load_calendar)),
        optional=row.void_request is not None,
        remedy=remedy,
    )
