"""Template context for the open data pages."""

from __future__ import annotations

from typing import Any

from flask import url_for
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.disclosure.open_data import cache, file_generators, queries
from micro_projects.disclosure.open_data.licence import LICENCE
from micro_projects.disclosure.open_data.tables.dictionary import TABLES
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.locale import language

STANDARDS = {
    "ocds-releases.json": (
        "OCDS releases",
        N_("采购和合同各环节的数据，采用国际“公开合同数据标准”（OCDS 1.1）的发布格式。"),
    ),
    "ocds-records.json": (
        "OCDS records",
        N_("采用 OCDS 档案格式，每个项目一份，含历次发布的数据及其汇总结果。"),
    ),
    "oc4ids.json": ("OC4IDS", N_("项目从立项到完工的概况，采用国际“基础设施公开合同数据标准”（OC4IDS）。")),
    "notices.atom": ("Atom", N_("公示订阅源，添加到阅读器即可接收新公示。")),
    "notices.ics": ("iCalendar", N_("公示期日历，可添加到手机日历。")),
    "sessions.ics": ("iCalendar", N_("议事会会议日历，可添加到手机日历。")),
}
"""The title and description of each standard-format file."""
ROUND_FILES = {
    "pb": N_("匿名选票，采用参与式预算研究通用的 Pabulib 格式"),
    "csv": N_("匿名选票（表格格式）"),
    "json": N_("计票结果和每个项目的说明"),
    "round.json": N_(
        "本轮完整数据，含已锁定的投票设置、全部匿名选票和结果，可用 micro-projects tally 命令重新计票"
    ),
}


def index(only: Place | None = None) -> dict[str, Any]:
    """List each community, or `only` one, with its years; if there are many, list only their names."""
    communities = [only] if only else place_queries.communities()
    directory = place_queries.directory(communities)
    states = {} if directory else queries.states(only.id if only else None, parts=False)
    lines = [
        {
            "place": _get_place_name(place),
            "years": [
                (year, state, url_for("open_data.cycle", place=place.code, year=year))
                for (place_id, year), state in reversed(states.items())
                if place_id == place.id
            ],
        }
        for place in communities
    ]
    return {
        "lines": [line for line in lines if line["years"]],
        "directory": directory,
        "only": only,
        "licence": LICENCE,
    }


def cycle(place: Place, year: Slug) -> dict[str, Any]:
    state = queries.state(place, year)
    sizes = cache.sizes(place, year, state)

    def describe_file(name: str) -> tuple[str, str, str]:
        """Return (file name, formatted size, URL) for one of the cycle's open data files."""
        return name, _format_size(sizes[name]), _build_file_url(place, year, name)

    return {
        "place": place,
        "place_name": _get_place_name(place),
        "year": year,
        "newest": state.newest,
        "entries": state.entries,
        "total_size": _format_size(sum(sizes.values())),
        "tables": [
            {
                "title": table.en if language() == "en" else table.zh,
                "about": table.about_en if language() == "en" else table.about_zh,
                "name": table.name,
                "files": [describe_file(f"{table.name}.{extension}") for extension in ("csv", "json")],
                "in_words": _build_file_url(place, year, f"{table.name}{file_generators.IN_WORDS}"),
            }
            for table in TABLES.values()
        ],
        "standards": [
            (title, _(description), *describe_file(name))
            for name, (title, description) in STANDARDS.items()
            if name in sizes
        ],
        "rounds": [
            (name.removeprefix("rounds/"), _(ROUND_FILES[name.partition(".")[2]]), *describe_file(name)[1:])
            for name in sizes
            if name.startswith("rounds/")
        ],
        "licence": LICENCE,
    }


def _get_place_name(place: Place) -> str:
    return place.name_en if language() == "en" and place.name_en else place.name


def _build_file_url(place: Place, year: Slug, name: str) -> str:
    folder, _slash, last = name.rpartition("/")
    endpoint = "open_data.round_file" if folder else "open_data.file"
    return url_for(endpoint, place=place.code, year=year, name=last)


def _format_size(count: int) -> str:
    """Format a byte count, such as `12 kB`, with a minimum of 1 kB."""
    return f"{max(1, round(count / 1000)):,} kB" if count < 1_000_000 else f"{count / 1_000_000:.1f} MB"
