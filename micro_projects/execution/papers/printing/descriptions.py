"""What every form says of its community, its proposal and its project."""

from collections.abc import Iterator
from datetime import date, timedelta
from decimal import Decimal
from typing import Any

from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.ruleset.groups.money import KINDS as CATEGORIES
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.execution.papers.printing import queries, rules
from micro_projects.execution.project import hook_queries
from micro_projects.execution.project.models import Project
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.redacted_text import redact_version
from micro_projects.web import formatting, site_identity

_NOTICES = {"D1": "提议公开", "D2": "商议公开", "D3": "决议公开"}  # zh only


def describe_community(place: Place) -> dict[str, Any]:
    return {
        "programme": site_identity.rename("民生微实事"),  # zh only
        "community": place.name,
        "subdistrict": place.parent_id and place_queries.by_id(place.parent_id).name,
        "phone": place.phone,
    }


def describe_proposal(proposal: Proposal) -> dict[str, Any]:
    if not (version := proposal_queries.versions([proposal.id]).get(proposal.id)):
        return _describe_record(proposal)
    text, ending = redact_version(version), f"……（全文见提案{proposal.code}）"  # zh only
    return _describe_record(proposal) | {
        "author": people_queries.names([proposal.author_id])[proposal.author_id],
        "beneficiaries": text.beneficiaries,
        "problem": rules.shorten(text.problem, ending),
        "wish": rules.shorten(text.wish, ending),
        "outline": rules.shorten(text.wish, ending, 3),
        "procedure": "\n".join(line for _at, line in sorted(_list_steps(proposal.id))),
        "location": text.location,
        "estimate": hook_queries.find_cost(proposal),
    }


def describe_project(project: Project) -> dict[str, Any]:
    proposed = describe_proposal(proposal_queries.by_id(project.proposal_id)) if project.proposal_id else {}
    return {
        **proposed,
        **_describe_record(project),
        "location": project.location,
        "approved_on": None if project.is_imported else project.born_at,
        "estimate": project.procedure_amount,
        "approved": project.approved,
    }


def describe_prices(proposal_id: int | None) -> str:
    """Return the items of the price opinion in force, as the line that a form's breakdown starts with."""
    current = opinion_queries.in_force([proposal_id]).get(proposal_id) if proposal_id else None
    opinion = current and current.of.get("price")
    if not opinion:
        return ""
    items = opinion_queries.items([opinion.id])[opinion.id]
    is_lump_sum = len(items) == 1 and items[0].amount == items[0].unit_price
    return "；".join(  # zh only
        f"{row.item}{Decimal(row.quantity) / 1000:f}{row.unit}，每{row.unit}{row.unit_price.plain()}元"  # zh only
        for row in items
        if not is_lump_sum
    )


def _describe_record(record: Project | Proposal) -> dict[str, Any]:
    assert record.cycle_id is not None
    return describe_community(place_queries.by_id(record.place_id)) | {
        "title": record.title,
        "code": record.code,
        "year": cycle_queries.by_id(record.cycle_id).year,
        "category": f"{CATEGORIES[record.kind]}类",  # zh only
    }


def _list_steps(proposal_id: int) -> Iterator[tuple[date, str]]:
    def day(at: date) -> str:
        return formatting.day(at, lang="zh", weekday=False)

    for at, purpose, motion in queries.list_votes(proposal_id):
        step = "决议" if purpose == "proposal.resolve" else "商议"  # zh only
        votes = f"赞成{motion.ayes}票，反对{motion.noes}票，弃权{motion.abstentions}票"  # zh only
        yield at, f"{day(at)}议事会{step}通过：{votes}。"  # zh only
    for at, ends_at, count in queries.list_polls(proposal_id):
        yield at, f"{day(at)}至{day(ends_at - timedelta(seconds=1))}居民表决，得{count}票，入选。"  # zh only
    for kind, notice in queries.load_notices(proposal_id).items():
        until = f"至{day(notice.ends_at - timedelta(seconds=1))}" if notice.ends_at else ""  # zh only
        yield notice.posted_at, f"{day(notice.posted_at)}{until}{_NOTICES.get(kind, '公示')}。"  # zh only
