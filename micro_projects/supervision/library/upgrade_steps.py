"""After an upgrade, add the settled projects that the library lacks."""

from micro_projects.kernel.upgrade_steps import UpgradeStep
from micro_projects.supervision.library.actions import enter_missing

STEPS = (UpgradeStep("library.enter_missing", enter_missing),)
