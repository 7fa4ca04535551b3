"""Declarations of the hooks and events for the council."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Sequence

from micro_projects.kernel.hooks import KindHook
from micro_projects.kernel.money import Money


@KindHook
def get_motion_amounts(subject_ids: Sequence[int], /) -> dict[int, Money]:
    """Return how much money a council motion on each subject involves, by subject id, to check the standing
    committee's limit. Implementations are registered per motion purpose.
    """


@KindHook
def list_involved_firms(subject_id: int, /) -> set[str]:
    """Return the credit codes of the contractors involved in a motion's subject; council members tied to them must
    recuse themselves.
    """
