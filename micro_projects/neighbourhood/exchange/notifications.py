"""Notifications about the exchange. They identify a need by its code, never by its text."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from micro_projects.community.inbox import actions as inbox
from micro_projects.kernel.refusal import N_
from micro_projects.neighbourhood.exchange.models import Need, Partner
from micro_projects.web.i18n.messages import build_message

SIGN = N_("社区邀请“%(name)s”签订共建协议，由您代表签署，请在%(due)s前查看。")
SIGNED = N_("“%(name)s”已签署共建协议。")
DECLINED = N_("“%(name)s”未签署共建协议。")
ENDED = N_("“%(name)s”的共建协议已结束。")

RETRACTED = N_("社区已撤回“%(name)s”的共建协议草稿，您无需签署。")
ANSWERED_FOR_YOU = N_(
    "工作人员已代您反馈需求%(need)s的办理结果，或已代您撤回该需求。如与您的意愿不符，请在详情页更改。"
)
NOT_NEEDED = N_("居民已撤回需求%(need)s，无需继续办理。")
UNSEEN = N_("居民需求%(need)s到期尚无社区工作者的审核记录，请您处理。")
LISTED = N_("您登记的需求%(need)s已列入服务项目，正在等待单位认领。")
FITS = N_("居民需求%(need)s与您单位提供的资源相匹配，请查看能否认领。")
NOT_LISTED = N_("您登记的需求%(need)s未列入服务项目，原因请见详情页。")
TAKEN = N_("您登记的需求%(need)s已有单位认领，联系方式请见详情页。")
BACK = N_("您登记的需求%(need)s未能办成，已退回列表，等待其他单位认领。")
DONE = N_("认领单位反馈，您登记的需求%(need)s已办好，请在%(due)s前确认。")
NOT_DONE = N_("居民反馈%(need)s未办好，该需求已退回列表；如仍可办理，请重新认领。")
DISMISSED = N_("居民已要求更换%(need)s的认领单位，贵单位无需继续办理。")
UNCLAIMED = N_("您登记的需求%(need)s到期无单位认领，您可将其一键转为提案。")
STAYS = N_("您登记的需求%(need)s到期无单位认领。该需求将保留在列表中，单位仍可认领。")


def about_partner(people: Iterable[int | None], msgid: str, partner: Partner, now: datetime) -> None:
    facts = {"due": partner.due_at} if "%(due)" in msgid else {}
    inbox.send_notification(
        people, build_message(msgid, name=partner.name, **facts), f"/partners/{partner.code}", now
    )


def about_need(people: Iterable[int | None], msgid: str, need: Need, now: datetime) -> None:
    """Send `people` the notification `msgid` about a need. Those addressed to its resident are marked private."""
    facts: dict[str, object] = {"due": need.due_at} if "%(due)" in msgid else {}
    if msgid not in (UNSEEN, FITS, NOT_DONE, NOT_NEEDED, DISMISSED):
        facts["private"] = True
    inbox.send_notification(
        people,
        build_message(msgid, need=need.code, **facts),
        f"/needs/{need.code}",
        now,
        at_once=msgid in (UNSEEN, ANSWERED_FOR_YOU, NOT_NEEDED, DISMISSED),
    )
