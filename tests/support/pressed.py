"""What a run did: every kind of act that the journal knows is done by some test, and every form is sent with success."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from flask import Flask, Response, request, request_finished
from hypothesis import currently_in_test_context

from micro_projects.app import create_app
from micro_projects.settings import from_environment
from micro_projects.web.transactions import ACTED
from support.sent_again import ONLY_LOOKS

WRITE_NOTHING = f"""{ONLY_LOOKS}
front.preferences neighbourhood.follow_post neighbourhood.leave people.find_on_roll people.sign_out voting.tablet_step
counter.brought founding.open_start people.activate voting.code_typed voting.tablet_typed
""".split()
"""Forms that have succeeded when they are answered; those of the last line take a code, and count a try at most."""


def watch(folder: Path) -> None:
    """Note what this process does from now on; not what a random story comes by, in one run and not in the next."""
    from micro_projects.community.journal import actions as journal

    make, noted = journal._row, set[str]()

    def note(what: str) -> None:
        if what not in noted and not currently_in_test_context():
            noted.add(what)
            with (folder / "done").open("a") as done:
                done.write(f"{what}\n")

    def row(by: Any, act: str, *more: Any) -> dict[str, Any]:
        note(f"the act {act}")
        return make(by, act, *more)

    def answered(app: Flask, response: Response) -> None:
        looked = request.endpoint in WRITE_NOTHING and response.status_code < 400
        if request.method == "POST" and (looked or ACTED in request.environ):
            note(f"the form {request.endpoint}")

    journal._row = row
    request_finished.connect(answered, weak=False)


def never_done(folder: Path) -> set[str]:
    """The acts and forms that no test of this run came to."""
    from micro_projects.supervision.audits.acts.words import WORDS

    every = {f"the act {act}" for act in WORDS} | {f"the form {name}" for name in _forms(folder / "forms")}
    return every - set((folder / "done").read_text().splitlines())


def _forms(home: Path) -> set[str]:
    app = create_app(from_environment({"MICRO_PROJECTS_HOME": str(home)}))
    return {rule.endpoint for rule in app.url_map.iter_rules() if "POST" in (rule.methods or ())}
