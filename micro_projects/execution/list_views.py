"""The list of a community's projects: cards, filters, sorting and a map."""

from __future__ import annotations

from flask import render_template, request, url_for

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.execution.blueprint import bp
from micro_projects.execution.project import card_queries
from micro_projects.execution.project.machine import STATES, TONES
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.text import clean_line
from micro_projects.proposals.locations import queries as location_queries
from micro_projects.proposals.locations.display import Row, build_map_display
from micro_projects.web import paging
from micro_projects.web.access import allow
from micro_projects.web.context import now
from micro_projects.web.list_controls import build_list_url, list_options, read_choice

STAGES = {"": N_("全部"), "running": N_("办理中"), "finished": N_("已办成"), "terminated": N_("终止或未完成")}
SORTS = {"": N_("年度从近到远"), "dearest": N_("金额从高到低"), "cheapest": N_("金额从低到高")}


@bp.get("/c/<place>/projects")
@allow("project.read")
def list_projects(place: str) -> str:
    return render_projects(place_queries.community(place), None)


def render_projects(community: Place, cycle: Cycle | None) -> str:
    years = [] if cycle else [str(year) for year in card_queries.list_years(community.id)]
    filters = card_queries.ProjectFilter(
        stage=read_choice("part", STAGES),
        kind=read_choice("kind", KINDS),
        words=clean_line(request.args.get("q", "")[:80]),
        year=cycle.year if cycle else int(read_choice("year", years) or 0),
        cycle_id=cycle.id if cycle else 0,
        sort=read_choice("sort", SORTS),
    )
    rows = card_queries.list_cards(community.id, filters, now(), clean_line(paging.after()), paging.SIZE + 1)
    page = paging.page(rows, key=lambda row: row.code)
    markers = [
        Row(number, row.code, row.title, url_for("projects.project", code=row.code))
        for number, row in enumerate(page.rows, 1)
    ]
    return render_template(
        "execution/projects.html",
        place=community,
        cycle=cycle,
        rows=page.rows,
        selection=filters,
        map=build_map_display(markers, location_queries.by_codes([row.code for row in page.rows])),
        stage_filters=[
            (label, build_list_url(part=key), key == filters.stage) for key, label in list_options(STAGES)
        ],
        kind_options=list_options({"": N_("所有类别"), **KINDS}),
        sort_options=list_options(SORTS),
        year_options=[(int(year), year) for year in years],
        next_url=build_list_url(after=page.next_key) if page.next_key else "",
        first_url=build_list_url() if paging.after() else "",
        states=STATES,
        tones=TONES,
    )
