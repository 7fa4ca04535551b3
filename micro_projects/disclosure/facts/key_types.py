"""The few fact keys that need more than a label and a format."""

from micro_projects.kernel.refusal import N_

BOOLEANS = {"days": (N_("上班"), N_("放假"))}
"""Keys with their own labels for true and false."""
MAPS = {"arguments": "argument", "balances": "from", "found": "check", "turnout": "channels"}
"""For each key that holds a dict keyed by code, the key under which those codes are labelled."""
CHANGES = frozenset({("notice.E6", "fen"), ("variations", "fen"), ("withdrawn_awards", "price_change")})
"""(context, key) pairs whose amounts are increases or decreases."""
