"""Routes for log entries: as a page, as JSON (singly or in batches of 256) and as individual parts."""

from __future__ import annotations

import json

from flask import Response, render_template, request
from flask.typing import ResponseReturnValue

from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.corrections import rules as correction_rules
from micro_projects.disclosure.facts import layout as fact_layout
from micro_projects.disclosure.facts.part_labels import part_name, part_sort_key
from micro_projects.disclosure.log import entry_json, rules
from micro_projects.disclosure.notices import display, page_queries
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.redactions import rules as redaction_rules
from micro_projects.disclosure.redactions import views as redaction_views
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor_or_none, now
from micro_projects.web.downloads import save_as
lazy from micro_projects.disclosure.notices import correction_history

__all__ = ["redaction_views"]  # imported to register the redaction routes


@bp.get("/disclosures/<log>/<int:index>")
@allow("disclosure.read")
def disclosure(log: str, index: int) -> str:
    """Show a log entry with its content, corrections, redactions and signature status."""
    leaf = page_queries.load_entry_page(log, index)
    parts = page_queries.parts(leaf.entry)
    facts = page_queries.facts_of(parts)
    chain = correction_history.chain(leaf.entry)
    before = next((version for version in chain if version.index == leaf.entry.supersedes), None)
    checkpoint = signing_queries.covering(leaf.log.id, index)
    return render_template(
        "disclosure/disclosure.html",
        **leaf._asdict(),
        sentence=display.sentence(leaf.entry),
        kind_name=display.kind_name(leaf.entry.kind),
        glance=fact_layout.overview(facts or {}),
        block=display.content(leaf.entry.kind, facts or {}),
        pack=display.format_ruleset(facts or {}),
        parts=parts,
        manifest={
            item["name"]: item
            for item in sorted(
                json.loads(leaf.entry.manifest)["parts"], key=lambda item: part_sort_key(item["name"])
            )
        },
        subject=page_queries.subject_of(leaf.entry),
        chain=chain,
        before=before,
        after=[version for version in chain if version.supersedes == leaf.entry.index],
        changes=correction_history.changes(page_queries.parts(before), parts, leaf.entry.kind)
        if before and leaf.entry.kind != correction_rules.ENTRY_KIND  # that lists its own changes
        else [],
        withheld=redaction_queries.of_entry(leaf.entry.log_id, leaf.entry.index),
        may_withhold=redaction_rules.may_be_withheld(leaf.entry.kind)
        and may(get_actor_or_none(), "redaction.request", leaf.entry.place_id, leaf.entry.path),
        rules=redaction_rules,
        part_name=part_name,
        at=now(),
        signed=checkpoint,
        ended=checkpoint is None and signing_queries.has_ended(leaf.log.id),
        showing=display,
    )


@bp.get("/disclosures/<log>/<int:index>.json")
@allow("disclosure.read")
def disclosure_json(log: str, index: int) -> ResponseReturnValue:
    """Return a log entry as JSON with its manifest and salted parts (docs/reference/log-format.md)."""
    leaf = page_queries.load_entry_page(log, index)
    body = entry_json.serialise_entry(leaf.log.code, leaf.entry, page_queries.parts(leaf.entry))
    return _add_cors_and_etag(Response(body, mimetype="application/json"), entry_json.compute_etag(body))


@bp.get("/disclosures/<log>/batch/<int:number>.jsonl")
@allow("disclosure.read")
def batch(log: str, number: int) -> ResponseReturnValue:
    """Return batch `number` of a log, up to 256 entries, as JSON Lines; 404 if the batch is empty."""
    row = page_queries.log(log)
    size = entry_json.batch_size(row, number)
    require(size > 0, rules.NO_ENTRY)
    response = _add_cors_and_etag(Response(mimetype="application/jsonl"), entry_json.batch_tag(row, number))
    if response.status_code == 200:  # not streamed: a verifier would treat a truncated response as a fault
        response.set_data(b"".join(entry_json.batch(row.id, row.code, number, size)))
    return response


@bp.get("/disclosures/<log>/<int:index>/parts/<name>")
@allow("disclosure.read")
def part(log: str, index: int, name: str) -> ResponseReturnValue:
    """Download a part, or its masked copy. A redacted one is 404, unless `masked` asks for its replacement."""
    content_part = page_queries.parts(page_queries.load_entry_page(log, index).entry).get(name)
    content_part = require_found(content_part, rules.NO_ENTRY)
    require(content_part.body is not None or "masked" in request.args, rules.NO_ENTRY)
    body = require_found(content_part.shown_body, rules.NO_ENTRY)
    response = Response(body, mimetype=content_part.media)
    save_as(response, f"{log}-{index}-{name}")
    response.headers["Content-Security-Policy"] = "default-src 'none'; sandbox"
    return _add_cors_and_etag(response, entry_json.compute_etag(body))


def _add_cors_and_etag(response: Response, etag: str) -> Response:
    response.headers["Access-Control-Allow-Origin"] = "*"
    response.headers["Cache-Control"] = "public, no-cache"
    response.set_etag(etag)
    response.make_conditional(request)  # becomes a 304 if the ETag matches
    return response
