"""Track that a full run exercises every audited action and successfully submits every form."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from flask import Flask, Response, request, request_finished
from hypothesis import currently_in_test_context

from micro_projects.app import create_app
from micro_projects.settings import from_environment
from micro_projects.web.transactions import ACTED
from support.resubmission import READ_ONLY_POSTS

WRITE_NOTHING = f"""{READ_ONLY_POSTS}
front.preferences neighbourhood.follow_post neighbourhood.leave people.find_on_roll people.sign_out voting.tablet_step
people.join_for_another people.request_sms_code api_v1.upload_photo
notices.open_own_objections notices.close_own_objections voting.finish_voting
people.switch_person counter.brought founding.open_start people.activate voting.code_typed voting.tablet_typed
""".split()
"""Endpoints that count as exercised without writing; those on the last line only check a code."""


def watch(folder: Path) -> None:
    """Record this process's audited actions and successful form posts, except inside Hypothesis tests."""
    from micro_projects.community.audit_trail import actions as audit_trail

    make, noted = audit_trail._build_entry_values, set[str]()

    def note(what: str) -> None:
        """Append `what` to the run's record of exercised items, once."""
        if what not in noted and not currently_in_test_context():
            noted.add(what)
            with (folder / "done").open("a") as done:
                done.write(f"{what}\n")

    def row(by: Any, act: str, *more: Any, **named: Any) -> dict[str, Any]:
        """Record an audited action and build its row."""
        note(f"the act {act}")
        return make(by, act, *more, **named)

    def answered(app: Flask, response: Response) -> None:
        """Record the current endpoint if its POST succeeded."""
        looked = request.endpoint in WRITE_NOTHING and response.status_code < 400
        if request.method == "POST" and (looked or ACTED in request.environ):
            note(f"the form {request.endpoint}")

    audit_trail._build_entry_values = row
    request_finished.connect(answered, weak=False)


def find_unexercised(folder: Path) -> set[str]:
    """Return the audited actions and forms that no test in this run exercised."""
    from micro_projects.kernel.audit_labels import AUDIT_LABELS

    every = {f"the form {name}" for name in _forms(folder / "forms")}  # its application collects the labels
    every |= {f"the act {act}" for act in AUDIT_LABELS}
    record = folder / "done"
    return every - set(record.read_text().splitlines() if record.exists() else ())


def _forms(home: Path) -> set[str]:
    """Return the names of all endpoints that accept POST."""
    app = create_app(from_environment({"MICRO_PROJECTS_HOME": str(home)}))
    return {rule.endpoint for rule in app.url_map.iter_rules() if "POST" in (rule.methods or ())}
