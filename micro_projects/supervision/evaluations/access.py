"""Permissions for evaluations. An answer entered by staff records who entered it, and the resident is notified."""

from micro_projects.web.access import ANYONE, ON_ROLL, THE_CLOCK, role

ACTS = {
    "evaluation.read": ANYONE,
    "evaluation.answer": ON_ROLL,
    "evaluation.record": role("worker", "affairs"),
    "evaluation.draw": THE_CLOCK,
    "evaluation.await_number": THE_CLOCK,
    "evaluation.begin": THE_CLOCK,
    "evaluation.remind": THE_CLOCK,
    "evaluation.close": THE_CLOCK,
}
