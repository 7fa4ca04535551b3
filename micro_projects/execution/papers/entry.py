"""Build the entry form for a project, and turn it into papers."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import Any

from flask import request
from flask_babel import gettext as _
from markupsafe import Markup
from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.models import File
from micro_projects.community.files.uploads import prepare_photo
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.rules import ROLES
from micro_projects.disclosure.redactions.redacted_columns import or_blank
from micro_projects.execution.facts import rules
from micro_projects.execution.facts.names import is_same_name
from micro_projects.execution.facts.queries import load_project_facts
from micro_projects.execution.papers import actions, deals, queries, refusals, signers
from micro_projects.execution.papers.forms import MOST_LINES, PaperForm, read_values
from micro_projects.execution.papers.models import Paper, PaperScan
from micro_projects.execution.papers.page_forms import EntryForm
from micro_projects.execution.papers.sheet_models import ScannedPage
from micro_projects.execution.project import parties
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web import context
from micro_projects.web.forms import iter_errors
from micro_projects.web.optimistic_lock import CHANGED
lazy from micro_projects.execution.papers import pile_queries

MOST_PAPERS = 40
_MOST_SECTIONS = MOST_PAPERS + len(rules.KINDS)
"""The page also offers an empty section for each kind."""
_LABEL = Markup('{} <span class="hint">{}</span>')
_KEY = re.compile(rf"({'|'.join(rules.KINDS)})([1-9][0-9]?)-")
"""The prefix of a paper's fields, such as ``payment2-``."""


class Entry:
    """Type empty papers, copies of `sources` or the correction of `wrong`.

    `prefix` keeps several projects' fields apart.
    """

    def __init__(
        self,
        project: Project,
        sources: Sequence[Paper] = (),
        *,
        wrong: Paper | None = None,
        is_posted: bool = False,
        prefix: str = "",
    ) -> None:
        self.project, self.is_posted, self._prefix = project, is_posted, prefix
        self._limit_error: tuple[str, str] | None = None
        if wrong:
            sources = [queries.find_replacement(wrong.id) or wrong]
        self.form = EntryForm() if is_posted else EntryForm(formdata=None)
        self.parts: list[PaperForm] = []
        self.form.parts = self.parts
        posted = (value for name, value in request.form.items() if name.endswith("-paper_id"))
        named_ids = [*(paper.id for paper in sources), *_parse_ids(posted if is_posted else ())]
        self._papers = queries.load_editable(project.id, named_ids)
        self._load_choices()
        if is_posted:
            names = (
                name[len(prefix) :] for name in (*request.form, *request.files) if name.startswith(prefix)
            )
            keys = dict.fromkeys(found.groups() for name in names if (found := _KEY.match(name)))
            for kind, number in list(keys)[:_MOST_SECTIONS]:
                self._keep(self._build(kind, int(number)))
        elif sources:
            for paper in sources[:MOST_PAPERS]:
                self._keep(self.show_draft(paper))
        else:
            for kind in rules.KINDS:
                self.add_empty(kind)
        if wrong:
            self._follow_correction(wrong, sources[0])

    def _follow_correction(self, wrong: Paper, source: Paper) -> None:
        """Edit the replacement that is pending now, whichever the page began with, and offer the scans of both."""
        for part in self.parts:
            part.paper_id.data, part.shown.data = str(source.id), queries.compute_version(source)
            part.files = file_queries.by_ids(scan.file_id for scan in (*wrong.scans, *source.scans))

    def _load_choices(self) -> None:
        roles = signers.list_usual_signers(self.project, context.now())
        earlier, findings = queries.list_earlier_choices(self.project.id)
        ids = list(dict.fromkeys([*roles, *earlier]))
        names = people_queries.names(ids)
        self.supervisors = [names[key] for key, role in roles.items() if role == "supervisor"]
        self._signers = {
            key: _LABEL.format(names[key], _(ROLES[roles[key]])) if key in roles else names[key]
            for key in ids
        }
        findings.update(parties.open_findings(self.project))
        query = (
            select(SubjectRow.id, SubjectRow.code)
            .filter_by(kind="finding")
            .where(SubjectRow.id.in_(findings))
        )
        self._findings = dict(db.session.execute(query).all()) if findings else {}
        waiting = [paper for paper in self._papers.values() if paper.entered_at and not paper.confirmed_at]
        self.known = load_project_facts(self.project.id)
        self.expected = rules.sort_facts(deals.add_waiting(self.known, waiting))
        self.standing = rules.add_up(self.expected)
        self._payer = queries.find_latest_payer(self.project.place_id)

    def _build(self, kind: str, number: int = 0, **options: Any) -> PaperForm:
        numbers = (int(part.key.removeprefix(kind)) for part in self.parts if part.kind.code == kind)
        key = f"{kind}{number or 1 + max(numbers, default=0)}"
        part = PaperForm(prefix=f"{self._prefix}{key}", **options)
        part.adapt(rules.KINDS[kind], key, self.standing, self._findings, self._signers)
        source = self._papers.get(part.paper_id.data)
        part.files = file_queries.by_ids(scan.file_id for scan in source.scans) if source else {}
        return part

    def _keep(self, part: PaperForm) -> PaperForm:
        self.parts.append(part)
        self.parts.sort(key=lambda other: rules.POSITIONS[other.kind.code])
        return part

    def show_draft(self, paper: Paper) -> PaperForm:
        """Return a stored paper's form, with a row for each invoice that was filed with it since."""
        values = read_values(paper) | {"paper_id": str(paper.id), "shown": queries.compute_version(paper)}
        part = self._build(paper.kind, formdata=None, data=values)
        if part.has_receipts and not paper.confirmed_at:
            part.fill_from_invoices(file.invoice_reading for file in part.files.values())
            part.awaits_look = False
        return part

    def add_empty(self, code: str) -> PaperForm:
        """Add a paper with what earlier ones already say. An only contract is preselected."""
        kind, standing = rules.KINDS[code], self.standing
        values: dict[str, Any] = {"payer": self._payer}
        if code == "contract":
            bids = [fact for fact in self.expected if fact.kind == "comparison"]
            if bids and not any(is_same_name(bids[-1].party, row.party) for row in standing.contracts):
                values |= {"party": bids[-1].party, "amount": bids[-1].amount}
            elif not standing.contracts:
                values["party"] = standing.party
        elif code == "handover":
            named = queries.find_maintainer(self.project.id)
            values["maintainer"] = or_blank(named or queries.find_promised_maintainer(self.project))
        elif len(standing.in_force) == 1:
            values["deal"] = standing.in_force[0].deal
        part = self._keep(self._build(code, formdata=None, data=values | kind.propose(standing)))
        part.shown.data = part.prefilled
        return part

    def keep_for_printing(self, kind: str) -> PaperForm:
        part = next((part for part in self.parts if part.kind.code == kind), None) or self.add_empty(kind)
        self.parts[:] = [part]
        part.is_printed, part.scans.flags.required = True, False
        if part.kind.enclosure:
            part.scans.label.text = _(part.kind.enclosure)
        if part.kind.is_claim:
            part.amount.description = _("不填的，按票据合计。")
        elif part.has_receipts:
            part.amount.label.text = _("本次申请付款的金额")
        elif part.kind.enclosure:
            part.scans.prepares, part.scans.render_kw = prepare_photo, {"accept": "image/*"}
        return part

    def add_fields(self, wanted: str) -> str:
        """Add a paper of the kind `wanted`, or a row to the paper with that key. Return the key of what to show."""
        if wanted in rules.KINDS:
            return self._add_paper(wanted)
        for part in (part for part in self.parts if part.key == wanted and "lines" in part):
            if len(part.lines) < MOST_LINES:
                part.lines.append_entry()
                part.label_rows()
            else:
                message = _("一份单据最多填写%(most)d行。其余的请合并填写，或另录一份单据。", most=MOST_LINES)
                self._limit_error = part.key, message
        return wanted

    def _add_paper(self, kind: str) -> str:
        used = [part for part in self.parts if part.is_used]
        if len(used) >= MOST_PAPERS:
            message = _("一次最多录入%(most)d份单据。请先提交或存为草稿，再录入其余的。", most=MOST_PAPERS)
            self._limit_error = used[-1].key, message
            return ""
        if len(self.parts) >= _MOST_SECTIONS:  # one empty section of each kind is enough
            spared = {part.kind: part for part in self.parts if part not in used}.values()
            self.parts[:] = [part for part in self.parts if part in used or part in spared]
        return self.add_empty(kind).key

    def list_files(self) -> list[File]:
        return [file for part in self.parts for file in part.files.values()]

    def list_errors(self) -> list[tuple[str, str]]:
        """Return the id of each wrong input, with a message that says which paper it belongs to."""
        errors = [("reason", str(error)) for _field, error in iter_errors(self.form)]
        errors += filter(None, [self._limit_error])
        if self.form.particulars is not None:
            errors += [(field.id, str(error)) for field, error in iter_errors(self.form.particulars)]
        for part in self.parts:
            for field, error in iter_errors(part):
                target = f"{field.id}-0" if field.type == "RadioField" else field.id
                errors.append((target, f"{_(part.kind.label)} · {field.label.text}{_('：')}{error}"))
        return errors

    def build_papers(
        self, by: Actor, now: datetime, corrected: Paper | None, only: Sequence[PaperForm] | None = None
    ) -> list[Paper]:
        """Return the papers as typed, with their scans attached. Call it in the write transaction."""
        project, papers = self.project, list[Paper]()
        used = [part for part in self.parts if part.is_used] if only is None else only
        sources = queries.load_editable(project.id, _parse_ids(part.paper_id.data for part in used))
        _require_unchanged(used, sources)
        for part in used:
            source = sources.get(part.paper_id.data)
            require(source is None or source is corrected or not source.confirmed_at, refusals.CONFIRMED)
            file_ids = [key for key in part.files if key in (part.kept_scans.data or ())]
            codes = [upload.photo.sheet_code for upload in part.scans.uploads if upload.photo.sheet_code]
            sheets = {sheet.code: sheet for sheet in pile_queries.find_sheets(codes)} if codes else {}
            taken = {*(other.paper_id.data for other in used), *(str(paper.id) for paper in papers)}
            printed = (
                sources.get(str(sheet.paper_id))
                for sheet in sheets.values()
                if str(sheet.paper_id) not in taken
            )
            others = (paper for key, paper in sources.items() if key not in taken)
            draft = None if source else _find_own_draft(part, printed) or _find_claim(part, others)
            if draft:
                source, file_ids = draft, [scan.file_id for scan in draft.scans]
            for upload in part.scans.uploads:
                alt = (part.is_printed and part.kind.enclosure) or part.kind.label
                about = (project.ref, project.place_id, project.path, alt)
                file_ids.append(attach_file(by, upload.photo, *about, now, public=False).id)
                if sheet := sheets.get(upload.photo.sheet_code):
                    db.session.add(
                        ScannedPage(place_id=project.place_id, file_id=file_ids[-1], sheet_id=sheet.id)
                    )
            paper = source if source and not source.confirmed_at else Paper(kind=part.kind.code)
            if paper is source:
                actions.release_scans(paper, kept=file_ids)
                paper.signers = []  # or the same signer would be inserted before being deleted
                db.session.flush()
            elif source:
                for name in ("party", "payee_id", "contractor_id", "deal"):
                    setattr(paper, name, getattr(source, name))
            receipts = list(paper.lines) if draft and part.has_receipts else []
            withheld = paper.withheld if draft else ZERO
            part.write(paper)
            if withheld and part.withheld.data is None:  # a bank's voucher does not show it
                paper.withheld = withheld
            paper.lines = paper.lines or receipts
            paper.scans = [PaperScan(file_id=key) for key in file_ids]
            papers.append(paper)
        return papers


def _parse_ids(values: Iterable[str | None]) -> list[int]:
    return [int(value) for value in values if value and re.fullmatch("[0-9]{1,9}", value)]


def _find_own_draft(part: PaperForm, printed: Iterable[Paper | None]) -> Paper | None:
    """Return the draft from which a new paper's scan was printed. It is the same paper, and must not stay beside it."""
    drafts = (paper for paper in printed if paper and not (paper.entered_at or paper.corrects_id))
    return next((paper for paper in drafts if paper.kind == part.kind.code), None)


def _find_claim(part: PaperForm, papers: Iterable[Paper]) -> Paper | None:
    """Return the request that a voucher pays: one of its payee and amount, drafted by the day of payment."""
    if not (part.kind.pays and part.day.data):
        return None
    claims = (
        paper
        for paper in papers
        if (paper.kind, paper.amount) == (part.kind.code, part.amount.data)
        and not (paper.entered_at or paper.corrects_id or paper.day)
        and is_same_name(paper.party, part.party.data)
        and paper.claim
        and paper.claim.drafted_on <= part.day.data
    )
    return next(claims, None)


def _require_unchanged(parts: Sequence[PaperForm], sources: dict[str, Paper]) -> None:
    """Refuse once if somebody else edited, confirmed or deleted a draft. What was typed can then be sent again."""
    is_changed = False
    for part in (part for part in parts if part.paper_id.data):
        source = sources.get(part.paper_id.data)
        if source is None or source.kind != part.kind.code or source.withdraws_id:
            part.paper_id.data, is_changed = "", True
        elif part.shown.data != (version := queries.compute_version(source)):
            part.shown.data, is_changed = version, True
    if is_changed:
        raise Refused(CHANGED)
