"""The demo banner and guide page, registered only in demo mode."""

from __future__ import annotations

from typing import Any
from urllib.parse import urlsplit

from flask import (
    Blueprint,
    Flask,
    before_render_template,
    current_app,
    make_response,
    redirect,
    render_template,
    request,
    session,
    url_for,
)
from flask.typing import ResponseReturnValue

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Account
from micro_projects.community.people.requests import applicant_phone
from micro_projects.community.people.sign_in.resident_rules import NO_PASSWORD
from micro_projects.community.people.sign_in.sessions import sign_out
from micro_projects.community.people.sign_in.two_step_views import complete_sign_in
from micro_projects.community.places import queries as place_queries
from micro_projects.demo import casting, english, journey, monthly_table, moving, phases, positions
from micro_projects.demo.stories import (
    auditor as auditor_story,
)
from micro_projects.demo.stories import joining
from micro_projects.demo.stories import (
    moderator as moderator_story,
)
from micro_projects.demo.stories import (
    resident as resident_story,
)
from micro_projects.demo.stories import worker as worker_story
from micro_projects.demo.stories.example import EXAMPLES
from micro_projects.demo.stories.step import Step
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.portal import current_community
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.reports.export_views import send_export
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor_or_none, now
from micro_projects.web.i18n.locale import language
from micro_projects.web.preview import publish
from micro_projects.web.security import same_site

bp = Blueprint("demo", __name__)
STATIONS = {
    "proposing": (N_("正在征集提案"), N_("我要提案")),
    "proposals_notice": (N_("正在公示提案"), N_("查看公示或提出异议")),
    "talking": (N_("正在商议"), N_("查看提案并发表意见")),
    "council": (N_("议事会正在表决"), N_("旁听议事会会议")),
    "council_notice": (N_("正在公示商议结果"), N_("查看公示或提出异议")),
    "voting": (N_("居民正在投票"), N_("我要投票")),
    "counted": (N_("计票已完成"), N_("查看结果")),
    "result_notice": (N_("正在公示决议结果"), N_("查看公示或提出异议")),
    "decided": (N_("街道已审定，即将开始实施"), N_("查看本批次")),
    "building": (N_("正在实施"), N_("查看进展和付款")),
    "in_use": (N_("已经验收，正在使用"), N_("查看支出")),
    "evaluating": (N_("居民评价中"), N_("评价这个项目")),
    "ended": (N_("本年度已结束"), N_("查看全年情况")),
}
"""The demo stages in order, each with its status label and a call to action."""

RESIDENT = "demo_resident"
"""The session key of the resident that the visitor was before trying another role."""
_STORY = "demo_story"
"""The session key of the role that the visitor chose in the bar. Who signs in with a password is not guided."""
_ROLES = {
    "resident": (N_("我是居民"), N_("为身边的小事提个建议，听听邻居的意见，见证提案落地。")),
    "worker": (N_("我是工作人员"), N_("打印填好的表单，签字后拍照上传，得到项目档案和填好的街道月报表。")),
    "moderator": (N_("我是召集人"), N_("主持会议、签署纪要，并查看会议决定的公示。")),
    "auditor": (N_("我是审计员"), N_("根据疑点核查证据，提出问题并查看答复。")),
}
"""Each role's button, and what there is to do."""
_STAFF_LOGINS = {"moderator": casting.MEILIN.login("moderator"), "auditor": "auditor"}
_PROPOSAL_PAGES = ("proposals.proposal", "proposals.receipt")

NOT_HERE = Refusal("not_in_demo", N_("演示系统中没有该社区。"), N_("请在页面上方的演示栏中选择社区。"), 404)


def init(app: Flask) -> None:
    """Register the demo guide's routes and the banner shown on every page."""
    app.register_blueprint(bp)
    app.context_processor(_build_banner_context)
    app.after_request(english.translate_response)
    before_render_template.connect(_prefill_example, app)
    before_render_template.connect(_paste_chat, app)
    app.extensions["search_originals"] = english.list_originals
    app.extensions["is_skipping"] = lambda: moving.played(app.extensions["settings"].home) is not None
    app.config["FIRST_COMMUNITY"] = casting.LIANHUA.code  # the one with finished projects and a map


def _build_banner_context() -> dict[str, Any]:
    """Return the template context for the demo banner."""
    home = current_app.extensions["settings"].home
    return {
        "demo_bar": {
            "today": now(),
            "stands": positions.stands(home),
            "stations": STATIONS,
            "moving": moving.played(home),
            "can_move": moving.can_move(current_app),
            "roles": _ROLES,
            "find_role": _find_role,
            "find_step": _find_step,
        }
    }


def _prefill_example(_app: Flask, context: dict[str, Any], **_signal: object) -> None:
    """Fill the new proposal's form with the example, if the guide's link asks for it."""
    if request.endpoint == "proposals.new" and "example" in request.args and "form" in context:
        for name in ("title", "problem", "wish", "location"):
            context["form"][name].data = getattr(EXAMPLES["en" if language() == "en" else "zh"], name)


def _paste_chat(_app: Flask, context: dict[str, Any], **_signal: object) -> None:
    """Fill the worker's form with the group's 接龙, for a visitor who has just applied."""
    is_asked = request.endpoint == "people.person_requests" and "example" in request.args
    if is_asked and "waiting" in context and (held := applicant_phone.find_held()) and held.waits:
        context["form"].lines.data = joining.write_chat(held.application)


def _get_person_id() -> int | None:
    """Return who is signed in."""
    actor = get_actor_or_none()
    return actor.person_id if actor else None


def _find_role() -> str:
    """Return which of the bar's roles the visitor holds, if any."""
    actor = get_actor_or_none()
    if actor is None:
        return ""
    if actor.rolls and actor.roles <= {"resident", "supervisor"}:
        return "resident"
    if session.get(_STORY) == "worker":  # it is also played as the colleague who confirms
        return "worker"
    return next((role for role in _ROLES if role != "resident" and role in actor.roles), "")


def _find_step() -> Step | None:
    """Return what the guide strip says above this page."""
    if get_actor_or_none() is None:
        return joining.describe_step(request.endpoint or "")
    if session.get(_STORY) == "joining":
        return joining.describe_workers_step()
    role = _find_role()
    code = (request.view_args or {}).get("code", "")
    if role == "resident" and request.endpoint in _PROPOSAL_PAGES and (own := _find_own_proposal(code)):
        return resident_story.describe_step(own, now())
    resident = _recall_resident()
    has_joined = role == "resident" and resident is not None and resident.password_hash == NO_PASSWORD
    if session.get(_STORY) != role and not has_joined:
        return None
    if role != "resident":
        return _describe_staff_step(role)
    cast = _find_home(resident)
    if cast is None:
        return None
    own = _find_own_proposal(code) or phases.find_own_proposal(cast, _get_person_id())
    if own is None or request.endpoint in ("proposals.new", "proposals.new_post"):
        return resident_story.describe_start(cast, is_voting=request.path.endswith("/vote"))
    return resident_story.describe_step(own, now())


def _describe_staff_step(role: str) -> Step:
    """Return where a staff role's story stands."""
    if role == "moderator":
        return moderator_story.describe_step(now())
    if role == "auditor":
        return auditor_story.describe_step(request.endpoint or "")
    return worker_story.describe_step(_get_person_id())


def _find_own_proposal(code: str) -> Proposal | None:
    """Return the visitor's proposal with this code."""
    cast = casting.find_cast(code)
    own = phases.list_own_proposals(cast, _get_person_id()) if cast and cast in _list_casts() else []
    return next((proposal for proposal in own if proposal.code == code), None)


def _list_casts() -> list[casting.Cast]:
    """Return the demo's communities; none until the demo has been filled."""
    return phases.list_casts() if positions.stands(current_app.extensions["settings"].home) else []


def _get_cast(place: str) -> casting.Cast:
    """Return a demo community. Raises `Refused` (404) for an unknown code."""
    return require_found(next((cast for cast in _list_casts() if cast.code == place), None), NOT_HERE)


def _describe(cast: casting.Cast) -> positions.Stand:
    """Return where a community stands for this visitor."""
    return phases.describe_community(cast, now(), _get_person_id())


@bp.get("/demo")
@allow("front.read")
def guide() -> ResponseReturnValue:
    """Show the demo guide, or a running skip's progress. After a skip, redirect to the visitor's proposal."""
    home = current_app.extensions["settings"].home
    if (progress := moving.played(home)) is not None:
        steps, current = moving.read_steps(progress)
        return render_template("demo/progress.html", steps=steps, current=current)
    db.session.rollback()  # the skip may have ended after this request began to read
    casts = _list_casts()
    failure = moving.read_failure(home)
    skipped = request.args.get("skipped", "") if failure is None else ""
    if skipped and (code := request.args.get("proposal")):
        return redirect(url_for("proposals.proposal", code=code), 303)
    if failure is None and "resume" in request.args and (step := _find_step()):
        return redirect(step.url, 303)
    own = [phases.find_own_proposal(cast, _get_person_id()) for cast in casts]
    return render_template(
        "demo/guide.html",
        stands=[_describe(cast) for cast in casts],
        start=resident_story.describe_start(casts[0]) if casts else None,
        journeys=[journey.describe_journey(proposal, now()) for proposal in own if proposal],
        failure=failure,
        skipped=skipped,
    )


@bp.get("/demo/blank-table.xlsx")
@allow("front.read")
def download_blank_table() -> ResponseReturnValue:
    return send_export(monthly_table.FILE_NAME, monthly_table.build_blank)


@bp.post("/demo/enter")
@allow("people.sign_in")
def enter_as() -> ResponseReturnValue:
    """Sign in in one of the bar's roles, and redirect to where its story stands."""
    casts = _list_casts()
    role = request.values.get("demo_role", "")
    require(casts and role in _ROLES, NOT_HERE)
    if role == "resident":
        return _enter_as_resident(casts)
    login = _STAFF_LOGINS.get(role) or worker_story.choose_login()
    response = make_response(_sign_in(login, _describe_staff_step(role).url, role))
    response.delete_cookie(current_community.COOKIE)  # the last story may have been set elsewhere
    return response


def _enter_as_resident(casts: list[casting.Cast]) -> ResponseReturnValue:
    """Sign in as the resident that the visitor already is or was, and keep the page that they were heading for."""
    resident = _recall_resident()
    person_id = _get_person_id()
    url = same_site(request.form.get("next"), "")
    is_staff = person_id is not None and (resident is None or resident.person_id != person_id)
    if is_staff or urlsplit(url).path in ("/", url_for("demo.guide")):  # a staff page would be refused
        url = ""
    cast = (
        _find_home(resident)
        or casting.find_cast(url)
        or next((cast for cast in casts if phases.list_own_proposals(cast, None)), None)
        or casts[0]
    )
    if not url:
        own = phases.find_own_proposal(cast, resident.person_id if resident else None)
        url = url_for("proposals.proposal", code=own.code) if own else phases.find_ballot_url(cast)
    return _sign_in(
        resident.login if resident else cast.login(casting.VISITOR),
        url or resident_story.describe_start(cast).url,
    )


def _recall_resident() -> Account | None:
    """Return the resident who is signed in, or who was before the visitor tried another role."""
    actor = get_actor_or_none()
    if actor and actor.rolls and actor.roles <= {"resident", "supervisor"}:
        return db.session.get(Account, actor.id)
    return people_queries.account(session.get(RESIDENT, ""))


def _find_home(resident: Account | None) -> casting.Cast | None:
    """Return the demo community on whose roll a resident is."""
    entry = people_queries.entry_of(resident.person_id) if resident else None
    return next(
        (cast for cast in _list_casts() if entry and place_queries.place(cast.code).id == entry.place_id),
        None,
    )


def _sign_in(login: str, url: str, role: str = "resident") -> ResponseReturnValue:
    """Redirect to `url` as this account, remembering which resident the visitor was."""
    account = require_found(people_queries.account(login), NOT_HERE)
    resident = _recall_resident()
    if account.person_id == _get_person_id():
        session[_STORY] = role
        return redirect(url, 303)  # a new session would invalidate the forms in other tabs
    remembered = resident.login if resident else ""
    response = complete_sign_in(account, url)
    session[RESIDENT] = remembered
    session[_STORY] = role
    return response


@bp.post("/demo/<place>/try")
@allow("people.sign_in")
def try_it(place: str) -> ResponseReturnValue:
    """Become a resident of the community, and redirect to ``next`` or to the page for its current phase."""
    cast = _get_cast(place)
    resident = _recall_resident()
    login = resident.login if resident and _find_home(resident) == cast else cast.login(casting.VISITOR)
    return _sign_in(login, same_site(request.form.get("next"), _describe(cast).url))


@bp.post("/demo/chat")
@allow("people.register")
def read_chat() -> ResponseReturnValue:
    """Sign an applicant in as the worker who confirms them, and redirect to the pasted 接龙."""
    held = applicant_phone.find_held()
    if held is None or not held.waits:
        return redirect(url_for("people.show_application"), 303)
    with publish(optional=True) as at:
        joining.put_on_roll(held.application, at)
    place, worker = joining.find_worker(held.application)
    return _sign_in(worker.login, url_for("people.person_requests", place=place.code, example=1), "joining")


@bp.post("/demo/confirm")
@allow("people.register")
def confirm_applicant() -> ResponseReturnValue:
    """Confirm this phone's application, unless the visitor has. Its status page then signs them in as a resident."""
    with publish(optional=True) as at:
        if (held := applicant_phone.find_held()) and held.waits:
            joining.confirm_application(held.application, at)
    if session.get(_STORY) == "joining":
        return sign_out(url_for("people.show_application"))
    return redirect(url_for("people.show_application"), 303)


@bp.post("/demo/<place>/next")
@allow("front.read")
def go_on(place: str) -> ResponseReturnValue:
    """Start simulating a demo community's next phase in the background and redirect to its progress."""
    app: Flask = current_app.app_context().app
    cast = _get_cast(place)
    code = request.args.get("proposal", "")
    chosen = _find_own_proposal(code) if casting.find_cast(code) == cast else None
    own = chosen or phases.find_own_proposal(cast, _get_person_id())
    followed = (
        own.code if own and own.is_public and phases.locate_proposal(own, now()).phase != "ended" else None
    )
    if not moving.begin(app, place, _get_person_id(), followed):
        return redirect(url_for("demo.guide"), 303)
    return redirect(url_for("demo.guide", skipped=place, proposal=followed), 303)


@bp.post("/demo/simulate/<any(meeting, signatures, answers, sheet, table):work>")
@allow("front.read")
def simulate(work: str) -> ResponseReturnValue:
    """Have simulated colleagues do their part of a staff story, and redirect to their progress."""
    from micro_projects.demo.skipping.runner import skip_to_meeting  # slow to import
    from micro_projects.demo.stories import colleagues

    cast, run = {
        "meeting": (casting.MEILIN, skip_to_meeting),
        "signatures": (casting.MEILIN, colleagues.sign_minutes),
        "answers": (casting.LIANHUA, colleagues.answer_finding),
        "sheet": (casting.LIANHUA, colleagues.upload_account),
        "table": (casting.LIANHUA, colleagues.set_up_table),
    }[work]
    moving.start_simulation(current_app.app_context().app, _get_cast(cast.code).code, run)
    return redirect(url_for("demo.guide", resume=1), 303)
