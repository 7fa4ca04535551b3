"""What the people package answers to higher ones."""

from __future__ import annotations

from micro_projects.community.people.desk import desk

ANSWERS: dict[tuple[str, str], object] = {("desk", "people"): desk}
