"""Auditors' queries: the audit trail, non-public files and unmasking counts."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Subquery, and_, exists, func, or_, select

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people.models import Person
from micro_projects.community.places.models import Place
from micro_projects.db.text_search import match_words
from micro_projects.disclosure.objections.models import Objection
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require_found
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.supervision.audits import rules
from micro_projects.supervision.audits.flags.scope import is_district, overlapping, within
from micro_projects.supervision.audits.flags.unmask_models import Unmasking
from micro_projects.supervision.audits.models import Audit
from micro_projects.web.forms import capitals

FEW = 1000
"""The most subjects looked up by id when filtering by code. A community has fewer in a year."""
OF_OBJECTORS = ("objection.receive", "objection.withdraw", "objection.accept", "objection.appeal")
REPORT = "conduct.report"
_OF_VISITORS = (
    "people.ask_counter",
    "people.redeem_invitation",
    "people.spend_invitation",
    "people.activate",
    "people.register",
)


def list_audited_paths(by: Actor) -> list[str]:
    return sorted({holding.path for holding in by.holdings if holding.role == "auditor"})


def outermost(paths: Sequence[str]) -> list[str]:
    """Return the paths that are not below another path in the list."""
    return [path for path in paths if not any(path != other and path.startswith(other) for other in paths)]


def place_audited(by: Actor) -> Place:
    """Return the highest-level area that the actor audits."""
    path = min(list_audited_paths(by), key=len)
    return db.session.scalars(select(Place).where(Place.path == path)).one()


def place_of(line: AuditTrailRow, by: Actor) -> Place:
    """Return an audit-trail entry's area, or the actor's highest audited area if it has none."""
    if line.place_id is None:
        return place_audited(by)
    return db.session.get_one(Place, line.place_id)


class AuditTrailRow(NamedTuple):
    """An audit-trail entry as shown to auditors.

    Someone who reported a comment has no name here but can be unmasked. A shielded objector is known only to the
    objection's handler.
    """

    id: int
    at: datetime
    act: str
    person_id: int | None
    name: str | None
    on_behalf_of: int | None
    kind: str | None
    code: str | None
    place_id: int | None
    facts: Any

    @property
    def unnamed(self) -> str:
        if self.act == "ballot.cast_by_code":
            return N_("持码的居民")
        if self.act in _OF_VISITORS or (self.act == "people.lapsed_request" and self.facts.get("withdrawn")):
            return N_("未登录的居民")
        if self.act == REPORT or self.act in OF_OBJECTORS or _is_panel_draw(self.act, self.facts):
            return N_("不公开")
        return (
            N_("不记录身份")
            if self.act.startswith(("mediation.", "legal.", "people.add_person"))
            else N_("时钟")
        )


def list_entries(
    paths: Sequence[str],
    before: int,
    limit: int,
    *,
    act: str = "",
    code: str = "",
    since: datetime | None = None,
    until: datetime | None = None,
) -> list[AuditTrailRow]:
    """Return a page of the audited areas' audit trail, newest first, below id `before` (0 for the start).

    `act` and `code` are prefix filters; payments are found by project code. District-wide auditors also see entries
    without an area.
    """
    query = _select_entries(paths)
    if before:
        query = query.where(AuditEntry.id < before)
    if act:
        query = query.where(AuditEntry.act.startswith(act, autoescape=True))
    if code:
        query = query.where(_match_subject_code(code))
    if since is not None:
        query = query.where(AuditEntry.at >= since)
    if until is not None:
        query = query.where(AuditEntry.at < until)
    rows = db.session.execute(query.order_by(AuditEntry.id.desc()).limit(limit))
    return [_build_entry_row(row) for row in rows]


def _match_subject_code(code: str) -> ColumnElement[bool]:
    """Match `code` at the start of a subject's code or in its title, by an id list if few match."""
    titles = _select_titles()
    titled = select(titles.c.id).where(match_words(code, titles.c.title))
    begins = SubjectRow.code.startswith(capitals(code), autoescape=True) | SubjectRow.id.in_(titled)
    ids = db.session.scalars(select(SubjectRow.id).where(begins).limit(FEW + 1)).all()
    return AuditEntry.about_id.in_(ids) if len(ids) <= FEW else begins


def _select_titles() -> Subquery:
    """Select the id and title of projects and submitted proposals. A draft's title is its author's alone."""
    proposals = select(Proposal.id, Proposal.title).where(Proposal.submitted_at.is_not(None))
    return proposals.union_all(select(Project.id, Project.title)).subquery()


def load_titles(rows: Sequence[AuditTrailRow]) -> dict[str, str]:
    titles = _select_titles()
    query = select(SubjectRow.code, titles.c.title).join(titles, titles.c.id == SubjectRow.id)
    query = query.where(SubjectRow.code.in_({row.code for row in rows})).order_by(SubjectRow.id)
    return {row.code: row.title for row in db.session.execute(query)}


def get_entry(paths: Sequence[str], number: int) -> AuditTrailRow:
    row = db.session.execute(_select_entries(paths).where(AuditEntry.id == number)).first()
    return _build_entry_row(require_found(row, rules.NO_PERSON))


def _select_entries(paths: Sequence[str]) -> Any:
    """Select (entry, actor name, subject code, area id, whether the actor is a protected objector)."""
    shielded = exists().where(
        Objection.id == AuditEntry.subject_id,
        Objection.person_id == AuditEntry.person_id,
        Objection.shielded,
    )
    query = (
        select(
            AuditEntry,
            Person.public_name,
            SubjectRow.code,
            func.coalesce(SubjectRow.place_id, AuditEntry.place_id),
            and_(AuditEntry.act.in_(OF_OBJECTORS), shielded),
        )
        .outerjoin(Person, Person.id == AuditEntry.person_id)
        .outerjoin(SubjectRow, SubjectRow.id == AuditEntry.about_id)
        .outerjoin(Place, Place.id == AuditEntry.place_id)
    )
    if is_district(paths):
        return query
    return query.where(or_(within(SubjectRow.path, paths), within(Place.path, paths)))


def _is_panel_draw(act: str, facts: Any) -> bool:
    """Return whether an audit entry prepares the draw of an objection panel.

    Whoever prepares an objection panel's draw is often the objector, so the name is hidden.
    """
    return act == "lot.prepare" and facts.get("purpose") == "panel"


def _build_entry_row(row: Any) -> AuditTrailRow:
    """Turn a query's row into an `AuditTrailRow`.

    Hide shielded objectors and the names of people who reported comments.
    """
    entry, name, code, place_id, shielded = row
    facts = canonical.load(entry.facts.encode())
    shielded = shielded or _is_panel_draw(entry.act, facts)
    return AuditTrailRow(
        entry.id,
        entry.at,
        entry.act,
        None if shielded else entry.person_id,
        None if shielded or entry.act == REPORT else name,
        entry.on_behalf_of,
        entry.subject_kind,
        code,
        place_id,
        facts,
    )


def hidden_files(
    paths: Sequence[str], before: int, limit: int, *, handled: Sequence[str] = ()
) -> Sequence[File]:
    """Return a page of the areas' non-public or redacted files.

    Leave out the files of audits of the areas `handled`, where the auditor has an operational role.
    """
    query = select(File).where(or_(File.public.is_(False), File.sealed_alt != ""), within(File.path, paths))
    if handled:
        query = query.where(~(overlapping(File.path, handled) & exists().where(Audit.id == File.subject_id)))
    if before:
        query = query.where(File.id < before)
    return db.session.scalars(query.order_by(File.id.desc()).limit(limit)).all()


def map_service_request_codes(rows: Sequence[File]) -> dict[int, str]:
    """Return codes by subject id; the descriptions of these files quote the reporter's text."""
    query = select(SubjectRow.id, SubjectRow.kind, SubjectRow.code)
    subjects = db.session.execute(query.where(SubjectRow.id.in_({row.subject_id for row in rows})))
    return {subject: code for subject, kind, code in subjects if kind == "matter"}


def of_withheld(rows: Sequence[File]) -> dict[int, str]:
    """Return subject id -> code for the redacted files, whose descriptions are encrypted."""
    ids = {row.subject_id for row in rows if row.is_withheld}
    query = select(SubjectRow.id, SubjectRow.code).where(SubjectRow.id.in_(ids))
    return {row.id: row.code for row in db.session.execute(query)} if ids else {}


class UnmaskingCount(NamedTuple):
    """The number of unmaskings by auditors and the time of the last."""

    total: int
    last_at: datetime | None


def unmasked(path: str) -> UnmaskingCount:
    """Return the public unmasking count for an area, including the areas above and below it."""
    query = select(func.count(), func.max(Unmasking.at, type_=Unmasking.at.type)).where(
        overlapping(Unmasking.path, [path])
    )
    return UnmaskingCount(*db.session.execute(query).one())


def unmasked_everywhere() -> UnmaskingCount:
    query = select(func.count(), func.max(Unmasking.at, type_=Unmasking.at.type))
    return UnmaskingCount(*db.session.execute(query).one())
