"""The pages on which a re-election is recorded, confirmed and handed over."""

from __future__ import annotations

from datetime import date, datetime
from functools import partial

from flask import current_app, render_template, request, url_for
from flask.typing import ResponseReturnValue
from markupsafe import Markup

from micro_projects.community.files.models import File
from micro_projects.community.files.rules import READERS
from micro_projects.community.people import directory
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation.rules import GROUP, LIFE
from micro_projects.community.people.appointments.rules import CONFIRMERS
from micro_projects.community.people.role_conflicts import SUPERVISES_ITSELF
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.seats import queries as seat_queries
from micro_projects.deliberation.council.sessions.rules import CHOSEN
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.refusal import Refused
from micro_projects.onboarding.blueprint import bp
from micro_projects.onboarding.handover import actions, queries, rules
from micro_projects.onboarding.handover.conditions import load_conditions
from micro_projects.onboarding.handover.forms import ElectionForm, ReturnForm
from micro_projects.web.access import allow, may, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.preview import publish
from micro_projects.web.secret_flash import read_secret, store_secret
lazy from micro_projects.onboarding.handover import recording_actions
lazy from micro_projects.onboarding.wizard.rules import ALL_DUTIES, suggest_term_end


@bp.route("/c/<place>/council/handover/new", methods=["GET", "POST"])
@allow("council.record_handover")
def record_handover(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    permit(get_actor(), "council.record_handover", community.id, community.path)
    today = now().astimezone(ZONE).date()
    form = ElectionForm(data=None if request.form else _suggest_answers(community, today))

    def record_election(at: datetime) -> None:
        assert form.scan.prepared is not None
        recording_actions.record_election(
            get_actor(), community, form.read_election(), form.scan.prepared, at
        )

    return handle_form(
        form,
        record_election,
        lambda refused: render_template(
            "onboarding/handover/record.html",
            place=community,
            form=form,
            duties=rules.list_duties(is_top_area=community.parent_id is None),
            holders=_load_holder_names(community),
            seats=seat_queries.seats(community.id, today),
            supervisor_rule=SUPERVISES_ITSELF.why,
            extra=format_refusal_lines(refused),
        ),
        url_for("founding.show_handover", place=place),
        within=partial(publish, optional=True),
    )


def _suggest_answers(place: Place, today: date) -> dict[str, str | date]:
    """Return the usual term or, to its recorder, the answers of a returned record."""
    last = queries.find_latest(place.id)
    if last is None or last.confirmed or last.recorded_by != get_actor().id:
        return {"from_on": today, "until_on": suggest_term_end(today)}
    people = queries.load_successors([last])[last.id]
    known = directory.load_people([person.id for person in people])
    # Only a newcomer's phone number came from the recorder.
    lines = {
        key: " ".join(
            filter(None, [person.name, "" if person.is_registered else person.phone, person.household])
        )
        for key, person in known.items()
    }
    return {
        "members": "\n".join(lines[person.id] for person in people if person.row.position),
        "kind": last.election_kind,
        "held_on": last.held_on,
        "from_on": last.from_on,
        "until_on": last.until_on,
        **{
            role: "、".join(lines[person.id] for person in people if role in person.roles)
            for role in ALL_DUTIES
        },
    }


def _load_holder_names(place: Place) -> dict[str, list[str]]:
    holders = [holder for holder in people_queries.holders(place.path, now()) if holder.path == place.path]
    return {role: [holder.name for holder in holders if holder.role == role] for role in ALL_DUTIES}


@bp.get("/c/<place>/council/handover")
@allow("council.hand_over")
def show_handover(place: str) -> ResponseReturnValue:
    """Show the present and outgoing office holders how far the handover is, and what they can do."""
    return _render_handover(place_queries.community(place), None)


def _render_handover(place: Place, refused: Refused | None, form: ReturnForm | None = None) -> str:
    by = get_actor()
    conditions = load_conditions(by, place, now())
    in_office = by.holds(CONFIRMERS, place.path)
    shown = [
        row
        for row in conditions.handovers
        if in_office or (row.confirmed and not by.resting and by.id in conditions.find_issuers(row))
    ]
    people = [person for row in shown for person in conditions.successors[row.id]]
    person_ids = {person.id for person in people} | {row.recorded_by for row in shown}
    person_ids |= {slip.issued_by for person in people for slip in person.slips if slip.issued_by}
    pending = next((row for row in shown if not row.confirmed), None)
    successors = conditions.successors[pending.id] if pending else []
    named = [(role, person.id) for person in successors for role in person.roles]
    return render_template(
        "onboarding/handover/progress.html",
        place=place,
        viewer=by,
        handovers=shown,
        conditions=conditions,
        known=directory.load_people(list(person_ids)) if shown else {},
        holders=_load_holder_names(place) if shown else {},
        seats=seat_queries.seats(place.id, conditions.today) if shown else [],
        leavers=queries.list_leavers(place, named, now()) if named else {},
        obstacle=format_refusal_lines(conditions.find_obstacle(pending)) if pending else [],
        scan=db.session.get(File, pending.scan_id) if pending and by.holds(READERS, place.path) else None,
        may_record=not pending and may(by, "council.record_handover", place.id, place.path),
        form=form or ReturnForm(None),
        duties=ALL_DUTIES,
        chosen=CHOSEN,
        rules=rules,
        extra=format_refusal_lines(refused),
    )


def _get_handover_id() -> int:
    return request.form.get("handover", 0, int)


@bp.post("/c/<place>/council/handover/confirm")
@allow("council.confirm_handover")
def confirm_handover(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    return handle_form(
        None,
        lambda at: actions.confirm_election(get_actor(), community, _get_handover_id(), at),
        partial(_render_handover, community),
        url_for("founding.show_handover", place=place, done="confirmed"),
    )


@bp.post("/c/<place>/council/handover/return")
@allow("council.return_handover")
def return_handover(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    form = ReturnForm()
    return handle_form(
        form,
        lambda at: actions.return_election(
            get_actor(), community, _get_handover_id(), form.reason.data or "", at
        ),
        partial(_render_handover, community, form=form),
        url_for("founding.show_handover", place=place, done="returned"),
    )


@bp.post("/c/<place>/council/handover/slips")
@allow("council.hand_over")
def issue_handover_slips(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    tokens = request.form.getlist("person")
    return handle_form(
        None,
        lambda at: actions.issue_slips(get_actor(), community, _get_handover_id(), tokens, at),
        partial(_render_handover, community),
        lambda codes: store_secret(request.path, list(codes.items()), now()),
    )


@bp.get("/c/<place>/council/handover/slips")
@allow("council.hand_over")
def show_handover_slips(place: str) -> ResponseReturnValue:
    """Show the slips that this session has just issued, to print or to scan from the screen."""
    from micro_projects.web.pdf.render import draw_secret_qr_code

    codes = {key: base32.grouped(code, GROUP) for key, code in read_secret(request.path, now()) or ()}
    names = people_queries.names(list(codes))
    url = current_app.extensions["settings"].base_url + url_for("people.activate")
    page = render_template(
        "onboarding/handover/slips.html",
        place=place_queries.community(place),
        slips=[
            (names[key], code, Markup(draw_secret_qr_code(f"{url}#{code}")))  # nosec B704 - generated SVG
            for key, code in codes.items()
        ],
        url=url,
        days=LIFE.days,
    )
    return page, {"Cache-Control": "no-store"}
