"""WeChat's built-in browser does not save files, so a download there explains how to open another browser."""

from __future__ import annotations

from urllib.parse import quote, urlencode

from flask import Response, current_app, make_response, render_template, request

_DOWNLOAD_ANYWAY_ARG = "in_wechat"


def is_wechat() -> bool:
    return "MicroMessenger" in request.headers.get("User-Agent", "")


def explain_download(response: Response) -> Response:
    """Answer a download with instructions, but not a form's reply, whose codes cannot be refetched."""
    if (
        not is_wechat()
        or request.method != "GET"
        or response.status_code != 200
        or _DOWNLOAD_ANYWAY_ARG in request.args
    ):
        return response
    is_download = response.headers.get("Content-Disposition", "").startswith("attachment") or (
        response.mimetype == "application/pdf" and "Android" in request.user_agent.string  # no PDF viewer
    )
    if not is_download or "text/html" not in request.headers.get("Accept", ""):  # a script or mini-program
        return response
    response.close()
    path = quote(request.path)
    query = list(request.args.items(multi=True))
    page = render_template(
        "_frame/wechat_download.html",
        file_url=f"{current_app.extensions['settings'].base_url}{path}?{urlencode(query)}".rstrip("?"),
        anyway_url=f"{path}?{urlencode([*query, (_DOWNLOAD_ANYWAY_ARG, '1')])}",
    )
    return make_response(page, {"Cache-Control": "no-store"})
