"""Who speaks for a proposal: its author or, if it was made in its name, the residents' committee."""

from __future__ import annotations

from sqlalchemy import String, bindparam, case

from micro_projects.community.people.models import Person
from micro_projects.cycles.models import Cycle
from micro_projects.kernel.actor import Actor
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web import sole_community

COMMITTEE_NAME = "居民委员会"  # zh only
_STAFF_NAME = "工作人员"  # zh only
_OFFICE_NAME = bindparam(
    "office_name",
    type_=String,
    callable_=lambda: _STAFF_NAME if sole_community.get().standalone else COMMITTEE_NAME,
)
PUBLIC_NAME = case(
    (Proposal.by_committee & (Person.id == Proposal.author_id), _OFFICE_NAME), else_=Person.public_name
)
"""The name under which a `Person` appears as the writer of a `Proposal`."""


def get_committee_roles() -> frozenset[str]:
    """Return the roles that propose in the committee's name. A standalone council's rules call them its staff."""
    return frozenset({"committee", "worker"} if sole_community.get().standalone else {"committee"})


def may_propose_as_committee(actor: Actor, cycle: Cycle) -> bool:
    """Return whether the actor may make a proposal in the committee's name in this batch."""
    return actor.holds(get_committee_roles(), cycle.path)


def is_author(actor: Actor, proposal: Proposal) -> bool:
    """Return whether the proposal is the actor's. The committee's belongs to whoever is in office."""
    if proposal.by_committee:
        return actor.holds(get_committee_roles(), proposal.path)
    return actor.person_id == proposal.author_id


def build_author_facts(proposal: Proposal) -> dict[str, bool]:
    """Return the fact that labels the committee's proposal in a disclosure; nothing for a resident's."""
    return {"by_committee": True} if proposal.by_committee else {}
