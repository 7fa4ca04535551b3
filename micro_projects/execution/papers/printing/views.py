"""Fill in and download a form, and upload an office's own templates."""

from __future__ import annotations

from datetime import datetime
from difflib import get_close_matches
from functools import partial

from flask import Response, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.files.rules import WIDTHS
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.execution.blueprint import bp
from micro_projects.execution.facts.rules import KINDS
from micro_projects.execution.papers import refusals
from micro_projects.execution.papers.entry import Entry
from micro_projects.execution.papers.facts import to_fact
from micro_projects.execution.papers.forms import HANDWRITTEN
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.printing import actions, rules
from micro_projects.execution.papers.printing.forms import ParticularsForm, TemplateForm
from micro_projects.execution.papers.queries import list_unconfirmed
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.size_rules import is_small
from micro_projects.kernel.refusal import N_, Refused, require, require_found
from micro_projects.web.access import allow, may, permit
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import CHANGED
from micro_projects.web.preview import ask_first
lazy from micro_projects.execution.papers.printing import (
    cleaning,
    contents,
    descriptions,
    placeholders,
    queries,
)
lazy from micro_projects.execution.papers.printing.downloads import send_form, send_word
lazy from micro_projects.execution.papers.printing.filling import Template

_FORM = f"/projects/<code>/papers/forms/<any({', '.join(rules.FORMS)}):kind>"
_TEMPLATE = f"/c/<place>/form-templates/<any({', '.join(rules.TEMPLATES)}):kind>"


@bp.route(_FORM, methods=["GET", "POST"])
@allow("project.enter_papers")
def prepare_form(code: str, kind: str) -> ResponseReturnValue:
    """Ask for what only this sheet knows, and save it as a draft. ``?draft=`` prints a draft again."""
    project = _get_project(code)
    if kind in rules.ONLY_UPLOADED and kind not in queries.load_templates(project.path):
        place = place_queries.by_id(project.place_id).code
        return redirect(url_for("projects.edit_form_template", place=place, kind=kind), 303)
    is_posted = request.method == "POST"
    draft = None if is_posted else _find_draft(project, kind)
    entry = Entry(project, [draft] if draft else [], is_posted=is_posted)
    part = entry.keep_for_printing(kind)
    register = contents.Register(project, draft)
    template_kind = rules.get_template_kind(kind, is_activity=register.is_activity)
    if not (draft or is_posted):
        for name, value in register.propose_values(kind, request.args.get("deal", type=int)).items():
            if name in part:
                part[name].data = value
    asked = {*rules.PARTICULARS.get(template_kind, ())}
    typed = None
    if asked and not is_posted:
        typed = {"breakdown": descriptions.describe_prices(project.proposal_id)}
        typed |= queries.load_particulars(project.place_id, project.id, draft)
    particulars = entry.form.particulars = ParticularsForm(prefix="sheet", data=typed)
    particulars.keep(asked and asked - register.load_known(kind).keys())

    def render(refused: Refused | None, opened: str = "") -> str:
        return render_template(
            "execution/papers/printing/prepare.html",
            project=project,
            entry=entry,
            names=people_queries.names([file.by_id for file in entry.list_files()]),
            extra=format_refusal_lines(refused),
            opened=opened,
            kind=kind,
            part=part,
            saved=draft if "ready" in request.args and draft and queries.find_code(draft) else None,
            exceeded=rules.find_exceeded(register.standing, to_fact(draft)) if draft else None,
            FORMS=rules.FORMS,
            pays=KINDS[kind].pays,
            drafts=[
                row
                for row in register.drafts
                if str(row.id) != part.paper_id.data and kind in (row.kind, "account")
            ],
            scan_width=WIDTHS[-1],
            HANDWRITTEN=HANDWRITTEN,
            template_kind=template_kind,
            lacks_contract=kind in ("acceptance", "payment", "account")
            and not register.has_contract
            and not is_small(project.paperwork, project.procedure_amount, get_ruleset(project)),
        )

    if is_posted and entry.form.is_shown_again():
        return render(
            None, entry.add_fields(entry.form.button.data) if entry.form.button.data == part.key else ""
        )

    def save(now: datetime) -> int:
        (paper,) = entry.build_papers(get_actor(), now, None)
        require(not paper.corrects_id, CHANGED)
        actions.save_for_printing(get_actor(), project, paper, particulars.dump(), now)
        return paper.id

    return handle_form(
        entry.form,
        save,
        render,
        lambda saved: url_for("projects.prepare_form", code=code, kind=kind, draft=saved, ready=1),
    )


@bp.get(f"{_FORM}/file")
@allow("project.enter_papers")
def download_form(code: str, kind: str) -> ResponseReturnValue:
    project = _get_project(code)
    draft = _find_draft(project, kind)
    if not draft or not (sheet_code := queries.find_code(draft)):
        return redirect(url_for("projects.prepare_form", code=code, kind=kind, draft=draft and draft.id))
    register = contents.Register(project, draft)
    template_kind = rules.get_template_kind(kind, is_activity=register.is_activity)
    gather = partial(contents.gather, register, draft)
    return send_form(project.path, template_kind, f"{project.code}-{rules.FORMS[kind]}", gather, sheet_code)


@bp.route(_TEMPLATE, methods=["GET", "POST"])
@allow("project.set_form_template")
def edit_form_template(place: str, kind: str) -> ResponseReturnValue:
    """Show the template in use, filled with an example, and take another."""
    area, form = _get_area(place), TemplateForm()

    def admit() -> bytes:
        body = cleaning.clean(form.file.data.read(cleaning.MOST_BYTES + 1))
        placeholders.check(body)
        return body

    return handle_form(
        form,
        lambda now, body: actions.set_template(get_actor(), area, kind, body, now),
        lambda refused: _render_template_page(area, kind, form, refused),
        url_for("projects.edit_form_template", place=place, kind=kind),
        ahead=admit,
    )


@bp.post(f"{_TEMPLATE}/delete")
@allow("project.set_form_template")
@ask_first(N_("自己的模板将被删除。如需留底，请先下载。"))
def delete_form_template(place: str, kind: str) -> ResponseReturnValue:
    area = _get_area(place)
    return handle_form(
        None,
        lambda now: actions.set_template(get_actor(), area, kind, None, now),
        lambda refused: _render_template_page(area, kind, TemplateForm(formdata=None), refused),
        url_for("projects.edit_form_template", place=place, kind=kind),
    )


@bp.get(f"{_TEMPLATE}/<any(example, current, standard):version>.docx")
@allow("project.set_form_template")
def download_form_template(place: str, kind: str, version: str) -> Response:
    path = _get_area(place).path
    body = queries.read_standard(kind) if version == "standard" else queries.read_template(path, kind)
    if version == "example":
        example = placeholders.fill_example(Template(body), has_code=kind not in rules.WITHOUT_CODE)
        return send_word(example, f"{rules.TEMPLATES[kind]}-示例")  # zh only
    return send_word(body, f"{rules.TEMPLATES[kind]}-模板")  # zh only


def _get_project(code: str) -> Project:
    project = project_queries.project(code)
    permit(get_actor(), "project.enter_papers", project.place_id, project.path)
    return project


def _get_area(code: str) -> Place:
    area = place_queries.place(code)
    permit(get_actor(), "project.set_form_template", area.id, area.path)
    return area


def _find_draft(project: Project, kind: str) -> Paper | None:
    """Return the draft that the request names or, of a form that is needed once, the one there is."""
    is_draft = (Paper.kind == kind) & Paper.entered_at.is_(None)
    drafts = {str(row.id): row for row in list_unconfirmed(project.id, is_draft) if not row.corrects_id}
    if wanted := request.args.get("draft"):
        return require_found(drafts.get(wanted), refusals.NO_DRAFT)
    return None if KINDS[kind].is_repeated else next(iter(drafts.values()), None)


def _render_template_page(area: Place, kind: str, form: TemplateForm, refused: Refused | None) -> str:
    used = queries.load_templates(area.path).get(kind)
    has_standard = kind not in rules.ONLY_UPLOADED
    unknown, blocks, code_fault = {}, [], ""
    if used or has_standard:
        template, names = (
            Template(used.body if used else queries.read_standard(kind)),
            placeholders.list_names(),
        )
        unknown = {
            name: get_close_matches(name, names, 1, 0.5) for name in placeholders.list_unknown(template)
        }
        placeholders.fill_example(template, has_code=kind not in rules.WITHOUT_CODE)
        blocks, code_fault = template.read_body(), template.code_fault
    above = place_queries.by_id(area.parent_id) if area.parent_id else None
    return render_template(
        "execution/papers/printing/template.html",
        area=area,
        above=above
        if above and may(get_actor(), "project.set_form_template", above.id, above.path)
        else None,
        kind=kind,
        form=form,
        extra=format_refusal_lines(refused),
        used=used,
        owner=used and place_queries.by_id(used.place_id),
        unknown=unknown,
        blocks=blocks,
        code_fault=code_fault,
        has_standard=has_standard,
        catalogue=placeholders.load_catalogue(),
        IN_CAPITALS=placeholders.IN_CAPITALS,
        TEMPLATES=rules.TEMPLATES,
    )
