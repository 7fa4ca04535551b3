"""Correcting a proposal's title."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import actions as inbox
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit, Field
from micro_projects.disclosure.masks.rules import HIDDEN
from micro_projects.disclosure.notices.correctable import list_retitled_notices
from micro_projects.disclosure.redactions.redacted_columns import WITHHELD
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.proposals.proposal.actions import add_version
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.proposals.proposal.page_queries import authors
from micro_projects.proposals.proposal.procedure import UNSCREENED
from micro_projects.proposals.proposal.text_fields import LONGEST_TITLE, Text
from micro_projects.proposals.proposal.transitions import require_no_vote
from micro_projects.web.i18n.messages import build_message

ANNOTATED = N_("更正后的标题仅作为备注，已审查、表决的文本及其校验值不变。")
RETITLED = N_("工作人员已更正您的提案%(code)s的标题，请查看。")
TITLE_HIDDEN = Refusal(
    "title_hidden", N_("提案已隐藏，不能单独更正标题。"), N_("请在立项后补充项目的公开说明。")
)


@dataclass
class Title(Correctable):
    """The title that a proposal shares with its project. From screening on, opinions and votes rest on a hashed
    version, so the new title is an annotation (invariant 3).
    """

    kind = "title"
    roles = frozenset({"worker", "officer", "moderator"})
    hint = N_("仅用于更正标题笔误；如事项内容有变，请修改提案或提出变更。")

    rows: Sequence[Any]
    """The proposal, its project, or both."""

    @property
    def _proposal(self) -> Proposal | None:
        return next((row for row in self.rows if isinstance(row, Proposal)), None)

    def list_fields(self) -> Sequence[Field]:
        """Return the title."""
        return [Field("title", N_("标题"), "line", self.rows[0].title, max_length=LONGEST_TITLE)]

    def find_obstacle(self) -> Refusal | None:
        """Refuse while the proposal is hidden: its mask would cover the new title too."""
        return TITLE_HIDDEN if self._proposal is not None and self._proposal.title == HIDDEN else None

    def is_own_draft(self, by: Actor) -> bool:
        """Return whether `by` typed the proposal, and nobody has seconded or screened it."""
        proposal = self._proposal
        return (
            proposal is not None
            and proposal.state in UNSCREENED
            and not proposal.seconds
            and by.id in (proposal.entered_by, proposal.author_id)
        )

    def list_interested(self) -> Collection[int]:
        """Return the authors, contractors and their households."""
        return audit_trail_hookspecs.find_interested_people(self.subject.kind, self.subject.id)

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Say whether the title becomes an annotation."""
        if self._proposal is None or self._proposal.state in UNSCREENED:
            return Assessment()
        require_no_vote(self._proposal)
        return Assessment([build_message(ANNOTATED)])

    def list_copies(self, edit: Edit) -> Sequence[tuple[Correctable, Mapping[str, Any]]]:
        """Return the notices that print the title."""
        title = edit.values["title"]
        return [copy for row in self.rows for copy in list_retitled_notices(row.subject, row.title, title)]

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
            disclosure_hookspecs.title_corrected.emit(row.KIND, row.id, now)


def read_corrected(proposal: Proposal, text: Text, reason: str | None = None) -> tuple[Text, str | None]:
    """Return a proposal's text and screening reason without the typos that were corrected in its notices."""
    for published in correction_queries.list_published_in_notices(proposal.subject):
        for change in published.facts["changes"]:
            name = change["field"].rpartition("-")[2]
            old = change["old_value"]
            new = change["new_value"] or WITHHELD
            if change.get("field_of") != proposal.code:
                continue
            if name == "reason" and reason == old:
                reason = new
            elif getattr(text, name, None) == old:
                corrected: dict[str, Any] = {name: new}
                text = replace(text, **corrected)
    return text, reason


def build_title(rows: Sequence[Any], endpoint: str) -> Title:
    """Return the title of these rows as one record, shown on the page `endpoint`."""
    first = rows[0]
    page = Link(endpoint, {"code": first.code})
    return Title(first.subject, first.code, rows[-1].id, build_message(N_("标题")), page, rows)


def list_proposal_records(subject: SubjectRow) -> list[Correctable]:
    """Return a proposal's title. Once there is a project, that declares it for both."""
    return [build_title([db.session.get_one(Proposal, subject.id)], "proposals.proposal")]
