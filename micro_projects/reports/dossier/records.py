"""Everything that a project's dossier is made from, read once."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from micro_projects.community.files.models import File
from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.facts.queries import load_project_facts
from micro_projects.execution.facts.rules import KINDS, add_up
from micro_projects.execution.papers import public
from micro_projects.execution.project.models import Project
from micro_projects.reports.dossier import queries
from micro_projects.reports.dossier.payment_queries import PaymentRecord, list_payments
from micro_projects.supervision.audits.exceptions.queries import list_exceptions
from micro_projects.supervision.audits.exceptions.rows import ExceptionRecord
from micro_projects.supervision.oversight.outside import queries as outside_queries
from micro_projects.supervision.oversight.outside.queries import Inspected


@dataclass(frozen=True, slots=True)
class Records:
    project: Project
    entries: Sequence[public.Entry]
    """Its papers and its steps on screen, as they happened."""
    standing: Standing
    notices: Sequence[queries.PostedNotice]
    payments: Sequence[PaymentRecord]
    exceptions: Sequence[ExceptionRecord]
    inspections: Sequence[Inspected]
    files: dict[int, File]
    """By id, public or not, without redacted and hidden ones."""

    @property
    def papers(self) -> list[public.Entry]:
        """The papers that count."""
        return [entry for entry in self.entries if entry.number and not entry.withdrawal]

    @property
    def site_photos(self) -> list[File]:
        """The private photos that were uploaded to be printed on an acceptance."""
        return [
            file
            for file in self.files.values()
            if not file.public and file.alt == KINDS["acceptance"].enclosure
        ]

    @property
    def loose_files(self) -> list[File]:
        """The files that show no posting."""
        posted = {posting.file_id for notice in self.notices for posting in notice.postings}
        return [file for file in self.files.values() if file.id not in posted]


def load_records(project: Project) -> Records:
    known = load_project_facts(project.id)
    return Records(
        project,
        public.list_entries(project.id, known),
        add_up(known),
        queries.list_notices(project),
        list_payments(project),
        list_exceptions(project_ids=[project.id]),
        outside_queries.list_for_project(project.id),
        {file.id: file for file in queries.list_attachments(project)},
    )
