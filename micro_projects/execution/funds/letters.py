"""What is written to the office whose record the other one sent back."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.letters import actions as inbox
from micro_projects.cycles.models import Cycle
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.web.sentence import Sentence

TOP_UP_DECLINED = N_("您登记的追加拨款（%(document)s）被退回，没有入账。请对照文件，需要时重新登记。")
FREEZE_DECLINED = N_("您登记的冻结（%(document)s）被退回，钱没有冻结。请对照文书，需要时马上重新登记。")
FREEZE_KEPT = N_("您登记的解冻（%(document)s）被退回，钱仍然冻结。请对照文书，需要时重新登记。")


def sent_back(by: Actor, to: int | None, words: Sentence, cycle: Cycle, page: str, now: datetime) -> None:
    """Tell whoever recorded it, unless they took it back themselves; `page` is below the cycle's money."""
    place = cycle.code.rpartition("-")[0]
    inbox.send(
        {to} - {by.id},
        words,
        f"/c/{place}/{cycle.year}/money/{page}",
        now,
        at_once=words.msgid == FREEZE_DECLINED,
    )
