"""Scheduled jobs that handle expired deadlines of needs and agreements."""

from __future__ import annotations

from micro_projects.neighbourhood.deadline_jobs import build_deadline_job
from micro_projects.neighbourhood.exchange import actions, need_actions
from micro_projects.neighbourhood.exchange.models import Need, Partner

JOBS = (
    build_deadline_job("need.keep_time", Need, need_actions.handle_deadline),
    build_deadline_job("partner.expire", Partner, actions.expire),
)
