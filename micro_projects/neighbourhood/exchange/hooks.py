"""Hook implementations of the exchange."""

from __future__ import annotations

from collections.abc import Sequence

from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.extensions import db
from micro_projects.kernel.subject import SubjectLink
from micro_projects.neighbourhood.exchange.models import Need, Partner
from micro_projects.neighbourhood.exchange.need_actions import follow_proposal
from micro_projects.proposals import hookspecs as proposal_hookspecs


def partners(ids: Sequence[int]) -> dict[int, SubjectLink]:
    rows = db.session.scalars(select(Partner).where(Partner.id.in_(ids)))
    return {
        partner.id: SubjectLink(_("%(name)s的共建协议", name=partner.name), f"/partners/{partner.code}")
        for partner in rows
    }


def needs(ids: Sequence[int]) -> dict[int, SubjectLink]:
    """Return a label and URL for each need, by id. The label shows only the code, as the text is private."""
    rows = db.session.scalars(select(Need).where(Need.id.in_(ids)))
    return {
        need.id: SubjectLink(_("邻里需求%(code)s", code=need.code), f"/needs/{need.code}") for need in rows
    }


BINDINGS = (
    inbox_hookspecs.describe_subjects.bind("partner", partners),
    inbox_hookspecs.describe_subjects.bind("need", needs),
    proposal_hookspecs.proposal_transitioned.bind(follow_proposal),
)
"""Included in the bindings of `neighbourhood.hooks`."""
