"""The guides for office holders, rendered from the manual's own pages in ``docs/guides``."""

from __future__ import annotations

import re
from functools import cache

from flask import Response, render_template, send_from_directory
from markupsafe import Markup

from micro_projects import paths
from micro_projects.kernel.refusal import N_
from micro_projects.portal.blueprint import bp
from micro_projects.web.access import allow
from micro_projects.web.i18n.locale import language

GUIDES = {
    "moderator": N_("议事会召集人指南"),
    "staff": N_("社区工作者指南"),
    "auditor": N_("审计员指南"),
    "officer": N_("专员和财务指南"),
}
"""Titles by file name. Each guide has an English and a Chinese page, which start their text at the first ``##``."""
FOLDER = paths.top() / "docs" / "guides"
MANUAL_LINK = re.compile(r"\[([^\]]+)\]\([^)]+\.md(?:#[^)]*)?\)")
_GUIDE_OF_ROLE = {
    "moderator": "moderator",
    "auditor": "auditor",
    "officer": "officer",
    "district": "officer",
    "finance": "officer",
    "worker": "staff",
    "committee": "staff",
    "affairs": "staff",
    "council_member": "moderator",
}
"""Somebody with several roles gets the first one's guide."""

bp.add_app_template_global(GUIDES.items, "list_guides")


@bp.get(f"/help/guides/<any({', '.join(GUIDES)}):name>")
@allow("front.read")
def show_guide(name: str) -> str:
    return render_template("portal/role_guide.html", title=GUIDES[name], body=_render_guide(name))


@bp.get("/help/guides/pictures/<picture>.png")
@allow("front.read")
def send_guide_picture(picture: str) -> Response:
    """Serve a guide's screenshot at the relative URL that its Markdown uses."""
    return send_from_directory(FOLDER / "pictures", f"{picture}.png", max_age=3600)


def render_role_help(roles: frozenset[str]) -> str:
    """Render the help page of a role holder: their guide, folded by section."""
    name = next((guide for role, guide in _GUIDE_OF_ROLE.items() if role in roles), "")
    html = _render_guide(name).replace('src="pictures/', Markup('src="help/guides/pictures/')) if name else ""
    sections = [part.split("</h2>") for part in html.split("<h2>")[1:]]
    return render_template("portal/role_help.html", title=GUIDES.get(name), sections=sections)


def _render_guide(name: str) -> Markup:
    return _render_markdown(name + (".md" if language() == "en" else ".zh-CN.md"))


@cache
def _render_markdown(filename: str) -> Markup:
    """Return a guide's HTML. Links to the rest of the manual, which is not installed, become plain text."""
    from markdown_it import MarkdownIt

    source = (FOLDER / filename).read_text(encoding="utf-8")
    text = MANUAL_LINK.sub(r"\1", source[source.index("\n## ") :])
    html = MarkdownIt("js-default").render(text).replace("<table>", '<table class="table">')
    return Markup(html)  # nosec B704 - our own file, and this preset escapes raw HTML
