"""What a restore could not keep of a round, as the log and the round's page state it."""

from __future__ import annotations

import json
from datetime import datetime

from sqlalchemy import exists, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import N_
from micro_projects.voting.rounds.models import Round
from micro_projects.web.i18n.messages import Sentence, build_message

_LOSSES = {
    "box": N_(
        "系统已恢复至%(since)s的备份，%(round)s的选票因此丢失，本轮须作废后重新投票。"
        "投票人数不含备份后、恢复前投票的居民，票数差异无需任何人说明。"
    ),
    "ballots": N_(
        "系统已恢复至%(since)s的备份。%(round)s在备份后、恢复前收到的选票未能全部保留，丢失的不计入投票人数。"
    ),
    "check": N_(
        "系统已恢复至%(since)s的备份。%(round)s此后核查或抽查的名单和回答可能已经丢失，其中可能有人否认投过票。"
        "请向参与核查的人员了解情况。"
    ),
}
_IS_LOSS = (AuditEntry.subject_kind == "round") & (AuditEntry.act == "round.restore_loss")
HAS_LOSS = exists().where(_IS_LOSS, AuditEntry.subject_id == Round.id)


def publish_loss(round_: Round, loss: str, since: datetime, now: datetime) -> Sentence:
    facts = {"backup_at": since.isoformat(), "restore_loss": loss}
    message = _describe(round_, facts)
    audit_trail.write_audit_entry(
        CLOCK_ACTOR, "round.restore_loss", round_.ref, now, backup_at=since.isoformat(), restore_loss=loss
    )
    disclose_about(round_, "round.restored", message, at=now, facts={"round": round_.code, **facts})
    return message


def list_losses(round_: Round) -> list[Sentence]:
    query = select(AuditEntry.facts).where(_IS_LOSS, AuditEntry.subject_id == round_.id)
    losses = dict.fromkeys(db.session.scalars(query.order_by(AuditEntry.id)))
    return [_describe(round_, json.loads(facts)) for facts in losses]


def _describe(round_: Round, facts: dict[str, str]) -> Sentence:
    return build_message(
        _LOSSES[facts["restore_loss"]], round=round_.code, since={"moment": facts["backup_at"]}
    )
