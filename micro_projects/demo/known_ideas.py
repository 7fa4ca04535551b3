"""The demo's scripted proposals, by title."""

from __future__ import annotations

from micro_projects.demo.ideas import LAST_YEAR, THIS_YEAR
from micro_projects.demo.ideas_nearby import GUIYUAN_IDEAS, MEILIN_IDEAS, ZHUYUAN_IDEAS

KNOWN = {idea.title: idea for idea in (*LAST_YEAR, *THIS_YEAR, *GUIYUAN_IDEAS, *MEILIN_IDEAS, *ZHUYUAN_IDEAS)}
