"""The released API that names hooks by strings. `calls` shares its registrations with the typed hooks."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from micro_projects.community.delivery import hookspecs as delivery_hooks
from micro_projects.community.files import hookspecs as file_hooks
from micro_projects.community.journal import hookspecs as journal_hooks
from micro_projects.community.letters import hookspecs as letter_hooks
from micro_projects.community.people import hookspecs as people_hooks
from micro_projects.community.places import hookspecs as place_hooks
from micro_projects.cycles import hookspecs as cycle_hooks
from micro_projects.deliberation.conduct import hookspecs as conduct_hooks
from micro_projects.deliberation.council import hookspecs as council_hooks
from micro_projects.deliberation.discussion import hookspecs as discussion_hooks
from micro_projects.disclosure import hookspecs as disclosure_hooks
from micro_projects.execution import hookspecs as project_hooks
from micro_projects.kernel.hooks import NO_KIND, Declaration
from micro_projects.neighbourhood import hookspecs as neighbourhood_hooks
from micro_projects.proposals import hookspecs as proposal_hooks
from micro_projects.supervision.evaluations import hookspecs as evaluation_hooks
from micro_projects.supervision.oversight import hookspecs as oversight_hooks
from micro_projects.voting import hookspecs as voting_hooks
from micro_projects.web import hookspecs as web_hooks

Names = dict[str, tuple[Declaration[..., Any], str | None]]
"""Old name → the typed object, and the one kind it stands for (None if it takes the kind as an argument)."""

HOOKS: Names = {
    "desk": (web_hooks.list_desk_items, None),
    "preview_page": (web_hooks.render_disclosure_preview, "disclosure"),
    "interested": (journal_hooks.find_interested_people, None),
    "interested_each": (journal_hooks.find_interested_people_in_bulk, None),
    "send_codes": (people_hooks.send_activation_codes, "person"),
    "send_phone_code": (people_hooks.send_phone_code, "person"),
    "file_only_for": (file_hooks.select_sole_file_reader, None),
    "owns_file": (file_hooks.check_file_owner, None),
    "describe": (letter_hooks.describe_subjects, None),
    "sentence_entered": (letter_hooks.select_logged_message, "project"),
    "sentence_withheld": (letter_hooks.select_message_withheld, "project"),
    "agenda_due": (cycle_hooks.list_due_motions, None),
    "agenda_due_of": (cycle_hooks.list_due_motions_for_subject, None),
    "motion_decided": (cycle_hooks.apply_motion_decision, None),
    "pack_passed": (cycle_hooks.select_rule_pack_released, "cycle"),
    "has_interest": (disclosure_hooks.select_has_interest, None),
    "objection_upheld": (disclosure_hooks.apply_upheld_objection, None),
    "objection_upheld_each": (disclosure_hooks.apply_upheld_objection_in_bulk, None),
    "lot_wanted": (disclosure_hooks.select_lot_needed, None),
    "goes_on_in": (disclosure_hooks.find_merge_target, None),
    "waits_for": (disclosure_hooks.check_waits_for_notice, None),
    "titles": (disclosure_hooks.get_proposal_titles, "proposal"),
    "appealable": (disclosure_hooks.select_appealable_notices, "notice"),
    "may_appeal": (disclosure_hooks.find_possible_appellants, "notice"),
    "panel_members": (disclosure_hooks.list_council_members, "place"),
    "site": (proposal_hooks.get_location, None),
    "being_voted_on": (proposal_hooks.check_council_vote_running, "proposal"),
    "decided_in_office": (proposal_hooks.check_decided_by_office, "proposal"),
    "with_office": (proposal_hooks.select_office_deadline, "proposal"),
    "minuted_elsewhere": (proposal_hooks.check_minuted_in_other_cycle, "proposal"),
    "price": (proposal_hooks.get_estimated_price, "proposal"),
    "legality": (proposal_hooks.get_legality_opinions, "proposal"),
    "legality_rows": (proposal_hooks.select_legality_opinions, "proposal"),
    "hearing_held": (proposal_hooks.find_completed_hearing, "proposal"),
    "disclosed_facts": (proposal_hooks.get_deliberation_facts, "proposal"),
    "resolved_hash": (proposal_hooks.get_voted_text_hash, "proposal"),
    "resolved_cost": (proposal_hooks.get_voted_cost, "proposal"),
    "price_guidance": (proposal_hooks.render_price_guidance, "proposal"),
    "urgent_available": (proposal_hooks.get_urgent_budget, "cycle"),
    "said": (conduct_hooks.get_contributions, None),
    "photo_of": (conduct_hooks.get_contribution_photo, None),
    "confided_to": (conduct_hooks.find_confidants, None),
    "editions": (conduct_hooks.list_contribution_versions, None),
    "card_words": (conduct_hooks.list_card_quotations, None),
    "audit_covers": (conduct_hooks.check_audit_covers_place, "place"),
    "arguments_card": (discussion_hooks.get_argument_cards, "proposal"),
    "on_card": (discussion_hooks.find_comments_on_card, "comment"),
    "hidden_on_card": (discussion_hooks.list_hidden_card_passages, "proposal"),
    "opinion_group": (discussion_hooks.get_opinion_groups, "place"),
    "motion_amounts": (council_hooks.get_motion_amounts, None),
    "firms": (council_hooks.list_involved_firms, None),
    "pool_available": (voting_hooks.get_round_budget, "cycle"),
    "overshoot_available": (voting_hooks.get_allowed_overshoot, "cycle"),
    "supervisors": (project_hooks.find_project_supervisors, "project"),
    "supervised_by": (project_hooks.find_supervised_projects, "project"),
    "finding_count": (project_hooks.select_defect_count, "project"),
    "firm_defects": (project_hooks.count_contractor_defects, "contractor"),
    "firm_solved": (project_hooks.count_contractor_evaluations, "contractor"),
    "unmasked": (oversight_hooks.count_unmaskings, "place"),
    "turn_address": (oversight_hooks.get_service_request_url, "matter"),
}
EVENTS: Names = {
    "restored": (web_hooks.backup_restored, "place"),
    "calendar_made": (place_hooks.calendar_created, "place"),
    "letter": (people_hooks.notify_people, "person"),
    "roll_drawn_up": (people_hooks.roll_created, "place"),
    "role_given": (people_hooks.role_granted, "person"),
    "role_ended": (people_hooks.role_ended, "person"),
    "resident_mended": (people_hooks.resident_corrected, "person"),
    "password_reset": (people_hooks.password_reset, "person"),
    "signed_in": (people_hooks.extend_sign_in_query, "person"),
    "acted_unnamed": (people_hooks.check_anonymous_activity, "person"),
    "begins_at": (people_hooks.suggest_start_page, "person"),
    "frozen_on": (people_hooks.list_frozen_roll_entries, "person"),
    "cycle_opened": (cycle_hooks.cycle_opened, "cycle"),
    "cycle_postponed": (cycle_hooks.cycle_postponed, "cycle"),
    "cycle_ended": (cycle_hooks.cycle_ended, "cycle"),
    "proposing_told": (cycle_hooks.proposing_announced, "cycle"),
    "cycle_ending": (cycle_hooks.wind_up_cycle, "cycle"),
    "cycle_unfinished": (cycle_hooks.check_cycle_unfinished, "cycle"),
    "cycle_waits": (cycle_hooks.select_cycle_unfinished, "cycle"),
    "disclosed": (disclosure_hooks.entry_disclosed, None),
    "withheld": (disclosure_hooks.redaction_changed, "disclosure"),
    "notice_posted": (disclosure_hooks.notice_posted, "notice"),
    "gate_opened": (disclosure_hooks.notice_released, None),
    "lot_drawn": (disclosure_hooks.lot_drawn, None),
    "proposal_written": (proposal_hooks.proposal_text_changed, "proposal"),
    "proposal_moved": (proposal_hooks.proposal_transitioned, "proposal"),
    "proposals_moved": (proposal_hooks.proposals_transitioned, "proposal"),
    "decisions_void": (proposal_hooks.decisions_voided, "proposal"),
    "not_approvable": (proposal_hooks.proposals_disqualified, "proposal"),
    "round_void": (proposal_hooks.result_objection_upheld, "proposal"),
    "proposal_approved": (proposal_hooks.proposal_approved, "proposal"),
    "proposal_refused": (proposal_hooks.proposal_refused, "proposal"),
    "proposal_parts": (proposal_hooks.render_proposal_sections, "proposal"),
    "proposal_life": (proposal_hooks.collect_proposal_history, "proposal"),
    "proposal_cost": (proposal_hooks.collect_proposal_costs, "proposal"),
    "minutes_stood": (discussion_hooks.minutes_finalized, "session"),
    "round_frozen": (voting_hooks.round_frozen, "round"),
    "round_voiding": (voting_hooks.round_voiding, "round"),
    "round_voided": (voting_hooks.round_voided, "round"),
    "result_adopted": (voting_hooks.result_adopted, "round"),
    "marks_denied": (voting_hooks.vote_denied, "round"),
    "project_funded": (project_hooks.project_funded, "project"),
    "supervisor_silent": (project_hooks.supervisor_overdue, "project"),
    "project_links": (project_hooks.collect_project_links, "project"),
    "project_findings": (project_hooks.collect_project_findings, "project"),
    "open_findings": (project_hooks.collect_open_findings, "project"),
    "project_defects": (project_hooks.collect_project_defects, "project"),
    "payment_holds": (project_hooks.collect_payment_holds, "project"),
    "payment_parts": (project_hooks.render_payment_sections, "payment"),
    "refund_parts": (project_hooks.render_refund_statuses, "project"),
    "finding_raised": (oversight_hooks.finding_raised, "finding"),
    "phone_tasks": (oversight_hooks.collect_phone_tasks, "person"),
    "project_unsolved": (evaluation_hooks.project_judged_unsolved, "project"),
    "list_published": (neighbourhood_hooks.list_published, "place"),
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
    return _find(HOOKS, name, kind) or (delivery_hooks.find_excluded_recipients, f"{kind}.{name}")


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
        return key in hook.functions

    def kinds(self, name: str) -> list[str]:
        """Return the kinds that implement the hook `name`."""
        hook, only_kind = HOOKS.get(name, (None, None))
        declared = [only_kind or key for key in hook.functions] if hook else []
        keys, suffix = delivery_hooks.find_excluded_recipients.kinds(), f".{name}"
        return declared + [key.removesuffix(suffix) for key in keys if key.endswith(suffix)]

    def __call__(self, name: str, kind: str, *args: Any, **kwargs: Any) -> Any:
        """Call the typed hook that has the old string `name`, for `kind`.

        Raises `LookupError` if no package implements it.
        """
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
