"""The page on which a community's signed sheets come back: uploaded together, sorted by their codes, and entered."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from functools import partial

from flask import flash, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.files.rules import MOST_PAGES
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.execution.blueprint import bp
from micro_projects.execution.facts import rules
from micro_projects.execution.papers import actions, queries, review, sheets
from micro_projects.execution.papers.entry import Entry
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.pile_forms import SortForm, UploadForm, name_paper
from micro_projects.execution.papers.sheet_models import ScannedPage
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import N_, Refusal, Refused, require, require_found
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor
from micro_projects.web.context import now as read_clock
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.i18n.messages import translate_message
from micro_projects.web.idempotency import forget_submissions
from micro_projects.web.optimistic_lock import CHANGED
from micro_projects.web.transactions import begin_write
lazy from micro_projects.execution.papers import (
    pile_actions,
    pile_intake,
    pile_notes,
    pile_progress,
    pile_queries,
    pile_upload_actions,
)
lazy from micro_projects.execution.papers.pile_queries import (
    HAS_PAGES,
    IS_DRAFT,
    IS_LOOSE,
    IS_PRINTED,
    PilePage,
)

_NO_PAGE = Refusal("no_page_chosen", N_("尚未勾选任何一页。"), N_("请勾选属于同一份单据的各页。"), 422)
_NO_TARGET = Refusal(
    "no_target_chosen", N_("尚未选择归入哪份单据。"), N_("请选择一份草稿，或同时选择项目和单据种类。"), 422
)


@bp.route("/c/<place>/scans", methods=["GET", "POST"])
@allow("project.enter_papers")
def show_pile(place: str) -> ResponseReturnValue:
    community = get_community(place)
    form = _load_form(community, SortForm())

    def save(now: datetime) -> list[str]:
        loose = _list_ticked(community) if form.button.data in ("sort", "discard") else []
        messages = _save_drafts(form, now)
        if form.button.data == "attach":
            ticked = request.form.getlist("attachment", type=int)
            answers = {key: key in ticked for key in request.form.getlist("asked", type=int)}
            pile_actions.answer_doubts(get_actor(), community, answers, now)
        elif form.button.data == "sort":
            project, paper = _find_target(community, form)
            pile_actions.add_scans(get_actor(), project, paper, [row.file for row in loose], now)
        elif form.button.data == "discard":
            pile_actions.discard_pages(get_actor(), community, loose, now)
        forget_submissions()
        return messages

    render = partial(_render_page, community, form, just_sent=request.args.get("sent", ""))
    return handle_form(form, save, render, partial(_say_and_return, place))


@bp.post("/c/<place>/scans/upload")
@allow("project.enter_papers")
def upload_pile(place: str) -> ResponseReturnValue:
    """Take the plain form. Sending it again resumes its pile, so it needs no other guard against repeats."""
    community, form = get_community(place), UploadForm()
    choices, bodies = form.read_files()
    try:
        plans = pile_intake.plan_files(bodies)
        with begin_write() as at:
            token, needed = pile_upload_actions.begin_pile(get_actor(), community, choices, at)
        intake = pile_intake.Intake(get_actor(), community, token)
        intake.receive_all({position: plans[index] for position, index in needed.items()})
        is_whole = pile_upload_actions.get_pile(get_actor(), community, token).is_whole
    except Refused as refused:
        return _render_page(
            community, _load_form(community, SortForm(formdata=None)), refused
        ), refused.refusal.status
    if is_whole:
        return redirect(url_for("projects.show_pile", place=place), 303)
    return _render_page(community, _load_form(community, SortForm(formdata=None)), None, token), 422


def get_community(code: str) -> Place:
    community = place_queries.community(code)
    permit(get_actor(), "project.enter_papers", community.id, community.path)
    return community


def _load_form(community: Place, form: SortForm) -> SortForm:
    drafts = pile_queries.list_open_papers(community.id, IS_DRAFT, HAS_PAGES)
    drafts.sort(key=lambda paper: max(scan.file_id for scan in paper.scans), reverse=True)
    projects = pile_queries.load_projects(community.id)
    form.load(projects, drafts, pile_queries.list_open_papers(community.id))
    return form


def _save_drafts(form: SortForm, now: datetime) -> list[str]:
    by, entered, held = get_actor(), 0, dict[Paper, Refusal]()
    for entry in form.entries:
        handled = list(form.iter_handled(entry))
        papers = dict(zip(handled, entry.build_papers(by, now, None, handled), strict=True))
        if kept := [paper for part, paper in papers.items() if not form.is_entering(part)]:
            actions.save_drafts(by, entry.project, kept, now)
        if ready := [paper for paper in papers.values() if paper not in kept]:
            held |= actions.enter(by, entry.project, ready, now)
            entered += len(ready)
    messages = []
    if entered > len(held):
        messages.append(_("已提交%(count)d份单据，另一人核对后生效。", count=entered - len(held)))
    if held:
        messages.append(translate_message(actions.describe_held(held)))
    if form.button.data == "draft":
        messages.append(_("草稿已保存，尚未提交核对。"))
    elif form.button.data == "enter" and entered < sum(len(entry.parts) for entry in form.entries):
        messages.append(_("未填日期的单据仍是草稿，尚未提交。"))
    return messages


def _list_ticked(community: Place) -> list[PilePage]:
    ticked = set(request.form.getlist("page"))
    require(ticked, _NO_PAGE)
    pages = [row for row in pile_queries.list_pages(community.id, IS_LOOSE) if str(row.page.id) in ticked]
    require(len(pages) == len(ticked), CHANGED)
    return pages


def _find_target(community: Place, form: SortForm) -> tuple[Project, Paper]:
    """Return the chosen paper, or a new one with what the project's earlier papers already say."""
    for paper in pile_queries.list_open_papers(community.id):
        if form.target.data == f"paper{paper.id}":
            return form.projects[paper.project_id], paper
    chosen = {f"project{key}": project for key, project in form.projects.items()}
    project = require_found(chosen.get(form.target.data), _NO_TARGET)
    require(form.kind.data in rules.KINDS, _NO_TARGET)
    paper = Paper(kind=form.kind.data)
    Entry(project).add_empty(paper.kind).write(paper)
    return project, paper


def _say_and_return(place: str, messages: list[str]) -> str:
    for message in messages:
        flash(message, "papers")
    return url_for("projects.show_pile", place=place)


def _list_questioned(community: Place, projects: Mapping[int, Project]) -> list[Project]:
    """Return the projects in which what the reader last entered would leave a paper missing, or break a rule."""
    waiting = pile_queries.list_open_papers(community.id, queries.WAITING)
    own = [paper for paper in waiting if paper.entered_by == get_actor().id]
    latest = max(filter(None, (paper.entered_at for paper in own)), default=None)
    keys = dict.fromkeys(paper.project_id for paper in own if paper.entered_at == latest)
    return [
        projects[key]
        for key in keys
        if review.raises_questions(projects[key], [paper for paper in waiting if paper.project_id == key])
    ]


def _group_doubtful(community: Place) -> dict[Paper, list[PilePage]]:
    """Return the pages that may belong to each draft. Once it is entered or deleted, they are merely loose."""
    pages = pile_queries.list_doubtful(community.id)[:MOST_PAGES]
    named = Paper.id.in_([sheet.paper_id for sheet, _row in pages])
    drafts = pile_queries.list_open_papers(community.id, IS_DRAFT, named) if pages else []
    return {draft: [row for sheet, row in pages if sheet.paper_id == draft.id] for draft in drafts}


def _render_page(community: Place, form: SortForm, refused: Refused | None, just_sent: str = "") -> str:
    doubtful = _group_doubtful(community)
    asked = [row.page.id for rows in doubtful.values() for row in rows]
    loose = pile_queries.list_pages(community.id, IS_LOOSE, ScannedPage.id.not_in(asked))
    drafts = {scan.file_id: paper for paper in form.drafts.values() for scan in paper.scans}
    filed = pile_queries.list_pages(community.id, ScannedPage.file_id.in_(drafts))
    files = [row.file for rows in (loose, *doubtful.values()) for row in rows]
    files += [file for entry in form.entries for file in entry.list_files()]
    return render_template(
        "execution/papers/pile.html",
        community=community,
        upload=UploadForm(formdata=None),
        piles=pile_progress.list_progress(community.id, get_actor().id, read_clock()),
        just_sent=just_sent,
        form=form,
        extra=format_refusal_lines(refused),
        names=people_queries.names([file.by_id for file in files]),
        doubtful=doubtful,
        loose=loose[:MOST_PAGES],
        loose_count=len(loose),
        notes=pile_notes.explain_loose([(row.page, row.file) for row in loose[:MOST_PAGES]], form.projects),
        outstanding=pile_notes.describe_outstanding(form.drafts.values(), asked),
        coded={row.file.id for row in filed if row.sheet},
        followers={row.file.id for row in filed if row.page.follows_id},
        changes=sheets.describe_changes(list(form.drafts.values())),
        awaited=pile_queries.list_open_papers(community.id, IS_DRAFT, IS_PRINTED, ~HAS_PAGES),
        name_paper=partial(name_paper, projects=form.projects),
        questioned=_list_questioned(community, form.projects),
        MOST_PAGES=MOST_PAGES,
    )
