"""The list of a cycle's proposals: cards, filters, sorting and a map."""

from __future__ import annotations

from collections.abc import Mapping

from flask import render_template, request, url_for
from flask_babel import gettext as _

from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.text import clean_line
from micro_projects.proposals.listing import card_queries
from micro_projects.proposals.listing.queries import counts_and_stopped
from micro_projects.proposals.locations import queries as location_queries
from micro_projects.proposals.locations.display import Row, build_map_display
from micro_projects.proposals.notice_queries import find_provisional
from micro_projects.proposals.pool.queries import count_waiting
from micro_projects.proposals.proposal.status_labels import GROUPS, STEPS, TONES, get_list_labels
from micro_projects.web import paging
from micro_projects.web.list_controls import build_list_url, list_options, read_choice

SORTS = {
    "": N_("按编号排序"),
    "newest": N_("最新优先"),
    "support": N_("按附议人数从多到少"),
    "dearest": N_("金额从高到低"),
    "cheapest": N_("金额从低到高"),
}


def render_proposals(community: Place, cycle: Cycle) -> str:
    group = read_choice("part", GROUPS)
    filters = card_queries.ProposalFilter(
        states=GROUPS[group][1] if group else (),
        kind=read_choice("kind", KINDS),
        words=clean_line(request.args.get("q", "")[:80]),
        sort=read_choice("sort", SORTS),
    )
    rows = card_queries.list_cards(cycle.id, filters, paging.after_id(), paging.SIZE + 1)
    page = paging.page(rows, lambda row: row.number)
    counts, stopped = counts_and_stopped(cycle.id)
    # Urgent orders are listed, but no resident proposed them.
    urgent_count = sum(counts.get(state, 0) for state in GROUPS["urgent"][1])
    urgent_count += sum(state == "withdrawn" for state in stopped.values())
    markers = [
        Row(card.number, card.code, card.title, url_for("proposals.proposal", code=card.code))
        for card in page.rows
    ]
    return render_template(
        "proposals/listing.html",
        place=community,
        cycle=cycle,
        other_cycles=[
            other_cycle
            for other_cycle in cycle_queries.of_place(community.id)
            if other_cycle.pack_hash and other_cycle.id != cycle.id
        ],
        rows=page.rows,
        wanted=filters,
        group=group,
        map=build_map_display(markers, location_queries.by_codes([row.code for row in page.rows])),
        parts=_list_tabs(group, counts),
        kind_options=list_options({"": N_("所有类别"), **KINDS}),
        sort_options=list_options(SORTS),
        next_url=build_list_url(after=page.next_key) if page.next_key else "",
        first_url=build_list_url() if paging.after() else "",
        total=sum(counts.values()) - urgent_count,
        pooled=count_waiting(community.id),
        stopped=dict.fromkeys(stopped, STEPS["proposal.stop"]),
        states=get_list_labels(cycle.pack),
        tones=TONES,
        provisional=find_provisional(row.state for row in page.rows),
    )


def _list_tabs(chosen: str, counts: Mapping[str, int]) -> list[tuple[str, str, bool]]:
    """Return (label with count, URL, whether chosen) for each stage that has proposals."""
    tabs = [(_("全部（%(n)s）", n=sum(counts.values())), build_list_url(part=""), not chosen)]
    for group, (label, states) in GROUPS.items():
        count = sum(counts.get(state, 0) for state in states)
        if count or group == chosen:
            tabs.append(
                (_("%(part)s（%(n)s）", part=_(label), n=count), build_list_url(part=group), group == chosen)
            )
    return tabs
