"""Notifications to the staff whom a round is waiting for between closing and the count."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people import queries as people_queries
from micro_projects.kernel.refusal import N_
from micro_projects.voting.rounds.models import Round
from micro_projects.web.i18n.messages import Sentence, build_message

ENTER = N_("请在%(until)s前由两名工作人员分别完成%(round)s纸质选票的录入，逾期将予以公开。")
EXPLAIN = N_("%(round)s票数不符，请在%(until)s前书面说明情况，说明将公开。如逾期未说明，本轮只能作废。")
OVERDUE = N_("%(round)s的“%(step)s”应在%(until)s前办结，现已逾期并予以公开。")
VOID = N_("%(round)s须作废并重新投票。作废动议已由系统列入议程，请召集居民议事会表决。")
WITHDRAWN = N_("%(round)s的开票密钥已齐备，系统已撤回作废动议，本轮照常进行。")


def enter(round_: Round, until: datetime, now: datetime) -> None:
    _notify_roles(round_, ("worker",), build_message(ENTER, round=round_.code, until=until), "", now)


def explain(round_: Round, until: datetime, now: datetime) -> None:
    _notify_roles(
        round_,
        ("worker", "moderator"),
        build_message(EXPLAIN, round=round_.code, until=until),
        "/reconciliation",
        now,
    )


def overdue(round_: Round, step: str, until: datetime, now: datetime) -> None:
    message = build_message(OVERDUE, round=round_.code, step=step, until=until)
    _notify_roles(round_, ("worker", "moderator", "officer"), message, "", now)


def void_moved(round_: Round, now: datetime) -> None:
    _notify_roles(round_, ("moderator",), build_message(VOID, round=round_.code), "", now)


def void_withdrawn(round_: Round, now: datetime) -> None:
    _notify_roles(round_, ("moderator",), build_message(WITHDRAWN, round=round_.code), "", now)


def _notify_roles(round_: Round, roles: tuple[str, ...], message: Sentence, page: str, now: datetime) -> None:
    recipients = {holder.person_id for holder in people_queries.holders(round_.path, now, roles)}
    send_notification(recipients, message, f"/rounds/{round_.code}{page}", now, at_once=True)
