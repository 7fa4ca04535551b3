"""The reviewer's page of leads about an approver or auditor."""

from __future__ import annotations

from datetime import datetime

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.garbage_collection import pause_collection
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.supervision.audits.blueprint import bp
from micro_projects.supervision.audits.flags.audit_trail_queries import outermost
from micro_projects.supervision.audits.flags.examination_actions import record_remark
from micro_projects.supervision.audits.flags.forms import ExaminationForm
from micro_projects.supervision.audits.flags.lead_views import CHANGED
from micro_projects.supervision.audits.flags.period import ALL_TIME
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
lazy from micro_projects.supervision.audits.queue.leads import load_last_leads
lazy from micro_projects.supervision.audits.queue.queries import load_directory
lazy from micro_projects.supervision.audits.queue.referrals import refer_leads


@bp.route("/audit/referred", methods=["GET", "POST"])
@allow("audit.review_flag")
@pause_collection()
def review_leads() -> ResponseReturnValue:
    """List the leads on which the reviewer has not yet written, or take their note on the one named ``lead``."""
    actor = get_actor()
    paths = outermost(actor.paths("district"))
    leads, found_at = load_last_leads(None, paths, ALL_TIME, now())
    waiting = {
        f"{referral.lead.check.code}:{referral.lead.entry.key}": referral
        for referral in refer_leads(leads, paths, now())
        if actor.id in referral.reviewer_ids
        and all(remark.by_id != actor.id for remark, _name in referral.lead.entry.remarks)
    }
    chosen = request.values.get("lead", "")
    form = ExaminationForm()

    def save_note(at: datetime) -> None:
        referral = require_found(waiting.get(chosen), CHANGED)
        place = place_queries.below([referral.path], grids=False)[0]
        flag, key = chosen.split(":")
        record_remark(actor, place, flag, key, form.note.data, at, concludes=referral.is_about_auditor)

    def render(refused: Refused | None) -> str:
        return render_template(
            "supervision/audits/flags/referred.html",
            waiting=waiting,
            found_at=found_at,
            chosen=chosen,
            form=form,
            records=load_directory([referral.lead for referral in waiting.values()]).records,
            extra=format_refusal_lines(refused),
        )

    return handle_form(form, save_note, render, url_for("audits.review_leads"))
