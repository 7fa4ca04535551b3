"""The released API that names hooks by strings. `calls` shares its registrations with the typed hooks."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.files import hookspecs as file_hookspecs
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.messaging import hookspecs as messaging_hookspecs
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.places import hookspecs as place_hookspecs
from micro_projects.compat.legacy.task_items import list_task_items
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.council import hookspecs as council_hookspecs
from micro_projects.deliberation.discussion import hookspecs as discussion_hookspecs
from micro_projects.deliberation.moderation import hookspecs as moderation_hookspecs
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.hooks import NO_KIND, Declaration
from micro_projects.kernel.tasks import TaskItem
from micro_projects.neighbourhood import hookspecs as neighbourhood_hookspecs
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.supervision.evaluations import hookspecs as evaluation_hookspecs
from micro_projects.supervision.oversight import hookspecs as oversight_hookspecs
from micro_projects.voting import hookspecs as voting_hookspecs
from micro_projects.web import hookspecs as web_hookspecs

Names = dict[str, tuple[Declaration[..., Any], str | None]]
"""Old name → the typed object, and the one kind it stands for (None if it takes the kind as an argument)."""

HOOKS: Names = {
    "desk": (web_hookspecs.list_desk_items, None),
    "preview_page": (web_hookspecs.render_disclosure_preview, "disclosure"),
    "interested": (audit_trail_hookspecs.find_interested_people, None),
    "interested_each": (audit_trail_hookspecs.find_interested_people_in_bulk, None),
    "send_codes": (people_hookspecs.send_activation_codes, "person"),
    "send_phone_code": (people_hookspecs.send_phone_code, "person"),
    "file_only_for": (file_hookspecs.select_sole_file_reader, None),
    "owns_file": (file_hookspecs.check_file_owner, None),
    "describe": (inbox_hookspecs.describe_subjects, None),
    "sentence_entered": (inbox_hookspecs.select_logged_message, "project"),
    "sentence_withheld": (inbox_hookspecs.select_message_withheld, "project"),
    "agenda_due": (cycle_hookspecs.list_due_motions, None),
    "agenda_due_of": (cycle_hookspecs.list_due_motions_for_subject, None),
    "motion_decided": (cycle_hookspecs.apply_motion_decision, None),
    "pack_passed": (cycle_hookspecs.select_rule_pack_released, "cycle"),
    "has_interest": (disclosure_hookspecs.select_has_interest, None),
    "objection_upheld": (disclosure_hookspecs.apply_upheld_objection, None),
    "objection_upheld_each": (disclosure_hookspecs.apply_upheld_objection_in_bulk, None),
    "lot_wanted": (disclosure_hookspecs.select_lot_needed, None),
    "goes_on_in": (disclosure_hookspecs.find_merge_target, None),
    "waits_for": (disclosure_hookspecs.check_waits_for_notice, None),
    "titles": (disclosure_hookspecs.get_proposal_titles, "proposal"),
    "appealable": (disclosure_hookspecs.select_appealable_notices, "notice"),
    "may_appeal": (disclosure_hookspecs.find_possible_appellants, "notice"),
    "panel_members": (disclosure_hookspecs.list_council_members, "place"),
    "site": (proposal_hookspecs.get_location, None),
    "being_voted_on": (proposal_hookspecs.check_council_vote_running, "proposal"),
    "decided_in_office": (proposal_hookspecs.check_decided_by_office, "proposal"),
    "with_office": (proposal_hookspecs.select_office_deadline, "proposal"),
    "minuted_elsewhere": (proposal_hookspecs.check_minuted_in_other_cycle, "proposal"),
    "price": (proposal_hookspecs.get_estimated_price, "proposal"),
    "legality": (proposal_hookspecs.get_legality_opinions, "proposal"),
    "legality_rows": (proposal_hookspecs.select_legality_opinions, "proposal"),
    "hearing_held": (proposal_hookspecs.find_completed_hearing, "proposal"),
    "disclosed_facts": (proposal_hookspecs.get_deliberation_facts, "proposal"),
    "resolved_hash": (proposal_hookspecs.get_voted_text_hash, "proposal"),
    "resolved_cost": (proposal_hookspecs.get_voted_cost, "proposal"),
    "price_guidance": (proposal_hookspecs.render_price_guidance, "proposal"),
    "urgent_available": (proposal_hookspecs.get_urgent_budget, "cycle"),
    "said": (moderation_hookspecs.get_contributions, None),
    "photo_of": (moderation_hookspecs.get_contribution_photo, None),
    "confided_to": (moderation_hookspecs.find_confidants, None),
    "editions": (moderation_hookspecs.list_contribution_versions, None),
    "card_words": (moderation_hookspecs.list_card_quotations, None),
    "audit_covers": (moderation_hookspecs.check_audit_covers_place, "place"),
    "arguments_card": (discussion_hookspecs.get_argument_cards, "proposal"),
    "on_card": (discussion_hookspecs.find_comments_on_card, "comment"),
    "hidden_on_card": (discussion_hookspecs.list_hidden_card_passages, "proposal"),
    "opinion_group": (discussion_hookspecs.get_opinion_groups, "place"),
    "motion_amounts": (council_hookspecs.get_motion_amounts, None),
    "firms": (council_hookspecs.list_involved_firms, None),
    "pool_available": (voting_hookspecs.get_round_budget, "cycle"),
    "overshoot_available": (voting_hookspecs.get_allowed_overshoot, "cycle"),
    "supervisors": (execution_hookspecs.find_project_supervisors, "project"),
    "supervised_by": (execution_hookspecs.find_supervised_projects, "project"),
    "finding_count": (execution_hookspecs.select_defect_count, "project"),
    "firm_defects": (execution_hookspecs.count_contractor_defects, "contractor"),
    "firm_solved": (execution_hookspecs.count_contractor_evaluations, "contractor"),
    "unmasked": (oversight_hookspecs.count_unmaskings, "place"),
    "turn_address": (oversight_hookspecs.get_service_request_url, "matter"),
}
EVENTS: Names = {
    "restored": (web_hookspecs.backup_restored, "place"),
    "calendar_made": (place_hookspecs.calendar_created, "place"),
    "letter": (people_hookspecs.notify_people, "person"),
    "roll_drawn_up": (people_hookspecs.roll_created, "place"),
    "role_given": (people_hookspecs.role_granted, "person"),
    "role_ended": (people_hookspecs.role_ended, "person"),
    "resident_mended": (people_hookspecs.resident_corrected, "person"),
    "password_reset": (people_hookspecs.password_reset, "person"),
    "signed_in": (people_hookspecs.extend_sign_in_query, "person"),
    "acted_unnamed": (people_hookspecs.check_anonymous_activity, "person"),
    "begins_at": (people_hookspecs.suggest_start_page, "person"),
    "frozen_on": (people_hookspecs.list_frozen_roll_entries, "person"),
    "cycle_opened": (cycle_hookspecs.cycle_opened, "cycle"),
    "cycle_postponed": (cycle_hookspecs.cycle_postponed, "cycle"),
    "cycle_ended": (cycle_hookspecs.cycle_ended, "cycle"),
    "proposing_told": (cycle_hookspecs.proposing_announced, "cycle"),
    "cycle_ending": (cycle_hookspecs.wind_up_cycle, "cycle"),
    "cycle_unfinished": (cycle_hookspecs.check_cycle_unfinished, "cycle"),
    "cycle_waits": (cycle_hookspecs.select_cycle_unfinished, "cycle"),
    "disclosed": (disclosure_hookspecs.entry_disclosed, None),
    "withheld": (disclosure_hookspecs.redaction_changed, "disclosure"),
    "notice_posted": (disclosure_hookspecs.notice_posted, "notice"),
    "gate_opened": (disclosure_hookspecs.notice_released, None),
    "lot_drawn": (disclosure_hookspecs.lot_drawn, None),
    "proposal_written": (proposal_hookspecs.proposal_text_changed, "proposal"),
    "proposal_moved": (proposal_hookspecs.proposal_transitioned, "proposal"),
    "proposals_moved": (proposal_hookspecs.proposals_transitioned, "proposal"),
    "decisions_void": (proposal_hookspecs.decisions_voided, "proposal"),
    "not_approvable": (proposal_hookspecs.proposals_disqualified, "proposal"),
    "round_void": (proposal_hookspecs.result_objection_upheld, "proposal"),
    "proposal_approved": (proposal_hookspecs.proposal_approved, "proposal"),
    "proposal_refused": (proposal_hookspecs.proposal_refused, "proposal"),
    "proposal_parts": (proposal_hookspecs.render_proposal_sections, "proposal"),
    "proposal_life": (proposal_hookspecs.collect_proposal_history, "proposal"),
    "proposal_cost": (proposal_hookspecs.collect_proposal_costs, "proposal"),
    "minutes_stood": (discussion_hookspecs.minutes_finalized, "session"),
    "round_frozen": (voting_hookspecs.round_frozen, "round"),
    "round_voiding": (voting_hookspecs.round_voiding, "round"),
    "round_voided": (voting_hookspecs.round_voided, "round"),
    "result_adopted": (voting_hookspecs.result_adopted, "round"),
    "marks_denied": (voting_hookspecs.vote_denied, "round"),
    "project_funded": (execution_hookspecs.project_funded, "project"),
    "supervisor_silent": (execution_hookspecs.supervisor_overdue, "project"),
    "project_links": (execution_hookspecs.collect_project_links, "project"),
    "project_findings": (execution_hookspecs.collect_project_findings, "project"),
    "open_findings": (execution_hookspecs.collect_open_findings, "project"),
    "project_defects": (execution_hookspecs.collect_project_defects, "project"),
    "payment_holds": (execution_hookspecs.collect_payment_holds, "project"),
    "payment_parts": (execution_hookspecs.render_payment_sections, "payment"),
    "refund_parts": (execution_hookspecs.render_refund_statuses, "project"),
    "finding_raised": (oversight_hookspecs.finding_raised, "finding"),
    "phone_tasks": (oversight_hookspecs.collect_phone_tasks, "person"),
    "project_unsolved": (evaluation_hookspecs.project_judged_unsolved, "project"),
    "list_published": (neighbourhood_hookspecs.list_published, "place"),
}


class Calls:
    """A registry of hooks and event listeners, keyed by name and subject kind."""

    def __init__(self) -> None:
        """Create an empty registry of string-named hooks and event listeners."""
        self._answers: dict[tuple[str, str], Callable[..., Any]] = {}
        self._listeners: dict[tuple[str, str], list[Callable[..., Any]]] = {}

    def answer(self, name: str, kind: str, function: Callable[..., Any]) -> None:
        """Register `function` as the hook `name` for `kind`. Raises `ValueError` if another is already registered."""
        if self._answers.setdefault((name, kind), function) is not function:
            raise ValueError(f"{name} for {kind} is answered twice")

    def listen(self, name: str, kind: str, function: Callable[..., Any]) -> None:
        """Append `function` to the listeners of the event `name` for `kind`."""
        heard = self._listeners.setdefault((name, kind), [])
        if function not in heard:
            heard.append(function)

    def knows(self, name: str, kind: str) -> bool:
        """Return whether the hook `name` is implemented for `kind`."""
        return (name, kind) in self._answers

    def kinds(self, name: str) -> list[str]:
        """Return the kinds that implement the hook `name`, in registration order."""
        return [kind for answered, kind in self._answers if answered == name]

    def __call__(self, name: str, kind: str, *args: Any, **kwargs: Any) -> Any:
        """Call the hook `name` for `kind`. Raises `LookupError` if no package implements it."""
        try:
            function = self._answers[name, kind]
        except KeyError:
            raise LookupError(f"nobody answers {name} for {kind}") from None
        return function(*args, **kwargs)

    def emit(self, name: str, kind: str, *args: Any, **kwargs: Any) -> list[Any]:
        """Call the listeners of the event `name` for `kind` in registration order, and return their results."""
        return [function(*args, **kwargs) for function in self._listeners.get((name, kind), ())]

    tell = emit
    """The name of `emit` in the first release."""


def _find(names: Names, name: str, kind: str) -> tuple[Declaration[..., Any], str] | None:
    """Return the typed hook or event and its registration key for an old name and kind, or None."""
    hook, only_kind = names.get(name, (None, None))
    if hook is None or only_kind not in (None, kind):
        return None
    return hook, kind if only_kind is None else NO_KIND


def _find_hook(name: str, kind: str) -> tuple[Declaration[..., Any], str]:
    """Return the typed hook and registration key for an old name and kind."""
    # An announcement may name any call as "kind.name", so that hook holds all the undeclared ones.
    return _find(HOOKS, name, kind) or (messaging_hookspecs.find_excluded_recipients, f"{kind}.{name}")


_RELEASED_DESK_KINDS = (
    "people delivery cycles cycles.offices notices proposals proposals.pool proposals.prior_review conduct "
    "deliberation viewpoints forums council council_seats council_summaries voting voting.week voting.reconcile "
    "voting.keepers funds projects imported bank oversight evaluations library audits neighbourhood founding reports"
)


def _list_desk_kinds() -> list[str]:
    """Return the kinds of the ``desk`` call, including released ones whose tasks another kind now lists."""
    current = (*next_step_hookspecs.list_next_steps.kinds(), *web_hookspecs.list_desk_items.kinds())
    return list(dict.fromkeys((*_RELEASED_DESK_KINDS.split(), *current))) if current else []


def list_desk_tasks(kind: str, who: Actor, now: datetime) -> list[TaskItem]:
    """Answer the ``desk`` call with a package's next steps and chores."""
    chores = web_hookspecs.list_desk_items
    return list_task_items(who, now, kind) + (chores(kind, who, now) if chores.is_implemented(kind) else [])


class _SharedCalls(Calls):
    """Forwards to the typed hooks. Only the listeners of a program's own events are kept here."""

    def answer(self, name: str, kind: str, function: Callable[..., Any]) -> None:
        """Register `function` with the typed hook. Raises `ValueError` if it is already implemented."""
        hook, key = _find_hook(name, kind)
        try:
            hook.register(key, function)
        except ValueError:
            raise ValueError(f"{name} for {kind} is answered twice") from None

    def listen(self, name: str, kind: str, function: Callable[..., Any]) -> None:
        """Register `function` with the typed event, or locally if the event is not the application's."""
        if found := _find(EVENTS, name, kind):
            event, key = found
            event.register(key, function)
        else:
            super().listen(name, kind, function)

    def knows(self, name: str, kind: str) -> bool:
        """Return whether the hook `name` is implemented for `kind`."""
        hook, key = _find_hook(name, kind)
        return key in (_list_desk_kinds() if name == "desk" else hook.functions)

    def kinds(self, name: str) -> list[str]:
        """Return the kinds that implement the hook `name`."""
        if name == "desk":
            return _list_desk_kinds()
        hook, only_kind = HOOKS.get(name, (None, None))
        declared = [only_kind or key for key in hook.functions] if hook else []
        keys = messaging_hookspecs.find_excluded_recipients.kinds()
        suffix = f".{name}"
        return declared + [key.removesuffix(suffix) for key in keys if key.endswith(suffix)]

    def __call__(self, name: str, kind: str, *args: Any, **kwargs: Any) -> Any:
        """Call the typed hook that has the old string `name`, for `kind`.

        Raises `LookupError` if no package implements it.
        """
        if name == "desk" and self.knows(name, kind):
            return list_desk_tasks(kind, *args, **kwargs)
        hook, key = _find_hook(name, kind)
        if key not in hook.functions:
            raise LookupError(f"nobody answers {name} for {kind}")
        return hook.functions[key][0](*args, **kwargs)

    def emit(self, name: str, kind: str, *args: Any, **kwargs: Any) -> list[Any]:
        """Call the listeners of the event `name` for `kind` and return their results."""
        if found := _find(EVENTS, name, kind):
            event, key = found
            return [listener(*args, **kwargs) for listener in event.functions.get(key, ())]
        return super().emit(name, kind, *args, **kwargs)

    tell = emit


calls: Calls = _SharedCalls()
