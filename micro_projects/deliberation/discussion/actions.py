"""Commands for the community committee's opinion on a cycle's agenda (P7)."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.models import Cycle
from micro_projects.deliberation.discussion import queries, rules
from micro_projects.deliberation.discussion.contributions import clean_contribution
from micro_projects.deliberation.discussion.models import AgendaOpinion
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.proposals.prior_review.rules import REPLACES_OPINION
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

AGENDA = N_("社区党委 · 居委会对%(year)d年度议题提出意见，内容附后；由议事会参考，不影响程序。")
SILENT = N_("期限内未登记社区党委 · 居委会对%(year)d年度议题的意见；程序照常进行。")


def opine_on_agenda(by: Actor, cycle: Cycle, words: str, now: datetime) -> None:
    """Publish the committee's one advisory opinion on the agenda, within five working days (P7)."""
    permit(by, "deliberation.agenda_opinion", cycle.place_id, cycle.path)
    require(not cycle.pack.prior_review_body, REPLACES_OPINION)
    require(queries.agenda_opinion(cycle.id) is None, rules.AGENDA_DONE)
    since = queries.agenda_since(cycle.id)
    require(since is not None, rules.AGENDA_EARLY)
    assert since is not None
    require(now < place_queries.due_after(since, rules.AGENDA_DAYS), rules.AGENDA_OVER)
    words = clean_contribution(words, rules.LONGEST_ANSWER)
    db.session.add(AgendaOpinion(cycle_id=cycle.id, by_id=by.id, text=words, at=now))
    audit_trail.write_audit_entry(by, "deliberation.agenda_opinion", cycle.ref, now)
    _disclose_agenda(cycle, AGENDA, words, now)


def note_silence(by: Actor, cycle: Cycle, now: datetime) -> None:
    """Publish that the committee gave no opinion in time, which blocks nothing (P7)."""
    permit(by, "deliberation.note_silence", cycle.place_id, cycle.path)
    require(queries.agenda_opinion(cycle.id) is None, rules.AGENDA_DONE)
    db.session.add(AgendaOpinion(cycle_id=cycle.id, by_id=None, text="", at=now))
    audit_trail.write_audit_entry(by, "deliberation.note_silence", cycle.ref, now)
    if people_queries.holders(cycle.path, now, ("committee",)):  # a standalone council may have none
        _disclose_agenda(cycle, SILENT, "", now)


def _disclose_agenda(cycle: Cycle, msgid: str, text: str, now: datetime) -> None:
    """Publish the committee's opinion on the agenda in the public log; empty `text` means it gave none."""
    disclose_about(
        cycle,
        "deliberation.agenda_opinion",
        build_message(msgid, year=cycle.year),
        at=now,
        facts={"cycle": cycle.code, "text": text, "silent": not text},
    )
