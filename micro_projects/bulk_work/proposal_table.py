"""The base of the tables whose rows are proposals."""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Mapping, Sequence

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.bulk_work.table import BulkTable, Row, RowForm
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.page_queries import is_impartial
from micro_projects.proposals.proposal.rules import OWN_INTEREST


class ProposalTable(BulkTable[Proposal]):
    """A table of a batch's proposals. Those in which the user has an interest are not ticked."""

    record_heading = N_("提案")

    def load_records(self) -> Mapping[str, Proposal]:
        proposals = queries.of_cycle(self.cycle.id)
        impartial = select(Proposal.id).where(
            Proposal.id.in_(candidate.id for candidate in proposals), is_impartial(self.by.id)
        )
        self.impartial = set(db.session.scalars(impartial))
        self.load_details(proposals)
        return {proposal.code: proposal for proposal in proposals}

    @abstractmethod
    def load_details(self, proposals: Sequence[Proposal]) -> None:
        """Load whatever else the rows need, for all proposals at once."""

    @abstractmethod
    def build_form(self, proposal: Proposal) -> RowForm:
        """Create a row's form, without the fields that do not apply to the proposal."""

    def get_warning(self, proposal: Proposal) -> str:
        """Return why a proposal should not be ticked at first, or an empty string."""
        return ""

    def get_amount(self, proposal: Proposal) -> Money:
        return proposal.estimate

    def get_version(self, record: Proposal) -> str:
        return str(record.version)

    def build_row(self, record: Proposal) -> Row[Proposal]:
        facts = (
            record.kind and _(KINDS[record.kind]),
            self.get_amount(record),
            record.by_committee and _("居委会提案"),
        )
        return Row(
            record,
            record.code,
            record.title,
            url_for(self.record_endpoint, code=record.code),
            " · ".join(str(fact) for fact in facts if fact),
            self.build_form(record),
            self.get_warning(record) if record.id in self.impartial else _(OWN_INTEREST.why),
        )
