"""Pages for signing up as an observer, and the observer list for door staff."""

from __future__ import annotations

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.convening.pages import session_page
from micro_projects.deliberation.council.observers import actions
from micro_projects.deliberation.council.observers import queries as observer_queries
from micro_projects.deliberation.council.sessions import queries
from micro_projects.deliberation.council.sessions.forms import AssistedResidentForm
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.kernel.refusal import require
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import moment
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Document
from micro_projects.web.transactions import begin_write


@bp.post("/sessions/<code>/observe")
@allow("observer.sign_up")
def observe(code: str) -> ResponseReturnValue:
    form = AssistedResidentForm()
    return handle_form(
        None,
        lambda at: actions.sign_up(get_actor(), queries.session(code), at, entry_code=form.whom()),
        lambda refused: session_page(code, observing=form, extra=format_refusal_lines(refused)),
        lambda _: _redirect_after_sign_up(code, form),
    )


@bp.post("/sessions/<code>/observe/cancel")
@allow("observer.cancel")
def observe_no_more(code: str) -> ResponseReturnValue:
    form = AssistedResidentForm()
    with begin_write() as at:
        actions.cancel(get_actor(), queries.session(code), at, entry_code=form.entry.data or "")
    return _redirect_after_sign_up(code, form)


def _redirect_after_sign_up(code: str, form: AssistedResidentForm) -> ResponseReturnValue:
    endpoint = "council.observers" if form.entry.data else "council.session"
    return redirect(url_for(endpoint, code=code), 303)


@bp.get("/sessions/<code>/observers")
@allow("observer.see")
def observers(code: str) -> str:
    session, place = _get_permitted_session(code)
    return render_template(
        "deliberation/council/observers.html",
        session=session,
        place=place,
        observers=observer_queries.observers(session),
        opens=session.state in actions.OPEN,
        counter=may(get_actor(), "people.roll", place.id, place.path),
    )


@bp.get("/sessions/<code>/observers.pdf")
@allow("observer.see")
def observers_sheet(code: str) -> ResponseReturnValue:
    _get_permitted_session(code)
    return documents.send_pdf(lambda: _build_sign_in_sheet(code), f"{code}-observers")


def _get_permitted_session(code: str) -> tuple[CouncilSession, Place]:
    session, place = queries.session_and_place(code)
    require(may(get_actor(), "observer.see", place.id, place.path), NOT_ALLOWED)
    return session, place


def _build_sign_in_sheet(code: str) -> Document:
    session, place = queries.session_and_place(code)
    rows = [
        [number, observer.name, _("已获旁听席") if observer.seat else _("候补中"), ""]
        for number, observer in enumerate(observer_queries.observers(session), 1)
    ]
    columns = [
        (_("序号"), "text"),
        (_("姓名"), "text"),
        (_("席位"), "text"),
        (_("签名"), "blank"),
    ]
    pieces = [
        documents.facts(
            [(_("会议"), code), (_("时间"), moment(session.starts_at)), (_("地点"), session.venue)]
        ),
        documents.table("", columns, rows, by_hand=True),
        documents.prose(
            _("已获席位者先入座，开会时仍有空位的，按候补顺序递补。名单仅供入场核对，不予公开。")
        ),
    ]
    return Document(_("旁听签到表"), place.name, code, session.convened_at, pieces)
