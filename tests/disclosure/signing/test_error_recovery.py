"""The signer survives any error in a pass, since its exit would stop the other processes."""

from __future__ import annotations

import threading

import pytest
from flask import Flask

from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.log import writer
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.disclosure.signing.signer import run_signer
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write


class _RepairingStopEvent(threading.Event):
    """Whoever waits on it finds the settings back after the first time, and is told to stop once all is signed."""

    def __init__(self, app: Flask) -> None:
        super().__init__()
        self.app, self.settings, self.waits = app, app.extensions.pop("settings"), 0

    def wait(self, timeout: float | None = None) -> bool:
        self.waits += 1
        self.app.extensions["settings"] = self.settings
        with self.app.app_context():
            head = signing_queries.head()
        if head is not None and head.signed == head.size:
            self.set()
        return self.is_set()


@pytest.mark.founded
@pytest.mark.logs_errors
def test_signer_continues_after_failed_pass(app: Flask, caplog: pytest.LogCaptureFixture) -> None:
    with app.app_context(), begin_write() as now:
        district = place_queries.place("QH")
        facts = {"cycle": "FT-LH-2026", "year": 2026}
        where = {"place_id": district.id, "path": district.path}
        writer.disclose("cycle.ended", build_message("结束"), at=now, facts=facts, **where)
    stop = _RepairingStopEvent(app)
    run_signer(app, stop)
    assert stop.waits > 1
    assert "the signer failed" in caplog.text
