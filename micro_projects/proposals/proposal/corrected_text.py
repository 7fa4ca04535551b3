"""A proposal's text as its published corrections have it. The hashed version itself never changes."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.corrections.notes import read_noted
from micro_projects.disclosure.corrections.rules import NOTED_FIELDS
from micro_projects.disclosure.redactions.redacted_columns import WITHHELD
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.text_fields import Text


def read_annotations(proposal: Proposal, text: Text) -> dict[str, Any]:
    """Return the corrected title and the noted fields that stand beside a version's text, by name."""
    if not proposal.subject.is_corrected:
        return {}
    noted = read_noted(proposal.subject, {name: getattr(text, name) for name in NOTED_FIELDS})
    is_latest = text.title == queries.version(proposal.id, proposal.version).title
    return noted | ({"title": proposal.title} if is_latest else {})


def read_corrected(proposal: Proposal, text: Text, reason: str | None = None) -> tuple[Text, str | None]:
    """Return a redacted text and screening reason with their annotations and their notices' corrections."""
    text = replace(text, **read_annotations(proposal, text))
    for published in correction_queries.list_published_in_notices(proposal.subject):
        for change in published.facts["changes"]:
            name = change["field"].rpartition("-")[2]
            old = change["old_value"]
            new = change["new_value"] or WITHHELD
            if change.get("field_of") != proposal.code:
                continue
            if name == "reason" and reason == old:
                reason = new
            elif getattr(text, name, None) == old:
                corrected: dict[str, Any] = {name: new}
                text = replace(text, **corrected)
    return text, reason
