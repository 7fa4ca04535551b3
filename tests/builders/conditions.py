"""Builders for professional opinions and ballot conditions."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from datetime import date, datetime

from micro_projects.community.files import storage
from micro_projects.community.files.models import File
from micro_projects.deliberation.discussion.opinions import actions as opinion_actions
from micro_projects.deliberation.discussion.opinions.actions import OpinionInput
from micro_projects.deliberation.discussion.opinions.rules import Item
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.proposals.conditions import actions as condition_actions
from micro_projects.proposals.conditions import risk_actions
from micro_projects.proposals.conditions.actions import Promise
from micro_projects.proposals.conditions.rules import ASPECTS, CONDITIONS, Aspect
from micro_projects.proposals.proposal.models import Proposal

SAFE = [Aspect(key) for key in ASPECTS]
"""A risk assessment with no risk in any aspect."""


def risky(likelihood: int, severity: int, aspect: str = "noise") -> list[Aspect]:
    """Return risk aspects of which one has this likelihood and severity."""
    details = ("二栋住户", "施工吵", "只在白天施工")
    return [Aspect(key, likelihood, severity, *details) if key == aspect else Aspect(key) for key in ASPECTS]


def give_opinions(by: Actor, proposal: Proposal, price: Money, now: datetime) -> None:
    """Give a positive feasibility opinion and a single-item price."""
    opinion_actions.give_opinion(by, proposal, OpinionInput("feasibility"), now)
    opinion_actions.give_opinion(by, proposal, priced(price), now)


def priced(price: Money) -> OpinionInput:
    """Give a price opinion with one item."""
    return OpinionInput("price", items=[Item("全部工作", "项", 1000, price)])


def give_legality_opinion(by: Actor, proposal: Proposal, now: datetime) -> None:
    """A legality opinion by the community's counsel."""
    given = OpinionInput("legality", capacity="counsel", given_by="莲花社区法律顾问")
    opinion_actions.give_opinion(by, proposal, given, now)


def document(by: Actor, proposal: Proposal, now: datetime) -> int:
    """Store a signed document that is not public."""
    token = storage.new_token()
    storage.write(token, {"document": b"pdf"})
    row = File(
        token=token,
        subject_id=proposal.id,
        place_id=proposal.place_id,
        path=proposal.path,
        by_id=by.id,
        media="application/pdf",
        size=3,
        sha256=hashlib.sha256(b"pdf").digest(),
        width=None,
        height=None,
        alt="盖章文件",
        public=False,
        uploaded_at=now,
    )
    db.session.add(row)
    db.session.flush()
    return row.id


def consent(by: Actor, proposal: Proposal, now: datetime) -> Promise:
    """Record the owners' written consent."""
    file = document(by, proposal, now)
    return Promise(
        "consent",
        "committee",
        "三号院业主委员会",
        "同意在公共部位实施。",
        site="三号楼前空地",
        signed_by="王主任",
        signed_on=date(2026, 1, 5),
        file_id=file,
    )


def maintainer(by: Actor, proposal: Proposal, now: datetime) -> Promise:
    """Record a maintenance commitment."""
    return Promise(
        "maintainer",
        "manager",
        "莲花物业服务中心",
        "接收管养。",
        yearly_cost=Money.yuan(1200),
        starts_on=date(2026, 12, 1),
        signed_by="李经理",
        signed_on=date(2026, 1, 5),
        file_id=document(by, proposal, now),
    )


def meet(by: Actor, proposal: Proposal, now: datetime, kinds: Iterable[str] = tuple(CONDITIONS)) -> None:
    """Meet all or some of the ballot conditions (P10)."""
    for kind in kinds:
        if kind == "risk":
            risk_actions.assess_risk(by, proposal, "街道平安办", SAFE, now)
        elif kind == "legality":
            give_legality_opinion(by, proposal, now)
        else:
            given = (consent if kind == "consent" else maintainer)(by, proposal, now)
            condition_actions.record_promise(by, proposal, given, now)
