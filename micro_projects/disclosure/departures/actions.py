"""Disclose a departure from the plan."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from micro_projects.disclosure.departures import rules
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.disclosure.log.writer import DisclosureSubject, disclose_about
from micro_projects.kernel.actor import Actor
from micro_projects.web.i18n.messages import Sentence


def disclose_departure(
    by: Actor,
    subject: DisclosureSubject,
    kind: str,
    summary: Sentence,
    now: datetime,
    *,
    reason: str,
    facts: Mapping[str, object],
) -> None:
    """Publish what happened instead of the plan, why, and who says so.

    The calling action checks the permission and the departure's limits, and writes the audit entry. `summary` holds
    no user text; `reason` is empty only if the summary gives the cause.
    """
    assert kind in rules.KINDS
    stated = {"departure": kind, "stated_by": mark_person_name(by.name), **facts}
    if reason:
        stated["reason"] = mark_user_text(reason)
    disclose_about(subject, rules.ENTRY_KIND, summary, now, stated)
