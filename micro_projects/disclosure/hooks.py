"""The disclosure package's hook implementations and event listeners."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import ColumnElement, exists, select, update

from micro_projects.community.inbox import hooks as inbox_hooks
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.data_retention.rules import ERASED
from micro_projects.community.places import hookspecs as place_hookspecs
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.schedule import find_effective_time
from micro_projects.disclosure import hookspecs, next_steps
from micro_projects.disclosure.corrections.actions import follow_redaction
from micro_projects.disclosure.corrections.next_steps import list_correction_steps
from micro_projects.disclosure.facts import redactable_parts
from micro_projects.disclosure.log import event_listeners
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice, RandomDraw
from micro_projects.disclosure.log.notice_kinds import KINDS
from micro_projects.disclosure.masks.redacted_records import sync_masks
from micro_projects.disclosure.notices import actions, preview_page, ruleset_reuse, titles
from micro_projects.disclosure.notices.correctable import list_notice_records, list_quoting_notices
from micro_projects.disclosure.objections import handler_assignment
from micro_projects.disclosure.objections.answers import upheld_answer
from micro_projects.disclosure.objections.correctable import list_answer_records, rebuild_answer
from micro_projects.disclosure.objections.models import Objection, ObjectionAppeal
from micro_projects.disclosure.redactions.queries import sentence_entered, sentence_withheld
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.web import hookspecs as web_hookspecs
from micro_projects.web.i18n.messages import build_message

PACK = N_("%(year)d年度民生微实事的实施细则公示：年度资金%(pool)s，任何名册内居民都可以提出异议。")
LATER_PACK = N_(
    "%(year)d年第%(batch)d批民生微实事的日程和实施细则公示：使用全年还没有安排的资金，任何名册内居民都可以提出异议。"
)
REPEATED_RULES = N_(
    "%(year)d年第%(batch)d批民生微实事的日程公布：实施细则与已经生效的公示%(notice)s相同，不再张贴，不设公示期。"
)


def post_ruleset_notice(cycle: Cycle, by: Actor, now: datetime, supersedes: Notice | None = None) -> None:
    """Post notice C1: the cycle's frozen rules in full, with their hash. `supersedes` is the notice it corrects."""
    assert cycle.pack_hash is not None
    answer = upheld_answer(supersedes.id, cycle.id) if supersedes else None
    reused = None
    if cycle.batch == 1:
        summary = build_message(PACK, year=cycle.year, pool=Money(cycle.pack.pool))
    elif not supersedes and (reused := ruleset_reuse.find_reusable_notice(cycle)):
        summary = build_message(REPEATED_RULES, year=cycle.year, batch=cycle.batch, notice=reused)
    else:
        summary = build_message(LATER_PACK, year=cycle.year, batch=cycle.batch)
    actions.post_notice(
        by,
        "C1",
        cycle.subject,
        [cycle.ref],
        summary,
        now,
        facts={
            "cycle": cycle.code,
            "pack": canonical.load(cycle.pack_json.encode()),
            "pack_hash": cycle.pack_hash.hex(),
            "phases": event_listeners.phases_of(
                cycle, None if supersedes else find_effective_time(cycle, now)
            ),
            "roll": people_queries.roll_size(cycle.place_id),
            "year": cycle.year,
            **({"correction": redactable_parts.mark_user_text(answer)} if answer else {}),
        },
        supersedes=supersedes,
        with_period=reused is None,
        reason_code="fact" if supersedes else None,
    )


def objection_upheld(subject_id: int, notice: Notice, outcome: str, by: Actor, now: datetime) -> None:
    """Repost the cycle rules (C1) after an upheld objection, with the reply as the correction."""
    post_ruleset_notice(cycle_queries.by_id(subject_id), by, now, supersedes=notice)


def is_panel_draw_needed() -> ColumnElement[bool]:
    """Match a `RandomDraw` that selects the panel for an undecided objection."""
    return exists().where(
        Objection.panel_lot_id == RandomDraw.id, Objection.state.in_(("received", "acknowledged"))
    )


def erase_objections(person_id: int) -> None:
    """Erase the words of a person's objections and appeals. Their outcomes and published answers stay."""
    own = select(Objection.id).filter_by(person_id=person_id)
    db.session.execute(
        update(ObjectionAppeal).where(ObjectionAppeal.objection_id.in_(own)).values(text=ERASED)
    )
    db.session.execute(update(Objection).filter_by(person_id=person_id).values(text=ERASED, affected=""))


BINDINGS = (
    people_hookspecs.person_erased.bind(erase_objections),
    hookspecs.list_correctable_in_notice.bind(list_notice_records),
    hookspecs.list_correctable_in_notice.bind(list_answer_records),
    *(hookspecs.rebuild_notice.bind(kind, rebuild_answer) for kind in KINDS),
    hookspecs.list_quoting_records.bind(list_quoting_notices),
    hookspecs.redaction_changed.bind(follow_redaction),
    hookspecs.redaction_changed.bind(sync_masks),
    next_step_hookspecs.list_next_steps.bind("corrections", list_correction_steps),
    # Bound here because the notifications package is in a lower layer and cannot import these events.
    hookspecs.entry_disclosed.bind("project", inbox_hooks.notify_of_disclosure),
    hookspecs.notice_posted.bind(inbox_hooks.notify_of_notice),
    hookspecs.select_lot_needed.bind("panel", is_panel_draw_needed),
    hookspecs.apply_upheld_objection.bind("cycle", objection_upheld),
    inbox_hookspecs.find_notice_titles.bind(titles.find_titles),
    inbox_hookspecs.select_logged_message.bind(sentence_entered),
    inbox_hookspecs.select_message_withheld.bind(sentence_withheld),
    next_step_hookspecs.list_next_steps.bind("notices", next_steps.list_steps),
    web_hookspecs.render_disclosure_preview.bind(preview_page.page),
    cycle_hookspecs.find_reusable_notice.bind(ruleset_reuse.find_reusable_notice),
    cycle_hookspecs.cycle_opened.bind(post_ruleset_notice),
    cycle_hookspecs.cycle_opened.bind(event_listeners.cycle_opened),
    cycle_hookspecs.cycle_postponed.bind(event_listeners.cycle_postponed),
    cycle_hookspecs.cycle_ended.bind(event_listeners.cycle_ended),
    cycle_hookspecs.check_cycle_unfinished.bind(log_queries.unfinished),
    cycle_hookspecs.select_cycle_unfinished.bind(log_queries.cycle_waits),
    place_hookspecs.calendar_created.bind(event_listeners.calendar_made),
    people_hookspecs.roll_grown.bind(event_listeners.publish_roll_growth),
    people_hookspecs.roll_created.bind(event_listeners.roll_drawn_up),
    people_hookspecs.role_granted.bind(event_listeners.role_given),
    people_hookspecs.substitute_named.bind(event_listeners.publish_substitution),
    people_hookspecs.substitute_named.bind(handler_assignment.hand_to_substitute),
    inbox_hookspecs.disclose_examination.bind(event_listeners.disclose_examination),
    people_hookspecs.role_ended.bind(event_listeners.role_ended),
    people_hookspecs.password_reset.bind(event_listeners.password_reset),
    hookspecs.lot_drawn.bind("panel", handler_assignment.seat_panel),
)
