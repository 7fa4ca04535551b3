"""Routes for a round's result pages and export files."""

from __future__ import annotations

from collections.abc import Callable

from flask import Response, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.disclosure.extensions.queries import seems_over_after
from micro_projects.kernel.refusal import require
from micro_projects.voting.ballots import queries as ballot_queries
from micro_projects.voting.blueprint import bp
from micro_projects.voting.results import background, files, notice_queries, roll_changes
from micro_projects.voting.results import pages as result_pages
from micro_projects.voting.rounds import pages, queries, rules
from micro_projects.voting.rounds.corrected_costs import mark_cost
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.outage_extension import seems_closed
from micro_projects.voting.trustees.queries import get_closing_time
from micro_projects.web import concurrency_limit
from micro_projects.web.access import allow
from micro_projects.web.context import now
from micro_projects.web.downloads import save_as
lazy from micro_projects.voting.reconciliation import queries as reconciliation_queries

bp.add_app_template_filter(mark_cost)
bp.add_app_template_global(background.describe_backgrounds)
bp.add_app_template_global(roll_changes.load_roll_changes)


@bp.get("/rounds/<code>/result")
@allow("round.read")
def result(code: str) -> str:
    round_ = queries.round_or_404(code)
    by_channel = queries.turnout(round_.id)
    is_counted = round_.state in rules.COUNTED
    result_notice = notice_queries.load_result_notice(round_)
    return render_template(
        "voting/results/result.html",
        round=round_,
        title=pages.title_of(round_),
        pages=pages,
        crumbs=pages.breadcrumbs(round_),
        held=round_.state == "counted" and reconciliation_queries.could_change(round_),
        amount=result_pages.amount(round_),
        at=now(),
        closes=get_closing_time(round_, now()),
        result=result_pages.build_result_page(round_) if is_counted else None,
        ballot_lines={line.code: line for line in ballot_queries.lines(round_.id)} if is_counted else {},
        by_channel=by_channel,
        voted=sum(by_channel.values()),
        notice=result_notice.notice,
        awaits_extension=result_notice.notice
        and seems_over_after(result_notice.notice, result_notice.outages, now()),
        vote_awaits_extension=seems_closed(round_, now()),
        withheld=result_notice.withheld,
        records_public=files.records_public(round_),
    )


@bp.get("/rounds/<code>/result/<int:number>")
@allow("round.read")
def why(code: str, number: int) -> str:
    round_ = queries.round_or_404(code)
    require(round_.state in rules.COUNTED, rules.NOT_COUNTED)
    notice_queries.require_public(round_, "explanations")
    detail = result_pages.build_project_detail(round_, number)
    crumbs = [*pages.breadcrumbs(round_), (_("投票结果"), url_for("voting.result", code=code))]
    return render_template(
        "voting/results/explanation.html",
        round=round_,
        title=pages.title_of(round_),
        crumbs=crumbs,
        detail=detail,
    )


@bp.get("/rounds/<code>/records.csv")
@allow("round.read")
def records_csv(code: str) -> ResponseReturnValue:
    return _send_file(files.records_csv(_require_public_part(code, "records.csv")), "text/csv", f"{code}.csv")


@bp.get("/rounds/<code>/records.pb")
@allow("round.read")
def records_pb(code: str) -> ResponseReturnValue:
    return _send_recounted_file(
        _require_public_part(code, "records.pb"), files.records_pb, "text/plain", f"{code}.pb"
    )


@bp.get("/rounds/<code>/round.json")
@allow("round.read")
def round_json(code: str) -> ResponseReturnValue:
    return _send_recounted_file(
        _require_public_part(code, "round.json"),
        files.round_json,
        "application/json",
        f"{code}.round.json",
    )


@bp.get("/rounds/<code>/result.json")
@allow("round.read")
def result_json(code: str) -> ResponseReturnValue:
    return _send_file(
        files.result_json(_require_public_part(code, "result.json")), "application/json", f"{code}.json"
    )


def _require_public_part(code: str, part: str) -> Round:
    round_ = queries.round_or_404(code)
    notice_queries.require_public(round_, part)
    return round_


def _send_recounted_file(round_: Round, render: Callable[[Round], str], media: str, name: str) -> Response:
    """Return a download whose generation recounts the round, under the concurrency limit."""
    files.require_records(round_)
    with concurrency_limit.acquire_slot():
        return _send_file(render(round_), media, name)


def _send_file(body: str, media: str, name: str) -> Response:
    response = Response(body, mimetype=media)
    save_as(response, name)
    return response
