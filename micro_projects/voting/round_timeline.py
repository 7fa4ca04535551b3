"""The timeline on a round's page: finished, current and upcoming steps, with their deadlines."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import Select, and_, exists, select

from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.voting.decryption import progress
from micro_projects.voting.freezing.queries import lacks_money, roll_until
from micro_projects.voting.paper.models import PaperFinish
from micro_projects.voting.reconciliation import queries as reconciliation_queries
from micro_projects.voting.reconciliation.models import RoundDifference
from micro_projects.voting.rounds import keys as round_keys
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round, VoidRequest
from micro_projects.voting.rounds.outage_extension import seems_closed
from micro_projects.voting.rounds.restore_losses import HAS_LOSS
from micro_projects.voting.trustees.queries import get_closing_time

ORDER = ("vote", "enter", "reconcile", "count", "adopt", "result")
AT = {"frozen": -1, "open": 0, "closed": 1, "entering": 1, "reconciled": 3, "counted": 4, "adopted": 5}
"""Round state → index of the current step in `ORDER`."""


@dataclass(frozen=True, slots=True)
class Step:
    """One step of the timeline. `ends` is a deadline; `at` is when it happened."""

    title: str
    state: str
    text: str = ""
    url: str = ""
    at: datetime | None = None
    ends: datetime | None = None


class PendingState(NamedTuple):
    """What a round is waiting for, loaded in one query for its page."""

    motion: VoidRequest | None
    """The pending motion to void, if any."""
    entered: bool
    """Whether paper entry was declared complete."""
    differs: bool
    """Whether the round has a count difference, now or at reconciliation."""
    has_restore_loss: bool

    @property
    def held(self) -> bool:
        """Whether the system has moved to void the round, because no other option is left."""
        return self.motion is not None and self.motion.by_id is None


def load_pending_state(round_: Round) -> PendingState:
    row = db.session.execute(*_select_pending_state(round_.id)).one()
    return PendingState(row[0], row[1] is not None, row[2], row[3])


@built_once
def _select_pending_state(round_id: int) -> Select[VoidRequest, int, bool, bool]:
    differs = exists().where(RoundDifference.round_id == Round.id, RoundDifference.superseded_at.is_(None))
    query = (
        select(VoidRequest, PaperFinish.round_id, differs, HAS_LOSS)
        .select_from(Round)
        .outerjoin(VoidRequest, and_(VoidRequest.round_id == Round.id, VoidRequest.carried.is_(None)))
        .outerjoin(PaperFinish, PaperFinish.round_id == Round.id)
        .where(Round.id == round_id)
        .order_by(VoidRequest.id)
    )
    return query.limit(1)


def after_void(round_: Round) -> tuple[list[str], bool]:
    """Return the titles approved before the voiding, and whether any proposal is voted on again."""
    if round_.state != "void":
        return [], False
    proposals = queries.proposals_of(round_.id)
    approved_titles = [
        proposal.title
        for proposal in proposals
        if proposal.state == "approved" and proposal.state_since <= round_.state_since
    ]
    return approved_titles, any(proposal.state == "on_ballot" for proposal in proposals) and not lacks_money(
        round_
    )


def roll_awaited(round_: Round) -> datetime | None:
    """Return the deadline for correcting the roll; None if there is none or the cycle has ended."""
    until = roll_until(round_)
    return until if until and db.session.get_one(Cycle, round_.cycle_id).state == "open" else None


def build_timeline(
    round_: Round, by_channel: Mapping[str, int], waiting: PendingState, now: datetime
) -> list[Step]:
    """Build the round's timeline steps; empty for an imported round."""
    if round_.imported:
        return []
    if round_.resolve_by == "council":
        return _build_council_timeline(round_)
    if round_.state == "void":
        closed = [_build_vote_step(round_, "done", now)] if round_.closes_at <= round_.state_since else []
        return [*closed, Step(_("本轮作废"), "done", at=round_.state_since)]
    current_index = AT[round_.state]
    until = None
    waits_for_paper = False
    if round_.state == "entering" and by_channel.get("paper"):
        waits_for_paper = not waiting.entered
        until = reconciliation_queries.entering_until(round_) if waits_for_paper else None
    if round_.state == "entering" and not waits_for_paper:
        current_index = ORDER.index("reconcile")
    state = {
        name: "done" if index < current_index else "now" if index == current_index else "next"
        for index, name in enumerate(ORDER)
    }
    late = waits_for_paper and until is not None and until <= now
    entering = Step(
        _("录入纸质选票"),
        "late" if late else state["enter"],
        _("由两名社区工作人员分别录入，不一致时由第三人裁定。") if state["enter"] != "done" else "",
        ends=until if waits_for_paper else None,
    )
    opening_steps = [
        _build_vote_step(round_, state["vote"], now),
        *([entering] if "paper" in round_.channels.split() else []),
    ]
    if waiting.held:
        finished_steps = (
            [_build_reconcile_step(round_, "done")] if waiting.differs or state["reconcile"] == "done" else []
        )
        finished_steps += [_build_count_step(round_, "done")] if round_.opened_at else []
        return [
            *opening_steps,
            *finished_steps,
            Step(_("议事会表决作废"), "now", _("本轮只能作废，动议通过后30天内重新投票。")),
        ]
    return [
        *opening_steps,
        _build_reconcile_step(round_, state["reconcile"]),
        _build_count_step(round_, state["count"]),
        _build_adoption_step(round_, state["adopt"]),
        _build_result_step(round_, state["result"]),
    ]


def _build_vote_step(round_: Round, state: str, now: datetime) -> Step:
    text = ""
    if state != "done" and round_.unit == "household":
        text = _("名册上有 %(roll)s 户，每户一张选票。", roll=round_.roll_size)
    elif state != "done":
        text = _("名册上的 %(roll)s 人均可投票。", roll=round_.roll_size)
    ends = None if seems_closed(round_, now) else get_closing_time(round_, now)
    return Step(_("居民投票"), state, text, ends=ends)


def _build_reconcile_step(round_: Round, state: str) -> Step:
    text = _("系统核对登记人数和选票数。如不一致，社区须书面说明。") if state != "done" else ""
    url = url_for("voting.reconciliation", code=round_.code) if state != "next" else ""
    return Step(_("核对票数"), state, text, url)


def _build_count_step(round_: Round, state: str) -> Step:
    if state == "done":
        return Step(_("开票和计票"), state, at=round_.opened_at)
    if (
        round_.keepers
        and state == "now"
        and not round_keys.has_private_key(round_.code)
        and not round_.opened_at
    ):
        return Step(_("开票和计票"), state, _("等待两名保管人交回开票密钥份额。"))
    if state == "now" and (explanation_progress := progress.read(round_.code)):
        done, total = explanation_progress
        text = _(
            "计票已完成，正在生成各项目的结果说明（第 %(n)s 个，共 %(of)s 个）。",
            n=done + 1,
            of=total,
        )
        return Step(_("开票和计票"), state, text)
    return Step(
        _("开票和计票"), state, _("系统打乱选票顺序后开票，按事先确定的规则计票。如有并列，由公开抽签决定。")
    )


def _build_adoption_step(round_: Round, state: str) -> Step:
    if state == "done":  # Adopted by the council, or by the sub-district in its place.
        return Step(
            _("确认结果的表决无效") if round_.is_adoption_void else _("结果已确认"),
            state,
            at=round_.state_since,
        )
    return Step(_("议事会确认"), state, _("居民议事会确认结果，不得更换项目。"))


def _build_result_step(round_: Round, state: str) -> Step:
    url = url_for("voting.result", code=round_.code) if state == "now" else ""
    text = _("公示投票结果、各项目的说明和匿名投票记录。")
    if round_.ballots is not None and round_.ballots < round_.records_from:
        text = _("公示投票结果和各项目的说明。因选票过少，不公布逐张记录。")
    return Step(_("公示结果"), "done" if state == "now" else state, text, url)


def _build_council_timeline(round_: Round) -> list[Step]:
    is_finished = round_.state in ("adopted", "void")
    steps = []
    if not round_.without_vote:
        reason = _("收到的选票均无效。") if round_.invalid else _("延长后投票人数仍不足，未予开票。")
        steps.append(Step(_("居民投票"), "done", reason, ends=round_.closes_at))
    final_title = _("本轮作废") if round_.state == "void" else _("公示结果")
    steps.append(Step(_("居民议事会逐项表决"), "done" if is_finished else "now"))
    steps.append(
        Step(final_title, "done" if is_finished else "next", at=round_.state_since if is_finished else None)
    )
    return steps
