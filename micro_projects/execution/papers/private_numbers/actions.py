"""Hide the numbers that an officer finds private."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection
from datetime import datetime

from sqlalchemy import delete

from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.community.places.models import Place
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.disclosure.masks.signed_copies import LEGAL_BASES
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.redactions.rules import ASKED_ALREADY
from micro_projects.execution.papers.private_numbers import queries
from micro_projects.execution.papers.private_numbers.models import NumberReview
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.web.access import permit


def hide_numbers(by: Actor, place: Place, numbers: Collection[str], now: datetime) -> None:
    """Mask these of a community's numbers, leave its others, and request the redaction of their signed copies.

    Names and invoice numbers in the log can have no masked copy, so they go when the second office confirms.
    """
    permit(by, "redaction.request", place.id, place.path)
    require(queries.list_undecided([place.id]), WRONG_STATE)
    mask_actions.lift(*(row.code for row in queries.list_redactions(place.id) if row.state == "declined"))
    by_record = defaultdict(set)
    for number, occurrences in queries.find_numbers(place.id).items():
        for occurrence in occurrences if number in numbers else ():
            by_record[occurrence.record].add(occurrence.passage)
    passages = set().union(*by_record.values())
    parts = queries.find_signed_parts(place.id, passages)
    require(not any(redaction_queries.list_waiting(parts)), ASKED_ALREADY)
    cause = queries.build_cause(place.id)
    requests = redaction_actions.request_together(
        by, parts, cause, *LEGAL_BASES["personal"], now, passages=passages
    )
    for record, own in by_record.items():
        # Under a redaction's code, a mask ends with its appeal, and its originals are erased once it is final.
        mask_actions.redact_numbers(requests[0].code if requests else cause, record, own, place.id, now)
    if not requests:
        db.session.execute(delete(NumberReview).filter_by(place_id=place.id))
    write_audit_entry(by, "project.review_numbers", None, now, place=place.id, count=len(numbers))
