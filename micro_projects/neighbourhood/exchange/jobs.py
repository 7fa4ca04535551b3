"""Scheduled jobs that handle expired deadlines of needs and agreements."""

from __future__ import annotations

from micro_projects.neighbourhood.exchange import actions, need_actions
from micro_projects.neighbourhood.exchange.models import Need, Partner
from micro_projects.neighbourhood.limits import at_limit

JOBS = (
    at_limit("need.keep_time", Need, need_actions.keep_time),
    at_limit("partner.expire", Partner, actions.expire),
)
