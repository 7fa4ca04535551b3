"""Routes for in-browser verification: the QR code's target, its script and the standalone file."""

from __future__ import annotations

from flask import Response, jsonify, render_template, request
from flask.typing import ResponseReturnValue

from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.browser_verification import assets, queries
from micro_projects.disclosure.browser_verification.messages import WORDS
from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.notices import page_queries
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.web.access import allow
from micro_projects.web.i18n.locale import language


@bp.get("/v/<log>/<int:index>")
@allow("disclosure.read")
def check(log: str, index: int) -> str:
    """Show the verification page for a log entry. It also renders for a missing entry, which the script reports."""
    row = page_queries.log(log)
    return render_template(
        "disclosure/check.html",
        log=row,
        index=index,
        corrected_code=correction_queries.find_corrected_code(row.id, index) if index < row.size else None,
        entry_exists=index < row.size,
        words=WORDS,
        script_words={language(): assets.get_messages(language())},
        script_hash=assets.script_hash(),
        file_hash=assets.page_hash(),
    )


@bp.get("/disclosures/<log>/<int:index>/withheld.json")
@allow("disclosure.read")
def withheld(log: str, index: int) -> ResponseReturnValue:
    """Map each redacted part to the log entry that records its redaction, for clients to verify."""
    positions = queries.redactions_of(page_queries.load_entry_page(log, index).entry, log)
    parts = {name: {"log": position.log, "index": position.number} for name, position in positions.items()}
    return _add_cors_and_etag(jsonify(log=log, index=index, parts=parts))


@bp.get("/log/<log>/witnesses")
@allow("disclosure.read")
def witnesses(log: str) -> ResponseReturnValue:
    """Return the registered witnesses' public keys as text. A careful verifier gets them from the witnesses."""
    page_queries.log(log)
    lines = "".join(f"{verifier.line}\n" for verifier in signing_queries.witness_keys())
    return _add_cors_and_etag(Response(lines, mimetype="text/plain"))


def _add_cors_and_etag(response: Response) -> Response:
    response.headers["Access-Control-Allow-Origin"] = "*"
    response.headers["Cache-Control"] = "public, no-cache"
    response.add_etag()
    response.make_conditional(request)
    return response


@bp.get("/check.js")
@allow("disclosure.read")
def check_script() -> ResponseReturnValue:
    """Serve the JavaScript that verifies log entries. The script is identical to the copy inlined in `check.html`."""
    response = Response(assets.script(), mimetype="text/javascript")
    if request.args.get("v") == assets.script_hash():
        response.headers["Cache-Control"] = "public, max-age=31536000, immutable"
    return response


@bp.get("/check.html")
@allow("disclosure.read")
def check_file() -> ResponseReturnValue:
    """Serve the standalone `check.html`, which matches the hash shown on printed notices."""
    response = Response(assets.page_bytes(), mimetype="text/html")
    response.headers["Content-Security-Policy"] = f"{assets.policy()}; frame-ancestors 'none'"
    response.headers["Cache-Control"] = "public, no-cache"
    response.set_etag(assets.page_hash())
    response.make_conditional(request)
    return response
