"""List the exceptions of projects, batches or areas."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from typing import Any

from flask_babel import gettext as _
from sqlalchemy import Select, func, literal, select, union_all
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.leave.rules import CAUSES
from micro_projects.community.people.rules import ROLES
from micro_projects.cycles.models import Cycle
from micro_projects.db.post_source import POST_SOURCES
from micro_projects.deliberation.moderation import rules as moderation_rules
from micro_projects.disclosure.departures.rules import KINDS as DEPARTURES
from micro_projects.disclosure.facts.redactable_parts import RedactedText
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry
from micro_projects.disclosure.masks.rules import REDACTED
from micro_projects.disclosure.notices.page_queries import facts_of
from micro_projects.execution.facts.outcomes import BREACH_LABELS
from micro_projects.execution.facts.rules import LABELS as PAPERS
from micro_projects.execution.on_screen.contracts.correctable import PENALTY_CHANGES
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.exceptions.rows import ExceptionRecord
from micro_projects.supervision.audits.exceptions.sources import select_exceptions
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.supervision.oversight.visits.models import Inspection
from micro_projects.web.formatting import ZONE

_Ids = Collection[int] | Select[int]
_MOST_PATHS = 3
"""For more communities than this, the whole district is read."""
_PAGES = {
    "urgent": "/proposals/{code}",
    "overrun": "/projects/{code}/plan",
    "penalty_waiver": "/projects/{code}/account",
    "mark": "/projects/{code}#papers",
    "hiding": "/words/reviews/{token}",
}
_ACTING = {
    "": N_("%(name)s代理%(role)s。"),
    "award": N_("%(name)s以代理人身份确定中选单位。"),
    "milestone": N_("%(name)s以代理人身份核实节点。"),
    "accept": N_("%(name)s以代理人身份确认验收。"),
    "verify": N_("%(name)s以代理人身份核对第%(number)d号付款。"),
    "release": N_("%(name)s以代理人身份拨付第%(number)d号付款。"),
}


def list_exceptions(
    *, project_ids: _Ids | None = None, cycle_ids: _Ids | None = None, paths: Sequence[str] | None = None
) -> list[ExceptionRecord]:
    """Return the exceptions of projects, batches or areas, oldest first.

    Batches also get the exceptions of their community and calendar year that belong to no batch.
    """
    ids = cycle_ids if project_ids is None else project_ids
    if ids is None:
        return load_exceptions(paths or [])
    query = select(SubjectRow.id, SubjectRow.path, Cycle.year).outerjoin(Cycle, Cycle.id == SubjectRow.id)
    subjects = {row.id: row for row in db.session.execute(query.where(SubjectRow.id.in_(ids)))}
    areas = {row.path for row in subjects.values()}

    def is_wanted(record: ExceptionRecord) -> bool:
        if project_ids is not None:
            return record.project_id in subjects
        if record.cycle_id:
            return record.cycle_id in subjects
        year = record.day.year
        return any(row.year == year and _overlap(row.path, record.path) for row in subjects.values())

    return list(filter(is_wanted, load_exceptions(sorted(areas))))


def load_exceptions(paths: Sequence[str], *, with_log: bool = True) -> list[ExceptionRecord]:
    """Return the areas' exceptions, oldest first. Without the log, some lack their names, reason and link."""
    if not paths:
        return []
    roots = sorted({path.partition("/")[0] + "/" for path in paths}) if len(paths) > _MOST_PATHS else paths
    rows = [
        row
        for row in db.session.execute(*select_exceptions(roots))
        if any(_overlap(row.path, path) for path in paths)
        if not (row.from_on and row.subject and row.at < midnight(row.from_on, ZONE))
    ]
    entries = _load_entries([(row.log, row.entry) for row in rows if row.log]) if with_log else {}
    records = [
        _add_published(_build_record(row), *entries[row.log, row.entry])
        if row.log and with_log
        else _build_record(row)
        for row in rows
    ]
    return sorted(
        _locate_hidings(records), key=lambda record: (record.at, record.kind, record.code, record.url)
    )


def group_by_year(records: Sequence[ExceptionRecord]) -> dict[int, list[ExceptionRecord]]:
    """Group exceptions by their batch's year or, without a batch, by the year in which they happened."""
    query = select(Cycle.id, Cycle.year).where(Cycle.id.in_({record.cycle_id for record in records}))
    years = {row.id: row.year for row in db.session.execute(query)}
    return group_by(records, lambda record: years.get(record.cycle_id, record.day.year))


def _overlap(path: str, other: str) -> bool:
    return path.startswith(other) or other.startswith(path)


def _build_record(row: Any) -> ExceptionRecord:
    at = midnight(row.from_on, ZONE) if row.from_on and (row.kind == "mark" or not row.subject) else row.at
    record = ExceptionRecord(
        kind=row.kind,
        at=at,
        day=at.astimezone(ZONE).date(),
        path=row.path,
        url=_PAGES.get(row.kind, "").format(code=row.code, token=row.token),
        code=row.code or row.place_code,
        title=row.title or "",
        project_id=row.project_id,
        cycle_id=row.cycle_id,
        asked_by=row.asked_by or "",
        agreed_by=row.agreed_by or "",
        amount=Money(row.fen) if row.fen else None,
        reason=row.reason or "",
        asker_id=row.asker,
        approver_id=row.approver,
        contract_id=row.contract,
        topic=row.topic or "",
        number=row.number,
    )
    if row.kind == "substitute":
        acted = _(_ACTING[record.topic], name=row.substitute_name, role=_(ROLES[row.role]), number=row.number)
        return replace(
            record,
            reason=f"{acted} {_(CAUSES[row.reason])}",
            url=f"/projects/{row.code}/payments/{row.number}" if row.number else "",
        )
    if row.kind == "mark":
        marks = _("；").join(_(label) for code, label in BREACH_LABELS.items() if code in row.reason.split())
        return replace(record, reason=_label_reason(_(PAPERS[row.topic]), marks))
    if row.kind == "hiding":
        ground = _(moderation_rules.GROUNDS[row.reason]) if row.reason else ""
        return replace(
            record,
            asked_by=_(moderation_rules.REVIEWERS[row.role]) if row.role else "",
            agreed_by=_(moderation_rules.REVIEWERS[row.approving_role]) if row.approving_role else "",
            reason=_label_reason(_(POST_SOURCES[row.topic].label), ground),
        )
    return record


def _label_reason(label: str, reason: str) -> str:
    return str(_("：").join(filter(None, (label, reason))))


def _load_entries(keys: Sequence[tuple[int, int]]) -> dict[tuple[int, int], tuple[str, dict[str, Any], str]]:
    """Return the URL, the shown facts and the sentence's values of log entries, by log id and index."""
    query = (
        select(Log.code, LogEntry, ContentPart)
        .join_from(ContentPart, Log, Log.id == ContentPart.log_id)
        .join(LogEntry, (LogEntry.log_id == Log.id) & (LogEntry.index == ContentPart.index))
        .where(
            ContentPart.log_id.in_({log_id for log_id, _index in keys}),
            ContentPart.index.in_({index for _log_id, index in keys}),
        )
    )
    parts: dict[tuple[str, int, int, str], dict[str, ContentPart]] = defaultdict(dict)
    for code, entry, part in db.session.execute(query):
        parts[code, part.log_id, part.index, entry.shown_facts or "{}"][part.name] = part
    return {
        (log_id, index): (f"/disclosures/{code}/{index}", facts_of(content) or {}, values)
        for (code, log_id, index, values), content in parts.items()
    }


def _add_published(record: ExceptionRecord, url: str, facts: dict[str, Any], values: str) -> ExceptionRecord:
    """Take the names and the reason from the log, so that masks and redactions apply."""
    shown = {name: REDACTED if isinstance(value, RedactedText) else value for name, value in facts.items()}
    changes = facts.get("changes", ())
    labels = (
        [DEPARTURES[facts["departure"]]]
        if "departure" in facts
        else [change["field_label"] for change in changes]
    )
    amount = record.amount
    for effect in json.loads(values).get("effects", {}).get("said", ()) if changes else ():
        if effect["msgid"] == PENALTY_CHANGES:
            old, new = (Money(effect["facts"][name]["money"]) for name in ("old", "new"))
            amount = max(old - new, new - old)
    return replace(
        record,
        url=url,
        asked_by=shown.get("corrected_by") or shown.get("proposed_by") or shown.get("stated_by", ""),
        agreed_by=shown.get("confirmed_by", ""),
        amount=next((Money(change["fen"]) for change in changes if "fen" in change), amount),
        reason=_label_reason(
            _("、").join(_(label) for label in dict.fromkeys(labels)), shown.get("reason", "")
        ),
    )


def _locate_hidings(records: Sequence[ExceptionRecord]) -> Iterator[ExceptionRecord]:
    """Yield the records, giving each hidden post the project that it was about, if any."""
    hidden = group_by((record for record in records if record.kind == "hiding"), lambda record: record.topic)
    rows = db.session.execute(_select_post_projects(hidden)) if hidden else ()
    projects = {(row.kind, row.number): row for row in rows}
    visits = [record.number for record in hidden.get("inspection", ())]
    staff_posts = select(Inspection.id).where(Inspection.id.in_(visits), Inspection.by_staff)
    by_staff = {("inspection", key) for key in db.session.scalars(staff_posts)} if visits else set()
    for record in records:
        if record.kind == "hiding" and (row := projects.get(key := (record.topic, record.number))):
            topic = "progress" if key in by_staff else record.topic  # it is nobody's criticism
            yield replace(
                record, code=row.code, title=row.title, project_id=row.id, cycle_id=row.cycle_id, topic=topic
            )
        else:
            yield record


def _select_post_projects(hidden: dict[str, list[ExceptionRecord]]) -> Select[*tuple[Any, ...]]:
    branches = []
    for kind, records in hidden.items():
        source = POST_SOURCES[kind]
        query = source.query.where(source.key.in_([record.number for record in records]))
        number, _author, _place, _path, record_kind, code, *_texts = query.subquery().c
        branches.append(
            select(
                literal(kind).label("kind"),
                number.label("number"),
                record_kind.label("record"),
                code.label("code"),
            )
        )
    posts = union_all(*branches).subquery()
    page = aliased(SubjectRow)
    return (
        select(
            posts.c.kind, posts.c.number, SubjectRow.id, SubjectRow.code, SubjectRow.cycle_id, Project.title
        )
        .join_from(posts, page, (page.kind == posts.c.record) & (page.code == posts.c.code))
        .outerjoin(Finding, Finding.id == page.id)
        .join(
            SubjectRow,
            (SubjectRow.kind == "project")
            & (SubjectRow.code == func.coalesce(Finding.about_code, page.code)),
        )
        .join(Project, Project.id == SubjectRow.id)
    )
