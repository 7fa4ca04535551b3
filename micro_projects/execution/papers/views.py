"""The one page on which staff enter, confirm and correct a project's papers."""

from __future__ import annotations

from datetime import datetime
from functools import partial

from flask import flash, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.rules import WIDTHS
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.office_queries import load_barred_signers
from micro_projects.cycles import queries as cycle_queries
from micro_projects.execution.access import OFFICE_HOLDER
from micro_projects.execution.blueprint import bp
from micro_projects.execution.on_screen.procurement import rescope_actions
from micro_projects.execution.papers import (
    actions,
    confirm_actions,
    marks,
    queries,
    refusals,
    rules,
    sheets,
    signers,
)
from micro_projects.execution.papers.display import describe_values
from micro_projects.execution.papers.entry import Entry
from micro_projects.execution.papers.forms import ReasonForm
from micro_projects.execution.papers.mark_rules import PETTY
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.printing import rules as printing_rules
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.machine import STATES
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import N_, Refused, require, require_found
from micro_projects.web import context
from micro_projects.web.access import allow, may, permit
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message, translate_message
from micro_projects.web.idempotency import forget_submissions
from micro_projects.web.optimistic_lock import CHANGED, record_version, require_unchanged
from micro_projects.web.preview import ask_first, publish


@bp.route("/projects/<code>/papers", methods=["GET", "POST"])
@allow("project.enter_papers")
def papers(code: str) -> ResponseReturnValue:
    """Show the register and take new papers. ``?draft=`` edits drafts, and ``?correct=`` a confirmed paper."""
    project = _get_project(code)
    wrong, sources = None, []
    if number := request.args.get("correct", type=_parse_number):
        wrong = queries.get_by_number(project.id, number)
    else:
        chosen = Paper.id.in_(request.args.getlist("draft", type=_parse_number))
        sources = [paper for paper in queries.list_unconfirmed(project.id, chosen) if not paper.corrects_id]
    entry = Entry(project, sources, wrong=wrong, is_posted=request.method == "POST")
    form = entry.form
    if wrong and request.method != "POST" and (withdrawal := queries.find_withdrawal(wrong.id)):
        form.reason.data = withdrawal.text
    is_editing = bool(wrong or sources)
    render = partial(_render_page, entry, ReasonForm(formdata=None), wrong=wrong, is_editing=is_editing)
    if request.method != "POST" and not is_editing:
        render = partial(render, opened=_open_wanted_kind(entry))
    if request.method == "POST" and form.button.data not in ("enter", "draft", "withdraw"):
        form.validate()
        return render(None, opened=entry.add_fields(form.button.data))

    def save_papers(now: datetime) -> Sentence:
        by = get_actor()
        if wrong and (pending := queries.list_pending_correction(wrong.id)):
            require_unchanged(_join_tokens(pending))
        typed = [] if form.button.data == "withdraw" else entry.build_papers(by, now, wrong)
        if wrong:
            actions.withdraw(by, project, wrong, form.reason.data, now, typed[0] if typed else None)
            return build_message(N_("已提交，另一人确认后生效。"))
        if form.button.data == "draft":
            actions.save_drafts(by, project, typed, now)
            return build_message(N_("草稿已保存，尚未提交核对。"))
        if actions.enter(by, project, typed, now):
            return build_message(N_("有退款或质保金超过了已登记的金额，已存为草稿；请先录入相应的付款凭证。"))
        return build_message(N_("已提交%(count)d份单据，另一人核对后生效。"), count=len(typed))

    return handle_form(form, save_papers, render, partial(_say_and_return, code))


@bp.post("/projects/<code>/papers/confirm")
@allow("project.confirm_papers")
def confirm_papers(code: str) -> ResponseReturnValue:
    """Confirm or return the ticked papers, if they are still exactly as they were shown."""
    project = _get_project(code)
    form = ReasonForm()

    def list_ticked() -> list[Paper]:
        waiting = {
            _build_token(paper): paper for paper in queries.list_unconfirmed(project.id, queries.WAITING)
        }
        ticked = set(request.form.getlist("paper"))
        require(ticked <= waiting.keys(), CHANGED)
        return [waiting[token] for token in sorted(ticked)]

    def check_scans() -> None:
        """Ask the storage before the write lock is taken. The tokens show that the scans are still the same."""
        for paper in () if "return" in request.form else list_ticked():
            files = file_queries.by_ids(scan.file_id for scan in paper.scans).values()
            is_whole = all(map(file_queries.is_intact, files))
            require(is_whole, refusals.SCAN_LOST, day=paper.day, kind=rules.KINDS[paper.kind])

    def decide(now: datetime, _checked: None) -> Sentence:
        chosen = list_ticked()
        if "return" in request.form:
            actions.return_papers(get_actor(), project, chosen, form.reason.data, now)
            return build_message(N_("已退回，并已通知录入人。"))
        confirm_actions.confirm(get_actor(), project, chosen, now)
        return build_message(N_("已确认并公开%(count)d份单据。"), count=len(chosen))

    return handle_form(
        form,
        decide,
        lambda refused: _render_page(Entry(project), form, None, review_errors=format_refusal_lines(refused)),
        partial(_say_and_return, code),
        ahead=check_scans,
        within=partial(publish, optional=True),
    )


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
        return _render_page(Entry(project), ReasonForm(formdata=None), refused)

    return handle_form(None, delete, render, partial(_say_and_return, code))


def _open_wanted_kind(entry: Entry) -> str:
    """Return the key of the paper that a link asks for by ``?kind=``. An other record starts with ``?text=``."""
    part = next((part for part in entry.parts if part.kind == request.args.get("kind")), None)
    if part and part.kind == "note":
        part.text.data = request.args.get("text", "")[:200]
    return part.key if part else ""


def _get_project(code: str) -> Project:
    project = project_queries.project(code)
    permit(get_actor(), "project.enter_papers", project.place_id, project.path)
    return project


def _parse_number(text: str) -> int:
    """Parse a query argument, cut to what the database's integers hold."""
    return int(text[:9])


def _build_token(paper: Paper) -> str:
    return f"{paper.id}:{queries.compute_version(paper)}"


def _join_tokens(pending: list[Paper]) -> str:
    return " ".join(map(_build_token, pending))


def _say_and_return(code: str, outcome: Sentence) -> str:
    flash(translate_message(outcome), "papers")
    return url_for("projects.papers", code=code)


def _list_needed_forms(
    project: Project, standing: rules.Standing, rows: list[Paper], now: datetime
) -> list[str]:
    assert project.subject.cycle_id is not None
    is_small = marks.is_small_project(project, cycle_queries.by_id(project.subject.cycle_id).pack)
    withdrawn = {paper.withdraws_id for paper in rows if paper.confirmed_at}
    kept = [paper for paper in rows if not paper.withdraws_id and paper.id not in withdrawn]
    kinds = {*standing.days, *(paper.kind for paper in kept)}
    needed = printing_rules.list_needed(
        standing, kinds, now.astimezone(ZONE).date(), is_small=is_small, is_petty=project.approved <= PETTY
    )
    begun = {paper.kind for paper in kept if not paper.confirmed_at}
    return [kind for kind in needed if kind not in begun]


def _render_page(
    entry: Entry, review: ReasonForm, refused: Refused | None, wrong: Paper | None = None, **values: object
) -> str:
    project, by, now = entry.project, get_actor(), context.now()
    pending = queries.list_pending_correction(wrong.id) if wrong else []
    if wrong:
        record_version(_join_tokens(pending))
    rows = queries.list_papers(Paper.project_id == project.id)
    waiting = [paper for paper in rows if paper.entered_at and not paper.confirmed_at]
    holders = people_queries.holders(project.path, now, sorted(OFFICE_HOLDER.roles))
    barred = signers.find_barred(waiting, {by.id, *(holder.person_id for holder in holders)}, now)
    people = {key for paper in rows for key in (paper.entered_by, paper.confirmed_by)}
    people |= {signer.person_id for paper in rows for signer in paper.signers}
    unable = set(load_barred_signers(now) if waiting else ())
    others = [paper for paper in waiting if by.id in unable or by.id in barred[paper.id]]
    unable.update(*(barred[paper.id] for paper in others))
    return render_template(
        "execution/papers/page.html",
        project=project,
        stage=STATES[project.state],
        entry=entry,
        review=review,
        extra=format_refusal_lines(refused),
        to_confirm={_build_token(paper): paper for paper in waiting if paper not in others},
        changes=sheets.describe_changes([paper for paper in waiting if paper not in others]),
        others=others,
        confirmers=list(dict.fromkeys(holder.name for holder in holders if holder.person_id not in unable)),
        drafts=[paper for paper in rows if not paper.entered_at],
        recorded=[paper for paper in rows if paper.confirmed_at and not paper.withdraws_id],
        withdrawals={paper.withdraws_id: paper for paper in rows if paper.withdraws_id},
        by_id={paper.id: paper for paper in rows},
        names=people_queries.names(list(filter(None, people))),
        files=file_queries.by_ids(scan.file_id for paper in rows for scan in paper.scans),
        marks=marks.load_marks([project.id]),
        advice=marks.advise(project),
        may_rescope=project.on_paper
        and project.state in rescope_actions.list_states(project)
        and may(by, "project.rescope", project.place_id, project.path)
        and not project_queries.open_variation(project.id),
        MARKS=marks.MARKS,
        KINDS=rules.KINDS,
        FORMS=printing_rules.FORMS,
        needed_forms=_list_needed_forms(project, entry.standing, rows, now),
        describe_values=describe_values,
        scan_width=WIDTHS[-1],
        wrong=wrong,
        pending=pending,
        **{"is_editing": False, "opened": "", "review_errors": None} | values,
    )
