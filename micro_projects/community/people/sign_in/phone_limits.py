"""What a household's phone, and a new role holder's, may do. Anything that is not listed here is refused."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

from flask import request, session
from flask_login import current_user

from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.web.access import Limit
from micro_projects.web.context import now

_TAKING_PART = frozenset(
    {
        *("people.sign_in", "people.sign_out", "people.activate", "people.register", "people.accept_policy"),
        *("letters.dispute", "project.read", "project.join_activity", "project.say_impression"),
        *("front.read", "front.preferences", "site.read", "cycle.read", "notice.read", "places.map"),
        *("proposal.read", "proposal.second", "proposal.read_draft", "proposal.draft", "proposal.edit"),
        *("proposal.show_similar", "proposal.set_point", "proposal.add_photo", "proposal.remove_photo"),
        *("proposal.submit", "proposal.correct", "proposal.withdraw", "proposal.carry"),
        *("deliberation.read", "deliberation.comment", "deliberation.revise"),
        *(
            "round.read",
            "round.mine",
            "ballot.cast",
            "ballot.cast_by_code",
            "evaluation.read",
            "evaluation.answer",
        ),
    }
)
_PUBLIC_LIFE = frozenset(
    {
        *("council.read", "session.read", "forum.read", "viewpoint.read"),
        *("disclosure.read", "lot.read", "funds.read", "reports.read", "audits.read", "library.read"),
        *("list.read", "list.rate", "library.copy", "proposal.appeal", "notice.tell_down", "sample.answer"),
        *("deliberation.ask", "deliberation.answer", "deliberation.amend"),
        *("deliberation.merge", "deliberation.answer_merge", "deliberation.plan_visit"),
        *("deliberation.join_visit", "deliberation.leave_visit"),
        *("deliberation.report_visit", "deliberation.cancel_visit"),
        *("conversation.answer", "conversation.say", "forum.sign_up"),
        *("argument.write", "argument.pick", "argument.mark"),
        *("observer.sign_up", "observer.cancel", "requirement.start", "requirement.sign"),
        *("supervision.consent", "supervision.withdraw"),
        *("letters.follow", "letters.unfollow", "people.roll_check", "counter.disown"),
        *("people.holders", "evidence.read", "open_data.read", "indicators.read", "uptime.read"),
    }
)
_OBJECTING = frozenset(
    f"notices.{name}"
    for name in "object_form object_post open_own_objections close_own_objections set_reading_code".split()
)
_OWN_OBJECTION = frozenset(
    f"notices.{name}" for name in "objection slip withdraw accept appeal renew_objection".split()
)
_OPENED = "opened_objections"
_OPEN_FOR = timedelta(minutes=20)
_SETS_CODE = "may_set_reading_code"
"""Session key for the Unix time until which a code may be set, and whether it may replace one."""
_ENDPOINTS = frozenset({"people.account", "files.photo", "letters.open_news"})
"""The account page shows only who is on the phone. A draft's photos are its author's own files."""

SHARED = Limit(
    Refusal(
        "shared_phone",
        N_("本机由家人共用，不能查看或办理保密事项，也不能设置密码、更改账号。"),
        N_(
            "申请调解等，请到社区服务窗口办理，或在您自己的手机上打开群里的链接、找回账号。已有密码的，也可以用密码登录，不勾选“保持登录”。"
        ),
        403,
    ),
    _TAKING_PART | _PUBLIC_LIFE,
    _ENDPOINTS | _OBJECTING | {"oversight.call", "oversight.project"},
)
NEW_ROLE = Limit(
    Refusal(
        "role_not_activated",
        N_("您已担任职务。激活前，本机只能附议、评论、提案、投票、评价和报名活动。"),
        N_("请向管理员领取激活单，设置密码。此前用激活单设置过密码的，请用密码登录。"),
        403,
    ),
    _TAKING_PART,
    _ENDPOINTS,
    ends_with_sign_in=True,
)
FORMER_ROLE = replace(
    SHARED,
    refusal=Refusal(
        "role_never_activated",
        N_("您的职务未经激活就已结束。本机可以照常参与，但不能办理保密事项或更改账号。"),
        N_("如需办理，请到社区服务窗口，或重新申请一次。"),
        403,
    ),
)
"""A former role keeps some powers, such as issuing a handover's slips, which a phone alone must never get."""
CODE_NEEDS_STAFF = Refusal(
    "shared_phone",
    N_("本机由家人共用，不能直接重设保密码。"),
    N_("请打开群里的链接找回账号，经工作人员确认后重新设置。"),
    403,
)


def open_objections(codes: list[str]) -> None:
    """Open these objections, and no others, until a while has passed or the phone is handed over."""
    session[_OPENED] = [int((now() + _OPEN_FOR).timestamp()), *codes]
    if codes:  # their owner has a code, which whoever picks the phone up next must not replace
        end_setting_code()


def list_opened() -> list[str]:
    until, *codes = session.get(_OPENED, [0])
    return codes if now().timestamp() < until else []


def widen(limit: Limit) -> Limit:
    """Also admit the objector's pages, if this request is for an opened objection."""
    is_opened = (request.view_args or {}).get("code") in list_opened()
    return replace(limit, endpoints=limit.endpoints | _OWN_OBJECTION) if is_opened else limit


def allow_setting_code(*, may_replace: bool) -> None:
    """Let the current person set their code once, and soon: staff just confirmed them, or until now the phone was
    theirs. Only the former shows who is holding the phone, and so `may_replace` a code.
    """
    session[_SETS_CODE] = [int((now() + _OPEN_FOR).timestamp()), may_replace]


def end_setting_code() -> None:
    session.pop(_SETS_CODE, None)


def may_set_code() -> bool:
    return not current_user.limit or now().timestamp() < session.get(_SETS_CODE, [0])[0]


def may_replace_code() -> bool:
    """A sign-in without a limit reads its objections without any code."""
    return not current_user.limit or (may_set_code() and session[_SETS_CODE][1])
