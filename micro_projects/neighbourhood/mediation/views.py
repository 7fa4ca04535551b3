"""Confidential cases: found and read by those they concern alone. Nothing of them stays in a browser."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import date, datetime
from typing import Any

from flask import make_response, render_template, request, url_for
from flask_babel import gettext as _

from micro_projects.community.places import queries as places
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.mediation import actions, forms, queries, rules
from micro_projects.neighbourhood.mediation import talking_actions as talking
from micro_projects.neighbourhood.mediation.queries import Case
from micro_projects.web import paging
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.transactions import begin_create


def secret_page(template: str, **facts: Any) -> Any:
    """A page that the browser forgets: nobody finds it by going back."""
    answer = make_response(render_template(f"neighbourhood/mediation/{template}", rules=rules, **facts))
    answer.headers["Cache-Control"] = "no-store"
    return answer


@bp.get("/c/<place>/mediation")
@allow("mediation.read_counts")
def mediation(place: str) -> Any:
    """What mediation and the legal counsel are for, and how many turned to them."""
    community, until = places.community(place), rules.counted_until(now().astimezone(ZONE))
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
def private() -> Any:
    """What only I can read: my mediations and legal questions, and an invitation to answer."""
    return _private(forms.Invitation(formdata=None))


def _private(form: forms.Invitation, refused: Refused | None = None) -> Any:
    who = get_actor()
    community = db.session.get(Place, who.rolls[0].place_id) if who.rolls else None
    return secret_page(
        "private.html",
        place=community,
        form=form,
        extra=format_refusal_lines(refused),
        mediations=queries.mine(who.id, paging.after_id("cases")),
        questions=queries.questions(who, paging.after_id("questions")),
    )


@bp.post("/private")
@allow("mediation.join")
def answer_invitation() -> Any:
    """Take part, or not."""
    form = forms.Invitation()
    return handle_form(
        form,
        lambda at: actions.answer_invitation(get_actor(), form.code.data, form.willing.data == "yes", at),
        lambda refused: _private(form, refused),
        lambda made: (
            url_for("neighbourhood.mediation_case", token=made.token)
            if made.state != "refused"
            else url_for("neighbourhood.private")
        ),
    )


@bp.get("/c/<place>/mediation/new")
@allow("mediation.request")
def request_mediation(place: str) -> Any:
    """The form."""
    return secret_page("request.html", place=places.community(place), form=forms.Request(), extra=[])


@bp.post("/c/<place>/mediation/new")
@allow("mediation.request")
def request_mediation_post(place: str) -> Any:
    """Ask for it."""
    community, form = places.community(place), forms.Request()
    return handle_form(
        form,
        lambda at: actions.request(get_actor(), community, form.kind.data, form.text.data, at),
        lambda refused: secret_page(
            "request.html", place=community, form=form, extra=format_refusal_lines(refused)
        ),
        lambda made: url_for("neighbourhood.mediation_case", token=made.token),
        within=begin_create,
    )


@bp.get("/mediations/<token>")
@allow("mediation.read")
def mediation_case(token: str) -> Any:
    """One case, for its three people."""
    return _page(token)


def _page(token: str, refused: Refused | None = None, **sent: Any) -> Any:
    case = queries.case(get_actor(), token)
    row, mine = case.mediation, case.mine
    course = queries.course(case)
    party = mine.part in rules.PARTIES
    record_version(_questions(course))
    return secret_page(
        "mediation.html",
        case=row,
        party=party,
        course=course,
        code=base32.grouped(course[0].code, rules.CODE_GROUP) if row.state == "requested" else "",
        asked=party and mine.said is None,
        proposed=next((line.by for line in reversed(course) if line.act == "propose"), ""),
        extra=format_refusal_lines(refused),
        told=next(iter(sent), ""),
        forms=_forms(row.state, mine.part == "mediator") | sent,
    )


def _questions(course: Sequence[queries.Line]) -> int:
    """How many mediators and agreements were put to the parties: an answer is to the newest."""
    return sum(line.act in ("propose", "draft") for line in course)


def _forms(state: str, mediates: bool) -> dict[str, Any]:
    if state != "talking":
        return {}
    own = {
        "sitting": forms.Sitting(prefix="at-"),
        "draft": forms.Agreement(prefix="as-"),
        "fail": forms.Failure(prefix="no-"),
    }
    return {"say": forms.Say()} | (own if mediates else {})


def _yes() -> bool:
    """Which of two buttons was pressed."""
    answer = request.form.get("answer")
    require(answer in ("yes", "no"), rules.NOT_NOW)
    return answer == "yes"


def _step(token: str, do: Callable[[Case, datetime], None], form: Any = None, name: str = "") -> Any:
    return handle_form(
        form,
        lambda at: do(queries.case(get_actor(), token), at),
        lambda refused: _page(token, refused, **({name: form} if name else {})),
        url_for("neighbourhood.mediation_case", token=token),
    )


def _answer(token: str, give: Callable[[Actor, Case, bool, datetime], None]) -> Any:
    def do(case: Case, at: datetime) -> None:
        require_unchanged(_questions(queries.course(case)))
        give(get_actor(), case, _yes(), at)

    return _step(token, do)


@bp.post("/mediations/<token>/mediator")
@allow("mediation.speak")
def answer_mediator(token: str) -> Any:
    """This one, or another."""
    return _answer(token, actions.answer_mediator)


@bp.post("/mediations/<token>/recuse")
@allow("mediation.speak")
def recuse_mediator(token: str) -> Any:
    """The mediator has to do with it."""
    return handle_form(
        None,
        lambda at: actions.recuse(get_actor(), queries.case(get_actor(), token), at),
        lambda refused: _page(token, refused),
        url_for("neighbourhood.private"),  # the case is not theirs any more
    )


@bp.post("/mediations/<token>/say")
@allow("mediation.speak")
def say_in_mediation(token: str) -> Any:
    """A word for the others."""
    form = forms.Say()
    return _step(token, lambda case, at: talking.say(get_actor(), case, form.text.data, at), form, "say")


@bp.post("/mediations/<token>/sitting")
@allow("mediation.speak")
def sitting(token: str) -> Any:
    """When and where they meet."""
    form = forms.Sitting(prefix="at-")
    return _step(
        token,
        lambda case, at: talking.say(get_actor(), case, form.text.data, at, sitting=True),
        form,
        "sitting",
    )


@bp.post("/mediations/<token>/agreement")
@allow("mediation.speak")
def draft_agreement(token: str) -> Any:
    """What both agreed on, to be signed."""
    form = forms.Agreement(prefix="as-")

    def do(case: Case, at: datetime) -> None:
        until: date = form.until.data
        talking.draft(get_actor(), case, form.text.data, until, at)

    return _step(token, do, form, "draft")


@bp.post("/mediations/<token>/agreement/answer")
@allow("mediation.speak")
def answer_agreement(token: str) -> Any:
    """Sign it, or go on talking."""
    return _answer(token, talking.answer_agreement)


@bp.post("/mediations/<token>/kept")
@allow("mediation.speak")
def answer_kept(token: str) -> Any:
    """Whether it was kept."""
    return _step(token, lambda case, at: talking.answer_kept(get_actor(), case, _yes(), at))


@bp.post("/mediations/<token>/leave")
@allow("mediation.speak")
def leave_mediation(token: str) -> Any:
    """No longer."""
    return _step(token, lambda case, at: talking.leave(get_actor(), case, at))


@bp.post("/mediations/<token>/fail")
@allow("mediation.speak")
def fail_mediation(token: str) -> Any:
    """No agreement, says the mediator."""
    form = forms.Failure(prefix="no-")
    return _step(token, lambda case, at: talking.fail(get_actor(), case, form.text.data, at), form, "fail")
