"""The demo banner and guide page, registered only in demo mode."""

from __future__ import annotations

from typing import Any

from flask import Blueprint, Flask, current_app, redirect, render_template, request, url_for

from micro_projects.community.people import queries as people
from micro_projects.community.people.sign_in.two_step_views import enter
from micro_projects.demo import casting, english, moving, positions
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.web.access import allow
from micro_projects.web.context import now

bp = Blueprint("demo", __name__)
STATIONS = {
    "proposing": (N_("正在征集提案"), N_("提交一个提案")),
    "proposals_notice": (N_("正在公示提案"), N_("看公示，提异议")),
    "talking": (N_("正在商议"), N_("看提案，说说看法")),
    "council": (N_("议事会正在表决"), N_("旁听议事会")),
    "council_notice": (N_("正在公示商议结果"), N_("看公示，提异议")),
    "voting": (N_("居民正在投票"), N_("投一票")),
    "counted": (N_("票已经计完"), N_("看结果")),
    "result_notice": (N_("正在公示决议结果"), N_("看公示，提异议")),
    "decided": (N_("街道已经审定，就要动工"), N_("查看本年度")),
    "building": (N_("正在施工"), N_("查看工程和付款")),
    "in_use": (N_("已经验收，正在使用"), N_("查看支出")),
    "ended": (N_("这一年办完了"), N_("查看这一年")),
}
"""The demo stages in order, each with its status label and a call to action."""

NOT_HERE = Refusal("not_in_demo", N_("演示里没有这个社区。"), N_("请从页面上方的演示栏选一个。"), 404)


def init(app: Flask) -> None:
    """Register the demo guide's routes and the banner shown on every page."""
    app.register_blueprint(bp)
    app.context_processor(_bar)
    app.after_request(english.translate_response)
    app.config["FIRST_COMMUNITY"] = casting.LIANHUA.code  # the one with finished projects and a map


def _bar() -> dict[str, Any]:
    """Return the template context for the demo banner."""
    home = current_app.extensions["settings"].home
    return {
        "demo_bar": {
            "today": now(),
            "stands": positions.stands(home),
            "stations": STATIONS,
            "moving": moving.played(home),
            "can_move": moving.can_move(current_app),
        }
    }


@bp.get("/demo")
@allow("front.read")
def guide() -> Any:
    """Show the demo guide and the progress of any running simulation."""
    return render_template("demo/guide.html", stuck=moving.stuck(current_app.extensions["settings"].home))


@bp.post("/demo/enter")
@allow("people.sign_in")
def enter_as() -> Any:
    """Sign in as a resident, moderator or auditor, and redirect to where that role has something to do."""
    stands = positions.stands(current_app.extensions["settings"].home)
    role = request.form.get("demo_role")
    require(stands and role in ("resident", "moderator", "auditor"), NOT_HERE)
    stand = min(stands, key=lambda one: one.station != ("council" if role == "moderator" else "voting"))
    if role == "auditor":
        login, url = "auditor", url_for("reports.open_compliance")
    elif role == "moderator":
        login = next(one for one in casting.EVERY if one.code == stand.place).login("moderator")
        url = f"{stand.url}/chair" if stand.url.startswith("/sessions/") else url_for("front.desk")
    else:
        login, url = stand.visitor, stand.url
    return enter(require_found(people.account(login), NOT_HERE), url)


@bp.post("/demo/<place>/try")
@allow("people.sign_in")
def try_it(place: str) -> Any:
    """Sign in as the community's demo resident and redirect to the page for its current stage."""
    stand = _stand(place)
    return enter(require_found(people.account(stand.visitor), NOT_HERE), stand.url)


@bp.post("/demo/<place>/next")
@allow("front.read")
def go_on(place: str) -> Any:
    """Start simulating a demo community's next phase in the background and redirect to the demo guide."""
    app: Flask = current_app._get_current_object()  # type: ignore[attr-defined]
    moving.begin(app, _stand(place).place)
    return redirect(url_for("demo.guide"), 303)


def _stand(place: str) -> positions.Stand:
    """Return a demo community's current stage. Raises `Refused` (404) for an unknown community."""
    stands = positions.stands(current_app.extensions["settings"].home)
    return require_found(next((one for one in stands if one.place == place), None), NOT_HERE)
