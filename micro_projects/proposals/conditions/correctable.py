"""Correcting a consent, an upkeep promise or a risk assessment, and rebuilding what D2 says of them."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.corrections.queries import list_published
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit
from micro_projects.disclosure.corrections.rows import Cell, RowRecord, build_cell
from micro_projects.disclosure.log.models import Notice
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.proposals.conditions import queries, rules
from micro_projects.proposals.conditions.models import RiskAssessment, WrittenPromise
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.notice_facts import list_corrected_rows
from micro_projects.proposals.proposal.real_days import check_earlier_day
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.proposals.conditions import actions, risk_actions

_HEARING_AT_STAKE = Refusal(
    "risk_level_fixed",
    N_("更正不得改变是否属于高风险。"),
    N_("列入表决以前，请重新评估风险；此后请添加补充说明，由审定人决定是否立项。"),
    422,
)
_SCORE = Refusal("risk_score", N_("可能性和影响只能填1、2或3。"), N_("请按评估记录填写。"), 422)
_SCORES = {"likelihood": N_("可能性（1至3）"), "severity": N_("影响（1至3）")}
_TEXTS = {"affected": N_("受影响的人"), "harm": N_("可能的影响"), "measure": N_("防范办法")}


class _Promise(RowRecord):
    kind = "promise"
    roles = frozenset({"worker", "officer"})
    hint = N_("请按签字文件更正。如对方改变了承诺，请登记新文件或收回情况。")

    def list_cells(self) -> Sequence[Cell]:
        row = self.row
        terms = build_cell(row, "conditions", N_("条件和说明"), "text", max_length=actions.LONGEST)
        if row.party == "none":
            return [terms]
        parties = tuple((key, label) for key, label in rules.PARTIES.items() if key != "none")
        return [
            build_cell(row, "who", N_("出具方"), "line", max_length=80, names=[row.who]),
            build_cell(row, "party", N_("出具方类别"), "choice", choices=parties),
            build_cell(row, "site", N_("场地"), "line", max_length=120),
            build_cell(row, "yearly_cost", N_("每年维护费用"), "money", optional=True),
            build_cell(row, "starts_on", N_("管养起始日期"), "date"),
            build_cell(row, "signed_on", N_("签字日期"), "date"),
            terms,
        ]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        if signed_on := edit.values.get("signed_on"):
            require(signed_on <= self.row.at.astimezone(ZONE).date(), rules.NOT_YET_SIGNED)
        return Assessment()


class _Risk(RowRecord):
    kind = "risk"
    roles = frozenset({"worker", "officer"})

    def list_cells(self) -> Sequence[Cell]:
        cells = [
            build_cell(self.row, "who", N_("评估单位"), "line", max_length=80),
            build_cell(self.row, "assessed_on", N_("评估日期"), "date"),
        ]
        aspects = {row.aspect: row for row in queries.as_written(self.row.id) if row.likelihood}
        for key in filter(aspects.__contains__, rules.ASPECTS):
            options: dict[str, Any] = {"prefix": f"{key}-", "about": rules.ASPECTS[key]}
            cells += [build_cell(aspects[key], *score, "count", **options) for score in _SCORES.items()]
            options["max_length"] = risk_actions.LONGEST
            cells += [build_cell(aspects[key], *text, "text", **options) for text in _TEXTS.items()]
        return cells

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Only a high risk needs a hearing, which a correction can neither hold nor spare."""
        proposal = db.session.get_one(Proposal, self.row.proposal_id)
        check_earlier_day(proposal, edit.values.get("assessed_on"), self.row.at)
        before, after = [0], [0]
        for row in queries.as_written(self.row.id):
            scores = [edit.values.get(f"{row.aspect}-{name}", getattr(row, name)) for name in _SCORES]
            require(max(scores) in (0, *rules.LIKELIHOODS), _SCORE)
            before.append(row.likelihood * row.severity)
            after.append(scores[0] * scores[1])
        require((max(before) >= rules.HIGH) == (max(after) >= rules.HIGH), _HEARING_AT_STAKE)
        return Assessment()


def list_condition_records(subject: SubjectRow) -> list[Correctable]:
    """Return every promise and assessment, numbered from the oldest. Only those in force are offered."""
    page = Link("proposals.conditions", {"code": subject.code})
    promises = queries.promises(subject.id)[::-1]
    risks = [details.assessment for details in queries.assessments(subject.id)][::-1]
    records: list[Correctable] = []
    groups: dict[type[RowRecord], Sequence[WrittenPromise | RiskAssessment]] = {
        _Promise: promises,
        _Risk: risks,
    }
    for build, rows in groups.items():
        kinds = [getattr(row, "kind", "risk") for row in rows]
        for number, (kind, row) in enumerate(zip(kinds, rows, strict=True), 1):
            owner = (subject, subject.code, row.id, build_message(rules.CONDITIONS[kind]), page)
            records.append(build(*owner, row, number=number, is_offered=kind not in kinds[number:]))
    return records


def rebuild_conditions(notice: Notice, facts: dict[str, Any], arguments: dict[str, Any]) -> None:
    """Build again the conditions in a notice of deliberation. One that was recorded later is no correction."""
    for proposal, row in list_corrected_rows(facts):
        if "conditions" in row and list_published(proposal.code, "promise", "risk", "opinion"):
            built = {
                line.kind: line.facts()
                for line in queries.load_conditions([proposal])[proposal.id]
                if line.standing and line.standing.at <= notice.posted_at
            }
            for quoted in row["conditions"]:
                quoted |= built.get(quoted["condition"], {}) | {"condition_state": quoted["condition_state"]}
