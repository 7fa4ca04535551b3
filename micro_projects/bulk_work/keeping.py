"""The table that keeps opinions and ballot conditions after an amendment or merge."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime

from flask import url_for
from flask_babel import gettext as _

from micro_projects.bulk_work.proposal_table import ProposalTable
from micro_projects.bulk_work.table import Row, RowForm, Unsaved
from micro_projects.deliberation.discussion.opinions.rules import KINDS
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.conditions.rules import CONDITIONS
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.forms import Form
lazy from micro_projects.deliberation.discussion.amendments.keeping import keep_answers, load_outdated

_LABELS = {**CONDITIONS, **KINDS}


class KeepingTable(ProposalTable):
    """One tick for each amended proposal whose earlier answers still hold."""

    title = N_("沿用意见和条件")
    introduction = N_("提案修改或合并后，如原有意见和表决条件仍然成立，勾选即可沿用。点击编号可查看改动。")
    permission = "proposal.condition"
    record_endpoint = "proposals.versions"
    has_record_tasks = False

    def build_sections(self) -> Mapping[str, Form]:
        return {}

    def load_details(self, proposals: Sequence[Proposal]) -> None:
        self.outdated = load_outdated(self.by, proposals)

    def list_unsaved(self, codes: Collection[str]) -> list[Unsaved]:
        """Name the answers that could not be kept."""
        return [
            Unsaved(self.records[code].title, names, url_for("proposals.conditions", code=code))
            for code in codes
            if (names := [_LABELS[kind] for kind in self.outdated[self.records[code].id].to_renew])
        ]

    def is_waiting(self, record: Proposal) -> bool:
        return bool(self.outdated[record.id].keepable)

    def build_form(self, proposal: Proposal) -> RowForm:
        return RowForm(prefix=proposal.code)

    def build_row(self, record: Proposal) -> Row[Proposal]:
        """Say what the tick keeps and what it does not, and link to every change since."""
        row = super().build_row(record)
        answers = self.outdated[record.id]
        row.url = url_for(
            self.record_endpoint, code=record.code, old=answers.oldest_version or 1, new=record.version
        )
        row.summary = _("沿用：%(answers)s。", answers=_format_kinds(answers.keepable))
        if answers.to_renew:
            row.summary += " " + _("须另行登记：%(answers)s。", answers=_format_kinds(answers.to_renew))
        return row

    def save_row(self, record: Proposal, form: RowForm, now: datetime) -> None:
        keep_answers(self.by, record, now)


def _format_kinds(kinds: Sequence[str]) -> str:
    return str(_("、").join(_(_LABELS[kind]) for kind in kinds))
