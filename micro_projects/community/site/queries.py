"""Read the site's identity and people's acceptances."""

from __future__ import annotations

from collections.abc import Sequence

from flask import current_app
from sqlalchemy import select
from sqlalchemy.orm import Session

from micro_projects.community.site import rules
from micro_projects.community.site.models import PolicyAcceptance, SiteIdentity, SitePage
from micro_projects.extensions import db
from micro_projects.web.site_identity import Identity


def read_identity() -> Identity:
    """Return the stored identity, bypassing the cache."""
    return _read_identity(db.session(), for_cache=False)


def load_identity_for_cache() -> Identity:
    """Return the stored identity. Error pages need it too, when the request's own transaction has failed."""
    with Session(db.engine) as session:
        return _read_identity(session, for_cache=True)


def _read_identity(session: Session, *, for_cache: bool) -> Identity:
    options = {"fills_process_cache": for_cache}
    row = session.scalar(select(SiteIdentity), execution_options=options)
    pages = session.scalars(select(SitePage).order_by(SitePage.name), execution_options=options)
    details = {name: getattr(row, name) for name in (*rules.DETAILS, "logo")} if row else {}
    return Identity(**details, pages={page.name: (page.text, page.text_en) for page in pages if page.text})


def list_unset() -> list[str]:
    """Return the English names of what the operator still has to enter before going live."""
    identity = read_identity()
    needed = {
        "operator": identity.operator,
        "contact": identity.contact,
        "ICP filing number": identity.icp_number or current_app.extensions["settings"].icp_number,
        "police filing number": identity.police_number,
    }
    return [name for name, value in needed.items() if not value]


def list_acceptances(person_id: int) -> Sequence[PolicyAcceptance]:
    query = select(PolicyAcceptance).where(PolicyAcceptance.person_id == person_id)
    return db.session.scalars(query.order_by(PolicyAcceptance.id.desc())).all()
