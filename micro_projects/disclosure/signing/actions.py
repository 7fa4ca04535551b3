"""Write operations on the log itself: keys, witnesses, checkpoints, alarms and successor logs.

Changes of key, witness or log are published as entries, so that followers learn of them from the log.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from datetime import UTC, datetime, timedelta
from typing import Any

from sqlalchemy import select, update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places.models import Place
from micro_projects.disclosure.log import event_listeners
from micro_projects.disclosure.log.models import Log
from micro_projects.disclosure.log.writer import begin_log, disclose
from micro_projects.disclosure.signing import queries, refusals
from micro_projects.disclosure.signing.models import (
    LogAlarm,
    LogCheckpoint,
    LogCosignature,
    LogKey,
    LogWitness,
)
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require, require_found
from micro_projects.kernel.tlog import cosignature, note
from micro_projects.kernel.tlog.checkpoint import Checkpoint
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import Sentence, build_message

KEY_ADDED = N_("公开日志%(log)s启用第%(n)d把签名密钥，公钥指纹%(digits)s；旧密钥暂时并用。")
KEY_ENDED = N_("公开日志%(log)s停用第%(n)d把签名密钥，它一共签了前%(size)d条。")
WITNESS_NAMED = N_("%(title)s成为公开日志的见证人，作证时用的名称是%(name)s。")
BEGUN = {
    "lost_key": N_("公开日志%(old)s的签名密钥丢失，签名停在前%(size)d条；今后公开的内容记入新日志%(new)s。"),
    "restored": N_(
        "公开日志%(old)s签过名的前%(size)d条中，恢复备份后只剩前%(held)d条，其余暂缺；"
        "今后公开的内容记入新日志%(new)s。"
    ),
    "differs": N_(
        "公开日志%(old)s恢复备份后的内容，与签过名的前%(size)d条不一致；今后公开的内容记入新日志%(new)s。"
    ),
    "moved": N_("网站更换了网址，公开日志%(old)s的签名停在前%(size)d条；今后公开的内容记入新日志%(new)s。"),
}
"""The announcement of a successor log, by reason."""
_RETIRED = N_("公开日志%(old)s在恢复备份前已经停用，签名停在前%(size)d条，不再续写；其后是日志%(new)s。")
"""The announcement when a restore lost none of the log's entries, but a later log."""
LEAVES = "leaves"
"""The part of `log.begun` that lists the previous log's leaf hashes after its last checkpoint."""
MOST_AHEAD = timedelta(minutes=10)
"""The tolerance for a witness's clock being ahead of ours."""
MOST_OF_ONE = 24
"""The limit on cosignatures per witness and checkpoint, since the endpoint is public and a key may be stolen."""


def add_key(by: Actor, log: Log, make: Callable[[int], bytes], now: datetime) -> LogKey:
    """Start a key rotation: add, publish and return a key that signs alongside the current one.

    `make(number)` must store the private key durably and return the public key; a key left by a rollback is reused.
    Raises `Refused` if the log was never signed or a rotation is under way.
    """
    place = _require_district()
    permit(by, "log.rotate", place.id, place.path)
    all_keys = queries.keys(log.id)
    active = [key for key in all_keys if key.until_size is None]
    require(all_keys, refusals.NOT_SIGNED_YET)
    require(len(active) == 1, refusals.ROTATING)
    number = len(all_keys) + 1
    public = make(number)
    key = LogKey(log_id=log.id, number=number, public=public, from_size=_get_log_size(log), from_at=now)
    db.session.add(key)
    digits = note.fingerprint(public)
    facts = {"log": log.code, "key": number, "key_line": note.Verifier(log.origin, public).line}
    _publish_entry(
        "log.key_added", build_message(KEY_ADDED, log=log.code, n=number, digits=digits), facts, place, now
    )
    audit_trail.write_audit_entry(by, "log.rotate", None, now, log=log.code, key=number)
    return key


def end_key(by: Actor, log: Log, now: datetime) -> LogKey:
    """Retire the older key once the new one has signed a checkpoint, cosigned if there are witnesses."""
    place = _require_district()
    permit(by, "log.rotate", place.id, place.path)
    active = [key for key in queries.keys(log.id) if key.until_size is None]
    require(len(active) == 2, refusals.NOT_ROTATING)
    old, new = active
    require(queries.signed_size(log.id) > new.from_size, refusals.KEY_NOT_USED)
    require(
        not queries.registered_witnesses() or queries.cosigned_size(log.id) > new.from_size,
        refusals.KEY_NOT_WITNESSED,
    )
    old.until_size = _get_log_size(log)
    old.until_at = now
    facts = {"log": log.code, "key": old.number, "signed_size": old.until_size}
    message = build_message(KEY_ENDED, log=log.code, n=old.number, size=old.until_size)
    _publish_entry("log.key_ended", message, facts, place, now)
    audit_trail.write_audit_entry(by, "log.rotate", None, now, log=log.code, ended=old.number)
    return old


def name_witness(by: Actor, line: str, title: str, now: datetime) -> LogWitness:
    """Register, publish and return a witness from its key line. Raises `Refused` if invalid or already registered."""
    place = _require_district()
    permit(by, "log.witness", place.id, place.path)
    try:
        key = cosignature.parse_key(line)
    except note.BadNote as error:
        raise Refused(refusals.BAD_WITNESS, why=str(error)) from None
    require(
        all(
            key.name != existing.name and key.public != existing.public
            for existing in queries.registered_witnesses()
        ),
        refusals.WITNESS_KNOWN,
    )
    witness = LogWitness(name=key.name, title=title, public=key.public, named_at=now)
    db.session.add(witness)
    facts = {"witness": key.name, "title": title, "key_line": key.line}
    _publish_entry(
        "log.witness_named", build_message(WITNESS_NAMED, title=title, name=key.name), facts, place, now
    )
    audit_trail.write_audit_entry(by, "log.witness", None, now, witness=key.name)
    return witness


def cosign(
    head: LogCheckpoint, text: str, lines: Sequence[str], now: datetime, real: datetime | None = None
) -> int:
    """Verify and store witness cosignature lines for a checkpoint; return how many were new.

    Anyone may submit them. Raises `Refused` if any is invalid, unregistered or dated in the future. `text` is the
    checkpoint's body, and `real` is the actual time when `now` is a demo's.
    """
    witnesses = queries.witness_keys()
    stored = queries.cosigned_at(head.log_id, head.size)
    new_count = 0
    for line in lines:
        try:
            verifier, seconds = cosignature.verify(line, text, witnesses)
            seen_at = datetime.fromtimestamp(seconds, UTC)
        except (note.BadNote, ValueError, OverflowError, OSError) as error:
            raise Refused(refusals.BAD_COSIGNATURE, why=str(error)) from None
        require(
            seen_at <= (real or now) + MOST_AHEAD,
            refusals.BAD_COSIGNATURE,
            why="its timestamp is in the future",
        )
        witness = witnesses[verifier].id
        if (witness, seen_at) in stored or sum(
            witness_id == witness for witness_id, _at in stored
        ) >= MOST_OF_ONE:
            continue
        stored.add((witness, seen_at))
        new_count += 1
        db.session.add(
            LogCosignature(
                log_id=head.log_id,
                size=head.size,
                witness_id=witness,
                seen_at=seen_at,
                line=line + "\n",
                received_at=now,
            )
        )
    return new_count


def succeed(by: Actor, log: Log, why: str, last: Checkpoint | None, host: str, now: datetime) -> Log:
    """Create and return a successor to `log`, whose first entry records what was signed and what is lost.

    That entry lists the old log's unsigned leaves so that they can still be proven. The current state follows
    (`event_listeners.publish_opening_entries`), so that the new log can be verified on its own. `why` is a key of
    `BEGUN`; `last` is the old log's last checkpoint, if any.
    """
    place = _require_district()
    permit(by, "log.succeed", place.id, place.path)
    current_size = _get_log_size(log)
    signed_size = last.size if last else 0
    end_alarms(by, log.id, now)
    successor = begin_log(_choose_successor_code(), host, now)
    lost = why == "restored" and signed_size > current_size
    stored_signed_size = queries.signed_size(
        log.id
    )  # later entries may have been published since the restore
    facts = {
        "why": why,
        "log": successor.code,
        "origin": successor.origin,
        "predecessor": log.code,
        "predecessor_origin": log.origin,
        "signed_size": signed_size,
        "signed_root": last.root.hex() if last else None,
        "held_size": current_size,
        "lost_first": stored_signed_size if lost else None,
        "lost_last": signed_size - 1 if lost else None,
    }
    message = build_message(
        _RETIRED if why == "restored" and not lost else BEGUN[why],
        old=log.code,
        new=successor.code,
        size=signed_size,
        **({"held": stored_signed_size} if lost else {}),
    )
    leaves = queries.leaves(log.id, stored_signed_size)
    unsigned = {LEAVES: ("application/octet-stream", leaves)} if leaves else None
    disclose(
        "log.begun", message, place_id=place.id, path=place.path, at=now, facts=facts, attachments=unsigned
    )
    event_listeners.publish_opening_entries(place, now)
    audit_trail.write_audit_entry(
        by, "log.succeed", None, now, log=successor.code, predecessor=log.code, why=why
    )
    return successor


def store_head(
    by: Actor, log_id: int, head: Checkpoint, signed: str, first: bytes | None, now: datetime
) -> None:
    """Store a signed checkpoint. For the log's first checkpoint, `first` is the 32-byte public key to store too."""
    _permit_signer(by)
    if first is not None:
        db.session.add(LogKey(log_id=log_id, number=1, public=first, from_size=0, from_at=now))
    db.session.add(LogCheckpoint(log_id=log_id, size=head.size, root=head.root, note=signed, signed_at=now))


def raise_alarm(by: Actor, log_id: int, what: str, now: datetime) -> None:
    """Record that the signer refuses to sign a public log for the reason code `what`, ending any earlier alarm."""
    _permit_signer(by)
    end_alarms(by, log_id, now)
    db.session.add(LogAlarm(log_id=log_id, at=now, what=what))


def end_alarms(by: Actor, log_id: int, now: datetime) -> None:
    _permit_signer(by)
    db.session.execute(
        update(LogAlarm).where(LogAlarm.log_id == log_id, LogAlarm.over_at.is_(None)).values(over_at=now)
    )


def _permit_signer(by: Actor) -> None:
    place = _require_district()
    permit(by, "log.sign", place.id, place.path)


def _choose_successor_code() -> str:
    """Return the code for a successor log: `QH` is followed by `QH-2`, then `QH-3`."""
    codes = set(db.session.scalars(select(Log.code)))
    stem = require_found(db.session.scalar(select(Log.code).order_by(Log.id).limit(1)), refusals.NO_LOG_YET)
    number = 2
    while f"{stem}-{number}" in codes:
        number += 1
    return f"{stem}-{number}"


def _get_log_size(log: Log) -> int:
    return db.session.scalar(select(Log.size).where(Log.id == log.id)) or 0


def _require_district() -> Place:
    query = select(Place).where(Place.parent_id.is_(None)).order_by(Place.id).limit(1)
    return require_found(db.session.scalar(query), refusals.NO_LOG_YET)


def _publish_entry(
    kind: str, message: Sentence, facts: Mapping[str, Any], place: Place, now: datetime
) -> None:
    disclose(kind, message, place_id=place.id, path=place.path, at=now, facts=facts)
