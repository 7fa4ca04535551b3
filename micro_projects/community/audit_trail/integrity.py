"""Doctor checks for invariants 1, 11, 13 and 14: every state was reached by valid, audited transitions."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from itertools import pairwise

from sqlalchemy import select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.db.triggers import MACHINES
from micro_projects.extensions import Base, db
from micro_projects.kernel import canonical
from micro_projects.kernel.check_result import Finding
from micro_projects.kernel.state_machine import CLOCK, Machine

TRANSITIONS = "1 transitions"
CLOCKED = "11 clock"
ONCE = "13 once"
STUCK = "14 stuck"
UNNAMED = frozenset({"mediation"})
"""Kinds whose transitions are audited anonymously, so a missing person does not mean the scheduler."""
Move = tuple[str, str, str, int | None]
"""Action, source state, target state and person id (None for the scheduler)."""


def transitions() -> Iterator[Finding]:
    """Find states at odds with the trail, and transitions invalid or not the scheduler's to make."""
    moves = _load_transitions()
    for table, machine in MACHINES.items():
        columns = Base.metadata.tables[table].c
        for key, state in db.session.execute(select(columns.id, columns.state)):
            yield from _check_state_history(machine, key, state, moves.pop((machine.kind, key), []))
    for kind, key in moves:
        yield Finding(TRANSITIONS, f"{kind} {key} is in the audit trail, but its row is missing")


def _check_state_history(machine: Machine, key: int, state: str, moves: list[Move]) -> Iterator[Finding]:
    """Yield findings where one row's audited transitions break its state machine or do not end at `state`."""
    label = f"{machine.kind} {key}"
    if state not in machine.states:
        yield Finding(STUCK, f"{label}: its state {state!r} is unknown, so it cannot move on")
        return
    first, reached = (moves[0][1], moves[-1][2]) if moves else (machine.start, machine.start)
    if first != machine.start:
        yield Finding(TRANSITIONS, f"{label}: its audit trail starts at {first} instead of {machine.start}")
    if state != reached:
        yield Finding(TRANSITIONS, f"{label} is {state}, but its audit trail ends at {reached}")
    for index, ((_, _, previous_target, _), (act, source, _, _)) in enumerate(pairwise(moves), 1):
        if source != previous_target:
            check = ONCE if act in {earlier_act for earlier_act, *_ in moves[:index]} else TRANSITIONS
            yield Finding(
                check,
                f"{label}: {act} starts from {source}, but the previous transition ended at {previous_target}",
            )
    steps = (*machine.steps, *machine.past)
    for act, source, target, person in moves:
        allowed = [step for step in steps if (step.act, step.source, step.target) == (act, source, target)]
        if not allowed:
            yield Finding(
                TRANSITIONS, f"{label}: {act} from {source} to {target} is not a permitted transition"
            )
        elif person is None and machine.kind not in UNNAMED and not allowed[0].by & {CLOCK, "count"}:
            yield Finding(
                CLOCKED,
                f"{label}: the scheduler performed {act}, which is reserved for {sorted(allowed[0].by)}",
            )


def _load_transitions() -> dict[tuple[str, int], list[Move]]:
    """Return (action, source, target, person id) tuples in order, by the record's (kind, id)."""
    by_record: dict[tuple[str, int], list[Move]] = defaultdict(list)
    kinds = {machine.kind for machine in MACHINES.values()}
    query = select(
        AuditEntry.subject_kind,
        AuditEntry.subject_id,
        AuditEntry.act,
        AuditEntry.facts,
        AuditEntry.person_id,
    ).order_by(AuditEntry.id)
    for kind, key, act, facts, person in db.session.execute(
        query.where(AuditEntry.subject_kind.in_(kinds), AuditEntry.facts.contains('"from":'))
    ):
        parsed_facts = canonical.load(facts.encode())
        if (
            isinstance(parsed_facts, dict)
            and "from" in parsed_facts
            and "to" in parsed_facts
            and act.startswith(f"{kind}.")
        ):
            assert kind is not None
            assert key is not None
            step = (act.removeprefix(f"{kind}."), str(parsed_facts["from"]), str(parsed_facts["to"]), person)
            by_record[kind, key].append(step)
    return by_record


CHECKS = (transitions,)
