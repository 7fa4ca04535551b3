"""Mediation views. Case pages are restricted to participants and never cached."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import date, datetime
from typing import Any

from flask import make_response, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.people.models import Person
from micro_projects.community.people.roll.assisted_resident import helped, require_assisted_resident
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.confirmation import require_confirmation
from micro_projects.neighbourhood.mediation import forms, queries, rules
from micro_projects.neighbourhood.mediation.queries import Case
from micro_projects.web import paging
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.transactions import begin_create
lazy from micro_projects.neighbourhood.mediation import actions, negotiation_actions

_CASE_ENDS = N_("本次调解将就此结束，无法恢复；如仍需调解，须重新申请。")
_ANSWER_FINAL = N_("回答提交后无法修改。")
_MEDIATOR_LEAVES = N_("该调解员将不再办理此事。如社区没有其他调解员，调解将无法继续。")


def secret_page(template: str, **facts: Any) -> ResponseReturnValue:
    response = make_response(render_template(f"neighbourhood/mediation/{template}", rules=rules, **facts))
    response.headers["Cache-Control"] = "no-store"
    return response


@bp.get("/c/<place>/mediation")
@allow("mediation.read_counts")
def mediation(place: str) -> str:
    community = place_queries.community(place)
    until = rules.counted_until(now().astimezone(ZONE))
    counts = queries.counts(community.id, until)
    return render_template(
        "neighbourhood/mediation/counts.html",
        place=community,
        until=until,
        counts=counts,
        kinds=[kind for kind in rules.KINDS if any(counts.get((kind, end)) for end in rules.OUTCOMES)],
        columns=[(_(word), "text") for word in (N_("纠纷或问题类型"), *rules.OUTCOMES.values())],
        answered=queries.answered(community.id, until),
        rules=rules,
    )


@bp.get("/private")
@allow("mediation.read")
def private() -> ResponseReturnValue:
    return _render_private_page(forms.Invitation(formdata=None))


def _render_private_page(form: forms.Invitation, refused: Refused | None = None) -> ResponseReturnValue:
    actor = get_actor()
    community = db.session.get(Place, actor.rolls[0].place_id) if actor.rolls else None
    return secret_page(
        "private.html",
        place=community,
        form=form,
        extra=format_refusal_lines(refused),
        mediations=queries.list_own_cases(actor.id, paging.after_id("cases")),
        questions=queries.questions(actor, paging.after_id("questions")),
    )


@bp.post("/private")
@allow("mediation.join")
def answer_invitation() -> ResponseReturnValue:
    form = forms.Invitation()
    return handle_form(
        form,
        lambda at: actions.answer_invitation(get_actor(), form.code.data, form.willing.data == "yes", at),
        lambda refused: _render_private_page(form, refused),
        lambda case: (
            url_for("neighbourhood.mediation_case", token=case.token)
            if case.state != "refused"
            else url_for("neighbourhood.private")
        ),
        within=require_confirmation(_(_CASE_ENDS) if form.willing.data == "no" else ""),
    )


@bp.get("/c/<place>/mediation/new")
@allow("mediation.request")
def request_mediation(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    return _render_request(
        community, forms.Request(resident=request.args.get("resident"), holders=_list_mediators(community.id))
    )


def _list_mediators(place_id: int) -> Sequence[Person]:
    return queries.list_office_holders(place_queries.by_id(place_id), rules.OFFICES, now())


@bp.post("/c/<place>/mediation/new")
@allow("mediation.request")
def request_mediation_post(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    form = forms.Request(holders=_list_mediators(community.id))
    return handle_form(
        form,
        lambda at, resident: actions.request(
            get_actor(),
            community,
            form.kind.data,
            form.text.data,
            at,
            contact=form.contact.data or "",
            resident=resident.entry if resident else None,
            excluded=form.read_excluded(),
        ),
        lambda refused: _render_request(community, form, refused),
        lambda case: (
            url_for("neighbourhood.request_mediation", place=place, sent=1)
            if form.resident.data
            else url_for("neighbourhood.mediation_case", token=case.token)
        ),
        ahead=lambda: require_assisted_resident(form.resident.data),
        within=begin_create,
    )


def _render_request(place: Place, form: forms.Request, refused: Refused | None = None) -> ResponseReturnValue:
    """Render the request form, naming the mediators so that the applicant knows who would read it."""
    return secret_page(
        "request.html",
        place=place,
        form=form,
        resident=helped(form.resident.data),
        listed=get_actor().roll_entry(place.id) is not None,
        mediators=[choice.label for choice in form.excluded.choices],
        extra=format_refusal_lines(refused),
    )


@bp.get("/mediations/<token>")
@allow("mediation.read")
def mediation_case(token: str) -> ResponseReturnValue:
    return _render_case_page(token)


def _render_case_page(
    token: str, refused: Refused | None = None, **submitted_forms: Any
) -> ResponseReturnValue:
    case = queries.case(get_actor(), token)
    row = case.mediation
    own_part = case.mine
    history = queries.load_history(case)
    is_party = own_part.part in rules.PARTIES
    drafts = [line for line in history if line.act == "draft"]
    record_version(_get_case_version(history))
    return secret_page(
        "mediation.html",
        case=row,
        is_party=is_party,
        history=history,
        code=base32.grouped(history[0].code, rules.CODE_GROUP) if row.state == "requested" else "",
        awaits_answer=is_party and own_part.said is None and not case.is_in_person,
        agreement=drafts[-1] if row.state in rules.WITH_AGREEMENT else None,
        may_change_mediator=actions.may_change_mediator(case),
        in_person=case.is_in_person,
        proposed=next((line.by for line in reversed(history) if line.act == "propose"), ""),
        extra=format_refusal_lines(refused),
        submitted_form=next(iter(submitted_forms), ""),
        forms=_build_forms(case, drafts[-1] if drafts else None) | submitted_forms,
    )


def _get_case_version(history: Sequence[queries.HistoryEntry]) -> int:
    """Count the mediators and agreements proposed so far; used as the case's version for optimistic locking."""
    return sum(line.act in ("propose", "draft", "signed") for line in history)


def _build_forms(case: Case, last_draft: queries.HistoryEntry | None) -> dict[str, Any]:
    """Return the forms available in a mediation state, by name; the mediator gets additional ones."""
    state = case.mediation.state
    mediates = case.mine.part == "mediator"
    if state == "requested" and not case.people("mediator"):
        return {"consent": forms.Consent(holders=_list_mediators(case.mediation.place_id))}
    if state != "talking":
        return {}
    mediator_forms = {
        "sitting": forms.MeetingForm(prefix="at-"),
        "draft": forms.Agreement(prefix="as-", text=last_draft.text if last_draft else ""),
        "fail": forms.Failure(prefix="no-"),
    }
    return {"say": forms.MessageForm()} | (mediator_forms if mediates else {})


def _read_yes_no() -> bool:
    answer = request.form.get("answer")
    require(answer in ("yes", "no"), rules.NOT_NOW)
    return answer == "yes"


def _handle_case_form(
    token: str,
    action: Callable[[Case, datetime], None],
    form: Any = None,
    name: str = "",
    consequence: str = "",
) -> ResponseReturnValue:
    """Run `action` on the mediation with this token in a write transaction, then redirect to its page.

    On error, re-render the page with `form` under `name`. A `consequence` must be confirmed first.
    """
    return handle_form(
        form,
        lambda at: action(queries.case(get_actor(), token), at),
        lambda refused: _render_case_page(token, refused, **({name: form} if name else {})),
        url_for("neighbourhood.mediation_case", token=token),
        within=require_confirmation(consequence),
    )


def _handle_yes_no_answer(
    token: str, record_answer: Callable[[Actor, Case, bool, datetime], None], **consequences: str
) -> ResponseReturnValue:
    """Handle a party's yes/no answer in a mediation by calling `record_answer`, unless the proposed mediator or
    agreement changed since the page was loaded. `consequences` says what to confirm first for ``yes`` or ``no``.
    """

    def answer_if_unchanged(case: Case, at: datetime) -> None:
        require_unchanged(_get_case_version(queries.load_history(case)))
        record_answer(get_actor(), case, _read_yes_no(), at)

    return _handle_case_form(
        token, answer_if_unchanged, consequence=consequences.get(request.form.get("answer", ""), "")
    )


@bp.post("/mediations/<token>/mediator")
@allow("mediation.speak")
def answer_mediator(token: str) -> ResponseReturnValue:
    return _handle_yes_no_answer(token, actions.answer_mediator, no=_(_MEDIATOR_LEAVES))


@bp.post("/mediations/<token>/consent")
@allow("mediation.speak")
def consent_to_mediator(token: str) -> ResponseReturnValue:
    form = forms.Consent(holders=_list_mediators(queries.case(get_actor(), token).mediation.place_id))
    return _handle_case_form(
        token,
        lambda case, at: actions.consent(
            get_actor(), case, form.contact.data, at, excluded=form.read_excluded()
        ),
        form,
        "consent",
    )


@bp.post("/mediations/<token>/in-person")
@allow("mediation.speak")
def record_in_person(token: str) -> ResponseReturnValue:
    return _handle_yes_no_answer(
        token, negotiation_actions.record_in_person, yes=_(_ANSWER_FINAL), no=_(_ANSWER_FINAL)
    )


@bp.post("/mediations/<token>/recuse")
@allow("mediation.speak")
def recuse_mediator(token: str) -> ResponseReturnValue:
    return handle_form(
        None,
        lambda at: actions.recuse(get_actor(), queries.case(get_actor(), token), at),
        lambda refused: _render_case_page(token, refused),
        url_for("neighbourhood.private"),  # they can no longer read the case
        within=require_confirmation(_(_MEDIATOR_LEAVES)),
    )


@bp.post("/mediations/<token>/say")
@allow("mediation.speak")
def say_in_mediation(token: str) -> ResponseReturnValue:
    form = forms.MessageForm()
    return _handle_case_form(
        token, lambda case, at: negotiation_actions.say(get_actor(), case, form.text.data, at), form, "say"
    )


@bp.post("/mediations/<token>/sitting")
@allow("mediation.speak")
def sitting(token: str) -> ResponseReturnValue:
    form = forms.MeetingForm(prefix="at-")
    return _handle_case_form(
        token,
        lambda case, at: negotiation_actions.say(get_actor(), case, form.text.data, at, sitting=True),
        form,
        "sitting",
    )


@bp.post("/mediations/<token>/agreement")
@allow("mediation.speak")
def draft_agreement(token: str) -> ResponseReturnValue:
    form = forms.Agreement(prefix="as-")

    def save_draft(case: Case, at: datetime) -> None:
        until: date = form.until.data
        negotiation_actions.draft(get_actor(), case, form.text.data, until, at)

    return _handle_case_form(token, save_draft, form, "draft")


@bp.post("/mediations/<token>/agreement/answer")
@allow("mediation.speak")
def answer_agreement(token: str) -> ResponseReturnValue:
    return _handle_yes_no_answer(
        token, negotiation_actions.answer_agreement, yes=_("协议经双方签署即生效，不得单方面撤回。")
    )


@bp.post("/mediations/<token>/agreement/retract")
@allow("mediation.speak")
def retract_agreement(token: str) -> ResponseReturnValue:
    return _handle_case_form(token, lambda case, at: negotiation_actions.retract_draft(get_actor(), case, at))


@bp.post("/mediations/<token>/kept")
@allow("mediation.speak")
def answer_kept(token: str) -> ResponseReturnValue:
    return _handle_case_form(
        token,
        lambda case, at: negotiation_actions.answer_kept(get_actor(), case, _read_yes_no(), at),
        consequence=_(_ANSWER_FINAL),
    )


@bp.post("/mediations/<token>/leave")
@allow("mediation.speak")
def leave_mediation(token: str) -> ResponseReturnValue:
    return _handle_case_form(
        token, lambda case, at: negotiation_actions.leave(get_actor(), case, at), consequence=_(_CASE_ENDS)
    )


@bp.post("/mediations/<token>/fail")
@allow("mediation.speak")
def fail_mediation(token: str) -> ResponseReturnValue:
    form = forms.Failure(prefix="no-")
    return _handle_case_form(
        token,
        lambda case, at: negotiation_actions.fail(get_actor(), case, form.text.data, at),
        form,
        "fail",
        _(_CASE_ENDS),
    )
