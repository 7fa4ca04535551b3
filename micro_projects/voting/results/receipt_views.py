"""Routes for finding a cast-vote record by its receipt, and for listing the rounds a user has voted in.

The receipt code never appears in a URL, a log or a table. With JavaScript it does not leave the device: the page
searches the published records itself (static/js/find_ballot.js).
"""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import Response, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from markupsafe import Markup
from wtforms import StringField, SubmitField

from micro_projects.kernel.actor import Actor
from micro_projects.voting.blueprint import bp
from micro_projects.voting.results import files, notice_queries
from micro_projects.voting.rounds import pages, queries, receipts, rules
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.samples.rules import AFTER
from micro_projects.voting.trustees.queries import get_closing_time
from micro_projects.web import context
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.forms import Form, at_most, required
lazy from micro_projects.voting.results import receipt_queries
lazy from micro_projects.voting.rounds import record_content


class FindForm(Form):
    code = StringField(_l("回执码"), validators=[required(), at_most(80)])
    word = StringField(
        _l("自定义校验词"),
        validators=[at_most(200)],
        description=_l("如投票时设置过校验词，请按原样填写。"),
    )
    submit = SubmitField(_l("搜索"))


@bp.get("/rounds/<code>/find")
@allow("round.read")
def find(code: str) -> ResponseReturnValue:
    return _render_lookup_page(queries.round_or_404(code), FindForm(formdata=None), None)


@bp.post("/rounds/<code>/find")
@allow("round.read")
def look_up(code: str) -> ResponseReturnValue:
    """Look up a cast-vote record by receipt on the server, for browsers without JavaScript."""
    round_ = queries.round_or_404(code)
    form = FindForm()
    if not form.validate():
        return _render_lookup_page(round_, form, None, 422)
    files.require_records(round_)
    if not receipts.is_well_formed(form.code.data):
        return _render_lookup_page(round_, form, None, mistyped=True)
    record = receipt_queries.record(round_.id, receipts.hash_of(form.code.data, form.word.data or ""))
    return _render_lookup_page(round_, form, _describe_ballot(round_, record))


def _describe_ballot(round_: Round, record: tuple[str, str] | None) -> dict[str, Any]:
    """Return the record id (empty if none was found) and the chosen titles with their points."""
    if record is None:
        return {"id": "", "lines": []}
    id_, content = record
    ballot = record_content.ballot(content)
    titles = {line.code: line.current_title for line in queries.projects(round_.id)}
    points = ballot.points or ("",) * len(ballot.projects)
    return {
        "id": id_,
        "lines": [
            {"title": titles.get(code, code), "points": amount}
            for code, amount in zip(ballot.projects, points, strict=True)
        ],
    }


def _render_lookup_page(
    round_: Round, form: FindForm, result: dict[str, Any] | None, status: int = 200, *, mistyped: bool = False
) -> Response:
    page = render_template(
        "voting/results/find.html",
        round=round_,
        form=form,
        result=result,
        mistyped=mistyped,
        title=pages.title_of(round_),
        crumbs=pages.breadcrumbs(round_),
        counted=round_.state in rules.COUNTED,
        public=round_.receipts and not round_.imported and files.records_public(round_),
        withheld="records.csv" in notice_queries.load_result_notice(round_).withheld,
        lines=queries.projects(round_.id),
    )
    return _build_uncached_response(page, status)


@bp.get("/rounds/mine")
@allow("round.mine")
def mine() -> ResponseReturnValue:
    """List the user's rounds, with whether and by which channel a ballot is recorded. Never shows its content."""
    participations = receipt_queries.list_participation(get_actor().id)
    rows = [
        {
            "title": f"{participation.place} {pages.title_of(participation.round)}",
            "url": url_for("voting.round", code=participation.round.code),
            "closes": get_closing_time(participation.round, context.now()),
            "cast": bool(participation.channel),
            "state": pages.state_of(participation.round),
            "recorded": _describe_participation(participation),
        }
        for participation in participations
    ]
    return _build_uncached_response(render_template("voting/results/mine.html", rows=rows))


def _describe_participation(participation: receipt_queries.Participation) -> str:
    if not participation.channel:
        return str(_("没有"))
    channel = _(rules.CHANNELS[participation.channel])
    if participation.round.unit == "household":
        return str(_("有，由您或家人投出，%(channel)s", channel=channel))
    return str(_("有，%(channel)s", channel=channel))


def panel(round_: Round, actor: Actor | None, now: datetime) -> Markup | None:
    if round_.imported or round_.resolve_by != "residents" or round_.state == "frozen":
        return None
    void = round_.state == "void"
    can_look_up = not void and round_.receipts and files.records_public(round_)
    closed = round_.state in AFTER or (void and round_.closes_at <= round_.state_since)
    can_check_own = actor is not None and not void
    if not (can_look_up or closed or can_check_own):
        return None
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template(
            "voting/results/_mine_panel.html",
            round=round_,
            find=can_look_up,
            mine=can_check_own,
            sampled=closed,
        )
    )


def _build_uncached_response(page: str, status: int = 200) -> Response:
    response = Response(page, status, mimetype="text/html")
    response.headers["Cache-Control"] = "no-store"
    return response
