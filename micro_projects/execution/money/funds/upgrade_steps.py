"""After an upgrade, publish the annual statements that earlier releases did not make."""

from functools import partial

from micro_projects.execution.money.funds.statement.closing_actions import close_past_years
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.upgrade_steps import UpgradeStep

STEPS = (UpgradeStep("funds.close_past_years", partial(close_past_years, CLOCK_ACTOR)),)
