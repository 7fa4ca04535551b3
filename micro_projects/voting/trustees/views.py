"""Routes for key trustees. A share appears only in an uncached response to a POST, never in a URL."""

from __future__ import annotations

from typing import Any

from flask import render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.kernel.refusal import Refused
from micro_projects.voting import secrecy
from micro_projects.voting.ballots import pages as ballot_pages
from micro_projects.voting.blueprint import bp
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.trustees import actions
from micro_projects.voting.trustees.forms import ConfirmForm, ReturnForm
from micro_projects.voting.trustees.queries import get_closing_time
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import translate_refusal
from micro_projects.web.form_handling import handle_form
from micro_projects.web.pdf import documents
from micro_projects.web.transactions import begin_write
lazy from micro_projects.voting.trustees import pages, printing

bp.add_app_template_global(secrecy.describe_secrecy)


@bp.get(secrecy.PATH)
@allow("round.read")
def ballot_secrecy() -> str:
    """Show the page explaining who could learn a voter's choices, with and without key trustees."""
    return render_template("voting/secrecy.html")


@bp.get("/rounds/<code>/key")
@allow("round.read")
def key(code: str) -> ResponseReturnValue:
    return _render_key_page(queries.round_or_404(code), None)


def _render_key_page(round_: Round, refused: Refused | None, **forms: Any) -> ResponseReturnValue:
    page = pages.page(round_, get_actor_or_none(), now())
    all_forms = {"confirm_form": ConfirmForm(formdata=None), "return_form": ReturnForm(formdata=None)} | forms
    if page.asked:
        for field, position in zip(
            (all_forms["confirm_form"].first, all_forms["confirm_form"].second), page.asked, strict=True
        ):
            field.label.text = _("第%(at)d个词", at=position)
    html = render_template(
        "voting/trustee.html",
        round=round_,
        page=page,
        closes=get_closing_time(round_, now()),
        refused=translate_refusal(refused.refusal, refused.facts) if refused else (),
        **all_forms,
    )
    return ballot_pages.build_uncached_response(html, refused.refusal.status if refused else 200)


@bp.post("/rounds/<code>/key/<seat>")
@allow("round.take_share")
def take(code: str, seat: str) -> ResponseReturnValue:
    round_ = queries.round_or_404(code)
    by = get_actor()
    try:
        with begin_write() as at:
            share = actions.take(by, round_, seat, at)
    except Refused as refused:
        return _render_key_page(round_, refused)
    page = pages.build_share_page(round_, seat, share)
    return ballot_pages.build_uncached_response(
        render_template("voting/trustee_words.html", round=round_, page=page)
    )


@bp.post("/rounds/<code>/key/<seat>/sheet")
@allow("round.take_share")
def sheet(code: str, seat: str) -> ResponseReturnValue:
    round_ = queries.round_or_404(code)
    by = get_actor()
    with begin_write() as at:
        share = actions.take(by, round_, seat, at)
    response = documents.send_pdf(lambda: printing.sheet(round_, seat, share, at), f"{code}-key")
    response.headers.pop("ETag", None)
    return ballot_pages.build_uncached_response(response)


@bp.post("/rounds/<code>/key/confirm")
@allow("round.take_share")
def confirm(code: str) -> ResponseReturnValue:
    """Confirm with two typed words that a key share is written down, then delete it from the server."""
    round_ = queries.round_or_404(code)
    form = ConfirmForm()
    by = get_actor()

    def finish_confirmation(seat: str) -> str:
        actions.delete_confirmed_share(round_, seat)
        return url_for("voting.key", code=code)

    return handle_form(
        form,
        lambda at: actions.confirm(by, round_, (form.first.data, form.second.data), at).seat,
        lambda refused: _render_key_page(round_, refused, confirm_form=form),
        finish_confirmation,
        within=begin_write,
    )


@bp.post("/rounds/<code>/key/return")
@allow("round.return_share")
def give_back(code: str) -> ResponseReturnValue:
    round_ = queries.round_or_404(code)
    form = ReturnForm()
    by = get_actor()
    return handle_form(
        form,
        lambda at: actions.give_back(by, round_, form.words.data, at),
        lambda refused: _render_key_page(round_, refused, return_form=form),
        url_for("voting.key", code=code),
    )
