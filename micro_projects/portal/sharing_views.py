"""Views for sharing a public item as text, an image or a poster."""

from __future__ import annotations

from flask import Response, render_template
from flask.typing import ResponseReturnValue

from micro_projects.portal.blueprint import bp
from micro_projects.web.access import allow
from micro_projects.web.concurrency_limit import acquire_slot
from micro_projects.web.context import now
from micro_projects.web.pdf.documents import pdf
lazy from micro_projects.portal import sharing


@bp.get("/pass-on/<kind>/<code>")
@allow("front.read")
def pass_on(kind: str, code: str) -> str:
    content = sharing.load_share_content(kind, code, now())
    return render_template(
        "portal/share.html", content=content, words=sharing.format_share_text(content), kind=kind, code=code
    )


@bp.get("/pass-on/<kind>/<code>.png")
@allow("front.read")
def passed_picture(kind: str, code: str) -> ResponseReturnValue:
    content = sharing.load_share_content(kind, code, now())
    with acquire_slot():
        return Response(sharing.render_poster(content, "png"), mimetype="image/png")


@bp.get("/pass-on/<kind>/<code>.pdf")
@allow("front.read")
def poster(kind: str, code: str) -> ResponseReturnValue:
    content = sharing.load_share_content(kind, code, now())
    with acquire_slot():
        return pdf(sharing.render_poster(content, "pdf"), code)
