"""Declarations of the hooks and events for evaluations."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from datetime import datetime

from micro_projects.execution.project.models import Project
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.hooks import Event


@Event
def project_judged_unsolved(project: Project, by: Actor, now: datetime, /) -> None:
    """Enough residents evaluated a project, and too few of them found the problem solved."""
