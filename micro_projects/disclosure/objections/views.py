"""Pages for filing an objection, online or at the service counter, and for viewing and handling one."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager
from datetime import datetime
from functools import partial
from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_login import current_user
from wtforms import SelectChoice

from micro_projects.community.people import independence, rules
from micro_projects.community.people.roll.assisted_resident import helped
from micro_projects.community.people.sign_in import phone_limits
from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.extensions.queries import awaits_extension
from micro_projects.disclosure.forms import (
    Appeal,
    AssistedObjectionForm,
    DecisionForm,
    ObjectionForm,
    SharedPhoneObjectionForm,
)
from micro_projects.disclosure.log import queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.notices import display, page_queries
from micro_projects.disclosure.objections import conflict_queries, handler_assignment, reading_codes
from micro_projects.disclosure.objections import queries as objection_queries
from micro_projects.disclosure.objections import rules as objection_rules
from micro_projects.disclosure.objections.answers import list_answers
from micro_projects.disclosure.objections.hold_messages import holds_nothing
from micro_projects.disclosure.objections.models import Objection
from micro_projects.disclosure.objections.queries import Case
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.kernel.subject import Subject, SubjectLink
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines, translate_refusal
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import ask_first, publish
from micro_projects.web.transactions import begin_create, begin_form_write, begin_write
lazy from micro_projects.disclosure.objections import actions, decision_actions, filing_queries
lazy from micro_projects.disclosure.objections.actions import ObjectionInput

PROCEDURE = "procedure"
ONLY_ONE = 3
"""The choice count for a single-subject notice (blank, procedure, subject). Its subject is preselected."""


@bp.get("/notices/<code>/object")
@allow("objection.file")
def object_form(code: str) -> ResponseReturnValue:
    notice = queries.notice(code)
    form = SharedPhoneObjectionForm() if current_user.limit else ObjectionForm()
    offer_subjects(form, notice)
    if len(form.about.choices) == ONLY_ONE:
        form.about.data = form.about.choices[-1].value
    return _render_objection_form(notice, form)


@bp.post("/notices/<code>/object")
@allow("objection.file")
def object_post(code: str) -> ResponseReturnValue:
    notice = queries.notice(code)
    form = offer_subjects(SharedPhoneObjectionForm() if current_user.limit else ObjectionForm(), notice)
    return handle_form(
        form,
        lambda at: actions.file_objection(get_actor(), notice, read_objection(form, notice), at),
        lambda refused: _render_objection_form(notice, form, refused),
        _open_filed,
    )


def _open_filed(filed: Objection) -> str:
    if current_user.limit:
        phone_limits.open_objections([filed.code])
    return url_for("notices.objection", code=filed.code)


@bp.get("/notices/<code>/enter")
@allow("objection.enter")
def enter_form(code: str) -> ResponseReturnValue:
    resident = helped(request.args.get("resident"))
    form = AssistedObjectionForm(
        resident=resident.entry.code if resident else "", channel="counter" if resident else None
    )
    return _render_objection_form(queries.notice(code), form)


@bp.post("/notices/<code>/enter")
@allow("objection.enter")
def enter_post(code: str) -> ResponseReturnValue:
    notice = queries.notice(code)
    form = offer_subjects(AssistedObjectionForm(), notice)
    valid = form.validate()
    if valid and form.channel.data == "letter" and not form.box_on.data:
        form.box_on.errors = [_("请填写交信日期。")]
        valid = False
    today = now().astimezone(ZONE).date()
    is_running = objection_rules.running(
        notice.posted_at, notice.ends_at, now()
    )  # otherwise the action explains
    if valid and is_running and form.channel.data != "letter" and form.box_on.data not in (None, today):
        form.box_on.errors = [
            _("只有来信才填写交信日期。当面或来电提出的，请清空日期，并在内容中写明实际日期。")
        ]
        valid = False
    if not valid:
        return _render_objection_form(notice, form), 422
    box_on = form.box_on.data if form.channel.data == "letter" else None
    content = read_objection(form, notice)
    name = form.name.data or ""
    phone = form.phone.data or ""
    resident = helped(form.resident.data)
    person = resident.entry.person_id if resident else None

    def enter_objection(at: datetime) -> Objection:
        """Record the objection that a worker entered on someone's behalf."""
        require(resident or name, rules.FORM_INCOMPLETE)
        return actions.enter_objection(
            get_actor(),
            notice,
            content,
            name,
            phone,
            box_on,
            at,
            person_id=person,
            by_phone=form.channel.data == "phone",
        )

    return handle_form(
        None,
        enter_objection,
        lambda refused: _render_objection_form(notice, form, refused),
        lambda created: url_for("notices.objection", code=created.code),
        within=begin_create,
    )


def offer_subjects(form: ObjectionForm, one: Notice) -> ObjectionForm:
    subjects = queries.subjects(one.id)
    titles = page_queries.described(item.subject for item in subjects)
    goes_on = holds_nothing(one)
    if goes_on:
        form.about.description = ""
    form.about.choices = [
        SelectChoice("", _("请选择")),
        SelectChoice(PROCEDURE, _("办理程序") if goes_on else _("办理程序（所有事项均暂缓）")),
        *(
            SelectChoice(item.code, _format_subject_label(item, titles.get(item.subject.id)))
            for item in subjects
        ),
    ]
    return form


def _format_subject_label(listed_subject: queries.ListedSubject, described: SubjectLink | None) -> str:
    if listed_subject.subject.kind == objection_rules.WHOLE:
        return str(_("%(round)s的全部结果（按程序异议登记，各项均暂缓）", round=listed_subject.code))
    return f"{listed_subject.code} {described.title}" if described else listed_subject.code


def read_objection(form: ObjectionForm, one: Notice) -> ObjectionInput:
    subject = None
    if form.about.data != PROCEDURE:
        subject = filing_queries.by_code_in_notice(one.id, form.about.data)
    code = (
        reading_codes.hash_code(get_actor().id, form["reading_code"].data) if "reading_code" in form else None
    )
    return ObjectionInput(subject, form.text.data, form.shielded.data, form.affected.data or "", code)


def _render_objection_form(notice: Notice, form: ObjectionForm, refused: Refused | None = None) -> str:
    """Render the objection form for a notice: the worker's version if `form` is an `AssistedObjectionForm`."""
    is_assisted = isinstance(form, AssistedObjectionForm)
    require(not is_assisted or may(get_actor(), "objection.enter", notice.place_id, notice.path), NOT_ALLOWED)
    if form.about.choices is None:
        offer_subjects(form, notice)
    at = now()
    return render_template(
        "disclosure/objections/enter.html" if is_assisted else "disclosure/objections/object.html",
        notice=notice,
        title=display.title(notice),
        form=form,
        extra=format_refusal_lines(refused),
        notable=_list_notable(notice) if is_assisted and notice.ends_at and notice.ends_at <= at else [],
        running=objection_rules.running(notice.posted_at, notice.ends_at, at),
        holds_nothing=holds_nothing(notice),
        owed=awaits_extension(notice, at),
        entitled=bool(actions.standing_of(get_actor(), notice)),
    )


def _list_notable(notice: Notice) -> list[tuple[str, str]]:
    """Return the code and label of each record of the notice that takes a note."""
    subjects = [item for item in queries.subjects(notice.id) if item.subject.kind in ("proposal", "project")]
    titles = page_queries.described(item.subject for item in subjects)
    return [(item.code, _format_subject_label(item, titles.get(item.subject.id))) for item in subjects]


# A single objection


@bp.get("/objections/<code>")
@allow("objection.read")
def objection(code: str) -> ResponseReturnValue:
    return _render_objection_page(objection_queries.find(code))


def _render_objection_page(case: Case, status: int = 200, **context: Any) -> ResponseReturnValue:
    objection_row = case.objection
    by = get_actor_or_none()
    panel = objection_queries.panel(objection_row) if objection_row.panel_lot_id else []
    seat = next((member for member in panel if by and member.person_id == by.person_id), None)
    handles = objection_row.state in ("received", "acknowledged") and _is_handler(
        by, objection_row, case.notice
    )
    has_conflict = handles and decision_actions.has_conflict(
        get_actor(), [objection_row], handler_assignment.load_subjects([objection_row], case.notice)
    )
    handles = handles and not has_conflict
    is_objector = by is not None and by.person_id == objection_row.person_id
    is_helper = objection_row.channel != "web" and may(
        by, "objection.enter", case.notice.place_id, case.notice.path
    )
    form = context.pop("decide_form", None) or DecisionForm()
    is_moot = (handles or objection_row.state == "upheld") and conflict_queries.is_overtaken(
        case.notice, objection_row.decided_at or now()
    )
    form.outcome.choices = outcomes(case.notice.kind, overtaken=is_moot)
    subjects = [Subject(case.about.kind, case.about.id)] if case.about else []
    record_version(objection_row.level)
    page = render_template(
        "disclosure/objections/objection.html",
        **case._asdict(),
        title=display.title(case.notice),
        words=objection_rules,
        holds_nothing=holds_nothing(case.notice),
        effect=_describe_consequence(case.notice.kind, objection_row.outcome or "", is_moot),
        described=page_queries.described(subjects),
        decisions=list_answers(objection_row.id),
        appeals=objection_queries.appeals(objection_row.id),
        lots=objection_queries.panel_draws(objection_row)
        if objection_row.panel_lot_id or objection_row.level or panel
        else [],
        panel=panel,
        seat=seat,
        handles=handles,
        aside=translate_refusal(objection_rules.TOOK_PART, {}) if has_conflict else (),
        others=len(objection_queries.list_related(objection_row))
        if handles and objection_row.handler_id
        else 0,
        own=is_objector,
        renewable=is_objector and actions.is_renewable(case.objection),
        acts_for=is_objector or is_helper,
        reads=is_objector or handles,
        is_auditor=independence.audits(by, case.notice.path),
        decide_form=form,
        appeal_form=context.pop("appeal_form", None) or Appeal(),
        at=now(),
        **context,
    )
    return page, status


def _is_handler(by: Actor | None, objection: Objection, notice: Notice) -> bool:
    return by is not None and decision_actions.is_handler(by, objection, notice)


def _describe_consequence(kind: str, outcome: str, overtaken: bool) -> str | None:
    """Return the message describing an outcome's consequence for a notice kind, or None if it has none."""
    effect = objection_rules.EFFECTS.get((kind, outcome))
    return objection_rules.OVERTAKEN[kind] if effect and overtaken else effect


def outcomes(kind: str, *, overtaken: bool = False) -> list[SelectChoice]:
    """Return the outcome choices for an objection to a notice of `kind`, each labelled with its consequence."""
    choices = []
    for outcome in (*objection_rules.CONSEQUENCES.get(kind, ()), *objection_rules.GOES_ON):
        label = _(objection_rules.OUTCOMES[outcome])
        effect = _describe_consequence(kind, outcome, overtaken)
        if effect:
            label = _("%(outcome)s。后续处理：%(effect)s", outcome=label, effect=_(effect))
        choices.append(SelectChoice(outcome, label))
    return choices


def _apply_step(code: str, step: Callable[[Actor, Objection, datetime], None]) -> ResponseReturnValue:
    """Apply `step` in a write transaction, unless the objection was appealed since the form loaded."""
    case = objection_queries.find(code)
    with begin_form_write() as at:
        require_unchanged(case.objection.level)
        step(get_actor(), case.objection, at)
    return redirect(url_for("notices.objection", code=code), 303)


@bp.post("/objections/<code>/acknowledge")
@allow("objection.acknowledge")
def acknowledge(code: str) -> ResponseReturnValue:
    return _apply_step(code, decision_actions.acknowledge)


@bp.post("/objections/<code>/withdraw")
@allow("objection.withdraw")
@ask_first(N_("撤回后，该异议不再办理，且无法恢复。"))
def withdraw(code: str) -> ResponseReturnValue:
    return _apply_step(code, actions.withdraw)


@bp.post("/objections/<code>/accept")
@allow("objection.accept")
@ask_first(N_("接受答复后，将无法再申请复核。"))
def accept(code: str) -> ResponseReturnValue:
    return _apply_step(code, actions.accept)


@bp.post("/objections/<code>/renew")
@allow("objection.file")
def renew_objection(code: str) -> ResponseReturnValue:
    """File again the user's objection, which a worker ended for them."""
    case = objection_queries.find(code)
    with begin_form_write() as at:
        renewed = actions.renew_objection(get_actor(), case.objection, at)
    return redirect(_open_filed(renewed), 303)


@bp.post("/objections/<code>/decide")
@allow("objection.decide")
def decide(code: str) -> ResponseReturnValue:
    form = DecisionForm()
    return _handle_decision_form(
        code, form, partial(decision_actions.decide, given_on=form.given_on.data), publish
    )


@bp.post("/objections/<code>/vote")
@allow("objection.vote")
def vote(code: str) -> ResponseReturnValue:
    """Record a panel member's vote. There is no preview, because it would reveal how the others voted."""
    return _handle_decision_form(code, DecisionForm(), decision_actions.vote, begin_write)


def _handle_decision_form(
    code: str,
    form: DecisionForm,
    step: Callable[[Actor, Objection, str, str, datetime], None],
    within: Callable[[], AbstractContextManager[datetime]],
) -> ResponseReturnValue:
    """Pass the outcome and reply to `step` in the transaction `within`."""
    case = objection_queries.find(code)
    form.outcome.choices = outcomes(case.notice.kind)

    def apply_decision(at: datetime) -> None:
        """Refuse if the appeal level has changed since the page was loaded."""
        require_unchanged(case.objection.level)
        step(get_actor(), case.objection, form.outcome.data, form.answer.data, at)

    return handle_form(
        form,
        apply_decision,
        lambda refused: _render_objection_page(
            objection_queries.find(code), extra=format_refusal_lines(refused), decide_form=form
        ),
        url_for("notices.objection", code=code),
        within=within,
    )


@bp.post("/objections/<code>/appeal")
@allow("objection.appeal")
def appeal(code: str) -> ResponseReturnValue:
    case = objection_queries.find(code)
    form = Appeal()

    def file_appeal(at: datetime) -> None:
        """Refuse if the appeal level has changed since the page was loaded."""
        require_unchanged(case.objection.level)
        actions.appeal(get_actor(), case.objection, form.text.data, at)

    return handle_form(
        form,
        file_appeal,
        lambda refused: _render_objection_page(
            objection_queries.find(code), extra=format_refusal_lines(refused), appeal_form=form
        ),
        url_for("notices.objection", code=code),
    )


@bp.post("/objections/<code>/identity")
@allow("objection.reveal")
def identity(code: str) -> ResponseReturnValue:
    """Show the objector's name and phone number to the handler and record that in the audit trail."""
    case = objection_queries.find(code)
    with begin_write() as at:
        name, phone = decision_actions.reveal(get_actor(), case.objection, at)
    return _render_objection_page(objection_queries.find(code), identity_name=name, identity_phone=phone)
