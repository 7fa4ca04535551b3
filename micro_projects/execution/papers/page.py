"""The papers page: what it shows to one reader, and what it asks them."""

from collections.abc import Collection, Sequence
from datetime import date
from functools import cached_property

from flask import render_template

from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.rules import WIDTHS
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.office_queries import load_barred_signers
from micro_projects.execution.access import OFFICE_HOLDER
from micro_projects.execution.facts import rules
from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.facts.outcome_queries import load_outcomes
from micro_projects.execution.facts.outcomes import RULES
from micro_projects.execution.on_screen.procurement import rescope_actions
from micro_projects.execution.papers import advice, pile_notes, queries, review, sheets, signers
from micro_projects.execution.papers.display import describe_values
from micro_projects.execution.papers.entry import Entry
from micro_projects.execution.papers.forms import name_balance
from micro_projects.execution.papers.likely import list_likely
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.page_forms import AnswersForm, QuestionForm
from micro_projects.execution.papers.printing import rules as printing_rules
from micro_projects.execution.payables.rules import list_payables
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.machine import STATES
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.size_rules import PETTY, is_small
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web import context
from micro_projects.web.access import may
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.formatting import ZONE
from micro_projects.web.optimistic_lock import record_version


def build_token(paper: Paper) -> str:
    return f"{paper.id}:{queries.compute_version(paper)}"


def join_tokens(papers: Sequence[Paper]) -> str:
    return " ".join(map(build_token, papers))


class PapersPage:
    """A project's papers, divided into those that the reader may confirm and those that wait for somebody else."""

    def __init__(self, project: Project) -> None:
        self.project, by, now = project, get_actor(), context.now()
        self.papers = {paper.id: paper for paper in queries.list_papers(Paper.project_id == project.id)}
        self.published = load_outcomes([project.id])
        self.waiting = [
            paper for paper in self.papers.values() if paper.entered_at and not paper.confirmed_at
        ]
        holders = people_queries.holders(project.path, now, sorted(OFFICE_HOLDER.roles))
        barred = signers.find_barred(self.waiting, {by.id, *(holder.person_id for holder in holders)}, now)
        unable = set(load_barred_signers(now) if self.waiting else ())
        self.others = [paper for paper in self.waiting if by.id in unable or by.id in barred[paper.id]]
        self.to_confirm = {build_token(paper): paper for paper in self.waiting if paper not in self.others}
        unable.update(*(barred[paper.id] for paper in self.others))
        self.confirmers = list(
            dict.fromkeys(holder.name for holder in holders if holder.person_id not in unable)
        )
        self.ticked: Collection[Paper] = self.to_confirm.values()

    def _review(self, papers: Collection[Paper]) -> review.Review:
        return review.review_papers(self.project, papers, self.published, self.papers)

    @cached_property
    def confirming(self) -> review.Review:
        """What the ticked papers would bring."""
        return self._review(self.ticked)

    @cached_property
    def entered(self) -> review.Review:
        """What the papers that wait for somebody else would bring, with all others that wait."""
        found = self._review(self.waiting if self.others else ())
        if self.to_confirm:
            found.questions = [question for question in found.questions if question.paper in self.others]
        return found

    @cached_property
    def open_questions(self) -> list[QuestionForm]:
        """The published breaches and missing papers."""
        queries.load_answers(self.published)
        return [
            QuestionForm.build(self.papers[paper_id], outcome, is_published=True)
            for paper_id, outcomes in self.published.items()
            for outcome in outcomes
        ]

    def render(
        self, entry: Entry, refused: Refused | None = None, wrong: Paper | None = None, **values: object
    ) -> str:
        project, rows = self.project, list(self.papers.values())
        pending = queries.list_pending_correction(wrong.id) if wrong else []
        if wrong:
            record_version(join_tokens(pending))
        if self.to_confirm:
            review.add_repeats(self.confirming, project, self.to_confirm.values())
        doubts = (doubt for found in self.confirming.doubts.values() for doubt in found)
        nearby = [doubt.earlier for doubt in doubts if doubt.earlier and self._is_nearby(doubt.earlier)]
        replaced = queries.list_papers(Paper.id.in_({row.replaces_id for row in nearby})) if nearby else []
        people = {key for paper in (*rows, *nearby) for key in (paper.entered_by, paper.confirmed_by)}
        people |= {signer.person_id for paper in (*rows, *nearby) for signer in paper.signers}
        files = file_queries.by_ids(scan.file_id for paper in (*rows, *nearby) for scan in paper.scans)
        people |= {file.by_id for file in (*files.values(), *entry.list_files())}
        known, today = entry.known, context.now().astimezone(ZONE).date()
        standing = rules.add_up(known)
        payables = list_payables(standing, today, is_terminated=project.state == "terminated")
        defaults = {"is_editing": False, "opened": "", "review_errors": None, "answer_errors": None}
        return render_template(
            "execution/papers/page.html",
            page=self,
            project=project,
            stage=STATES[project.state],
            standing=standing,
            entry=entry,
            extra=format_refusal_lines(refused),
            to_confirm=self.to_confirm,
            changes=sheets.describe_changes(list(self.to_confirm.values())),
            outstanding=pile_notes.describe_outstanding(rows),
            nearby=nearby,
            drafts=[paper for paper in rows if not paper.entered_at],
            recorded=[paper for paper in rows if paper.confirmed_at and not paper.withdraws_id],
            withdrawals={paper.withdraws_id: paper for paper in rows if paper.withdraws_id},
            by_id=self.papers | {paper.id: paper for paper in replaced},
            names=people_queries.names(list(filter(None, people))),
            files=files,
            advice=advice.advise(project, known, entry.supervisors),
            may_post_update=may(get_actor(), "inspection.post_photo", project.place_id, project.path),
            may_rescope=self._may_rescope(),
            KINDS=rules.KINDS,
            FILED_ONLY=rules.FILED_ONLY,
            RULES=RULES,
            FORMS=printing_rules.FORMS,
            needed_forms=self._list_needed_forms(standing, today),
            likely=[] if values.get("is_editing") else self._list_likely(entry, today),
            total_due=Money.sum(payable.amount for payable in payables if payable.is_due(today)),
            describe_values=describe_values,
            name_balance=name_balance,
            scan_width=WIDTHS[-1],
            wrong=wrong,
            pending=pending,
            **defaults | {name: AnswersForm(formdata=None) for name in ("review", "answers")} | values,
        )

    def _is_nearby(self, paper: Paper) -> bool:
        """Return whether the reader may open a paper's scans."""
        other = project_queries.by_id(paper.project_id)
        return may(get_actor(), "project.enter_papers", other.place_id, other.path)

    def _may_rescope(self) -> bool:
        project = self.project
        return (
            project.on_paper
            and project.state in rescope_actions.list_states(project)
            and may(get_actor(), "project.rescope", project.place_id, project.path)
            and not project_queries.open_variation(project.id)
        )

    @cached_property
    def _size(self) -> dict[str, bool]:
        project = self.project
        return {
            "is_small": is_small(project.paperwork, project.procedure_amount, get_ruleset(project)),
            "is_petty": project.approved <= PETTY,
        }

    def _list_likely(self, entry: Entry, today: date) -> list[str]:
        """Count the papers that wait for confirmation, or their kinds would be offered again."""
        is_terminated = self.project.state == "terminated"
        payables = list_payables(entry.standing, today, is_terminated=is_terminated)
        due = list(dict.fromkeys(payable.kind for payable in payables if payable.is_due(today)))
        if is_terminated:
            return [*due, "refund"]
        return list_likely(entry.standing, {fact.kind for fact in entry.expected}, due, **self._size)

    def _list_needed_forms(self, standing: Standing, today: date) -> list[str]:
        rows = self.papers.values()
        withdrawn = {paper.withdraws_id for paper in rows if paper.confirmed_at}
        kept = [paper for paper in rows if not paper.withdraws_id and paper.id not in withdrawn]
        needed = printing_rules.list_needed(
            standing,
            {*standing.days, *(paper.kind for paper in kept)},
            today,
            **self._size,
        )
        begun = {paper.kind for paper in kept if not paper.confirmed_at}
        return [kind for kind in needed if kind not in begun]
