"""Commands to open all quotations together, detect related parties and destroy the key (X3)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.execution.contractors import conflict_queries, tie_rules
from micro_projects.execution.contractors.log_names import mark_name
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.providers.origin_queries import load_origins
from micro_projects.execution.contractors.tie_rules import Tie
from micro_projects.execution.on_screen.procurement import queries, sealing
from micro_projects.execution.on_screen.procurement.models import BidderTie, Procurement, Quotation
from micro_projects.execution.on_screen.procurement.receipt import QuotationContent
from micro_projects.execution.project import award_queries, refusals, task_actions
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.obstacle_queries import require_unblocked
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.i18n.messages import build_message

OPENED = N_("项目%(code)s“%(title)s”开启报价，共%(count)d份。")
OPENED_TIED = N_(
    "项目%(code)s“%(title)s”开启报价，共%(count)d份；有关联的单位合算一家，算%(independent)d家。"
)
VOID = N_("项目%(code)s“%(title)s”的报价有的无法开启，为公平起见一份也不公开，全部作废，重新邀请。")


def open_quotations(by: Actor, project: Project, now: datetime) -> Procurement:
    """Decrypt and publish all quotations of the current invitation, and return the invitation.

    If any is unreadable, none is revealed and the invitation is void. Raises `Refused` before the opening time.
    """
    permit_step(by, "project.open_quotations", project)
    require(project.state == "procuring", refusals.NOT_RUNNING)
    invitation = require_found(award_queries.procurement(project.id), refusals.NO_SUCH_PART)
    require(invitation.opened_at is None, refusals.ALREADY_OPENED)
    require(invitation.void_at is None, refusals.INVITATION_VOID)
    require(now >= invitation.opens_at, refusals.NOT_YET_OPEN, at=invitation.opens_at)
    require_unblocked(project, "open")
    quotations = queries.sealed(invitation.id)
    contents = _decrypt_quotations(invitation, quotations)
    invitation.opened_at = now
    invitation.opened_by = by.id
    db.session.flush()
    sealing.destroy_once_opened(invitation.public_key)
    task_actions.complete_task(project, "open", now)
    task_actions.open_task(
        project, "award", "officer", now, due=place_queries.due_after(now, get_ruleset(project).award_days)
    )
    audit_trail.write_audit_entry(by, "project.open_quotations", project.ref, now, count=len(quotations))
    if contents is None:
        invitation.void_at = now
        invitation.void_why = "unreadable"
        db.session.flush()
        facts = {"number": invitation.number, "why": invitation.void_why}
        disclose(
            project,
            "quotations_void",
            build_message(VOID, code=project.code, title=project.title),
            now,
            facts,
        )
        return invitation
    for (quotation, _), content in zip(quotations, contents, strict=True):
        quotation.sealed = None
        quotation.salt = content.salt
        quotation.amount = content.amount
        quotation.days = content.days or None
        quotation.text = content.text
    db.session.flush()
    _disclose_opening(project, invitation, [contractor for _, contractor in quotations], contents, now)
    return invitation


def _decrypt_quotations(
    invitation: Procurement, quotations: Sequence[tuple[Quotation, Contractor]]
) -> list[QuotationContent] | None:
    """Decrypt all quotations; return None if the key is lost or any is unreadable or names another bidder."""
    key = sealing.pairs().private(invitation.public_key)
    if key is None:
        return None if quotations else []
    contents = [
        sealing.unseal(key, quotation.sealed or b"", quotation.receipt) for quotation, _ in quotations
    ]
    valid_contents = [
        content
        for content, (_, contractor) in zip(contents, quotations, strict=True)
        if content and content.contractor == contractor.credit_code
    ]
    return valid_contents if len(valid_contents) == len(quotations) else None


def _disclose_opening(
    project: Project,
    invitation: Procurement,
    contractors: Sequence[Contractor],
    contents: Sequence[QuotationContent],
    now: datetime,
) -> None:
    """Record ties between the bidders and publish the opened quotations, cheapest first."""
    ties = note_ties(project, invitation, contractors, now)
    independent = tie_rules.independent([contractor.id for contractor in contractors], ties)
    names = {contractor.credit_code: mark_name(contractor) for contractor in contractors}
    facts = {
        "independent": independent,
        "number": invitation.number,
        "quotations": [
            {
                "contractor": content.contractor,
                "days": content.days,
                "fen": content.fen,
                "name": names[content.contractor],
                "receipt": content.receipt(),
                "salt": content.salt,
                "text": mark_user_text(content.text),
            }
            for content in sorted(contents, key=lambda content: content.fen)
        ],
        "tied": tie_facts(ties, contractors),
    }
    if origins := _describe_origins(contractors):
        facts["bidder_origins"] = origins
    template = OPENED if independent == len(contractors) else OPENED_TIED
    params = {
        "code": project.code,
        "title": project.title,
        "count": len(contractors),
        "independent": independent,
    }
    disclose(
        project,
        "opened",
        build_message(template, **{key: value for key, value in params.items() if f"%({key})" in template}),
        now,
        facts,
    )


def _describe_origins(contractors: Sequence[Contractor]) -> list[dict[str, Any]]:
    """Return, as log facts, who invited each bidder that did not register itself."""
    origins = load_origins([contractor.id for contractor in contractors])
    return [
        {
            "name": mark_name(contractor),
            "invited_by": mark_person_name(origin.inviter),
            **({"code_issued_by": mark_person_name(origin.code_issuer)} if origin.code_issuer else {}),
        }
        for contractor in contractors
        if (origin := origins.get(contractor.id))
    ]


def note_ties(
    project: Project, invitation: Procurement, firms: Sequence[Contractor], now: datetime, only: int = 0
) -> list[Tie]:
    """Detect bidders' ties, store the new ones (or `only` one person's) and return all stored so far."""
    stored_ties = [
        Tie(row.contractor_id, row.why, row.other_id, row.person_id, row.role or "")
        for row in queries.ties(invitation.id)
    ]
    bidders = conflict_queries.bidders(firms, now)
    detected_ties = tie_rules.links(bidders)
    detected_ties += tie_rules.ties(bidders, conflict_queries.overseers(project, now))
    new_ties = [tie for tie in detected_ties if tie not in stored_ties and only in (0, tie.person)]
    db.session.add_all(
        BidderTie(
            procurement_id=invitation.id,
            contractor_id=tie.firm,
            other_id=tie.other,
            person_id=tie.person,
            role=tie.role or None,
            why=tie.why,
            at=now,
        )
        for tie in new_ties
    )
    db.session.flush()
    return [*stored_ties, *new_ties]


def tie_facts(found_: Sequence[Tie], firms: Sequence[Contractor]) -> list[dict[str, Any]]:
    """Return the ties and conflicts of `firms` as log facts, under public names."""
    contractor_names = {contractor.id: mark_name(contractor) for contractor in firms}
    names = people_queries.names([tie.person for tie in found_ if tie.person is not None])
    return [
        {"name": contractor_names[tie.firm], "other": contractor_names[tie.other], "why": tie.why}
        if tie.other is not None
        else {
            "name": contractor_names[tie.firm],
            "person": mark_person_name(names.get(tie.person or 0, "")),
            "role": tie.role,
            "why": tie.why,
        }
        for tie in found_
        if tie.firm in contractor_names and (tie.other is None or tie.other in contractor_names)
    ]
