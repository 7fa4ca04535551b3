"""Permissions for mediation and legal advice. `queries.case` restricts each case to its participants."""

from micro_projects.web.access import ANYONE, ON_ROLL, SIGNED_IN, THE_CLOCK, on_roll_or, role

ACTS = {
    "mediation.read_counts": ANYONE,
    "mediation.read": SIGNED_IN,
    "mediation.request": on_roll_or("worker"),
    "mediation.join": SIGNED_IN,
    "mediation.speak": SIGNED_IN,
    "mediation.keep_time": THE_CLOCK,
    "legal.ask": ON_ROLL,
    "legal.answer": role("counsel"),
    "legal.keep_time": THE_CLOCK,
}
