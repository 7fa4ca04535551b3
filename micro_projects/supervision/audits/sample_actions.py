"""Commands for drawing audit samples and writing working papers."""

from __future__ import annotations

import os
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.disclosure.log.writer import current_log, root
from micro_projects.extensions import db
from micro_projects.kernel import canonical, random_draw
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.supervision.audits import log_entries, population_queries, queries, rules
from micro_projects.supervision.audits.actions import period, require_independent, secret_of
from micro_projects.supervision.audits.models import Audit, AuditItem, AuditPaper, AuditSample
from micro_projects.supervision.audits.population_queries import PopulationItem
from micro_projects.web.access import permit


def population(by: Actor, audit: Audit, what: str) -> list[PopulationItem]:
    """Return the items of kind `what` in the audit's scope.

    This is slow for a district, so call it before taking the write lock.
    """
    permit(by, "audit.sample", audit.place_id, audit.path)
    return population_queries.list_items(what, audit.path, *period(audit))


def sample(
    by: Actor, audit: Audit, what: str, size: int, now: datetime, ahead: list[PopulationItem] | None = None
) -> AuditSample:
    """Draw and return a reproducible random sample of `size` items of kind `what`. `ahead` is a preloaded
    `population`.

    Its size and salted digest are published at once, so no sample can be hidden or redrawn. The items stay private
    until the report.
    """
    permit(by, "audit.sample", audit.place_id, audit.path)
    require_independent(by, audit.path)
    require(audit.state == "open", rules.NOT_RUNNING)
    items = population(by, audit, what) if ahead is None else ahead
    require(items, rules.EMPTY_POPULATION)
    require(0 < size <= len(items), rules.SAMPLE_SIZE, most=len(items))
    number = len(queries.samples(audit.id)) + 1
    log = current_log()
    if audit.secret is None:  # opened by an older release; the hash is published with this sample
        audit.secret = secret_of(audit.code)
        db.session.flush()
    log_root = root(log)
    draw = random_draw.draw(
        [item.code for item in items], rules.drawn_with(audit.secret, log_root), str(number)
    )
    chosen = draw.order[:size]
    salt = os.urandom(32)
    row = AuditSample(
        audit_id=audit.id,
        number=number,
        what=what,
        population=len(items),
        size=size,
        population_hash=draw.population_hash,
        log_root=log_root,
        log_size=log.size,
        seed=draw.seed,
        salt=salt,
        digest=rules.sample_digest(salt, draw.population_hash, draw.seed, chosen),
        codes=canonical.dump([item.code for item in items]).decode(),
        by_id=by.id,
        at=now,
    )
    db.session.add(row)
    db.session.flush()
    items_by_code = {item.code: item for item in items}
    db.session.add_all(
        AuditItem(
            audit_id=audit.id,
            sample=number,
            rank=rank,
            code=code,
            title=items_by_code[code].title,
            url=items_by_code[code].url,
        )
        for rank, code in enumerate(chosen, 1)
    )
    audit_trail.write_audit_entry(by, "audit.sample", audit.ref, now, number=number, what=what, size=size)
    log_entries.sampled(audit, row, now)
    return row


def write_paper(
    by: Actor,
    audit: Audit,
    title: str,
    text: str,
    now: datetime,
    *,
    item: tuple[int, int] | None = None,
    outcome: str | None = None,
    document: StoredUpload | None = None,
) -> AuditPaper:
    """Store a working paper.

    A paper is general or about the sampled `item` (sample, rank), whose previous one it replaces.
    """
    permit(by, "audit.write_paper", audit.place_id, audit.path)
    require_independent(by, audit.path)
    require(audit.state == "open", rules.NOT_RUNNING)
    require(text.strip(), rules.SAYS_NOTHING)
    require((item is None) == (outcome is None), rules.SAYS_NOTHING)
    if item is not None:
        require(db.session.get(AuditItem, (audit.id, *item)) is not None, rules.NOT_DRAWN)
    existing = queries.papers(audit.id)
    earlier = [
        existing_paper.number
        for existing_paper in existing
        if item is not None and (existing_paper.sample, existing_paper.rank) == item
    ]
    file = (
        attach_file(by, document, audit.ref, audit.place_id, audit.path, alt=title, now=now, public=False)
        if document
        else None
    )
    paper = AuditPaper(
        audit_id=audit.id,
        number=len(existing) + 1,
        title=title,
        text=text,
        sample=item[0] if item else None,
        rank=item[1] if item else None,
        outcome=outcome,
        file_id=file.id if file else None,
        replaces=max(earlier, default=None),
        by_id=by.id,
        at=now,
    )
    db.session.add(paper)
    db.session.flush()
    audit_trail.write_audit_entry(by, "audit.write_paper", audit.ref, now, number=paper.number)
    return paper
