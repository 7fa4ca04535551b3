"""Which procedure a proposal follows, standard or simplified (简易程序)."""

from __future__ import annotations

from micro_projects.cycles.pack import Pack
from micro_projects.proposals.proposal.models import Proposal

UNSCREENED = ("draft", "pooled", "submitted", "seconded")


def is_simplified(proposal: Proposal, pack: Pack) -> bool:
    """Return whether a proposal follows the simplified procedure or, before screening, would by its estimate."""
    return pack.is_small(proposal.estimate) if proposal.state in UNSCREENED else proposal.simplified
