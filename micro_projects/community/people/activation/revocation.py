"""Cancel activation codes and staff-set passwords when a person's role or contact details change."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime

from sqlalchemy import ColumnElement, delete, select, update

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people import office_queries, queries
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.activation.notifications import (
    CHANGE_PASSWORD,
    ENDED_WITH_OFFICE,
    NEEDS_CODE,
    NEEDS_SLIP,
    NEEDS_WAY_IN,
    PASSWORD_ENDED,
    PHONE_CORRECTED,
    PHONE_ENDED,
)
from micro_projects.community.people.activation.rules import ADDRESSES
from micro_projects.community.people.models import Account, PersonSecret
from micro_projects.community.people.requests.join_models import JoinApplication
from micro_projects.community.people.requests.rules import NEW_PHONE_WAIT
from micro_projects.community.people.sign_in.resident_queries import rests_on_phone
from micro_projects.community.people.sign_in.token_models import SignInToken
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.web.i18n.messages import build_message

_BATCH_SIZE = 500


def end_codes(person_ids: Sequence[int], now: datetime, *only: ColumnElement[bool]) -> None:
    """Cancel the unused codes that match `only`. The caller writes the audit entry."""
    for start in range(0, len(person_ids), _BATCH_SIZE):
        db.session.execute(
            update(Activation)
            .where(
                Activation.person_id.in_(person_ids[start : start + _BATCH_SIZE]),
                Activation.used_at.is_(None),
                Activation.ended_at.is_(None),
                *only,
            )
            .values(ended_at=now)
            .execution_options(synchronize_session=False)
        )


def end_sent(person_ids: Sequence[int], kinds: Sequence[str], now: datetime) -> None:
    """Cancel unused codes sent to these `kinds` (phone, mail, wecom); printed slips stay valid."""
    channels = [channel for channel, kind in ADDRESSES.items() if kind in kinds]
    end_codes(person_ids, now, Activation.channel.in_(channels))


def end_wechat_link(person_id: int) -> None:
    """Unlink WeChat, so that whoever had access to the account before cannot come back through it."""
    db.session.execute(
        delete(PersonSecret).where(PersonSecret.person_id == person_id, PersonSecret.kind == "wechat")
    )


def after_new_role(person_id: int, now: datetime) -> None:
    """Cancel a new role holder's activation code or staff-set password if whoever issued it has no authority over
    the account any more, and notify them. A password that was set on an admitted phone always ends.

    The caller writes the audit entry.
    """
    end_wechat_link(person_id)
    code_ended = _revoke_code_if_unauthorized(person_id, now)
    if rests_on_phone(person_id):
        _clear_password(person_id)
        delete_own_contacts(person_id)
        _notify_new_code_needed(person_id, PHONE_ENDED, NEEDS_SLIP, now)
    elif _clear_staff_set_password(person_id, now):
        _notify_new_code_needed(person_id, PASSWORD_ENDED, NEEDS_WAY_IN, now)
    elif code_ended:
        _notify_new_code_needed(person_id, ENDED_WITH_OFFICE, NEEDS_CODE, now)


def _revoke_code_if_unauthorized(person_id: int, now: datetime) -> bool:
    """Cancel a code whose issuer lost authority over the account; return whether it was unexpired."""
    code = activation_queries.last_code(person_id)
    if code is None or code.used_at or code.ended_at:
        return False
    # a sent code without an issuer was requested at /register
    issued_by_operator = code.issued_by is None and not code.channel
    if issued_by_operator or _can_still_help(code.issued_by, code.place_id, person_id, now):
        return False
    end_codes([person_id], now)
    return now < code.expires_at


def _clear_staff_set_password(person_id: int, now: datetime) -> bool:
    """Clear a password set by staff who may no longer help the person, ending its sessions; return whether it was
    cleared.

    If no administrator could restore access, the owner is only asked to change it.
    """
    password_entry = (
        office_queries.password_typed_by_other(person_id) if activation_queries.logins([person_id]) else None
    )
    if password_entry is None or _can_still_help(
        password_entry.person_id, password_entry.place_id, person_id, now
    ):
        return False
    if not activation_queries.logins([admin.person_id for admin in _list_covering_admins(person_id, now)]):
        people_hookspecs.notify_people.emit(
            [person_id], build_message(CHANGE_PASSWORD), "/account", now, at_once=True
        )
        return False
    _clear_password(person_id)
    return True


def _clear_password(person_id: int) -> None:
    """Make an account wait for activation. Its sign-ins end, except on its phones, which are limited from now on."""
    account = db.session.get_one(Account, person_id)
    db.session.execute(
        update(SignInToken)
        .filter_by(person_id=person_id, epoch=account.epoch)
        .where(SignInToken.phone.is_not(None))
        .values(epoch=account.epoch + 1)
    )
    db.session.execute(  # an application signs its phone in on its first return
        update(JoinApplication)
        .filter_by(person_id=person_id, epoch=account.epoch)
        .values(epoch=account.epoch + 1)
    )
    account.password_hash = ""
    account.epoch = account.epoch + 1


def delete_own_contacts(person_id: int) -> None:
    """Delete the addresses that whoever held the account may have set, so that no activation code is sent there."""
    for act, kinds in (("delivery.choose", ("mail", "wecom")), ("people.change_phone", ("phone",))):
        was_set = select(AuditEntry.id).filter_by(person_id=person_id, subject_id=None, act=act).exists()
        db.session.execute(
            delete(PersonSecret).where(
                PersonSecret.person_id == person_id, PersonSecret.kind.in_(kinds), was_set
            )
        )


def _can_still_help(helper_id: int | None, place_id: int | None, person_id: int, now: datetime) -> bool:
    """Return whether the helper may still give this person access to their account, given the person's roles."""
    if not activation_queries.ties([person_id], now)[person_id].roles:
        return True
    helper = queries.actor(helper_id, now) if helper_id else None
    place = db.session.get(Place, place_id) if place_id else None
    return bool(helper and place and activation_queries.helped_by(helper, place.path, [person_id], now))


def _list_covering_admins(person_id: int, now: datetime) -> list[queries.Holder]:
    """Return the other administrators whose area covers all of this role holder's areas."""
    ties = activation_queries.ties([person_id], now)[person_id]
    paths = [*ties.roles, *filter(None, [ties.roll])]
    return [
        admin
        for admin in queries.holders(paths[0], now, ["admin"])
        if admin.person_id != person_id and all(path.startswith(admin.path) for path in paths)
    ]


def _notify_new_code_needed(person_id: int, to_owner: str, to_helpers: str, now: datetime) -> None:
    """Tell the person (`to_owner`) and, if they cannot sign in, administrators (`to_helpers`)."""
    people_hookspecs.notify_people.emit([person_id], build_message(to_owner), "/activate", now, at_once=True)
    if activation_queries.logins([person_id]):
        return
    admins = _list_covering_admins(person_id, now)
    if nearest := max((admin.path for admin in admins), key=len, default=""):
        recipients = [admin.person_id for admin in admins if admin.path == nearest]
        place = nearest.split("/")[-2]
        people_hookspecs.notify_people.emit(
            recipients, build_message(to_helpers), f"/people/{place}/slips", now, at_once=True
        )


def before_new_phones(indexes: Mapping[int, bytes | None], now: datetime) -> list[int]:
    """Cancel codes sent to the old numbers, and return the ids of those whose number changes."""
    ids = list(indexes)
    unchanged_ids: set[int] = set()
    for start in range(0, len(ids), _BATCH_SIZE):
        query = select(PersonSecret.person_id, PersonSecret.blind_index).where(
            PersonSecret.person_id.in_(ids[start : start + _BATCH_SIZE]), PersonSecret.kind == "phone"
        )
        unchanged_ids |= {
            person_id for person_id, index in db.session.execute(query) if index == indexes[person_id]
        }
    changed_ids = [person_id for person_id in ids if person_id not in unchanged_ids]
    end_sent(changed_ids, ["phone"], now)
    return changed_ids


def start_phone_wait(person_ids: Sequence[int], now: datetime) -> None:
    """Keep phone numbers that staff just changed from opening existing accounts for a while, and notify the owners."""
    owners: list[int] = []
    for start in range(0, len(person_ids), _BATCH_SIZE):
        owners += db.session.scalars(
            update(Account)
            .where(
                Account.person_id.in_(person_ids[start : start + _BATCH_SIZE]), Account.password_hash != ""
            )
            .values(phone_corrected_at=now)
            .returning(Account.person_id)
        )
    if owners:
        message = build_message(PHONE_CORRECTED, days=NEW_PHONE_WAIT.days, alert=True)
        people_hookspecs.notify_people.emit(owners, message, "/account", now, at_once=True)
