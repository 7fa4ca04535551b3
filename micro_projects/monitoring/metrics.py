"""Prometheus metrics. Imported only if METRICS_TOKEN is set.

Requests are labelled by package and status alone, so that no series identifies a person or counts single ballots.
"""

from __future__ import annotations

import os
from time import perf_counter

from flask import Flask, Response, request, request_finished, request_started
from prometheus_client import CollectorRegistry, Counter, Histogram, generate_latest
from prometheus_client.core import GaugeMetricFamily
from prometheus_client.multiprocess import MultiProcessCollector
from prometheus_client.registry import Collector

from micro_projects.db.transactions import lock_acquired
from micro_projects.monitoring import gauges

_STARTED = "micro_projects.started"
LATENCY = Histogram("micro_projects_request_seconds", "Time to build a response.", ["package"], registry=None)
RESPONSES = Counter("micro_projects_responses", "Responses by HTTP status.", ["status"], registry=None)
LOCK_WAIT = Histogram("micro_projects_lock_wait_seconds", "Time to get the write lock.", registry=None)


class GaugeCollector(Collector):
    """Reads the installation's state at each scrape."""

    def collect(self) -> list[GaugeMetricFamily]:
        return [
            GaugeMetricFamily(f"micro_projects_{name}", gauges.DESCRIPTIONS[name], value)
            for name, value in gauges.read_gauges().items()
        ]


def render_metrics() -> bytes:
    """Return all metrics in the text format, summed over the server's processes if they share a directory."""
    registry = CollectorRegistry()
    registry.register(GaugeCollector())
    if "PROMETHEUS_MULTIPROC_DIR" in os.environ:
        MultiProcessCollector(registry)  # type: ignore[no-untyped-call]
    else:
        for metric in (LATENCY, RESPONSES, LOCK_WAIT):
            registry.register(metric)
    return generate_latest(registry)


def init(app: Flask) -> None:
    request_started.connect(_start_timer, app)
    request_finished.connect(_record_response, app)
    lock_acquired.connect(_record_lock_wait)


def _start_timer(_app: Flask) -> None:
    request.environ[_STARTED] = perf_counter()


def _record_response(_app: Flask, response: Response) -> None:
    RESPONSES.labels(response.status_code).inc()
    if started := request.environ.get(_STARTED):
        LATENCY.labels(request.blueprint or "none").observe(perf_counter() - started)


def _record_lock_wait(_sender: object, seconds: float) -> None:
    LOCK_WAIT.observe(seconds)
