"""Who may confirm a re-election, when, and who may issue which slips. Actions, pages and tasks all ask here."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime, timedelta
from functools import cached_property

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.appointments.queries import load_linked, load_unproven
from micro_projects.community.people.appointments.rules import CONFIRMERS, SAME_HANDS, are_two_people
from micro_projects.community.people.deaths.queries import load_deceased
from micro_projects.community.people.deaths.rules import DECEASED
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.people.rules import MONEY_ROLES
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.step_queries import load_sessions
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.onboarding.handover import queries, rules
from micro_projects.onboarding.handover.models import Handover
from micro_projects.onboarding.handover.queries import Successor
from micro_projects.web.formatting import ZONE


class Conditions:
    """The open re-elections in a scope, judged in a constant number of queries."""

    def __init__(self, scope: Scope) -> None:
        self.scope = scope
        self.today = scope.now.astimezone(ZONE).date()
        self.handovers = queries.list_open(scope.place_ids, scope.now)

    @cached_property
    def successors(self) -> dict[int, list[Successor]]:
        """The people of each re-election, by its id."""
        return queries.load_successors(self.handovers)

    @cached_property
    def deceased(self) -> dict[int, str]:
        """The names of the people who have died since a re-election named them, by id."""
        return load_deceased([person.id for people in self.successors.values() for person in people])

    @cached_property
    def _recent_terms(self) -> Sequence[RoleHolding]:
        """The communities' offices that may have ended with a handover."""
        query = select(RoleHolding).where(
            RoleHolding.place_id.in_([handover.place_id for handover in self.handovers]),
            RoleHolding.role.in_(CONFIRMERS),
            RoleHolding.from_on <= self.today,
            RoleHolding.until_on >= self.today - rules.TIME_TO_ACTIVATE,
        )
        terms = db.session.scalars(query).all()
        self.scope.filter_available(term.person_id for term in terms)  # one query for all
        return terms

    @cached_property
    def _unproven(self) -> dict[int, datetime]:
        former = {term.person_id for term in self._recent_terms}
        recorders = {handover.recorded_by for handover in self.handovers}
        return load_unproven({*self.scope.actors, *former, *recorders}, self.scope.now)

    @cached_property
    def _met_today(self) -> set[int]:
        """The ids of the communities whose council has met today."""
        query = (
            select(SubjectRow.place_id)
            .join(CouncilSession, CouncilSession.id == SubjectRow.id)
            .where(SubjectRow.place_id.in_([handover.place_id for handover in self.handovers]))
            .where(
                CouncilSession.opened_at.is_not(None), CouncilSession.starts_at >= midnight(self.today, ZONE)
            )
        )
        return set(db.session.scalars(query))

    def get_handover(self, handover_id: int, *, confirmed: bool) -> Handover:
        """Return an open re-election. Raises `Refused` if it has moved on since the page was shown."""
        found = (row for row in self.handovers if (row.id, row.confirmed) == (handover_id, confirmed))
        return require_found(next(found, None), rules.NOT_OPEN)

    def find_confirmers(self, handover: Handover) -> frozenset[int]:
        """Return the affairs supervisors who can confirm; failing them, or once they are late, the reviewers."""
        new_roles = {person.id: person.roles for person in self.successors[handover.id]}
        linked = load_linked(handover.recorded_by, handover.recorded_at)

        def require_impartial(person: Actor) -> None:
            gained = new_roles.get(person.id, frozenset()) - {
                holding.role for holding in person.holdings if not holding.acting
            }
            require(gained.isdisjoint({"admin", *MONEY_ROLES}), rules.NOT_CONFIRMER)
            require(are_two_people(handover.recorded_by, person, self._unproven), rules.NOT_CONFIRMER)
            require(person.id not in linked, SAME_HANDS)

        supervisors = self.scope.find_people({"affairs"}, handover.place_id, check=require_impartial)
        if supervisors and self.scope.now < compute_deadline(handover):
            return supervisors
        return self.scope.find_people(rules.CONFIRMERS, handover.place_id, check=require_impartial)

    def find_first_day(self, handover: Handover) -> date:
        """Return when the seats can change. Membership counts by the day, so never on the day of a past meeting."""
        return max(handover.from_on, self.today + timedelta(days=handover.place_id in self._met_today))

    def find_obstacle(self, handover: Handover) -> Refused | None:
        """Return why nobody can confirm now. Only sitting members can confirm a paper record or sign minutes."""
        if handover.until_on <= self.today:
            return Refused(rules.TERM_OVER)
        for person in self.successors[handover.id]:
            if person.id in self.deceased:
                return Refused(DECEASED, name=self.deceased[person.id])
        for row in self.scope.load_once(load_sessions):
            session = row.session
            is_ahead = session.state == "convened" and session.starts_at > self.scope.now and not row.paper
            is_over = session.state in ("stood", "adjourned")
            if session.place_id == handover.place_id and not (is_ahead or is_over):
                return Refused(rules.MEETING_OPEN, session=session.code)
        first_day = self.find_first_day(handover)
        return Refused(rules.TOO_EARLY, day=first_day) if first_day > self.today else None

    def find_issuers(self, handover: Handover) -> frozenset[int]:
        """Return the present and outgoing office holders, without those whose account comes from these slips."""
        outgoing = self.scope.filter_available(term.person_id for term in self._list_outgoing_terms(handover))
        newcomers = {person.id for person in self.successors[handover.id] if person.row.needs_slip}
        present = self.scope.find_people(CONFIRMERS, handover.place_id)
        return (outgoing | present).difference(newcomers, self._unproven)

    def _list_outgoing_terms(self, handover: Handover) -> list[RoleHolding]:
        since = (handover.decided_at or self.scope.now).astimezone(ZONE).date()
        return [
            term
            for term in self._recent_terms
            if term.place_id == handover.place_id and term.until_on and term.until_on >= since
        ]

    def may_issue(self, handover: Handover, issuer_id: int, chosen: Sequence[Successor]) -> bool:
        """Return whether an issuer, who could use these slips, would reach only one account that handles money."""
        if any(person.id in self.deceased for person in chosen):
            return False
        wanted = [person for person in chosen if person.roles & MONEY_ROLES]
        if not wanted:
            return True
        reached = {person.id for person in wanted} | {
            person.id
            for person in self.successors[handover.id]
            if person.roles & MONEY_ROLES
            and issuer_id in (person.id, *(slip.issued_by for slip in person.slips))
        }
        issuer = self.scope.actors.get(issuer_id)
        present = issuer.roles_in(self.scope.paths[handover.place_id]) if issuer else ()
        # A duty that has passed still counts: its holder may have signed a payment that is not yet released.
        passed = [term.role for term in self._list_outgoing_terms(handover) if term.person_id == issuer_id]
        held = {*present, *passed} & MONEY_ROLES
        return len(reached) == 1 and held <= wanted[0].roles  # their own duty ends when that slip is used

    def list_issuable(self, handover: Handover, issuer_id: int) -> list[Successor]:
        """Return the people to whom one of `find_issuers` may give a slip, each considered alone."""
        return [
            person
            for person in self.successors[handover.id]
            if not person.is_activated and self.may_issue(handover, issuer_id, [person])
        ]

    def suggest_slips(self, handover: Handover, issuer_id: int) -> list[Successor]:
        """Return as many of the missing slips as one of `find_issuers` may issue together."""
        chosen: list[Successor] = []
        for person in self.successors[handover.id]:
            if person.lacks_slip(self.scope.now) and self.may_issue(handover, issuer_id, [*chosen, person]):
                chosen.append(person)
        return chosen


def load_conditions(viewer: Actor, place: Place, now: datetime) -> Conditions:
    return Conditions(Scope({place.id: place.path}, now, viewer=viewer))


def compute_deadline(handover: Handover) -> datetime:
    return max(handover.recorded_at, midnight(handover.from_on, ZONE)) + rules.TIME_TO_CONFIRM


def compute_slips_deadline(handover: Handover) -> datetime:
    """Return by when the duties should have passed. A late confirmation still leaves the next day."""
    confirmed_on = (handover.decided_at or handover.recorded_at).astimezone(ZONE).date()
    return midnight(
        max(handover.held_on + rules.TIME_TO_HAND_OVER, confirmed_on + timedelta(days=1)), ZONE, 1
    )
