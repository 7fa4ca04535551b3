"""Render the ballot pages for any channel: choose, filter, compare, review and confirmation.

A channel's views describe their URLs and the voter in a `ChannelContext`, read a `BallotForm`, and respond with
`render_ballot` (GET), `handle_ballot_step` (POST to `ChannelContext.choose`), or `cast` / `render_refused_ballot`
(POST to `ChannelContext.cast`). `cast` redirects to `render_receipt` (GET of the same URL). Choices travel only in
POST bodies: never in a URL, page title, log line or server-side store.
"""

from __future__ import annotations

import secrets
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import Any

from flask import Response, redirect, render_template

from micro_projects.disclosure.extensions.rules import DAYS_OWED
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.ballots import continuity, map, queries, receipt_store
from micro_projects.voting.ballots import list as ballot_list
from micro_projects.voting.ballots.forms import WORD, BallotForm
from micro_projects.voting.ballots.queries import BallotLine
from micro_projects.voting.ballots.receipt_store import StoredReceipt
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import ballot_rules, pages, rules
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.outage_extension import require_in_time, seems_closed
from micro_projects.voting.rounds.queries import VoterStatus
from micro_projects.voting.rounds.receipts import Receipt
from micro_projects.web.context import now
from micro_projects.web.errors import translate_refusal


@dataclass(frozen=True, slots=True)
class ChannelContext:
    """The URLs and context with which one channel leads a voter through the ballot pages.

    `choose`: URL of the ballot; POST filters, compares or reviews.
    `cast`: URL to which the ballot is posted; GET shows the confirmation.
    `leave`: URL for leaving, with or without voting.
    `deny`: URL to which "I have not voted" is posted.
    `finish`: URL to which the receipt's "Done" is posted, where that must remove the receipt; else it links to `leave`.
    `mine`: the voter's status in the round. A code's holder is not shown whether its voter has voted.
    `crumbs`: breadcrumbs; none on a booth tablet.
    `carried`: hidden fields included in every form.
    `voter`: text naming the voter when no account identifies them.
    `frame`: the base template.
    `channel`: `web`, or empty when a voting code has already shown that the round allows the channel.
    `voter_key`: identifies the voter, so that their browser keeps order and choices; empty on a booth tablet.
    """

    choose: str
    cast: str
    leave: str
    mine: VoterStatus
    deny: str = ""
    finish: str = ""
    crumbs: Sequence[tuple[str, str]] = ()
    carried: Mapping[str, str] = field(default_factory=dict)
    voter: str = ""
    frame: str = "_frame/page.html"
    channel: str = ""
    voter_key: str = ""


def render_ballot(
    round_: Round, form: BallotForm, way: ChannelContext, refused: Refused | None = None
) -> Response:
    in_time = round_.opens_at <= now() and round_.takes_ballots(now())
    if in_time and (way.mine.channel or (refused and refused.refusal is rules.ALREADY_VOTED)):
        page = _render_page("voting/ballots/voted.html", round_, None, way, refused=refused is not None)
        return build_uncached_response(page, rules.ALREADY_VOTED.status if refused else 200)
    barred = rules.NOT_ON_WEB if in_time and _is_off_web(round_, way) else None
    if round_.has_lost_box:
        barred = rules.BOX_LOST
    elif seems_closed(round_, now()):
        barred = DAYS_OWED
    open_ = in_time and not barred
    lines = queries.lines(round_.id) if open_ and way.mine.voter else []
    page_state = form.page.data
    key = continuity.derive_key(round_.code, way.voter_key)
    order = ballot_list.order(page_state.order, lines, continuity.make_shuffler(key))
    project_filter = ballot_list.ProjectFilter()
    if page_state.do == "filter":
        project_filter = ballot_list.build_filter(
            page_state.words, page_state.grid, page_state.kind, page_state.cost
        )
    projects, map_ = map.on_ballot(ballot_list.filter_projects(order, form, round_.form, project_filter))
    page = _render_page(
        "voting/ballots/vote.html",
        round_,
        form,
        way,
        open=open_,
        at=now(),
        barred=translate_refusal(barred, {}) if barred else (),
        items=projects.items,
        kept=projects.kept,
        map=map_,
        texts=ballot_list.shorten_texts(queries.load_texts(round_.id)) if lines else {},
        ballot_key=key,
        sought=project_filter,
        offered=ballot_list.build_filter_options(round_.place_id, lines),
        order=ballot_list.encode_order(order),
        terms=queries.terms_of(round_, lines),
        refused=translate_refusal(refused.refusal, refused.facts) if refused else (),
    )
    return build_uncached_response(page, refused.refusal.status if refused else 200)


def _is_off_web(round_: Round, way: ChannelContext) -> bool:
    return way.channel == "web" and not round_.on_web


def handle_ballot_step(round_: Round, form: BallotForm, way: ChannelContext) -> Response:
    """Dispatch on the button clicked on the ballot: compare, filter, continue choosing, or review before casting."""
    if way.mine.channel:  # Going back after casting sends an earlier step again, and must show none of it.
        return render_ballot(round_, BallotForm(formdata=None), way)
    if form.page.data.do == "compare":
        return render_comparison(round_, form, way)
    if form.page.data.do in ("filter", "choose"):
        return render_ballot(round_, form, way)
    return render_review(round_, form, way)


def render_review(
    round_: Round, form: BallotForm, way: ChannelContext, wrong: Refused | None = None
) -> Response:
    """Render the review page, or the ballot with an error if the choices cannot be cast. Writes nothing."""
    if _is_off_web(round_, way):
        return render_ballot(round_, form, way, Refused(rules.NOT_ON_WEB))
    lines = queries.lines(round_.id)
    terms = queries.terms_of(round_, lines)
    try:
        require_in_time(round_, now())
        ballot = ballot_rules.require_ballot(terms, form.ballot(round_.form))
    except Refused as refused:
        return render_ballot(round_, form, way, refused)
    chosen = _list_chosen_projects(lines, ballot)
    page = _render_page(
        "voting/ballots/review.html",
        round_,
        form,
        way,
        chosen=chosen,
        total=Money(sum(line.cost.fen for line, _points in chosen)),
        clashing=ballot_list.list_exclusive_conflicts([line for line, _points in chosen]),
        left=round_.points - sum(int(points) for points in ballot.points),
        word_limit=WORD,
        sheet=form.page.data.sheet or secrets.token_urlsafe(16),
        refused=translate_refusal(wrong.refusal, wrong.facts) if wrong else (),
    )
    return build_uncached_response(page, wrong.refusal.status if wrong else 200)


def _list_chosen_projects(lines: Sequence[BallotLine], ballot: Ballot) -> list[tuple[BallotLine, int]]:
    by_code = {line.code: line for line in lines}
    points = ballot.points or (0,) * len(ballot.projects)
    return [(by_code[code], int(amount)) for code, amount in zip(ballot.projects, points, strict=True)]


def render_comparison(round_: Round, form: BallotForm, way: ChannelContext) -> Response:
    """Render two or three projects side by side, preserving the ballot's choices. More than three gives 422."""
    lines = queries.lines(round_.id)
    requested_codes = form.page.data.compared or form.named(round_.form)[: ballot_list.SIDE_BY_SIDE]
    compared = [line for line in lines if line.code in requested_codes]
    too_many = len(compared) > ballot_list.SIDE_BY_SIDE
    displayed_lines = [] if too_many or len(compared) < 2 else compared
    page = _render_page(
        "voting/ballots/compare.html",
        round_,
        form,
        way,
        lines=lines,
        asked=requested_codes,
        too_many=too_many,
        most=ballot_list.SIDE_BY_SIDE,
        rows=ballot_list.side_by_side(
            displayed_lines,
            queries.load_redacted_texts(round_.id, [line.code for line in displayed_lines]),
        ),
        compared=displayed_lines,
    )
    return build_uncached_response(page, 422 if too_many else 200)


def render_refused_ballot(round_: Round, form: BallotForm, way: ChannelContext, refused: Refused) -> Response:
    """Render the page on which a refused ballot can be corrected, with all input preserved."""
    if refused.refusal is ballot_rules.LONG_WORD and not way.mine.channel:
        return render_review(round_, form, way, refused)
    return render_ballot(round_, form, way, refused)


def cast(round_: Round, way: ChannelContext, receipt: Receipt | None, word: str, at: datetime) -> Response:
    receipt_url = receipt_store.store_receipt(way.cast, round_.code, receipt, word, at, voter=way.voter)
    return build_uncached_response(redirect(receipt_url, 303))


def redirect_to_receipt(code: str, to: str, receipt: Receipt | None, word: str, at: datetime) -> Response:
    """Store the receipt in the session and redirect a signed-in voter's browser to `to`, without loading the round."""
    receipt_store.store_receipt(to, code, receipt, word, at)
    return build_uncached_response(redirect(to, 303))


def render_receipt(round_: Round, way: ChannelContext, ballot: StoredReceipt) -> Response:
    way = replace(way, voter=way.voter or ballot.voter)
    return build_uncached_response(_render_page("voting/ballots/cast.html", round_, None, way, ballot=ballot))


def _render_page(
    template: str, round_: Round, form: BallotForm | None, channel_context: ChannelContext, **context: Any
) -> str:
    return render_template(
        template,
        round=round_,
        title=pages.title_of(round_),
        form=form,
        channel=channel_context,
        crumbs=channel_context.crumbs,
        **context,
    )


def build_uncached_response(page: Any, status: int = 200) -> Response:
    response = page if isinstance(page, Response) else Response(page, status, mimetype="text/html")
    response.headers["Cache-Control"] = "no-store"
    return response
