"""What a package states about a kind of record so that it can be disputed."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import ClassVar, NamedTuple

from flask_babel import gettext as _
from markupsafe import Markup

from micro_projects.community.inbox.disputes import queries, rules
from micro_projects.community.inbox.disputes.models import Dispute
from micro_projects.community.next_steps.assignment import get_place_code
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.appointments.queries import find_doubted
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link, OpenRecord
from micro_projects.kernel.refusal import N_


class Question(NamedTuple):
    """A fact that an examiner states when upholding a dispute, so that its repair can be recognised."""

    name: str
    label: str
    choices: Mapping[str, str]
    """The message id of each possible value."""
    recorded: str


@dataclass
class DisputedRecord(ABC):
    """The record that a dispute is about. Creating one is cheap; its methods run the queries."""

    examining_roles: ClassVar[tuple[str, ...]] = ("affairs", "district", "auditor")
    """A later role examines only if nobody in an earlier one can."""
    repairing_roles: ClassVar[tuple[str, ...]] = ()
    repair_endpoint: ClassVar[str] = ""
    consequence: ClassVar[str] = N_(
        "查实后，将告知议事会成员、审计员和负责更正的人；被误登记离任的成员恢复席位。"
    )
    """What the examiner is told will follow."""

    dispute: Dispute

    @cached_property
    def told(self) -> queries.OwnRecord:
        """The notification that was disputed."""
        return queries.list_records(Dispute.id == self.dispute.id)[0]

    @property
    def code(self) -> str:
        """The meeting, project or round that it belongs to; else empty."""
        return ""

    @property
    def answer_url(self) -> str:
        """Where the person who disputed it reads the answer."""
        return "/letters/own"

    def prepare(self) -> None:
        """Complete a new dispute before it is stored."""
        return

    def find_examiners(self, scope: Scope) -> queries.Examiners:
        """Whoever keeps the roll or the accounts could be behind any record."""
        dispute = self.dispute
        barred = {dispute.person_id, dispute.recorder_id, *map(int, dispute.involved.split())}
        barred |= scope.load_once(_load_doubted)
        for keeper in ("worker", "admin"):
            barred |= scope.find_holders(keeper, dispute.place_id)
        offices = [frozenset({role}) for role in self.examining_roles]
        return queries.choose_examiners(scope, dispute, offices, barred, barred, dispute.recorder_id)

    def describe(self, scope: Scope) -> OpenRecord:
        """Return it as task lists show it."""
        dispute = self.dispute
        return OpenRecord(
            kind="dispute",
            code=f"{get_place_code(scope, dispute.place_id)}-HS{dispute.id}",
            title=f"{_(rules.KINDS[dispute.kind])} {self.name_person() if dispute.outcome else ''}".strip(),
            stage=dispute.status,
            place_id=dispute.place_id,
            page=Link("letters.answer_dispute", {"number": dispute.id}),
            confidential=True,
        )

    def name_person(self) -> str:
        """Return whose record must be put right, for those who correct it; empty if they need not know."""
        person_id = self.dispute.person_id
        return f"{people_queries.names([person_id])[person_id]} {queries.find_last_flat(person_id) or ''}".strip()

    def list_evidence(self) -> Sequence[tuple[str, Link]]:
        """Return the titles and pages of what the examiner should look at."""
        return ()

    def render_evidence(self) -> Markup:
        """Return the record itself for the examiner's page, where its own page is closed to some examiners."""
        return Markup()

    def list_outcomes(self) -> list[str]:
        """Return what an examiner can find now, as keys of `rules.STATUSES`."""
        return ["marked"] if self.dispute.outcome else ["stands", "upheld"]

    def list_questions(self) -> Sequence[Question]:
        return ()

    def check_facts(self, facts: Mapping[str, str]) -> dict[str, str]:
        """Return those of the examiner's answers to the questions that apply. Raises `Refused` if they cannot be so."""
        return {}

    def find_repair_page(self, place_code: str) -> Link:
        return Link(self.repair_endpoint, {"code": self.code} if self.code else {"place": place_code})

    @abstractmethod
    def find_ending(self) -> str | None:
        """Return how an upheld dispute ends by itself: ``corrected`` once what was upheld is repaired."""

    def awaits_check(self) -> bool:
        """Return whether it has been corrected in a way that only an examiner can judge."""
        return False

    def announce_dispute(self, now: datetime) -> None:
        """Tell those, besides its examiners, who must know of a new dispute."""
        return

    @abstractmethod
    def announce_answer(self, by: Actor, now: datetime) -> None:
        """Publish and carry out what follows from the examiner's first answer."""

    @abstractmethod
    def announce_ending(self, by: Actor, now: datetime) -> None:
        """Publish and carry out what follows from the end of an upheld dispute."""


def _load_doubted(scope: Scope) -> set[int]:
    return find_doubted(list(scope.actors), scope.now)
