"""Declarations of the hooks and events for proposals."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple, Protocol

from markupsafe import Markup
from sqlalchemy import ColumnElement, Select, SQLColumnExpression

from micro_projects.community.files.models import File
from micro_projects.disclosure.log.models import Notice
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.hooks import Event, Hook, KindHook
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.web.i18n.messages import AgendaDue, Sentence


class HistoryEntry(Protocol):
    """A dated entry in a proposal's timeline."""

    @property
    def at(self) -> datetime:
        """When this event in a proposal's timeline happened."""

    @property
    def title(self) -> Sentence:
        """The translatable headline of this event in a proposal's timeline."""

    @property
    def url(self) -> str:
        """The URL of the page with details of this event in a proposal's timeline."""


@KindHook
def get_location(subject_id: int, /) -> tuple[int, int] | None:
    """Return a subject's longitude and latitude in millionths of a degree, if known."""


@Hook
def check_council_vote_running(proposal_ids: Sequence[int], /) -> bool:
    """Return whether the council is voting on any of these proposals, which forbids changing them."""


@Hook
def check_decided_by_office(proposal_id: int, now: datetime, /) -> bool:
    """Return whether the sub-district office is deciding this proposal in the council's place."""


@Hook
def select_office_deadline(
    purpose: str, proposal_id: int | SQLColumnExpression[int], /
) -> Select[datetime | None]:
    """Return a query for the sub-district office's deadline on a motion that was passed to it."""


@Hook
def select_dispute_ends() -> Select[datetime | None]:
    """Return a subquery for when each dispute or fallen vote stopped holding a `Proposal`; NULL while it does."""


@Hook
def check_vote_reversed(proposal_id: int, /) -> bool:
    """Return whether a vote that a proposal rests on fell, and was lost when it was repeated."""


@Hook
def select_project_terminated(proposal_id: SQLColumnExpression[int], /) -> ColumnElement[bool]:
    """Return the SQL condition that a proposal's project was terminated."""


@Hook
def select_round_simplified(round_id: SQLColumnExpression[int], /) -> SQLColumnExpression[bool]:
    """Return the SQL expression for whether a voting round belongs to the simplified procedure."""


@Hook
def select_has_council_round(
    cycle_id: SQLColumnExpression[Any], simplified: bool | SQLColumnExpression[bool], /
) -> ColumnElement[bool]:
    """Return the SQL condition that a batch's procedure has a round which its rules leave to the council."""


@Hook
def assess_screened_proposal(
    by: Actor, proposal: Proposal, price: Money | None, feasible: bool, reason: str, now: datetime, /
) -> None:
    """Record the feasibility and price that were entered together with a passed screening."""


@KindHook
def draft_upcoming_motions(earliest: Mapping[Proposal, datetime | None], /) -> list[AgendaDue]:
    """Return the motions that will be due on these proposals once their notices clear; registered per purpose."""


@Hook
def check_minuted_in_other_cycle(proposal: Proposal, /) -> bool:
    """Return whether the deciding meeting belongs to another cycle.

    If the deciding session belongs to another cycle, the decision needs its own public log entry.
    """


@Hook
def get_estimated_price(proposal_id: int, /) -> Money | None:
    """Return the price in the current cost opinion."""


@Hook
def select_legality_opinions(proposal_ids: Sequence[int], /) -> Select[*tuple[Any, ...]]:
    """Return the newest legality opinions as a branch of the UNION that loads proposals' conditions."""


@Hook
def find_completed_hearing(proposal_id: int, since: datetime | None = None, /) -> str | None:
    """Return the code of a hearing on the proposal at which somebody was heard and whose feedback is published."""


@Hook
def get_deliberation_facts(proposal_ids: Sequence[int], /) -> dict[int, dict[str, Any]]:
    """Return the JSON facts that the deliberation notice (D2) publishes about each proposal."""


@Hook
def get_voted_text_hash(proposal_id: int, /) -> bytes | None:
    """Return the hash of the proposal's text as it was frozen for the adopted round."""


@Hook
def get_voted_cost(proposal_id: int, /) -> Money | None:
    """Return a funded proposal's cost in the adopted round."""


@Hook
def render_price_guidance(place_path: str, title: str, wish: str, kind: str, /) -> Markup:
    """Render what similar past projects cost."""


@Hook
def get_urgent_budget(cycle_id: int, /) -> Money:
    """Return the money left for urgent projects."""


@Hook
def review_new_version(by: Actor, proposal: Proposal, now: datetime, /) -> None:
    """Let moderation hold the text that an author just stored. Raises `Refused` while it reviews an earlier one."""


@Hook
def review_attachment(proposal: Proposal, kind: str, post_id: int, now: datetime, /) -> None:
    """Let moderation hold a ``file`` or ``screening_appeal`` that was just added to a public proposal."""


@Hook
def extend_seconding(proposal_ids: Sequence[int], until: datetime, now: datetime, /) -> dict[int, datetime]:
    """Return, by id, the deadline that replaces `until` for proposals that moderation kept out of view."""


@Event
def proposal_renumbered(proposal: Proposal, old_code: str, now: datetime, /) -> None:
    """A proposal left the project pool and got a code in its batch."""


@Event
def proposal_text_changed(proposal: Proposal, version: ProposalVersion, now: datetime, /) -> None:
    """A new version of a proposal's text took effect."""


@Event
def proposal_transitioned(proposal: Proposal, action: str, now: datetime, /) -> None:
    """A proposal changed state."""


@Event
def proposals_transitioned(proposals: Sequence[Proposal], action: str, by: Actor, now: datetime, /) -> None:
    """Follows `proposal_transitioned`, once for all proposals that changed state together."""


@Event
def decisions_voided(proposals: Sequence[Proposal], by: Actor, now: datetime, /) -> None:
    """Signal that an upheld objection voided the council's decisions on these proposals, which stay deferred
    because the vote is over or they were carried over.
    """


@Event
def proposals_disqualified(proposals: Sequence[Proposal], by: Actor, now: datetime, /) -> None:
    """An objection of substance was upheld against proposals that are on the ballot."""


@Event
def result_objection_upheld(proposal_id: int, notice: Notice, by: Actor, now: datetime, /) -> None:
    """A procedural objection to the result notice (D3) was upheld."""


@Event
def approval_redated(proposal: Proposal, now: datetime, /) -> None:
    """The real day of a proposal's approval was corrected."""


@Event
def proposal_approved(proposal: Proposal, by: Actor, now: datetime, /) -> None:
    """A proposal was approved for funding."""


@Event
def proposal_refused(proposal: Proposal, by: Actor, now: datetime, /) -> None:
    """A proposal was finally refused."""


class Ending(NamedTuple):
    """How a finished project turned out, in the reader's language."""

    is_success: bool
    sentence: str
    photo: File | None
    before: File | None
    """Only if `photo` shows the result."""
    figures: tuple[tuple[str, str], ...]
    """The labels and values of its cost, days taken and rating."""
    provider: str
    has_contributions: bool
    remark: str = ""
    """A sentence saying that the work or its price changed, if it did."""


class Delivery(NamedTuple):
    """What a proposal's page says of its project."""

    label: str
    """Where it stands, as a message id."""
    tone: str
    outlook: Sequence[str]
    is_stopped: bool
    takes_ratings: bool
    ending: Ending | None


@Hook
def describe_delivery(proposal: Proposal, now: datetime, /) -> Delivery:
    """Return what became of a proposal that has a project."""


class DeliberationSections(NamedTuple):
    """What deliberation adds to a proposal's page. The texts are `Markup`."""

    discussion: str = ""
    assessments: str = ""
    """Professional opinions, ballot conditions and site visits."""
    price: Money | None = None
    """The assessed price of the current text."""
    takes_questions: bool = False
    may_post: bool = False
    """Whether `discussion` has a form for this reader."""


@Hook
def render_deliberation(proposal: Proposal, actor: Actor | None, now: datetime, /) -> DeliberationSections:
    """Render a proposal's discussion and assessments for its page."""


@Hook
def render_council_decisions(proposal: Proposal, /) -> str:
    """Render what the council decided about a proposal and why, as `Markup`."""


@Event
def render_proposal_sections(proposal: Proposal, actor: Actor | None, now: datetime, /) -> str:
    """Render a section of the proposal's page, as `Markup`."""


@Event
def collect_proposal_history(proposal_id: int, /) -> dict[str, str] | Sequence[HistoryEntry] | None:
    """Return a later stage of the proposal's timeline, or dated entries to add to it."""


@Event
def urgent_order_overturned(proposal: Proposal, by: Actor, now: datetime, /) -> None:
    """An objection to an urgent order was upheld, or its ratification was refused."""


@Hook
def prepare_lead_reason(
    proposals: Sequence[Proposal], project_codes: Sequence[str], /
) -> Callable[[datetime], None]:
    """Return the function that stores the user's reason for proceeding, or refuses if a high lead needs one.

    Call this before the write lock is taken, and its result after the action.
    """
