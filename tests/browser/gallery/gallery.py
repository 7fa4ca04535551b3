"""Draws every part of the design system, in every state, into a folder of plain pages.

For looking at (`.venv/bin/python -m tests.browser.gallery.gallery FOLDER`) and for test_gallery.py. It needs no
application: the frame's context (portal/base_context.py) is imitated here, in Chinese or with frame.po.
"""

from __future__ import annotations

import shutil
import sys
from datetime import UTC, date, datetime, timedelta
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from babel.messages.pofile import read_po
from jinja2 import Environment, FileSystemLoader, StrictUndefined

from micro_projects.cycles.diagram_rules import Position, Step
from micro_projects.kernel.money import Money
from micro_projects.web import site_identity
from micro_projects.web.formatting import (
    build_tel_url,
    format_rough_money,
    format_spoken_money,
    format_yuan,
    get_place_name,
)
from micro_projects.web.i18n.locale import in_english
from tests.browser.gallery.samples import samples

ROOT = Path(__file__).resolve().parents[3]
WEEKDAYS = "一二三四五六日"
SECTIONS = {
    "home": "首页",
    "proposals": "提案",
    "votes": "投票",
    "notices": "公示",
    "projects": "项目",
    "me": "我的",
}
NAV = [
    {"label": label, "url": f"/{icon}", "icon": icon, "current": icon == "home"}
    for icon, label in SECTIONS.items()
]


def english() -> dict[str, str]:
    """Every package's catalogue: Chinese message → English."""
    words: dict[str, str] = {}
    for path in sorted((ROOT / "micro_projects/translations/en").rglob("*.po")):
        with path.open("rb") as file:
            catalogue = read_po(file, locale="en")
        for message in catalogue:
            if isinstance(message.id, tuple):
                one, many = message.id
                words[one], words[many + "\0many"] = message.string[0], message.string[1]
            elif message.id:
                words[message.id] = str(in_english(message.id))
    return words


def show_day(on: date) -> str:
    """11月24日 周二"""
    return f"{on.month}月{on.day}日 周{WEEKDAYS[on.weekday()]}"


def show_moment(at: datetime) -> str:
    """11月24日 周二 18:00"""
    return f"{show_day(at.date())} {at:%H:%M}"


def show_last_minute(at: datetime) -> str:
    """The end of a period: midnight is 24:00 of the day before."""
    return f"{show_day(at - timedelta(days=1))} 24:00" if (at.hour, at.minute) == (0, 0) else show_moment(at)


def list_diagrams() -> list[SimpleNamespace]:
    """The cycle under way, before its start, ended, held, lost, and for an urgent project that is paused."""
    positions = (
        Position(3),
        Position(-1),
        Position(7),
        Position(1, "held"),
        Position(4, "stopped"),
        Position(6, "paused", range(6)),
    )

    def build_step(position: Position, index: int) -> Step:
        state = position.get_state(index)
        posted_at = datetime(2026, 10, 12, tzinfo=UTC) if index % 2 and state == "past" else None
        return Step(
            state, "#" if posted_at else "", days_left=5 if state == "now" else None, posted_at=posted_at
        )

    return [
        SimpleNamespace(steps=[build_step(position, index) for index in range(7)], batch=None)
        for position in positions
    ]


def environment(lang: str = "zh") -> Environment:
    """Jinja as the application sets it up, with strict names."""
    jinja = Environment(
        loader=FileSystemLoader([ROOT / "templates", Path(__file__).parent / "pages"]),
        autoescape=True,
        undefined=StrictUndefined,
        extensions=["jinja2.ext.i18n"],
    )
    words = english() if lang == "en" else {}
    jinja.install_gettext_callables(  # type: ignore[attr-defined]
        lambda text: words.get(text, text),
        lambda one, many, n: words.get(one, one) if n == 1 else words.get(many + "\0many", many),
        newstyle=True,
        pgettext=lambda context, text: words.get(text, text),
    )
    jinja.filters |= {"money": str, "day": show_day, "moment": show_moment, "last_minute": show_last_minute}
    jinja.filters |= {
        "brief_day": lambda at: f"{at.month}月{at.day}日",
        "named": get_place_name,
        "yuan": format_yuan,
        "spoken": format_spoken_money,
        "roughly": format_rough_money,
        "tel_url": build_tel_url,
    }
    jinja.globals |= {
        "url_for": lambda endpoint, **_: "/" + endpoint.replace(".", "/"),
        "csp_nonce": lambda: "n",
        "csrf_token": lambda: "token",
        "page_number": lambda: "number",
        "read_turn": lambda: 0,
        "is_offered": lambda act, place=None: True,
        "is_within_limit": lambda act: True,
        "page_shown": lambda action: "",
        "list_saved_meanwhile": lambda action: [],
        "load_record_notice": lambda *titles, finding_text: None,
        "find_page_record": lambda: None,
        "static_url": lambda path: "static/" + path,
    }
    return jinja


def context(lang: str, large: bool, signed_in: bool) -> dict[str, Any]:
    """What the application gives every page."""
    return {
        "me": SimpleNamespace(name="陈**", person_id=1, unread=2) if signed_in else None,
        "site_identity": site_identity.UNSET,
        "nav": NAV,
        "nav_more": [{"label": "帮助和代办", "url": "/help", "icon": "", "current": False}],
        "nav_jobs": [{"label": "待办", "url": "/desk", "icon": "tasks", "current": False, "pages": []}]
        if signed_in
        else [],
        "nav_staff": [{"label": "待办", "url": "/desk", "icon": "", "current": False}] if signed_in else [],
        "my_community": SimpleNamespace(name="莲花社区", phone="0000-1234567", needs_id_number=True),
        "uses_feature": lambda feature: True,
        "in_workspace": False,
        "back_link": "/",
        "lang": lang,
        "large_print": large,
        "request": SimpleNamespace(method="GET", full_path="/gallery?"),
        "find_form_page": lambda: "",
        "g": SimpleNamespace(has_text_limit=False),
        "demo": True,
        "today": date(2026, 11, 24),
        "now": datetime(2026, 11, 24, 18, 0, tzinfo=UTC),
        "Money": Money,
        "diagrams": list_diagrams(),
        **samples(),
    }


def pages() -> list[str]:
    """The gallery's pages by name."""
    return sorted(p.stem for p in (Path(__file__).parent / "pages").glob("*.html"))


def draw(folder: Path, lang: str = "zh", large: bool = False) -> list[Path]:
    """Render every page into `folder`; returns the files."""
    folder.mkdir(parents=True, exist_ok=True)
    shutil.copytree(ROOT / "static", folder / "static", dirs_exist_ok=True)
    jinja, files = environment(lang), []
    for name in pages():
        file = folder / f"{name}-{lang}{'-large' if large else ''}.html"
        signed_in = name != "forms"
        file.write_text(jinja.get_template(f"{name}.html").render(context(lang, large, signed_in)), "utf-8")
        files.append(file)
    return files


if __name__ == "__main__":
    for drawn in (
        draw(Path(sys.argv[1])) + draw(Path(sys.argv[1]), large=True) + draw(Path(sys.argv[1]), lang="en")
    ):
        print(drawn)
