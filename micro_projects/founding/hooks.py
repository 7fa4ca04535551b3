"""What founding answers: the lines of an administrator's desk."""

from __future__ import annotations

from micro_projects.founding import desk

ANSWERS = {("desk", "founding"): desk.items}
