"""Warn staff of the server's failures, which are looked for once an hour."""

from micro_projects.kernel.jobs import Job
from micro_projects.monitoring import tasks

JOBS = (Job("health.warn", tasks.list_due_warnings, tasks.warn_staff, turns_on=lambda now: None),)
