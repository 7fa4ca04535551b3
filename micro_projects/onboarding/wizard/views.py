"""The setup wizard, the public list of duties and a community's settings."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation.rules import require_login
from micro_projects.community.people.roll.growth import sum_by_issuer
from micro_projects.community.people.rules import ROLL_WAYS
from micro_projects.community.people.sign_in.two_step_views import complete_sign_in
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.features import FEATURES
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.forms import DECIDERS
from micro_projects.kernel.refusal import Refused, require
from micro_projects.onboarding import queries, setup_code
from micro_projects.onboarding.blueprint import bp
from micro_projects.onboarding.rules import ALREADY, NOT_OPEN
from micro_projects.onboarding.wizard.forms import AccountStep, CommunityStep, PeopleStep, SettingsForm
from micro_projects.web import sole_community
from micro_projects.web.access import allow, may, permit
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import Form
from micro_projects.web.optimistic_lock import Values, guard_edit, record_values
from micro_projects.web.transactions import begin_write
lazy from micro_projects.cycles.presets import PRESETS
lazy from micro_projects.onboarding.wizard import actions, rules


@bp.before_app_request
def load_sole_community() -> None:
    """Let every worker process learn of a community that another one has just set up."""
    if request.endpoint not in ("static", "front.healthz", "front.readyz", "monitoring.show_metrics"):
        sole_community.load()


@bp.get("/start/community")
@allow("founding.found")
def show_wizard() -> ResponseReturnValue:
    if queries.is_founded() or not setup_code.is_open():
        return redirect(url_for("founding.start"))
    return _render_step((CommunityStep(), PeopleStep(), AccountStep()), 1)


@bp.post("/start/community")
@allow("founding.found")
def submit_wizard() -> ResponseReturnValue:
    """Move one step forward or back, or create the community. Hidden fields carry the other steps' answers."""
    require(not queries.is_founded(), ALREADY)
    require(setup_code.is_open(), NOT_OPEN)
    forms = community, council, account = CommunityStep(), PeopleStep(), AccountStep()
    step = min(max(request.form.get("step", 1, int), 1), len(forms))
    if "back" in request.form:
        return _render_step(forms, max(step - 1, 1))
    for number, form in enumerate(forms[:step], 1):
        if not form.validate():
            return _render_step(forms, number), 422
    if step < len(forms):
        return _render_step(forms, step + 1)
    assert community.budget.data is not None
    setup = rules.Setup(
        community.name.data,
        community.budget.data,
        community.preset.data,
        council.read_members(),
        council.read_holders(),
        community.features.data or (),
        term_until=council.term_until.data,
        has_objection_box=council.has_objection_box.data or (False if council.box_asked.data else None),
        decided_by=community.decided_by.data,
        carries_over=community.leftover.data == "carry",
    )
    try:
        login = require_login(account.login.data)
        password_hash = people_actions.hash_if_strong(account.password.data)
        with begin_write() as at:
            created = actions.create_community(setup, login, password_hash, at)
    except Refused as refused:
        return _render_step(forms, step, format_refusal_lines(refused)), refused.refusal.status
    finally:
        sole_community.forget()
    setup_code.close()
    return complete_sign_in(
        created, url_for("founding.show_duties", place=place_queries.communities()[0].code, created=1)
    )


def _render_step(forms: Sequence[Form], step: int, extra: Sequence[str] = ()) -> str:
    form = forms[step - 1]
    if isinstance(form, PeopleStep) and not form.box_asked.data:
        form.box_asked.data = "1"
        form.has_objection_box.data = forms[0].preset.data != "standalone"
    names = [field.name for other in forms[:2] for field in other if field.name not in form]
    return render_template(
        "onboarding/wizard/step.html",
        step=step,
        form=form,
        community=forms[0],
        council=forms[1],
        carried=[(name, value) for name in names for value in request.form.getlist(name)],
        usual_term_end=rules.suggest_term_end(now().astimezone(ZONE).date()),
        presets=PRESETS,
        deciders=DECIDERS,
        rules=rules,
        extra=extra,
    )


@bp.get("/c/<place>/responsibilities")
@allow("people.holders")
def show_duties(place: str) -> str:
    community = place_queries.community(place)
    holders = people_queries.holders(community.path, now(), list(rules.DUTIES))
    return render_template(
        "onboarding/wizard/duties.html",
        place=community,
        holders={
            role: "、".join(holder.name for holder in holders if holder.role == role) for role in rules.DUTIES
        },
        roll_growth=sum_by_issuer(community.id),
        roll_ways=ROLL_WAYS,
        plan=cycle_queries.newest(community.id) if "created" in request.args else None,
        administers=may(get_actor_or_none(), "founding.edit_settings", community.id, community.path),
        rules=rules,
    )


@bp.route("/c/<place>/settings", methods=["GET", "POST"])
@allow("founding.edit_settings")
def edit_settings(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    by = get_actor()
    permit(by, "founding.edit_settings", community.id, community.path)

    def read_settings() -> Values:
        values = {name: getattr(community, name) for name in ("needs_id_number", "address", "phone")}
        return {**values, "features": [code for code in FEATURES if community.uses(code)]}

    form = SettingsForm(data=record_values(read_settings()))

    @guard_edit(form, read_settings)
    def save_settings(at: datetime) -> None:
        actions.save_settings(
            by,
            community,
            at,
            features=form.features.data,
            needs_id_number=form.needs_id_number.data,
            address=form.address.data or "",
            phone=form.phone.data or "",
        )
        actions.add_grids(by, community, form.read_grids(), at)

    return handle_form(
        form,
        save_settings,
        lambda refused: render_template(
            "onboarding/wizard/settings.html",
            place=community,
            form=form,
            grids=place_queries.grids(community.id),
            extra=format_refusal_lines(refused),
        ),
        url_for("founding.edit_settings", place=community.code, saved=1),
    )
