"""Which proposal and batch the demo follows in a community, and the phase that they have reached."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.sign_in.resident_queries import has_no_password
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.demo.casting import EVERY, LIANHUA, VISITOR, Cast
from micro_projects.demo.positions import Stand
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.proposals import expired_drafts
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.voting.rounds.models import Round

PHASES = (
    "proposing",
    "proposals_notice",
    "talking",
    "council",
    "council_notice",
    "voting",
    "counted",
    "result_notice",
    "decided",
    "building",
    "in_use",
    "evaluating",
    "ended",
)
NOTICE_KINDS = {"proposals_notice": "D1", "council_notice": "D2", "result_notice": "D3"}
_AROUND_NOTICE = {
    "screened_in": ("proposing", "proposals_notice"),
    "advanced": ("council", "council_notice"),
    "selected": ("counted", "result_notice"),
}
"""A proposal's phase before and after the notice that follows its state."""
_PROJECT_PHASES = {
    **dict.fromkeys(("approved", "funded", "procuring", "contracted"), "decided"),
    **dict.fromkeys(("executing", "suspended", "acceptance", "rectifying"), "building"),
    **dict.fromkeys(("accepted", "settling", "settled"), "in_use"),
    "evaluating": "evaluating",
}


@dataclass(frozen=True, slots=True)
class Position:
    """A batch's phase, and the proposal that determines it, if any."""

    batch: Cycle
    phase: str
    proposal: Proposal | None = None

    @property
    def url(self) -> str:
        """The page on which a resident can take part."""
        base = "/c/{place}/{year}".format(**self.batch.url_args)
        proposal = self.proposal
        if self.phase == "proposing":
            return f"{base}/proposals/new"
        if proposal is None:
            return base
        if notice := find_notice(proposal, self.phase):
            return f"/notices/{notice.code}"
        if self.phase == "council" and (session := find_open_session(proposal)):
            return f"/sessions/{session.code}"
        if self.phase in ("voting", "counted") and (round_ := find_round(proposal)):
            return f"/rounds/{round_.code}" + ("/vote" if self.phase == "voting" else "")
        if self.phase == "evaluating":
            return f"/projects/{proposal.code}/evaluate"
        return {"talking": f"{base}/proposals", "in_use": f"{base}/money"}.get(self.phase, base)


def find_notice(proposal: Proposal, phase: str) -> Notice | None:
    """Return the proposal's latest notice of the kind that this phase discloses."""
    newest = log_queries.newest(proposal.id, NOTICE_KINDS[phase]) if phase in NOTICE_KINDS else None
    return newest[0] if newest else None


def find_open_session(proposal: Proposal) -> CouncilSession | None:
    """Return the session in progress that has the proposal on its agenda."""
    query = select(CouncilSession).join(AgendaItem, AgendaItem.session_id == CouncilSession.id)
    return db.session.scalar(
        query.where(CouncilSession.state == "open", AgendaItem.subject_id == proposal.id)
    )


def find_latest_meeting(cast: Cast) -> CouncilSession | None:
    """Return the community's latest meeting that has opened with proposals or a vote's result on its agenda."""
    query = select(CouncilSession).join(AgendaItem, AgendaItem.session_id == CouncilSession.id)
    query = query.join(SubjectRow, SubjectRow.id == CouncilSession.id).where(
        SubjectRow.place_id == place_queries.place(cast.code).id,
        AgendaItem.subject_kind.in_(("proposal", "round")),
        CouncilSession.opened_at.is_not(None),
    )
    return db.session.scalar(query.order_by(CouncilSession.opened_at.desc()).limit(1))


def find_round(proposal: Proposal) -> Round | None:
    """Return the latest round of the proposal's batch and procedure, unless it is void."""
    held = round_queries.list_by_procedure(proposal_queries.cycle_of(proposal).id, proposal.simplified)
    return held[-1] if held and held[-1].state != "void" else None


def find_ballot_url(cast: Cast) -> str:
    """Return the URL of a ballot that is open in the community, or an empty string."""
    codes = (round_.code for round_ in round_queries.in_states("open") if round_.code.startswith(cast.code))
    return next((f"/rounds/{code}/vote" for code in codes), "")


def find_phase(proposal: Proposal) -> str:
    """Return a proposal's phase; ``ended`` if nobody but its author can take it further."""
    state = proposal.state
    if state in ("pooled", "submitted", "seconded"):
        return "proposing"
    if state in _AROUND_NOTICE:
        before, after = _AROUND_NOTICE[state]
        return after if find_notice(proposal, after) else before
    if state == "deliberating" or (
        state == "deferred" and opinion_queries.before_council(proposal.place_id, proposal.id)
    ):
        return "council" if find_open_session(proposal) else "talking"
    if state == "on_ballot":
        round_ = find_round(proposal)
        if round_ is None or round_.state == "frozen":
            return "council_notice"
        if (
            proposal_queries.cycle_of(proposal).pack.for_procedure(proposal.simplified).resolve_by
            == "council"
        ):
            return "council_notice"
        return "voting" if round_.state == "open" else "counted"
    if state == "approved":
        return _PROJECT_PHASES.get(project_queries.project(proposal.code).state, "ended")
    return "ended"


def locate_batch(batch: Cycle, now: datetime) -> Position:
    """Return a batch's position, which is that of its slowest proposal."""
    if not expired_drafts.over(batch, now):
        return Position(batch, "proposing")
    members = [proposal for proposal in proposal_queries.of_cycle(batch.id) if proposal.state != "pooled"]
    positions = (Position(batch, find_phase(proposal), proposal) for proposal in members)
    return min(positions, key=lambda position: PHASES.index(position.phase), default=Position(batch, "ended"))


def locate_proposal(proposal: Proposal, now: datetime) -> Position:
    """Return a proposal's position, or its batch's if the proposal has dropped out."""
    batch = proposal_queries.cycle_of(proposal)
    phase = find_phase(proposal)
    if phase == "ended" and proposal.state != "approved":
        return locate_batch(batch, now)
    return Position(batch, phase, proposal)


def locate_community(cast: Cast, now: datetime, person_id: int | None = None) -> Position:
    """Return the position that the next skip starts from: the visitor's proposal's, or else an unfinished batch's."""
    own = find_own_proposal(cast, person_id)
    if own and (position := locate_proposal(own, now)).phase != "ended":
        return position
    batches = cycle_queries.of_place(place_queries.place(cast.code).id)
    # Visitors come to the first community to propose, so it shows its newest batch.
    ordered = batches if cast == LIANHUA else batches[::-1]
    positions = (locate_batch(batch, now) for batch in ordered if batch.state == "open")
    return next(
        (position for position in positions if position.phase != "ended"), Position(batches[0], "ended")
    )


def list_visitor_ids(cast: Cast, person_id: int | None) -> set[int]:
    """Return who counts as the visitor: the community's demo resident, and whoever is signed in."""
    account = people_queries.account(cast.login(VISITOR))
    return set(filter(None, (person_id, account.person_id if account else None)))


def list_own_proposals(cast: Cast, person_id: int | None) -> list[Proposal]:
    """Return the visitor's proposals in a community. Drafts are included only for their author.

    Who joined by the link is somebody new, without the demo resident's proposals.
    """
    authors = {person_id} if person_id and has_no_password(person_id) else list_visitor_ids(cast, person_id)
    query = select(Proposal).join(SubjectRow, SubjectRow.id == Proposal.id)
    query = query.where(
        SubjectRow.place_id == place_queries.place(cast.code).id,
        Proposal.author_id.in_(authors),
    )
    return [
        proposal
        for proposal in db.session.scalars(query)
        if proposal.is_public or (proposal.state == "draft" and proposal.author_id == person_id)
    ]


def find_own_proposal(cast: Cast, person_id: int | None) -> Proposal | None:
    """Return the visitor's proposal to follow: the furthest that is still under way, or else the newest."""

    def rank(proposal: Proposal) -> tuple[int, bool, int]:
        """Order by progress; among those that have ended, a project comes first."""
        phase = find_phase(proposal)
        return -1 if phase == "ended" else PHASES.index(phase), proposal.state == "approved", proposal.id

    return max(list_own_proposals(cast, person_id), key=rank, default=None)


def list_casts() -> list[Cast]:
    """Return the demo's communities; an earlier release's demo has fewer."""
    founded = {place.code for place in place_queries.communities()}
    return [cast for cast in EVERY if cast.code in founded]


def describe_community(cast: Cast, now: datetime, person_id: int | None = None) -> Stand:
    """Return a community's phase, with the URL and login with which a visitor can take part."""
    position = locate_community(cast, now, person_id)
    return Stand(cast.code, cast.name, cast.name_en, position.phase, position.url, cast.login(VISITOR))
