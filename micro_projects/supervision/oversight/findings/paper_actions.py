"""A paper as a disputed record. Nothing names the person who disputed it."""

from __future__ import annotations

from datetime import datetime
from functools import cached_property

from flask import render_template
from markupsafe import Markup
from sqlalchemy import select

from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.rules import WIDTHS
from micro_projects.community.inbox.disputes.kinds import PersonalRecord
from micro_projects.community.inbox.disputes.models import Dispute
from micro_projects.community.people.queries import names
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.execution.facts.rules import KINDS
from micro_projects.execution.papers.display import describe_values
from micro_projects.execution.papers.disputes import list_versions, select_disputed
from micro_projects.execution.papers.facts import STANDS
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.queries import list_papers
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.queries import by_id
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.execution.papers.outcome_actions import disclose_outcomes
lazy from micro_projects.supervision.oversight.findings.actions import raise_finding

_UPHELD = N_("项目%(code)s的第%(number)d号单据经核实，记录有误。")
_BY_MEMBERS = {
    True: N_("项目%(code)s的第%(number)d号单据没有可不回避的核查人，经两位议事会成员核实，记录有误。"),
    False: N_("项目%(code)s的第%(number)d号单据没有可不回避的核查人，经两位议事会成员核实，记录无误。"),
}
_FINDING = "第%d号单据经向本人核实，签字或内容不实。请说明情况，并撤回或更正该单据。"  # zh only


class DisputedPaper(PersonalRecord):
    """A paper that names somebody as its signer or payee."""

    repairing_roles = ("worker",)
    repair_endpoint = "projects.papers"
    consequence = N_("查实后，该单据将被公开标注，并立为发现事项。")

    @cached_property
    def _paper(self) -> Paper:
        return db.session.get_one(Paper, self.dispute.paper_id)

    @property
    def code(self) -> str:
        return by_id(self._paper.project_id).code

    def name_person(self) -> str:
        """Whoever typed a paper is not told who disputed it."""
        return ""

    def render_evidence(self) -> Markup:
        """Show the paper, and each correction that may still name the person."""
        papers = sorted(list_versions(self.dispute), key=lambda paper: paper.id)
        people = {key for paper in papers for key in (paper.entered_by, paper.confirmed_by)}
        people |= {signer.person_id for paper in papers for signer in paper.signers}
        files = file_queries.by_ids(scan.file_id for paper in papers for scan in paper.scans)
        people |= {file.by_id for file in files.values()}
        replaced = list_papers(Paper.id.in_({paper.replaces_id for paper in papers} - {None}))
        page = render_template(
            "execution/papers/_disputed.html",
            papers=papers,
            code=self.code,
            by_id={paper.id: paper for paper in replaced},
            names=names(list(filter(None, people))),
            files=files,
            KINDS=KINDS,
            describe_values=describe_values,
            scan_width=WIDTHS[-1],
        )
        return Markup(page)  # nosec B704 - the template has escaped it

    def find_ending(self) -> str | None:
        """It is repaired by being withdrawn, or replaced by one that surely does not name the person."""
        stands = db.session.scalar(select_disputed(Dispute.id == self.dispute.id).where(STANDS).limit(1))
        return None if stands else "corrected"

    def awaits_check(self) -> bool:
        """A replacement that still names the person may have put right what they disputed, such as the amount."""
        return not db.session.scalar(select(Paper.id).where(Paper.id == self.dispute.paper_id, STANDS))

    def list_outcomes(self) -> list[str]:
        is_replaced = self.dispute.outcome and self.awaits_check()
        return ["corrected", "marked"] if is_replaced else super().list_outcomes()

    def announce_ending(self, by: Actor, now: datetime) -> None:
        super().announce_ending(by, now)
        disclose_outcomes(by_id(self._paper.project_id), now)

    def publish_answer(self, by: Actor, now: datetime) -> None:
        """Disclose an upheld dispute, and any that two members decided. Upholding marks the paper and is a finding."""
        is_upheld, by_members = self.dispute.outcome == "upheld", self.dispute.agreed_by is not None
        if not (is_upheld or by_members):
            return
        number = self._paper.number
        project = by_id(self._paper.project_id)
        examiners = names(self.dispute.examiner_ids)
        facts = {
            "examined_by": [mark_person_name(examiners[key]) for key in sorted(examiners)],
            "is_upheld": is_upheld,
            "number": number,
        }
        text = _BY_MEMBERS[is_upheld] if by_members else _UPHELD
        disclose(project, "paper_examined", build_message(text, code=project.code, number=number), now, facts)
        if is_upheld:
            disclose_outcomes(project, now)
            raise_finding(by, project.subject, "serious", _FINDING % number, now, acting_for="paper")
