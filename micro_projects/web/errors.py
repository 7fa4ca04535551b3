"""Error handlers: render a `Refused` or other failure as an HTML page, or as problem JSON for API clients."""

from __future__ import annotations

import errno
import sqlite3
from datetime import date, datetime
from typing import Any

from cryptography.exceptions import InvalidTag
from flask import Flask, Response, current_app, g, jsonify, redirect, render_template, request
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_wtf.csrf import CSRFError
from werkzeug.exceptions import HTTPException, MethodNotAllowed, SecurityError

from micro_projects.kernel.hostnames import readable
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, Refused
from micro_projects.web.access import NOT_ALLOWED, get_view_roles
from micro_projects.web.concurrency_limit import AGAIN_SECONDS
from micro_projects.web.context import now
from micro_projects.web.formatting import day, last_minute, moment
from micro_projects.web.i18n.locale import language
from micro_projects.web.idempotency import (
    DONE_BEFORE,
    DuplicateSubmission,
    get_original_redirect,
    has_signed_out_since_render,
    was_done,
)
from micro_projects.web.request_id import get_request_id
from micro_projects.web.security import came_from, is_post_from_this_site
from micro_projects.web.security_notes import get_security_notes
from micro_projects.web.transactions import ACTED

NOT_FOUND = Refusal("not_found", N_("页面不存在或未对外公开。"), N_("请检查网址，或返回首页重新搜索。"), 404)
EXPIRED_FORM = Refusal(
    "expired_form",
    N_("表单因换人、退出登录或打开时间过长已失效，您填写的内容尚未提交。"),
    N_("请点击下方的按钮重新打开页面，再提交一次。不要用浏览器的返回键，否则表单仍然失效。"),
    400,
)
SIGNED_OUT = Refusal(
    "signed_out",
    N_("您尚未登录或登录已失效，填写的内容未提交。"),
    N_("请先复制下方文字，登录后重新提交。"),
    400,
)
TOO_LARGE = Refusal(
    "too_large",
    N_("提交的内容过大，未能保存。"),
    N_(
        "照片和文件合计不得超过 30 MB，文字不得超过一万字。请缩减后重新提交。工作人员粘贴较长的内容，请先确认已登录。"
    ),
    413,
)
WRONG_METHOD = Refusal("wrong_method", N_("该网址不支持此访问方式。"), N_("请通过页面上的按钮办理。"), 405)
BAD_REQUEST = Refusal("bad_request", N_("请求无效，未作任何更改。"), N_("请返回上一页，刷新后再试。"), 400)
_WRONG_HOST = Refusal(
    BAD_REQUEST.code,
    N_("本网站只能通过 %(address)s 访问。"),
    N_("如您是管理员，且已更换域名，请修改服务器的 MICRO_PROJECTS_BASE_URL 设置并重新启动。"),
    400,
)
BROKEN = Refusal(
    "broken",
    N_("系统出现故障，操作失败，未作任何更改。"),
    N_("请稍后重试。如仍未成功，请拨打社区电话，由工作人员代办。"),
    500,
)
UNAVAILABLE = Refusal(
    "unavailable",
    N_("系统暂时无法读写数据，未作任何更改。"),
    N_("请几分钟后重试。如临近截止时间，请拨打社区电话登记。"),
    503,
)
UNANSWERED = Refusal(
    "unanswered",
    N_("保存时连接中断，暂时无法确认操作是否成功。"),
    N_(
        "请勿立即重复操作。几分钟后打开原页面查看，如已有记录即为成功，否则请重新办理。您也可拨打社区电话咨询。"
    ),
    503,
)
DONE_UNSEEN = Refusal(
    "done_not_shown",
    N_("您提交的内容已保存，但后续页面出现故障，无法显示。"),
    N_("请勿重复提交，从首页重新打开即可查看。"),
    500,
)
NO_STORE = Refusal(
    "no_store",
    N_("数据库或磁盘出现故障，命令未执行完毕：%(what)s"),
    N_("请先排除故障，再用 micro-projects doctor 检查已完成的部分，然后继续。"),
    503,
)
"""Storage failure, worded for command-line users."""
NO_PATH = Refusal(
    "no_path",
    N_("路径不可用，命令未执行完毕：%(what)s"),
    N_("请核对路径，确认所在文件夹存在后重新运行。"),
)
OTHER_KEY = Refusal(
    "other_key",
    N_("服务器上的密钥无法解密该资料，操作未完成。"),
    N_("请联系管理员恢复本区原有的 people-1.key 并重新启动。如有急事，请拨打社区电话。"),
    503,
)
PROBLEM = "application/problem+json"
"""Media type of JSON error responses; the application's own scripts request it explicitly."""
_DISK_ERRNOS = frozenset({errno.EACCES, errno.EROFS, errno.ENOSPC, errno.EDQUOT, errno.EIO})
_DAMAGED = frozenset({sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB})
_BY_STATUS = {404: NOT_FOUND, 413: TOO_LARGE}


def translate_refusal(refusal: Refusal, facts: dict[str, Any]) -> tuple[str, str]:
    """Return a refusal's reason and next step in the request's language, with `facts` filled in.

    The page carries the code of the request's first refusal as ``data-refusal``, for scripts and tests.
    """
    g.setdefault("refusal_code", refusal.code)
    formatted = {name: _format_fact(name, value) for name, value in facts.items()}
    return _fill_placeholders(_(refusal.why), formatted), _fill_placeholders(_(refusal.next), formatted)


def format_refusal(refused: Refused) -> str:
    """Return a `Refused` as one translated line: the reason, then the next step."""
    return (" " if language() == "en" else "").join(
        filter(None, translate_refusal(refused.refusal, refused.facts))
    )


def format_refusal_lines(refused: Refused | None) -> list[str]:
    """Return `format_refusal` as a list for the form macros' `extra` argument; empty if `refused` is None."""
    if not refused:
        return []
    get_security_notes().reason = refused.refusal.code
    return [format_refusal(refused)]


_START_TIME_NAMES = frozenset({"starts", "opens", "due", "since"})
"""Placeholders that hold start times.

All other times are deadlines, shown as 24:00 rather than 0:00 of the next day.
"""


def _format_fact(name: str, value: Any) -> Any:
    """Format the refusal placeholder `name` for display, translating text values."""
    if isinstance(value, Money):
        return str(value)
    if isinstance(value, datetime):
        return moment(value) if name in _START_TIME_NAMES else last_minute(value)
    if isinstance(value, date):
        return day(value, weekday=False)
    return _(value) if isinstance(value, str) and value else value


def _fill_placeholders(text: str, facts: dict[str, Any]) -> str:
    return text % facts if "%(" in text else text


def build_problem(refusal: Refusal, facts: dict[str, Any] | None = None, **members: Any) -> Response:
    """Return a refusal as problem JSON (RFC 9457), with any further `members`."""
    reason, next_step = translate_refusal(refusal, facts or {})
    get_security_notes().reason = refusal.code
    problem = jsonify(
        type=f"urn:micro-projects:refusal:{refusal.code}",
        title=reason,
        detail=next_step,
        status=refusal.status,
        request_id=get_request_id(),
        **members,
    )
    problem.content_type = PROBLEM
    problem.status_code = refusal.status
    return problem


def render_refusal(refusal: Refusal, facts: dict[str, Any] | None = None) -> tuple[Response | str, int]:
    """Return the response and status code for a refusal: problem JSON for API clients, otherwise the error page."""
    if request.path.startswith("/api/") or request.accept_mimetypes.best == PROBLEM:
        return build_problem(refusal, facts), refusal.status
    reason, next_step = translate_refusal(refusal, facts or {})
    page = render_template(
        "_frame/wrong_host.html" if refusal is _WRONG_HOST else "_frame/refusal.html",
        refusal=refusal,
        why=reason,
        next=next_step,
        status=refusal.status,
        permitted_roles=(facts or {}).get("roles", get_view_roles()) if refusal is NOT_ALLOWED else (),
        back_url=came_from(),
    )
    get_security_notes().reason = refusal.code
    return page, refusal.status


def init(app: Flask) -> None:
    app.register_error_handler(SecurityError, _explain_wrong_host)

    @app.errorhandler(Refused)
    def refused(error: Refused) -> ResponseReturnValue:
        """Render the refusal, or treat it as a duplicate if the same form already succeeded."""
        if error.refusal.status < 500 and ACTED not in request.environ and was_done(now()):
            return sent_before(error)
        response = render_refusal(error.refusal, error.facts)
        return (*response, {"Retry-After": str(AGAIN_SECONDS)}) if response[1] == 503 else response

    @app.errorhandler(DuplicateSubmission)
    def sent_before(error: Exception) -> ResponseReturnValue:
        """Redirect a duplicate submission to where the first one led, or say that it was processed."""
        request.environ[ACTED] = True
        redirect_url = get_original_redirect()
        return redirect(redirect_url, 303) if redirect_url else render_refusal(DONE_BEFORE)

    @app.errorhandler(CSRFError)
    def expired(error: CSRFError) -> ResponseReturnValue:
        """Render the expired-form error for a failed CSRF check, noting whether the typed text may be shown again."""
        g.own_expired = is_post_from_this_site() and not has_signed_out_since_render()
        return render_refusal(EXPIRED_FORM)

    @app.errorhandler(HTTPException)
    def http(error: HTTPException) -> ResponseReturnValue:
        if error.code is not None and 300 <= error.code < 400:
            return error
        if isinstance(error, MethodNotAllowed):
            return *render_refusal(WRONG_METHOD), {"Allow": ", ".join(sorted(error.valid_methods or ()))}
        return render_refusal(
            _BY_STATUS.get(error.code or 500, BAD_REQUEST if (error.code or 500) < 500 else BROKEN)
        )

    @app.errorhandler(InvalidTag)
    def other_key(error: InvalidTag) -> ResponseReturnValue:
        app.logger.exception(
            "keys/people-1.key cannot decrypt the requested personal data; see micro-projects doctor"
        )
        return render_refusal(_choose_refusal(error, OTHER_KEY))

    @app.errorhandler(Exception)
    def broken(error: Exception) -> ResponseReturnValue:
        """Log it and answer 500, or 503 if storage is unavailable; tests re-raise all but database errors."""
        from sqlalchemy.exc import DBAPIError

        app.logger.exception("unexpected error (request %s)", get_request_id(), extra={"path": request.path})
        if app.config["TESTING"] and not isinstance(error, DBAPIError):
            raise error
        unavailable = is_unavailable(error)
        if unavailable and "_login_user" not in g:
            # Flask-Login has no public way to skip its user loader, which would query the database again.
            g._login_user = current_app.login_manager.anonymous_user()  # type: ignore[attr-defined]
        return render_refusal(_choose_refusal(error, UNAVAILABLE if unavailable else BROKEN))


def _explain_wrong_host(error: SecurityError) -> ResponseReturnValue:
    """Name the site's own address. The requested host is not repeated, because anybody can choose it."""
    return render_refusal(_WRONG_HOST, {"address": readable(current_app.extensions["settings"].base_url)})


def _choose_refusal(error: Exception, fallback: Refusal) -> Refusal:
    """Choose the error message by the write's outcome: unknown, committed, or else `fallback`."""
    if getattr(getattr(error, "orig", None), "unanswered", False):
        g.unanswered = True
        return UNANSWERED
    return DONE_UNSEEN if request.environ.get(ACTED) else fallback


def is_unavailable(error: Exception) -> bool:
    """If the database or disk is unavailable, the error page must not load the user."""
    from sqlalchemy.exc import DBAPIError, OperationalError
    from sqlalchemy.exc import TimeoutError as NoConnectionFree

    if isinstance(error, OSError):
        return error.errno in _DISK_ERRNOS
    if isinstance(error, DBAPIError) and error.connection_invalidated:
        return True  # the server closed the connection, whatever error it reported
    return isinstance(error, OperationalError | sqlite3.OperationalError | NoConnectionFree)


def to_operator_error(error: Exception) -> Refused | None:
    """Convert a database, disk, path or key failure to a one-line `Refused`; others give None."""
    if isinstance(error, InvalidTag):
        return Refused(OTHER_KEY)
    if isinstance(error, FileNotFoundError | NotADirectoryError | IsADirectoryError) and error.filename:
        return Refused(NO_PATH, what=str(error))
    original = getattr(error, "orig", None) or error
    if not is_unavailable(error) and getattr(original, "sqlite_errorcode", 0) & 0xFF not in _DAMAGED:
        return None
    return Refused(NO_STORE, what=" ".join(str(original).split()))
