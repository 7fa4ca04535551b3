"""Correcting whose proposal it is, where staff entered it under the wrong resident."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.household_queries import with_households
from micro_projects.community.people.models import Person
from micro_projects.community.people.roll.search import search
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit, Field
from micro_projects.disclosure.corrections.rules import UNCHANGED
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.proposals.proposal import queries, rules
from micro_projects.proposals.proposal.models import Proposal, Second
from micro_projects.proposals.proposal.page_queries import find_authors_and_housemates
from micro_projects.proposals.proposal.procedure import UNSCREENED
from micro_projects.web.i18n.messages import build_message

_CHANGED = N_("提案%(code)s的提案人录入有误，已经更正，请查看。")
_NOT_FOUND = Refusal(
    "author_not_found", N_("无法在名册中确定这位居民。"), N_("请填写姓名和房号，中间空一格。"), 422
)
_HAS_SECONDED = Refusal(
    "author_seconded",
    N_("这位居民附议过该提案，不能同时作为提案人。"),
    N_("请先撤回其附议，或添加补充说明。"),
)
_MAY_HAVE_DECIDED = Refusal(
    "author_in_office",
    N_("这位居民或其家人担任职务，可能已参与该提案的审查或表决。"),
    N_("请撤回提案后以其名义重新录入；已不能撤回的，请添加补充说明。"),
)
_TOO_LATE = Refusal("author_approved", N_("提案已立项，不能更正提案人。"), N_("请添加补充说明。"))


@dataclass
class Author(Correctable):
    """The author is in no hashed text, so the new one simply takes over."""

    kind = "author"
    roles = frozenset({"worker", "officer"})
    allows_clerical = False
    hint = N_("仅用于代录时选错了人。请填写实际提案人的姓名和房号，中间空一格；公开的只有其显示名。")

    proposal: Proposal
    _found: Person = field(init=False)
    """Kept from `assess` for `apply`, whose edit has only the public name."""

    def list_fields(self) -> Sequence[Field]:
        author = db.session.get_one(Person, self.proposal.author_id)
        return [Field("author", N_("提案人"), "line", author.public_name)]

    def find_obstacle(self) -> Refusal | None:
        return _TOO_LATE if self.proposal.state == "approved" else None

    def list_interested(self) -> Collection[int]:
        return find_authors_and_housemates([self.proposal.id])

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Refuse whoever could not have been the author of what has happened since."""
        proposal = self.proposal
        hits = search(proposal.place_id, edit.values["author"]).hits
        require(len(hits) == 1, _NOT_FOUND)
        entry = hits[0].entry
        require(entry.person_id != proposal.author_id, UNCHANGED)
        seconded = select(Second.id).filter_by(proposal_id=proposal.id, entry_id=entry.id, disowned_at=None)
        require(db.session.scalar(seconded) is None, _HAS_SECONDED)
        if proposal.state not in UNSCREENED:
            household = (people_queries.actor(key, now) for key in with_households([entry.person_id]))
            require(not any(actor and actor.bound_by for actor in household), _MAY_HAVE_DECIDED)
        if proposal.number is not None:
            cycle = queries.cycle_of(proposal)
            most = cycle.pack.proposals_per_resident
            require(queries.submitted_by(entry.person_id, cycle.id) < most, rules.LIMIT_REACHED, most=most)
        self._found = db.session.get_one(Person, entry.person_id)
        return Assessment(derived={"author": self._found.public_name})

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        people = {self.proposal.author_id, self._found.id}
        self.proposal.author_id = self._found.id
        inbox.send_notification(
            people, build_message(_CHANGED, code=self.code), f"/proposals/{self.code}", now
        )
