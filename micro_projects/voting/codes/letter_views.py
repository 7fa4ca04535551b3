"""Workers' routes for voting letters: print by grid, reprint a run, or print one at the counter."""

from __future__ import annotations

from collections.abc import Sequence

from flask import Response, request
from flask.typing import ResponseReturnValue

from micro_projects.kernel import base32
from micro_projects.kernel.refusal import Refused, require
from micro_projects.voting.blueprint import bp
from micro_projects.voting.codes import pages
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.codes.forms import FindVoter, Letters
from micro_projects.voting.codes.models import CodeRun
from micro_projects.voting.codes.queries import Recipient, Voter
from micro_projects.voting.rounds import enrolment, queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.outage_extension import seems_closed
from micro_projects.voting.trustees.queries import get_closing_time
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.transactions import begin_write
lazy from micro_projects.voting.codes import actions, printing, rules
lazy from micro_projects.voting.codes.rules import LETTER_LENGTH, MOST_LETTERS


@bp.get("/rounds/<code>/letters")
@allow("code.issue")
def letters(code: str) -> ResponseReturnValue:
    return _render_letters_page(_require_letter_round(code), FindVoter(formdata=None), None)


def _require_letter_round(code: str) -> Round:
    round_ = queries.round_or_404(code)
    permit(get_actor(), "code.issue", round_.place_id, round_.path)
    require("letter_code" in round_.channels.split() and not round_.without_vote, rules.NO_LETTERS)
    enrolment.require_whole(round_)
    return round_


def _render_letters_page(
    round_: Round, form: FindVoter, voters: Sequence[Voter] | None, refused: Refused | None = None
) -> Response:
    runs = code_queries.runs(round_.id)
    return pages.render_voter_search(
        "voting/code_letters.html",
        round_,
        form,
        voters,
        refused,
        may_print=rules.before_closing(round_.state, get_closing_time(round_, now()), now()),
        owed=seems_closed(round_, now()),
        areas=code_queries.areas(round_.id),
        counts=code_queries.count_codes(round_.id),
        runs=runs,
        last_run_number=runs[0].run.number if runs else 0,
        most=MOST_LETTERS,
        printing=Letters(formdata=None),
    )


@bp.post("/rounds/<code>/letters")
@allow("code.issue")
def print_letters(code: str) -> ResponseReturnValue:
    """Issue codes for a grid's next batch of voting letters and return the PDF, which is never stored."""
    round_ = _require_letter_round(code)
    form = Letters()
    grid = parse_integer(form.grid.data or "")
    try:
        _require_no_newer_run(round_, form)
        recipients = code_queries.to_print(round_.id, grid, MOST_LETTERS)
        return _issue_and_print(round_, recipients, is_reprint=False)
    except Refused as refused:
        return _render_letters_page(round_, FindVoter(formdata=None), None, refused)


@bp.post("/rounds/<code>/letters/<int:number>/again")
@allow("code.issue")
def print_again(code: str, number: int) -> ResponseReturnValue:
    """If a batch's PDF was not received, its voters get new codes and the old ones are cancelled."""
    round_ = _require_letter_round(code)
    form = Letters()
    try:
        _require_no_newer_run(round_, form)
        return _issue_and_print(
            round_,
            code_queries.list_run_recipients(code_queries.run_or_404(round_.id, number)),
            is_reprint=True,
        )
    except Refused as refused:
        return _render_letters_page(round_, FindVoter(formdata=None), None, refused)


@bp.post("/rounds/<code>/letters/find")
@allow("code.issue")
def find_for_letter(code: str) -> ResponseReturnValue:
    """Search for voters by household or ID number. Uses POST so that neither appears in a URL."""
    round_ = _require_letter_round(code)
    form = FindVoter()
    return _render_letters_page(round_, form, pages.search_voters(round_.id, form))


@bp.post("/rounds/<code>/letters/one")
@allow("code.issue")
def print_one(code: str) -> ResponseReturnValue:
    """Print one letter for a voter identified at the counter, cancelling their earlier code."""
    round_ = _require_letter_round(code)
    try:
        recipient = code_queries.recipient(round_.id, request.form.get("entry", ""))
        return _issue_and_print(round_, [recipient], is_reprint=True)
    except Refused as refused:
        return _render_letters_page(round_, FindVoter(formdata=None), None, refused)


def _require_no_newer_run(round_: Round, form: Letters) -> None:
    """Refuse if a batch was printed since the form was rendered, so that a double click prints once."""
    newest = code_queries.next_number(CodeRun, round_.id) - 1
    require(form.seen.data == str(newest), rules.LETTER_AGAIN)


def _issue_and_print(round_: Round, recipients: Sequence[Recipient], *, is_reprint: bool) -> Response:
    """Generate codes, typeset the letters and return their PDF.

    Typesetting is slow, so it happens before the write transaction that activates the codes.
    """
    actions.require_printable(round_, now())
    require(recipients, rules.NOTHING_TO_PRINT)
    codes = {recipient.entry_id: base32.generate_code(LETTER_LENGTH) for recipient in recipients}
    pdf = printing.letters(round_, recipients, codes, now())
    by = get_actor()
    with begin_write() as at:
        run = actions.issue(by, round_, codes, at, again=is_reprint)
    return printing.build_pdf_response(pdf, f"{round_.code}-letters-{run.number}")
