"""After an upgrade, take redacted text out of the search index."""

from micro_projects.kernel.upgrade_steps import UpgradeStep
from micro_projects.portal.search_index import forget_withheld

STEPS = (UpgradeStep("search.forget_withheld", forget_withheld),)
