"""A lead as it is shown to somebody who is about to approve or pay."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from flask_babel import gettext as _

from micro_projects.execution.project.models import Project
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.supervision.audits.flags.check import HIGH, Check
from micro_projects.supervision.audits.flags.descriptions import describe_lead


class ShownLead(NamedTuple):
    """A check's row, worded for the reader, with those of their records that it concerns."""

    name: str
    sentence: str
    url: str
    concerned: Sequence[Proposal | Project]
    flag: str = ""
    row: object = None
    is_high: bool = False


def word_lead(check: Check, row: Any, concerned: Sequence[Proposal | Project]) -> ShownLead:
    found = describe_lead(check, row)
    url = getattr(row, "url", "")
    return ShownLead(
        _(check.name), found.sentence, url, concerned, check.code, row, found.seriousness == HIGH
    )
