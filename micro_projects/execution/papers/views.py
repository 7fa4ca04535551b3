"""The one page on which staff enter, confirm and correct a project's papers."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from functools import partial

from flask import flash, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.files import queries as file_queries
from micro_projects.execution.blueprint import bp
from micro_projects.execution.facts import rules
from micro_projects.execution.papers import actions, queries, refusals
from micro_projects.execution.papers.entry import Entry
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.page import PapersPage, build_token, join_tokens
from micro_projects.execution.papers.page_forms import AnswersForm, QuestionForm
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import N_, Refused, require, require_found
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.forms import iter_errors
from micro_projects.web.i18n.messages import Sentence, build_message, translate_message
from micro_projects.web.idempotency import forget_submissions
from micro_projects.web.optimistic_lock import CHANGED, require_unchanged
from micro_projects.web.preview import ask_first, publish
lazy from micro_projects.execution.papers import confirm_actions, outcome_actions


@bp.route("/projects/<code>/papers", methods=["GET", "POST"])
@allow("project.enter_papers")
def papers(code: str) -> ResponseReturnValue:
    """Show the register and take new papers. ``?draft=`` edits drafts, and ``?correct=`` a confirmed paper."""
    project = _get_project(code)
    wrong, sources = None, []
    if number := request.args.get("correct", type=_parse_number):
        wrong = queries.get_by_number(project.id, number)
    elif draft_ids := request.args.getlist("draft", type=_parse_number):
        chosen = Paper.id.in_(draft_ids)
        sources = [paper for paper in queries.list_unconfirmed(project.id, chosen) if not paper.corrects_id]
    entry = Entry(project, sources, wrong=wrong, is_posted=request.method == "POST")
    form = entry.form
    if wrong and request.method != "POST" and (withdrawal := queries.find_withdrawal(wrong.id)):
        form.reason.data = withdrawal.text
    is_editing = bool(wrong or sources)
    opened = "" if request.method == "POST" or is_editing else _open_wanted_kind(entry)

    def render(refused: Refused | None, opened: str = opened) -> str:
        return PapersPage(project).render(entry, refused, wrong, is_editing=is_editing, opened=opened)

    if request.method == "POST" and form.is_shown_again():
        return render(None, entry.add_fields(form.button.data))

    def save_papers(now: datetime) -> Sentence:
        by = get_actor()
        if wrong and (pending := queries.list_pending_correction(wrong.id)):
            require_unchanged(join_tokens(pending))
        typed = [] if form.button.data == "withdraw" else entry.build_papers(by, now, wrong)
        if wrong:
            actions.withdraw(by, project, wrong, form.reason.data, now, typed[0] if typed else None)
            return build_message(N_("已提交，另一人确认后生效。"))
        if form.button.data == "draft":
            actions.save_drafts(by, project, typed, now)
            return build_message(N_("草稿已保存，尚未提交核对。"))
        if held := actions.enter(by, project, typed, now):
            return actions.describe_held(held)
        return build_message(N_("已提交%(count)d份单据，另一人核对后生效。"), count=len(typed))

    return handle_form(form, save_papers, render, partial(_say_and_return, code))


@bp.post("/projects/<code>/papers/confirm")
@allow("project.confirm_papers")
def confirm_papers(code: str) -> ResponseReturnValue:
    """Confirm or return the ticked papers, if they are still exactly as they were shown."""
    project = _get_project(code)
    form, page = AnswersForm(), PapersPage(project)
    page.ticked = [
        paper for token, paper in page.to_confirm.items() if token in request.form.getlist("paper")
    ]
    is_returning = "return" in request.form
    form.questions = () if is_returning else page.confirming.questions

    def list_ticked() -> list[Paper]:
        waiting = {
            build_token(paper): paper for paper in queries.list_unconfirmed(project.id, queries.WAITING)
        }
        ticked = set(request.form.getlist("paper"))
        require(ticked <= waiting.keys(), CHANGED)
        return [waiting[token] for token in sorted(ticked)]

    def check_scans() -> None:
        """Ask the storage before the write lock is taken. The tokens show that the scans are still the same."""
        for paper in () if is_returning else list_ticked():
            files = file_queries.by_ids(scan.file_id for scan in paper.scans).values()
            is_whole = all(map(file_queries.is_intact, files))
            require(is_whole, refusals.SCAN_LOST, day=paper.day, kind=rules.LABELS[paper.kind])

    def decide(now: datetime, _checked: None) -> Sentence:
        chosen = list_ticked()
        if is_returning:
            actions.return_papers(get_actor(), project, chosen, form.reason.data, now)
            return build_message(N_("已退回，并已通知录入人。"))
        require(not any(question.lacks_answer for question in form.questions), refusals.UNANSWERED)
        answered = outcome_actions.record_answers(get_actor(), project, form.list_answers(), now)
        confirm_actions.confirm(get_actor(), project, chosen, now, answered)
        return build_message(N_("已确认并公开%(count)d份单据。"), count=len(chosen))

    def render(refused: Refused | None) -> str:
        again = PapersPage(project)
        if chosen := [
            paper for token, paper in again.to_confirm.items() if token in request.form.getlist("paper")
        ]:
            again.ticked = chosen
        return again.render(
            Entry(project), review=form, review_errors=_list_errors(again.confirming.questions, refused)
        )

    return handle_form(
        form,
        decide,
        render,
        partial(_say_and_return, code),
        ahead=check_scans,
        within=partial(publish, optional=True),
    )


@bp.post("/projects/<code>/papers/answers")
@allow("project.answer_for_papers")
def answer_for_papers(code: str) -> ResponseReturnValue:
    """Say whether missing papers exist, and explain breaches."""
    project = _get_project(code)
    form, page = AnswersForm(), PapersPage(project)
    form.questions = [*page.entered.questions, *page.open_questions]

    def save(now: datetime) -> Sentence:
        outcome_actions.answer_and_disclose(get_actor(), project, form.list_answers(), now)
        return build_message(N_("已保存。"))

    def render(refused: Refused | None) -> str:
        return page.render(Entry(project), answers=form, answer_errors=_list_errors(form.questions, refused))

    return handle_form(form, save, render, partial(_say_and_return, code), within=publish)


def _list_errors(questions: Sequence[QuestionForm], refused: Refused | None) -> list[str]:
    wrong = [question for question in questions if not question.validate()]
    errors = [
        f"{field.label.text}{_('：')}{error}" for question in wrong for field, error in iter_errors(question)
    ]
    return [*format_refusal_lines(refused), *errors]


@bp.post("/projects/<code>/papers/drafts/<int:number>/delete")
@allow("project.enter_papers")
@ask_first(N_("删除后无法恢复。如仍需登记，请重新录入。"))
def delete_draft_paper(code: str, number: int) -> ResponseReturnValue:
    project = _get_project(code)

    def delete(now: datetime) -> Sentence:
        paper = next(iter(queries.list_papers(Paper.id == number)), None)
        actions.delete_draft(get_actor(), project, require_found(paper, refusals.NO_PAPER), now)
        forget_submissions()
        return build_message(N_("已删除。"))

    def render(refused: Refused | None) -> str:
        return PapersPage(project).render(Entry(project), refused)

    return handle_form(None, delete, render, partial(_say_and_return, code))


def _open_wanted_kind(entry: Entry) -> str:
    """Return the key of the paper that a link asks for by ``?kind=``, filled in from ``?text=`` and ``?deal=``."""
    part = next((part for part in entry.parts if part.kind.code == request.args.get("kind")), None)
    if part and "text" in part:
        part.text.data = request.args.get("text", "")[:200]
    if part and (balance := part.balances.get(request.args.get("deal", type=_parse_number))):
        for name, value in (("deal", balance.deal), ("party", balance.party)):
            if name in part:
                part[name].data = value
        part.shown.data = part.prefilled
    return part.key if part else ""


def _get_project(code: str) -> Project:
    project = project_queries.project(code)
    permit(get_actor(), "project.enter_papers", project.place_id, project.path)
    return project


def _parse_number(text: str) -> int:
    """Parse a query argument, cut to what the database's integers hold."""
    return int(text[:9])


def _say_and_return(code: str, outcome: Sentence) -> str:
    flash(translate_message(outcome), "papers")
    return url_for("projects.papers", code=code)
