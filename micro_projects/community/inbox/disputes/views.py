"""The page of what was recorded in one's name, and the examiner's."""

from __future__ import annotations

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import lazy_gettext as _l
from wtforms import RadioField, TextAreaField
from wtforms.fields import SelectChoice

from micro_projects.community.inbox.blueprint import bp
from micro_projects.community.inbox.disputes import actions, queries, readers, rules
from micro_projects.community.inbox.disputes.models import OwnDispute
from micro_projects.community.inbox.rules import NO_LETTER
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.roll.flat_queries import list_housemates
from micro_projects.community.people.sign_in import phones
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.forms import Form, at_most, reject_personal_numbers, require_choice, required
from micro_projects.web.preview import publish
from micro_projects.web.security import same_site
from micro_projects.web.transactions import begin_write

bp.add_app_template_global(readers.list_phone_records)
bp.add_app_template_global(readers.list_letter_records)
bp.add_app_template_global(readers.list_readable_records)


class _AnswerForm(Form):
    outcome = RadioField(
        _l("核查结果"),
        [require_choice()],
        choices=[SelectChoice(key, _l(label)) for key, label in rules.OUTCOMES.items()],
    )
    answer = TextAreaField(_l("给本人的答复"), [required(), at_most(500), reject_personal_numbers])


@bp.app_template_global()
def name_phone_members() -> dict[int, str]:
    """Return the full names of this phone's present and former people."""
    return people_queries.secrets(list(readers.list_phone_members()), "name")


@bp.get("/letters/own")
@allow("letters.dispute")
def show_own_records() -> str:
    return render_template("community/own_records.html")


@bp.post("/letters/<int:number>/dispute")
@allow("letters.dispute")
def dispute_record(number: int) -> ResponseReturnValue:
    with begin_write() as at:
        found = (record for record in readers.list_readable_records() if record.letter.id == number)
        actions.dispute_record(actions.DISPUTER, require_found(next(found, None), NO_LETTER), at)
    return redirect(url_for("letters.show_own_records", _anchor=f"record-{number}"), 303)


@bp.post("/letters/own/seen")
@allow("letters.dispute")
def dismiss_records() -> ResponseReturnValue:
    """Take the records that a page showed off this phone's other pages."""
    shown_id = parse_integer(request.form.get("up_to", "")) or 0
    with begin_write():
        if records := readers.list_phone_records():
            phones.mark_told(min(shown_id, records[0].letter.id))
    return redirect(same_site(request.form.get("next"), url_for("front.home")), 303)


@bp.post("/roll/dispute")
@allow("people.roll_check")
def dispute_flat() -> ResponseReturnValue:
    with begin_write() as at:
        actions.dispute_flat(get_actor(), at)
    return redirect(url_for("letters.show_own_records"), 303)


@bp.route("/disputes/<int:number>", methods=["GET", "POST"])
@allow("letters.answer_dispute")
def answer_dispute(number: int) -> ResponseReturnValue:
    """Show an examiner whom to ask about what, and take their answer or their mark on what cannot be corrected."""
    dispute = require_found(db.session.get(OwnDispute, number), NO_LETTER)
    actions.require_examiner(get_actor(), dispute, now())
    form = _AnswerForm()

    def render_page(refused: Refused | None) -> str:
        housemates = list_housemates(dispute.person_id) if dispute.kind == "flat" else []
        person_ids = [dispute.person_id, *(entry.person_id for entry in housemates)]
        return render_template(
            "community/answer_dispute.html",
            record=queries.list_records(OwnDispute.id == number)[0],
            names=people_queries.names(person_ids) | people_queries.secrets(person_ids, "name"),
            flat=queries.find_last_flat(dispute.person_id),
            housemates=housemates,
            outcomes=rules.OUTCOMES,
            is_proposer=dispute.proposed_by == get_actor().id,
            form=form,
            extra=format_refusal_lines(refused),
        )

    marks = "mark" in request.form
    return handle_form(
        None if marks else form,
        lambda at: (
            actions.mark_record(get_actor(), dispute, at)
            if marks
            else actions.answer_dispute(get_actor(), dispute, form.outcome.data, form.answer.data, at)
        ),
        render_page,
        url_for("letters.answer_dispute", number=number),
        within=publish,
    )
