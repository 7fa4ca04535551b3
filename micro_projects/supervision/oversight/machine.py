"""The state machines of supervisor seats and findings, with their labels."""

from __future__ import annotations

from micro_projects.disclosure.corrections import rules as correction_rules
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.state_machine import CLOCK, Machine, step
from micro_projects.supervision.oversight.outside.rules import STAFF

_FILLING = f"moderator worker affairs officer supervisor {CLOCK}"
"""Reserves are seated or skipped in the transaction of whoever enters the draw's number or resigns."""
SEAT = Machine(
    "supervisor",
    (
        step("reserve", "take_seat", "serving", _FILLING, "X2"),
        step("reserve", "excuse", "ended", _FILLING, "X2"),
        step("serving", "leave", "ended", f"supervisor {CLOCK}", "X2"),
    ),
    finals=("ended",),
)

_RAISERS = "supervisor auditor affairs"
_ANSWERERS = "worker officer moderator contractor finance district"
_CLERKS = " ".join(STAFF)
"""They record what an outside office has decided."""
_CORRECTION_CONFIRMERS = " ".join(sorted(correction_rules.STAFF))
"""A notice to rectify is dropped only by the correction that withdraws its inspection."""
FINDING = Machine(
    "finding",
    (
        step("raised", "answer", "answered", _ANSWERERS, "X7"),
        step("raised", "drop", "closed", _RAISERS, "X7"),
        step("answered", "send_back", "raised", _RAISERS, "X7"),
        step("answered", "close", "closed", _RAISERS, "X7"),
        step("raised", "record_drop", "closed", _CORRECTION_CONFIRMERS, "X7"),
        step("answered", "record_send_back", "raised", _CLERKS, "X7"),
        step("answered", "record_close", "closed", _CLERKS, "X7"),
    ),
    finals=("closed",),
)
FINDING_STATES = {"raised": N_("等待书面答复"), "answered": N_("已答复，待复查"), "closed": N_("已办结")}
FINDING_TONES = {"raised": "waiting", "answered": "running", "closed": "done"}
assert FINDING.states == set(FINDING_STATES) == set(FINDING_TONES)
