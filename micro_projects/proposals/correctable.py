"""Correcting the title and place that a proposal shares with its project, and adding notes to them."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import actions as inbox
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.corrections.notes import Note, read_location, read_noted
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit, Field
from micro_projects.disclosure.corrections.rules import (
    NOTE,
    NOTE_RECORDS,
    UNCHANGED,
    annotate_place,
    get_recorded_place,
)
from micro_projects.disclosure.masks.rules import HIDDEN, has_placeholder
from micro_projects.disclosure.redactions.redacted_columns import WITHHELD
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.proposals.proposal.actions import add_version
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.proposals.proposal.page_queries import authors
from micro_projects.proposals.proposal.procedure import UNSCREENED
from micro_projects.proposals.proposal.queries import carried_to, cycle_of
from micro_projects.proposals.proposal.redacted_text import OWN_WORDS, redact_versions
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS, LONGEST_TITLE
from micro_projects.proposals.proposal.transitions import require_no_vote
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.proposals.proposal.author_correction import Author

ANNOTATED = N_("更正后的标题仅作为备注，已审查、表决的文本及其校验值不变。")
_BESIDE = N_("原记录注明在旁，已签署文本的校验值、金额和表决结果不变。")
RETITLED = N_("工作人员已更正您的提案%(code)s的标题，请查看。")
TITLE_HIDDEN = Refusal(
    "title_hidden", N_("提案已隐藏，不能单独更正标题。"), N_("请在立项后补充项目的公开说明。")
)
_PLACE_HIDDEN = Refusal("place_hidden", N_("原地点已隐藏，不能单独更正。"), N_("请添加补充说明。"))
_CARRIED = Refusal(
    "note_carried", N_("该提案已转入新的批次。"), N_("请到新提案的页面更正地点或添加补充说明。")
)
_ON_BALLOT = Refusal(
    "note_on_ballot",
    N_("居民投票期间，不能更正提案或添加补充说明。"),
    N_("请在结果公示后办理。如错误会影响投票，可提出动议，宣布本轮表决作废。"),
)


def find_ballot_obstacle(proposal: Proposal | None) -> Refusal | None:
    if proposal is None or proposal.state != "on_ballot":
        return None
    ruleset = cycle_of(proposal).pack.for_procedure(proposal.simplified)
    return None if ruleset.resolve_by == "council" else _ON_BALLOT


@dataclass
class _SharedRecord(Correctable):
    roles = frozenset({"worker", "officer", "moderator"})

    rows: Sequence[Any]
    """The proposal, its project, or both."""

    @property
    def _proposal(self) -> Proposal | None:
        return next((row for row in self.rows if isinstance(row, Proposal)), None)

    def list_interested(self) -> Collection[int]:
        """Return the authors, contractors and their households."""
        return audit_trail_hookspecs.find_interested_people(self.subject.kind, self.subject.id)

    def _reindex(self, now: datetime) -> None:
        for row in self.rows:
            disclosure_hookspecs.title_corrected.emit(row.KIND, row.id, now)


@dataclass
class Title(_SharedRecord):
    """The title that a proposal shares with its project. From screening on, opinions and votes rest on a hashed
    version, so the new title is an annotation (invariant 3).
    """

    kind = "title"
    hint = N_("仅用于更正标题笔误；如事项内容有变，请修改提案或提出变更。")

    def list_fields(self) -> Sequence[Field]:
        return [Field("title", N_("标题"), "line", self.rows[0].title, max_length=LONGEST_TITLE)]

    def find_obstacle(self) -> Refusal | None:
        """Refuse while the proposal is hidden, as its mask would cover the new title too, or residents vote on it."""
        if self._proposal is not None and self._proposal.title == HIDDEN:
            return TITLE_HIDDEN
        return find_ballot_obstacle(self._proposal)

    def is_own_draft(self, by: Actor) -> bool:
        """Return whether `by` typed the proposal, and nobody has seconded or screened it."""
        proposal = self._proposal
        return (
            proposal is not None
            and proposal.state in UNSCREENED
            and not proposal.seconds
            and by.id in (proposal.entered_by, proposal.author_id)
        )

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Say whether the title becomes an annotation."""
        if self._proposal is None or self._proposal.state in UNSCREENED:
            return Assessment()
        require_no_vote(self._proposal)
        return Assessment([build_message(ANNOTATED)])

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Store a new version or the annotation, and tell the author."""
        proposal = self._proposal
        title = edit.values["title"]
        if proposal is not None and proposal.state in UNSCREENED:
            text = db.session.get_one(ProposalVersion, (proposal.id, proposal.version)).words
            add_version(proposal, replace(text, title=title), edit.requester.id, now)
        else:
            self._annotate(title, now)
        if proposal is not None:
            message = build_message(RETITLED, code=self.code)
            inbox.send_notification(
                authors(proposal.id) - {edit.requester.id}, message, f"/proposals/{self.code}", now
            )

    def follow_redaction(self, now: datetime) -> None:
        """Hide a redacted title, or show a restored one."""
        title = correction_queries.load_new_values(self.code, self.kind).get("title")
        if title and WITHHELD in (title, self.rows[0].title):
            self._annotate(title, now)

    def _annotate(self, title: str, now: datetime) -> None:
        for row in self.rows:
            row.title = title
            row.subject.is_corrected = True
        self._reindex(now)


class _SharedNote(_SharedRecord, Note):
    def find_obstacle(self) -> Refusal | None:
        """Refuse while residents vote: a note could campaign, and all must see the same ballot."""
        proposal = self._proposal
        if proposal is not None and carried_to(proposal.id):  # its continuation would show the note
            return _CARRIED
        return find_ballot_obstacle(self._proposal)

    def list_witnesses(self) -> Collection[int]:
        return authors(self._proposal.id) if self._proposal else ()

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Mark the proposal and the project."""
        for row in self.rows:
            row.subject.is_corrected = True
        super().apply(by, edit, now)


class _Location(_SharedNote):
    """A note of the actual place. The hashed text stays (invariant 3), and is quoted beside it."""

    kind = "location"
    announcement = ""
    heading = Correctable.heading
    needs_reason = True
    hint = N_("仅用于地点写错的情况，原地点将注明在旁。如要改到别处实施，请修改提案或提出变更。")

    @property
    def _recorded(self) -> str:
        if proposal := self._proposal:
            return db.session.get_one(ProposalVersion, (proposal.id, proposal.version)).location
        return get_recorded_place(self.rows[0].location)

    def list_fields(self) -> Sequence[Field]:
        """Return the place as it reads now."""
        return [Field("location", N_("地点"), "line", read_location(self.rows[-1].subject, self._recorded))]

    def find_obstacle(self) -> Refusal | None:
        """Also refuse if the recorded place cannot be shown beside the note."""
        return _PLACE_HIDDEN if has_placeholder(self._recorded) else super().find_obstacle()

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Put the recorded place beside the actual one."""
        place = annotate_place(edit.values["location"], self._recorded)
        require(place != self.list_fields()[0].value, UNCHANGED)
        if self._proposal:
            require_no_vote(self._proposal)
        return Assessment([build_message(_BESIDE)], derived={"location": place})

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Give the project its place."""
        super().apply(by, edit, now)
        self.follow_redaction(now)

    def follow_redaction(self, now: datetime) -> None:
        """Give the project its place, without a redacted note."""
        project = self.rows[0]
        if self._proposal and (later := carried_to(self._proposal.id)):
            correction_queries.get_record(later.code, self.kind).follow_redaction(now)
        if project is not self._proposal and not has_placeholder(project.location):
            project.location = read_location(project.subject, self._recorded)
        self._reindex(now)


class _Wording(_SharedNote):
    """What staff typed from a resident's paper. As with the place, the hashed text is quoted beside the note."""

    kind = "wording"
    heading = Correctable.heading
    announcement = ""
    needs_reason = True
    hint = N_("仅用于与提案人所写不一致的录入错误，原文将注明在旁。如要改变提案内容，请由提案人修改。")

    @property
    def _recorded(self) -> dict[str, str]:
        """The texts that are neither empty nor hidden."""
        proposal = self.rows[-1]
        version = db.session.get_one(ProposalVersion, (proposal.id, proposal.version))
        (text,) = redact_versions([version], as_hashed=True)
        values = {name: getattr(text, name) for name in OWN_WORDS}
        return {name: value for name, value in values.items() if value and not has_placeholder(value)}

    def list_fields(self) -> Sequence[Field]:
        proposal = self.rows[-1]
        recorded = self._recorded
        fields = [
            Field(name, FIELD_SPECS[name].label, "text", value, max_length=3 * FIELD_SPECS[name].most)
            for name, value in (recorded | read_noted(proposal.subject, recorded)).items()
        ]
        if proposal.organisation and not has_placeholder(proposal.organisation):
            fields.append(Field("organisation", N_("提案单位"), "line", proposal.organisation))
        return fields

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        require_no_vote(self.rows[-1])
        recorded = self._recorded
        noted = {
            name: annotate_place(edit.values[name], recorded[name])
            for name in edit.values
            if name in recorded
        }
        values = {**edit.values, **noted}
        require(any(values.get(row.name, row.value) != row.value for row in self.list_fields()), UNCHANGED)
        return Assessment([build_message(_BESIDE)], derived=noted)

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        proposal = self.rows[-1]
        proposal.organisation = edit.values.get("organisation", proposal.organisation)
        super().apply(by, edit, now)
        self._reindex(now)

    def follow_redaction(self, now: datetime) -> None:
        proposal = self.rows[-1]
        name = correction_queries.load_new_values(self.code, self.kind).get("organisation")
        if name and WITHHELD in (name, proposal.organisation):
            proposal.organisation = name
        self._reindex(now)


def hand_over_notes(proposal: Proposal, action: str, now: datetime) -> None:
    """Let a carried-over proposal's pages look for the notes that it had."""
    is_carried = action == "submit" and proposal.carried_from_id is not None
    if is_carried and correction_queries.list_published(proposal.code, *NOTE_RECORDS):
        proposal.subject.is_corrected = True


def move_pending_corrections(proposal: Proposal, old_code: str, now: datetime) -> None:
    """File what still awaits a second person under the code that the proposal got on leaving the pool."""
    for correction in correction_queries.list_pending(old_code):
        correction.code = proposal.code


def build_title(rows: Sequence[Any], endpoint: str) -> Title:
    """Return the title of these rows as one record, shown on the page `endpoint`."""
    first = rows[0]
    page = Link(endpoint, {"code": first.code})
    return Title(first.subject, first.code, rows[-1].id, build_message(N_("标题")), page, rows)


def list_shared_records(rows: Sequence[Any], endpoint: str) -> list[Correctable]:
    """Return the title, place and note of these rows."""
    title = build_title(rows, endpoint)
    owner = (title.subject, title.code, title.record_id)
    is_typed = isinstance(rows[-1], Proposal) and rows[-1].entered_by is not None
    return [
        title,
        _Location(*owner, build_message(N_("地点")), title.page, rows),
        *([_Wording(*owner, build_message(N_("代录的提案内容")), title.page, rows)] if is_typed else []),
        _SharedNote(*owner, build_message(NOTE), title.page, rows),
    ]


def list_proposal_records(subject: SubjectRow) -> list[Correctable]:
    """Return a proposal's own records. Once there is a project, that declares them for both."""
    proposal = db.session.get_one(Proposal, subject.id)
    records = list_shared_records([proposal], "proposals.proposal")
    if proposal.entered_by and not proposal.by_committee:
        label = build_message(N_("提案人"))
        records.append(Author(subject, subject.code, proposal.id, label, records[0].page, proposal))
    return records
