"""Declarations of the hooks and events for projects and payments."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Callable, Collection
from datetime import datetime
from typing import Any, NamedTuple

from markupsafe import Markup
from sqlalchemy import ColumnElement, ScalarSelect, Select, SQLColumnExpression

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.project.models import Project
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.hooks import Event, Hook
from micro_projects.kernel.money import Money


class Defect(NamedTuple):
    """An unrepaired defect that holds back the retention, supplied by the package where it was reported."""

    id: int
    """The id of the defect report's subject row."""
    title: str
    url: str
    since: datetime | None
    """When the current repair period began; None while the contractor is not responsible for it."""
    mended: bool = False
    """The contractor reports it repaired, but the reporter has not confirmed yet."""
    reported_at: datetime | None = None
    """When it was first reported, regardless of reopening."""


class Unrecovered(NamedTuple):
    """Money that a finding involves and that a payee has not returned."""

    credit_code: str
    finding: str
    amount: Money


@Hook
def list_unrecovered(credit_codes: Collection[str], /) -> list[Unrecovered]:
    """Return what has yet to be recovered from these payees on findings, in one query."""


@Hook
def select_unrecovered_sum(project_id: SQLColumnExpression[int], /) -> ScalarSelect[Money]:
    """Return a subquery for what has yet to be recovered on a project's findings."""


@Hook
def find_project_supervisors(project_id: int, /) -> set[int]:
    """Return the person ids of a project's resident supervisors."""


@Hook
def can_volunteer(project: Project, actor: Actor | None, now: datetime, /) -> bool:
    """Return whether a resident of the community, or a visitor once signed in, can apply to supervise a project."""


@Hook
def has_evaluated(evaluation_id: int, entry_id: int, /) -> bool:
    """Return whether the resident with this roll entry has answered an evaluation."""


@Hook
def select_defect_count(
    project_id: SQLColumnExpression[int],
    during: Callable[[SQLColumnExpression[datetime]], ColumnElement[bool]] | None = None,
    /,
) -> ScalarSelect[int]:
    """Return a subquery that counts a project's defects, optionally only those whose date satisfies `during`."""


@Hook
def select_posted_photo(project_id: SQLColumnExpression[int], shows: str | None, /) -> ScalarSelect[str]:
    """Return a subquery for the token of the newest visible photo of `before`, `progress`, `after` or (None) any."""


@Hook
def select_updates() -> Select[*tuple[Any, ...]]:
    """Select all posted updates: `project_id`, and the fields of `project.updates.rules.Update` but `is_void`."""


@Hook
def count_contractor_defects(contractor_id: int, /) -> tuple[int, int, int]:
    """Return the counts of warranty defects for a contractor's record: reported, repaired in time, late."""


@Event
def project_funded(project: Project, by: Actor, now: datetime, /) -> None:
    """A project was created and funded."""


@Event
def paper_objection_upheld(project: Project, answer: str, by: Actor, now: datetime, /) -> None:
    """An objection to a notice of a project on paper was upheld. What is signed cannot be undone here."""


@Event
def supervisor_overdue(project_id: int, awaited: str, by: Actor, now: datetime, /) -> None:
    """A project's supervisors did not respond in time."""


@Event
def collect_project_links(project: Project, actor: Actor | None, /) -> list[tuple[str, str]]:
    """Return the label and URL of pages about a project, without querying the database."""


@Event
def collect_project_findings(project_id: int, /) -> list[dict[str, Any]]:
    """Return the findings to show on a project's page, as template values."""


@Event
def collect_open_findings(project_id: int, /) -> list[int]:
    """Return the ids of unresolved findings and defects."""


@Event
def collect_project_defects(project_id: int, /) -> list[Defect]:
    """Return the unrepaired defects that hold back the retention money."""


@Event
def collect_payment_holds(project_id: int, /) -> list[str]:
    """Return the reasons why the project's payments are on hold."""


@Event
def render_payment_sections(project: Project, request: PaymentRequest, actor: Actor | None, /) -> Markup:
    """Render a section of a payment's page, in at most one SQL statement."""


@Hook
def render_spending_review(codes: Collection[str], actor: Actor, only_flagged: bool, /) -> Markup:
    """Render what these projects promised, with their red flags, for somebody who accepts or pays."""


@Hook
def render_contractor_exceptions(contractor_id: int, /) -> Markup:
    """Render the exceptions made for a contractor, for its public page."""


@Hook
def select_urgent_grounds() -> Select[*tuple[Any, ...]]:
    """Select `proposal_id`, `requester_id` (the worker), `reporter_id`, `is_dangerous` and `why`."""


@Event
def render_refund_statuses(project: SubjectRow, actor: Actor | None, /) -> dict[int, Markup]:
    """Render, by pledge number, whether each refund to a project's contributors has left the bank."""


@Hook
def find_tied_people(project_id: int, person_ids: Collection[int], now: datetime, /) -> set[int]:
    """Return those of the people who now have a conflict of interest with the project's contractor."""


@Event
def select_project_relations(project_ids: Select[int], /) -> list[Select[int, str, int]]:
    """Select (project id, relation, id) for each `supervisor`, payment `hold` and open `defect` of the projects."""


@Event
def select_project_periods(project_ids: Collection[int], /) -> list[Select[*tuple[Any, ...]]]:
    """Select (project id, `hold` or `defect`, since, until), also of those that have ended."""


@Hook
def list_past_supervisors(project_ids: Collection[int], /) -> list[tuple[int, int]]:
    """Return (project id, person id) of everybody who supervises or has supervised the projects."""
