"""Staff confirm applicants by their check numbers; the auditor sees who decided what."""

from __future__ import annotations

from datetime import datetime

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import queries
from micro_projects.community.people.activation.queries import whereabouts
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.requests import join_actions, join_queries, join_rules
from micro_projects.community.people.requests import queries as request_queries
from micro_projects.community.people.requests.counter_views import render_waiting_page
from micro_projects.community.people.requests.forms import PastedChat
from micro_projects.community.people.requests.sender_rules import Directory
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.refusal import N_
from micro_projects.web import paging
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.form_handling import handle_form
from micro_projects.web.preview import ask_first
from micro_projects.web.transactions import begin_write
lazy from micro_projects.community.people.requests import admission_queries
lazy from micro_projects.community.people.requests.pasted_chat import (
    KeptChat,
    keep_chat,
    read_choices,
    render_chat,
)


@bp.post("/c/<place>/requests")
@allow("people.decide_request")
def match_applicants(place: str) -> ResponseReturnValue:
    """Show whom a check number or a pasted chat names, beside their entries on the roll."""
    community = place_queries.community(place)
    form = PastedChat()

    def enter(at: datetime, token: str) -> str:
        join_actions.enter_numbers(get_actor(), community, form.lines.data, at)
        return token

    return handle_form(
        form,
        enter,
        lambda refused: render_waiting_page(community, form, refused),
        lambda token: url_for("people.person_requests", place=place, chat=token),
        ahead=lambda: keep_chat(community, KeptChat(form.lines.data)),
        within=begin_write,
    )


@bp.post("/c/<place>/admissions/confirm")
@allow("people.decide_request")
def confirm_applicants(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    form = PastedChat()
    chat = KeptChat(form.lines.data or "", is_reviewed=True)

    def confirm(at: datetime, prepared: tuple[str, Directory | None]) -> str:
        token, directory = prepared
        count = join_actions.confirm_many(get_actor(), community, chat.lines, read_choices(), at, directory)
        return url_for("people.person_requests", place=place, chat=token, confirmed=count)

    return handle_form(
        form,
        confirm,
        lambda refused: render_chat(community, chat, refused),
        lambda url: url,
        ahead=lambda: (keep_chat(community, chat), join_queries.load_directory(community.id, chat.lines)),
    )


@bp.post("/c/<place>/admissions/clear")
@allow("people.decide_request")
@ask_first(
    N_(
        "尚未收到核对号的申请将全部退回，随申请提交的内容一并删除，申请人可重新申请。与已收到核对号的申请可能是同一人的，予以保留。"
    )
)
def refuse_applicants(place: str) -> ResponseReturnValue:
    """Refuse all applications whose numbers nobody has entered."""
    community = place_queries.community(place)
    return handle_form(
        None,
        lambda at: join_actions.refuse_all(get_actor(), community, at),
        lambda refused: render_waiting_page(community, PastedChat(None), refused),
        url_for("people.person_requests", place=place),
    )


@bp.get("/c/<place>/admissions")
@allow("people.read_admissions")
def list_admissions(place: str) -> str:
    """List whom each colleague admitted, refused or left waiting, under masked names."""
    community = place_queries.community(place)
    permit(get_actor(), "people.read_admissions", community.id, community.path)
    waiting = () if paging.after_id() else join_queries.list_waiting(community.id)
    decided = join_queries.list_decided(community.id, paging.after_id(), paging.SIZE + 1)
    applications = [*waiting, *decided[: paging.SIZE]]
    colleague_ids = {row.id: row.request.decided_by or row.entered_by for row in applications}
    marks = [] if paging.after_id() else admission_queries.list_marks(community.id)
    marked_ids = [person_id for mark in marks for person_id in (mark.colleague_id, mark.person_id)]
    names = queries.names([*marked_ids, *filter(None, colleague_ids.values())])
    homes = whereabouts(list({*marked_ids, *(row.person_id for row in applications if row.person_id)}), now())
    flats = {person_id: home.where for person_id, home in homes.items()}
    return render_template(
        "community/people/requests/admissions.html",
        place=community,
        rows=[
            (
                row,
                flats.get(row.person_id or 0)
                or request_queries.decrypt_form_data(row.request).get("household"),
                names.get(colleague_ids[row.id] or 0),
            )
            for row in applications
        ],
        marks=marks,
        mark_labels=admission_queries.MARKS,
        names=names,
        flats=flats,
        ways=join_rules.WAYS,
        page=paging.page(decided, lambda row: row.id),
    )
