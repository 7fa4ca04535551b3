"""The page of what was recorded in one's name, and the examiner's."""

from __future__ import annotations

from datetime import datetime

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.inbox.blueprint import bp
from micro_projects.community.inbox.disputes import actions, queries, readers, rules
from micro_projects.community.inbox.disputes.forms import build_answer_form
from micro_projects.community.inbox.disputes.models import Dispute
from micro_projects.community.inbox.rules import NO_LETTER
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.roll.flat_queries import list_housemates
from micro_projects.community.people.sign_in import phones
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_, Refused, require_found
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import add_warning, ask_first, publish
from micro_projects.web.security import same_site
from micro_projects.web.transactions import begin_write

_CONSEQUENCE = N_("提交后不能撤回，核查人将当面向您核实。")

bp.add_app_template_global(readers.list_phone_records)
bp.add_app_template_global(readers.list_letter_records)
bp.add_app_template_global(readers.list_readable_records)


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
    with publish() as at:
        found = (record for record in readers.list_readable_records() if record.letter.id == number)
        record = require_found(next(found, None), NO_LETTER)
        if not record.dispute:  # `ask_first` would ask twice where the dispute is disclosed
            add_warning(_("您将反映以下记录不实：%(record)s", record=record.text))
            add_warning(_(_CONSEQUENCE))
        actions.dispute_record(record, at)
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
@ask_first(_CONSEQUENCE)
def dispute_flat() -> ResponseReturnValue:
    with begin_write() as at:
        actions.dispute_flat(get_actor(), at)
    return redirect(url_for("letters.show_own_records"), 303)


@bp.route("/disputes/<int:number>", methods=["GET", "POST"])
@allow("letters.answer_dispute")
def answer_dispute(number: int) -> ResponseReturnValue:
    """Show an examiner whom to ask about what, and take their answer: the first, or one that ends an upheld dispute."""
    dispute = require_found(db.session.get(Dispute, number), NO_LETTER)
    by = get_actor()
    examiners = actions.require_examiner(by, dispute, now())
    record = actions.load_record(dispute)
    questions = record.list_questions()
    form = build_answer_form(record, questions)

    def save(at: datetime) -> None:
        require_unchanged(dispute.status)
        facts = {question.name: form[question.name].data or "" for question in questions}
        actions.answer_dispute(by, dispute, form.outcome.data, form.answer.data, at, facts)

    def render_page(refused: Refused | None) -> str:
        record_version(dispute.status)
        housemates = list_housemates(dispute.person_id) if dispute.kind == "flat" else []
        person_ids = [dispute.person_id, *(entry.person_id for entry in housemates)]
        return render_template(
            "community/answer_dispute.html",
            dispute=dispute,
            record=record,
            names=people_queries.names(person_ids) | people_queries.secrets(person_ids, "name"),
            flat=queries.find_last_flat(dispute.person_id),
            housemates=housemates,
            questions=questions,
            rules=rules,
            may_answer=by.id in examiners.people and not dispute.closed_at,
            form=form,
            extra=format_refusal_lines(refused),
        )

    return handle_form(
        form, save, render_page, url_for("letters.answer_dispute", number=number), within=publish
    )
