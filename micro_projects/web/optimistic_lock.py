"""Who signs, judges or changes something means what their page showed, and not what has taken its place since.

The page says what it `shows`, its forms send that along, and the act asks `require_unchanged` of what is there now.
"""

from __future__ import annotations

import hashlib
from urllib.parse import unquote, urlsplit

from flask import Flask, g, request

from micro_projects.kernel.refusal import N_, Refusal, require

SHOWN = "page-shown"
"""The field that tells what the page showed."""
CHANGED = Refusal(
    "changed_since_shown",
    N_("您打开页面以后，内容有了变化，和您看到的不一样了；什么也没有登记。"),
    N_("请看过现在的内容，再决定。"),
    409,
)


def record_version(what: int | str) -> None:
    """The page that is going to be drawn shows this."""
    g.shown = hash_version(what)


def is_unchanged(what: int | str) -> bool:
    """Whether the form's page showed this. Programs, which name none, mean what is there."""
    return request.form.get(SHOWN, hash_version(what)) == hash_version(what)


def require_unchanged(what: int | str) -> None:
    """Within an act: refused when the form's page showed another."""
    same = is_unchanged(what)
    if not same:
        g.told_of_change = True
    require(same, CHANGED)


def hash_version(what: int | str) -> str:
    """What a form sends as `SHOWN`. In a list each button has its own."""
    return hashlib.sha256(str(what).encode()).hexdigest()[:10]


def init(app: Flask) -> None:
    """Let every form ask what its page shows."""

    @app.template_global("page_shown")
    def page_shown(action: str = "") -> str:
        """A form that is given back for another reason is still about what it was; the page's others are new."""
        shown: str = g.get("shown", "")
        if not shown or SHOWN not in request.form or "told_of_change" in g:
            return shown
        sent = unquote(urlsplit(action).path) in ("", request.script_root + request.path)
        return request.form[SHOWN] if sent else shown
