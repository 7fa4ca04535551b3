"""Pages for the public logs: the list of logs, each log's signing status and its entries."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from flask import Response, jsonify, render_template, request
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.notices import display, page_queries
from micro_projects.disclosure.signing import queries
from micro_projects.disclosure.signing.queries import SignedLog
from micro_projects.kernel.disclosure import disclosure_kinds
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tlog import note
from micro_projects.web import paging
from micro_projects.web.access import allow
from micro_projects.web.i18n.locale import catalogue

WHY_NOT = {
    "fork": N_("签名程序发现，日志内容与上次签名时不一致。"),
    "shrunk": N_("签名程序发现，日志中已签名的内容有缺失。"),
    "key": N_("签名密钥缺失或保管不当。"),
    "memory": N_("签名程序未找到上次签名的记录，无法确认日志原有内容未被改动。"),
    "entries": N_("签名程序发现，日志中部分内容与其校验值不符。"),
}
"""Explanations of the signing alarms (`models.ALARMS`)."""
_LATEST = 10


@bp.get("/log")
@allow("disclosure.read")
def logs() -> ResponseReturnValue:
    """Show the latest entries and all logs; or list the logs as JSON, according to the Accept header."""
    all_logs = queries.all_signed()
    if "text/html" in request.headers.get("Accept", ""):
        latest = page_queries.entries(all_logs[-1].log.id, None, _LATEST) if all_logs else ()
        response = Response(
            render_template("disclosure/logs.html", logs=all_logs, latest=latest, showing=display)
        )
    else:
        response = jsonify([_summarise_log(signed_log, all_logs) for signed_log in all_logs])
        response.headers["Access-Control-Allow-Origin"] = "*"
        response.add_etag()
        response.make_conditional(request)
    response.headers["Vary"] = "Accept"
    return response


def _summarise_log(signed_log: SignedLog, all_logs: Sequence[SignedLog]) -> dict[str, Any]:
    later = [other.log.code for other in all_logs if other.log.id > signed_log.log.id]
    return {
        "id": signed_log.log.code,
        "origin": signed_log.log.origin,
        "size": signed_log.size,
        "current": not later,
        "successor": later[0] if later else None,
    }


@bp.get("/log/<log>")
@allow("disclosure.read")
def one_log(log: str) -> str:
    row = queries.signed(log)
    all_logs = queries.all_signed()
    alarm = queries.alarm(row.log.id)
    return render_template(
        "disclosure/log.html",
        log=row.log,
        signed=row.checkpoint,
        keys=[(key, note.fingerprint(key.public)) for key in queries.keys(row.log.id)],
        witnesses=queries.witnesses(row.log.id),
        alarm=alarm,
        reason=_(WHY_NOT[alarm.what]) if alarm else "",
        waiting=queries.unsigned_entries(row),
        before=[other.log for other in all_logs if other.log.id < row.log.id],
        after=[other.log for other in all_logs if other.log.id > row.log.id],
        showing=display,
    )


@bp.get("/log/<log>/entries")
@allow("disclosure.read")
def log_entries(log: str) -> str:
    row = page_queries.log(log)
    communities = place_queries.communities()
    kind = paging.after("kind") if paging.after("kind") in disclosure_kinds else ""
    place = next((community for community in communities if community.code == paging.after("place")), None)
    before = paging.after_id() if paging.after() else None
    rows = page_queries.entries(row.id, before, paging.SIZE + 1, kind, place.path if place else "")
    gettext = catalogue().gettext  # looked up once for over a hundred kinds
    return render_template(
        "disclosure/entries.html",
        log=row,
        page=paging.page(rows, lambda entry: entry.index),
        showing=display,
        first=before is None,
        kind=kind,
        kinds=[(entry_kind.code, gettext(entry_kind.name)) for entry_kind in disclosure_kinds],
        place=place,
        communities=communities,
    )
