"""What conduct answers."""

from micro_projects.deliberation.conduct.desk import desk

ANSWERS = {("desk", "conduct"): desk}
