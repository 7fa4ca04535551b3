"""Motions to fund fewer of the things that a proposal asks for (缩减数量). The proposal's text does not change.

Such a motion replaces the prescribed one. If it is lost, the prescribed one is put again.
"""

from __future__ import annotations

import json
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.live.state_updates import in_session
from micro_projects.deliberation.council.motions.actions import new_motion
from micro_projects.deliberation.council.motions.vote_removal import lapse
from micro_projects.deliberation.council.motions.vote_rules import REDUCIBLE, Reduction
from micro_projects.deliberation.council.sessions import rules
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.sessions.state import SessionState, load_session_state
from micro_projects.disclosure.departures.actions import disclose_departure
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

_TEXT = N_(
    "同意把提案%(code)s“%(title)s”缩减数量后实施，费用%(amount)s（原申请%(cost)s），内容为：%(text)s。"
)
_CARRIED = N_("会议%(session)s同意把提案%(code)s缩减数量后实施，费用由%(cost)s减为%(amount)s。")
_NOT_REDUCIBLE = Refusal(
    "not_reducible",
    N_("本项只能按原文表决。"),
    N_("请按原方案表决。如未通过，提案人可在下一批次按新的数量重新提案。"),
)
_NOTHING_ENTERED = Refusal(
    "reduction_empty", N_("未填写缩减方案。"), N_("缩减数量的，须同时填写金额、内容和原因。"), 422
)
_NOT_LESS = Refusal(
    "reduction_not_less",
    N_("缩减后的金额须大于零，且低于申请金额%(cost)s。"),
    N_("请核对金额。如需增加费用，请按原方案表决，立项后再申请变更。"),
    422,
)


@in_session
def put_funding_motion(
    by: Actor, session: CouncilSession, item: AgendaItem, reduction: Reduction | None, now: datetime
) -> Motion:
    """Replace an open item's motion by one for a reduced amount or, without a `reduction`, the prescribed one."""
    permit(by, "motion.call", session.place_id, session.path)
    require(session.state == "open" and item.state == "open", refusals.ITEM_NOT_OPEN)
    require(item.purpose == REDUCIBLE, _NOT_REDUCIBLE)
    hall = load_session_state(session)
    require(hall.voting is None, refusals.VOTE_RUNNING)
    require(reduction or any(motion.reduced_to for motion in hall.motions_on(item)), _NOTHING_ENTERED)
    text = item.text
    facts = json.loads(item.text_facts)
    if reduction:
        asked = facts["cost"]["money"]
        require(0 < reduction.fen < asked, _NOT_LESS, cost=Money(asked))
        require(reduction.scope.strip() and reduction.reason.strip(), refusals.EMPTY_REASON)
        text = _TEXT
        scope = reduction.scope.rstrip("。.")  # zh only
        facts |= {"amount": {"money": reduction.fen}, "text": scope, "reason": reduction.reason}
    lapse(by, hall.mains(item), now)
    motion = new_motion(session, hall, item, "main", text, canonical.dump(facts).decode(), now)
    motion.reduced_to = Money(reduction.fen) if reduction else None
    audit_trail.apply_transition(motion, rules.MOTION, "put", by=by, at=now, session=session.code)
    return motion


def disclose_reduction(by: Actor, hall: SessionState, motion: Motion, now: datetime) -> None:
    """Publish a carried reduction as a departure of its meeting."""
    facts = json.loads(motion.text_facts)
    asked = Money(facts["cost"]["money"])
    code = hall.item_of(motion).subject_code
    disclose_departure(
        by,
        hall.session,
        "reduced_funding",
        build_message(_CARRIED, session=hall.session.code, code=code, cost=asked, amount=motion.reduced_to),
        now,
        reason=facts["reason"],
        facts={
            "asked_cost": asked.fen,
            "proposal": code,
            "reduced_scope": mark_user_text(facts["text"]),
            "reduced_to": facts["amount"]["money"],
        },
    )
