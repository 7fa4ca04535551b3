"""Former definitions of `micro_projects.proposals`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from flask_babel import lazy_gettext as _l
from flask_babel import pgettext
from sqlalchemy import select
from wtforms.fields import SelectChoice

from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import NoticeSubject
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.due_queries import WaitingProposal, approvals
from micro_projects.proposals.hookspecs import Delivery
from micro_projects.proposals.listing.queries import select_counts
from micro_projects.proposals.proposal import outstanding_queries
from micro_projects.proposals.proposal.models import Decision, Proposal
from micro_projects.proposals.proposal.page_queries import newest_and_stopped

# From proposals.due_queries


def d3_released() -> list[WaitingProposal]:
    """Return the selected proposals whose selection notice (D3) has ended its objection hold, with the release
    times.
    """
    return list(approvals().values())


# From proposals.proposal.disclosure_actions

D1_BEFORE = N_(
    "提议公开：%(year)d年度共收到%(submitted)d件提案，其中%(passed)d件通过初审，公示期满后进入商议。"
    "公示期内，对其中任何一件或对程序，都可以提出异议。"
)
"""Former wording, retained so that stored log entries can still be translated."""


# From proposals.proposal.forms


def one_of(words: Mapping[str, str], none: Any) -> list[SelectChoice]:
    """Return select choices for `words` (code to label), preceded by an empty choice labelled `none`."""
    return [SelectChoice("", none), *(SelectChoice(code, _l(word)) for code, word in words.items())]


# From proposals.proposal.notifications

APPEALED_BEFORE = N_(
    "您对提案《%(title)s》初审结果的申诉已收到，议事会应在%(until)s前作出决定，会前将通知您到场说明。"
)
"""Former wording, retained so that stored notifications can still be translated."""

CARRIED_BEFORE = N_("“%(title)s”已应急立项，由您经办。公示一天后开工，请提前做好准备。")
"""Former wording, retained so that stored notifications can still be translated."""


# From proposals.proposal.page_queries


def released_at(proposal_id: int, notice_id: int) -> datetime | None:
    """Return when a notice released its hold on a proposal, or None if it has not."""
    return db.session.scalar(
        select(NoticeSubject.released_at).where(
            NoticeSubject.notice_id == notice_id, NoticeSubject.subject_id == proposal_id
        )
    )


def newest_of(person_id: int, most: int = 10) -> Sequence[Proposal]:
    """Return a person's own proposals, newest first, in one query."""
    return [proposal for proposal, _stopped in newest_and_stopped(person_id, most)]


def counts(cycle_id: int) -> dict[str, int]:
    """Return the number of a cycle's submitted proposals by state, in one query."""
    return {row[0]: row[1] for row in db.session.execute(*_counts(cycle_id))}


_counts = built_once(select_counts)


def overdue_approvals(path: str, now: datetime) -> list[tuple[Proposal, datetime]]:
    """Return the selected proposals under an area path whose approval was disclosed as overdue."""
    return outstanding_queries.load_outstanding(path, now).approvals


# From proposals.proposal.queries


def decisions(proposal_id: int) -> Sequence[Decision]:
    """Return a proposal's approval decisions, oldest first."""
    query = select(Decision).where(Decision.proposal_id == proposal_id)
    return db.session.scalars(query.order_by(Decision.id)).all()


# From proposals.proposal.urgent_actions

ORDERED_BEFORE = N_(
    "《%(title)s》等不到投票，街道按应急立项，编号%(code)s，从应急预备金里最多花%(estimate)s。"
    "公示一天，没有成立的异议就开工；议事会下次会议决定是否追认。"
)
"""Former wording, retained so that stored notices can still be translated."""


# From proposals.proposal.journey

_REACHED = {
    **dict.fromkeys(("pooled", "submitted", "seconded", "screened_in"), (0, "now")),
    **dict.fromkeys(("not_seconded", "screened_out"), (0, "stopped")),
    **dict.fromkeys(("deliberating", "deferred", "advanced"), (1, "now")),
    **dict.fromkeys(("not_advanced", "referred"), (1, "stopped")),
    **dict.fromkeys(("on_ballot", "selected", "reconsidering"), (2, "now")),
    **dict.fromkeys(("not_funded", "refused", "refused_finally"), (2, "stopped")),
    "approved": (3, "now"),
}
"""By state: the last stage reached, and its position. Other proposals left this route or never took it."""


def build_stage_line(state: str, delivery: Delivery | None) -> list[tuple[str, str]]:
    """Return each stage's name with ``past``, ``now``, ``stopped`` or ``next``."""
    if state not in _REACHED:
        return []
    names = (
        pgettext("journey", "提议"),
        pgettext("journey", "商议"),
        pgettext("journey", "决议"),
        pgettext("journey", "实施"),
        pgettext("journey", "完成"),
    )
    if delivery and delivery.ending:
        return [(name, "past") for name in names]
    reached, position = _REACHED[state]
    if delivery and delivery.is_stopped:
        position = "stopped"
    return [
        (name, "past" if index < reached else position if index == reached else "next")
        for index, name in enumerate(names)
    ]
