"""Link one WeChat user to one account. The OpenID is encrypted like any other contact detail."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import actions, queries
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people.activation import revocation
from micro_projects.community.people.models import Account, PersonSecret
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

LINKED = N_("您的账号刚刚绑定了微信。如非本人操作，请立即更改密码，绑定将同时解除。")
TAKEN = Refusal(
    "wechat_taken",
    N_("该微信号或本站账号已有绑定关系，一个微信号只能绑定一个账号。"),
    N_("请先登录原账号，在“我的账号”中解除绑定。"),
)


def find_account(openid: str) -> Account | None:
    query = (
        select(Account)
        .join(PersonSecret, PersonSecret.person_id == Account.person_id)
        .where(
            PersonSecret.kind == "wechat", PersonSecret.blind_index == queries.vault().index("wechat", openid)
        )
        .where(Account.closed_at.is_(None), Account.password_hash != "")
    )
    accounts = db.session.scalars(query).all()
    # The index ignores case; OpenIDs do not.
    return next(
        (account for account in accounts if queries.secret(account.person_id, "wechat") == openid), None
    )


def link_wechat(by: Actor, openid: str, now: datetime) -> None:
    """Link the actor's account and notify them. Raises `Refused` if either side is linked already."""
    permit(by, "people.link_wechat", 0, "")
    require(find_account(openid) is None and not queries.secret(by.id, "wechat"), TAKEN)
    actions.keep_secret(by.id, "wechat", openid)
    audit_trail.write_audit_entry(by, "people.link_wechat", None, now)
    message = build_message(LINKED, alert=True)
    people_hookspecs.notify_people.emit([by.id], message, "/account/wechat", now, at_once=True)


def unlink_wechat(by: Actor, now: datetime) -> None:
    permit(by, "people.link_wechat", 0, "")
    revocation.end_wechat_link(by.id)
    audit_trail.write_audit_entry(by, "people.unlink_wechat", None, now)
