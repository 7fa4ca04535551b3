"""View for listing and comparing a proposal's versions."""

from __future__ import annotations

from flask import render_template, request

from micro_projects.kernel.refusal import require
from micro_projects.proposals.blueprint import bp
from micro_projects.proposals.proposal import page_queries, rules
from micro_projects.proposals.proposal.redacted_text import redact_versions
from micro_projects.proposals.versions import queries
from micro_projects.proposals.versions.display import field_changes
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor_or_none


@bp.get("/proposals/<code>/versions")
@allow("proposal.read")
def versions(code: str) -> str:
    """List a proposal's versions and compare ``old`` with ``new``.

    By default the newest is compared with the one that the reader supported, or else with the one before it.
    """
    details = page_queries.load_proposal_page(code)
    lines = queries.list_versions(details.proposal.id)
    require(bool(lines), rules.NO_PROPOSAL)
    new = _read_version_argument("new", len(lines), len(lines))
    reader = get_actor_or_none()
    support = details.find_second(reader.id) if reader else None
    unseen = [line.version.number for line in lines if support and support.predates(line.version)]
    old = _read_version_argument("old", max(1, min([new, *unseen]) - 1), len(lines))
    first, second = sorted((old, new))
    texts = redact_versions([lines[number - 1].version for number in (first, second)], as_hashed=True)
    return render_template(
        "proposals/versions.html",
        sheet=details,
        proposal=details.proposal,
        lines=lines,
        old=first,
        new=second,
        changes=field_changes(*texts),
    )


def _read_version_argument(name: str, default: int, maximum: int) -> int:
    text = request.args.get(name, "")
    number = int(text) if text.isascii() and text.isdigit() and len(text) < 6 else 0
    return number if 1 <= number <= maximum else default
