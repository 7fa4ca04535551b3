"""Re-export the settings from config.py, or from its copy inside an installed package."""

from __future__ import annotations

from typing import TYPE_CHECKING

from micro_projects.paths import is_installed

if TYPE_CHECKING or not is_installed():
    from config import Settings, WrongSetting, from_environment, misspelt
else:
    from micro_projects._installed.config import Settings, WrongSetting, from_environment, misspelt

__all__ = ["Settings", "WrongSetting", "from_environment", "misspelt"]
