"""After an upgrade, rebuild the index of similar proposals."""

from micro_projects.kernel.upgrade_steps import UpgradeStep
from micro_projects.proposals.similar.actions import index_all

STEPS = (UpgradeStep("proposal.index_similar", lambda _now: index_all()),)
