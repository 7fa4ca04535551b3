"""Declarations of the hooks and events for the public log, notices and objections."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import ColumnElement, Select, SQLColumnExpression

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.corrections.records import Correctable
from micro_projects.disclosure.log.models import LogEntry, Notice, RandomDraw
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.hooks import Event, Hook, KindEvent, KindHook
from micro_projects.kernel.subject import Subject
from micro_projects.web.i18n.messages import Sentence


@KindHook
def select_has_interest(person_id: int, subject_id: SQLColumnExpression[int], /) -> ColumnElement[bool]:
    """Return the SQL condition that a person or their household has a conflict of interest in a subject."""


@KindHook
def apply_upheld_objection(
    subject_id: int, notice: Notice, outcome: str, by: Actor, now: datetime, /
) -> None:
    """Apply the consequence of an upheld objection. `outcome` is ``fact``, ``substance`` or ``procedure``."""


@KindHook
def apply_upheld_objection_in_bulk(
    subject_ids: Sequence[int], notice: Notice, outcome: str, by: Actor, now: datetime, /
) -> None:
    """Optional: `apply_upheld_objection` for subjects that shared a notice and get one joint supplement."""


@KindHook
def select_lot_needed() -> ColumnElement[bool]:
    """Optionally return the condition that a `RandomDraw` is still needed. Register by its purpose."""


@KindHook
def find_merge_target(subject_id: int, /) -> Subject:
    """Return the subject that this one was merged into, or else the subject itself."""


@Hook
def check_project_on_paper(code: str, /) -> bool:
    """Return whether a project is recorded from its papers, so that its notices hold nothing."""


@KindHook
def check_waits_for_notice(subject_id: int, notice: Notice, /) -> bool:
    """Return whether the subject's next step is waiting for this notice."""


@Hook
def get_proposal_titles(codes: Sequence[str], /) -> dict[str, str]:
    """Return proposal titles by code."""


@Hook
def select_proposal_lineage(code: str, /) -> Select[int]:
    """Return a query for the ids of the proposal with this code, and of those that it was carried over from."""


@Hook
def select_appealable_notices() -> Select[int]:
    """Return a query for the ids of notices that block no step but whose appeal period can be extended."""


@Hook
def find_possible_appellants(notice: Notice, /) -> set[int]:
    """Return the ids of people whose time to appeal ends with this notice."""


@Hook
def list_council_members(place_id: int, now: datetime | None = None, /) -> list[int]:
    """Return the person ids of the council members in office."""


@Hook
def require_impartial_confirmer(
    entry: LogEntry, file_tokens: Sequence[str], requesting_office: str, now: datetime, /
) -> None:
    """Raise `Refused` if an entry or file is oversight of the office that would confirm its redaction."""


@Hook
def check_oversight_of(person_id: int, entry: LogEntry, file_tokens: Sequence[str], now: datetime, /) -> bool:
    """Return whether an entry or file is oversight of a person's office or work."""


@Hook
def check_hiding_reversible(cause: str, /) -> bool:
    """Return whether the moderation review with this token can still restore what it hid."""


@KindEvent
def entry_disclosed(subject: Subject, disclosure_kind: str, message: Sentence, now: datetime, /) -> None:
    """An entry about a subject was added to the public log."""


@Hook
def compose_minutes(session_id: int, /) -> str:
    """Return the text of a meeting's minutes as it was published, with placeholders for what is masked now."""


@KindEvent
def mask_changed(subject_id: int, now: datetime, /) -> None:
    """A proposal's or project's stored text was masked or put back, so indexes of it are out of date."""


@Event
def redaction_changed(log_id: int, index: int, /) -> None:
    """Parts of a log entry were redacted or made readable again."""


@Event
def notice_posted(notice: Notice, subjects: Sequence[Subject], now: datetime, /) -> None:
    """A public notice was posted."""


@KindEvent
def notice_released(subject_id: int, notice_kind: str, by: Actor, now: datetime, /) -> None:
    """A notice no longer blocks the subject's next step."""


@KindEvent
def lot_drawn(lot: RandomDraw, member_ids: Sequence[int], by: Actor, now: datetime, /) -> None:
    """A random draw was completed; the members are in the order drawn. The kind is the draw's purpose."""


@KindEvent
def list_correctable(subject: SubjectRow, /) -> Sequence[Correctable]:
    """Return a package's correctable records of a subject."""


@Event
def list_correctable_in_notice(notice: Notice, /) -> Sequence[Correctable]:
    """Return the correctable records of a notice."""


@Event
def list_quoting_records(subject: SubjectRow, /) -> Sequence[Correctable]:
    """Return the notices or minutes that may quote a subject, to be rebuilt after its correction."""


@KindEvent
def rebuild_notice(notice: Notice, facts: dict[str, Any], arguments: dict[str, Any], /) -> None:
    """Build a package's part of a notice's facts and summary arguments again, in place. The kind is the notice's."""


@KindEvent
def find_void_subjects(notice: Notice, subject_ids: Sequence[int], /) -> Mapping[int, bool]:
    """Return the subjects for which a notice's basis is void, and whether a new vote may yet restore it."""


@KindEvent
def title_corrected(subject_id: int, now: datetime, /) -> None:
    """A correction changed what a subject or notice says, without a new version of its text."""
