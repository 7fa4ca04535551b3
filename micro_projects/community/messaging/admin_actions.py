"""What administrators do about a channel: send a test message, and resend what failed."""

from __future__ import annotations

from datetime import datetime
from secrets import token_hex

from sqlalchemy import update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.messaging import actions, queries, rules
from micro_projects.community.messaging.models import Dispatch
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit


def send_test(by: Actor, channel: str, now: datetime, group: Place | None = None) -> None:
    """Queue a test message to the actor's own address, or to the WeCom group of the community `group`."""
    require(
        channel in queries.channels() and (channel == rules.ROBOT) == (group is not None), rules.NO_CHANNEL
    )
    if group is None:
        _permit_somewhere(by, "delivery.send_test")
        require(queries.address(by.id, channel), rules.NO_TEST_ADDRESS)
        recipient = {"person_id": by.id}
    else:
        permit(by, "delivery.send_test", group.id, group.path)
        require(group.code in queries.robots(), rules.NO_CHANNEL)
        recipient = {"place_id": group.id}
    lines: list[canonical.Value] = [{"facts": {}, "msgid": rules.TEST_TEXT, "url": "/"}]
    row = actions.build_dispatch(
        f"{rules.TEST}{by.id}-{token_hex(6)}", channel, lines, now + rules.WAITED, now
    )
    db.session.add(Dispatch(**recipient, **row))
    audit_trail.write_audit_entry(by, "delivery.send_test", None, now, channel=channel)


def resend(by: Actor, channel: str, since: datetime, now: datetime, only: int | None = None) -> int:
    """Requeue failed messages (or the id `only`) and count them; expiry and quiet hours still apply."""
    _permit_somewhere(by, "delivery.resend")
    require(channel in queries.channels(), rules.NO_CHANNEL)
    statement = (
        update(Dispatch)
        .where(Dispatch.channel == channel, Dispatch.at >= since, Dispatch.error != "")
        .where((Dispatch.state == "waiting") | ((Dispatch.state == "given_up") & queries.IS_NOTIFICATION))
        .where(
            queries.match_areas(queries.get_administered_paths(by)),
            *([] if only is None else [Dispatch.id == only]),
        )
        .values(state="waiting", next_at=now, tries=0, sent_at=None)
        .returning(Dispatch.id)
    )
    count = len(db.session.scalars(statement).all())
    require(count, rules.NOTHING_TO_RESEND)
    audit_trail.write_audit_entry(by, "delivery.resend", None, now, channel=channel, number=count)
    return count


def _permit_somewhere(by: Actor, permission: str) -> None:
    """Require the permission in any area, since all areas share the channels."""
    permit(by, permission, 0, next(iter(by.paths("admin", "district")), ""))
