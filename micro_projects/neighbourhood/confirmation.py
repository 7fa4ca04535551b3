"""Ask before a step that cannot be undone."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime

from flask import request

from micro_projects.web.form_handling import TransactionFactory
from micro_projects.web.preview import ASK, add_warning, publish
from micro_projects.web.transactions import begin_form_write


def require_confirmation(consequence: str) -> TransactionFactory:
    """Return a transaction that commits only after the user has confirmed `consequence`, if there is one."""

    @contextmanager
    def confirm() -> Iterator[datetime]:
        with publish() as now:
            yield now
            add_warning(consequence)

    return confirm if consequence and ASK in request.form else begin_form_write
