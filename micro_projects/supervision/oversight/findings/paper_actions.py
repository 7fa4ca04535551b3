"""What follows when the dispute of a paper has been examined. Nothing names the person who disputed it."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.inbox.disputes.models import OwnDispute
from micro_projects.community.people.queries import names
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.publishing import disclose_marks
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.queries import by_id
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.oversight.findings.actions import raise_finding
from micro_projects.web.i18n.messages import build_message

_UPHELD = N_("项目%(code)s的第%(number)d号单据经核实，记录有误。")
_BY_MEMBERS = {
    True: N_("项目%(code)s的第%(number)d号单据没有可不回避的核查人，经两位议事会成员核实，记录有误。"),
    False: N_("项目%(code)s的第%(number)d号单据没有可不回避的核查人，经两位议事会成员核实，记录无误。"),
}
_FINDING = "第%d号单据经向本人核实，签字或内容不实。请说明情况，并撤回或更正该单据。"  # zh only


def publish_examination(dispute: OwnDispute, by: Actor, now: datetime) -> None:
    """Disclose an upheld dispute, and any that two members decided. An upheld one marks the paper and is a finding."""
    is_upheld, by_members = dispute.outcome == "upheld", dispute.proposed_by is not None
    if not (is_upheld or by_members):
        return
    paper = db.session.get_one(Paper, dispute.paper_id)
    project = by_id(paper.project_id)
    examiners = names(list(filter(None, (dispute.proposed_by, by.id))))
    facts = {
        "examined_by": [mark_person_name(examiners[key]) for key in sorted(examiners)],
        "is_upheld": is_upheld,
        "number": paper.number,
    }
    text = _BY_MEMBERS[is_upheld] if by_members else _UPHELD
    disclose(
        project, "paper_examined", build_message(text, code=project.code, number=paper.number), now, facts
    )
    if is_upheld:
        disclose_marks(project, now)
        raise_finding(by, project.subject, "serious", _FINDING % paper.number, now, acting_for="paper")
