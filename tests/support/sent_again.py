"""Pages that answer a form themselves, and what holds when somebody loads one again: the browser sends the form again.

The client does so after each such answer in whatever state a test brought it about (`reloaded`).
"""

from __future__ import annotations

import html
import re
from typing import Any

from support.statements import counted

ONLY_LOOKS = """
founding.check founding.check_added founding.check_typed neighbourhood.where people.import_roll_post places.look_at_map
projects.contract_text voting.code_step voting.find_at_booth voting.find_for_letter voting.look_up voting.paper_find
voting.paper_upload_check voting.review voting.simulate
"""
"""Sent again they show the same: nothing is written, or only what a second press confirms."""
HANDS_OUT_A_FILE = """
audits.open_file bank.take_file delivery.print_slips evaluations.slips people.print_slip people.print_slips voting.paper_print
voting.print_again voting.print_letters voting.print_one voting.sheet
"""
"""The page stays where it is; the file is kept nowhere."""
SHOWS_A_SECRET = """
audits.unmask conduct.read_hidden neighbourhood.reveal notices.identity notices.reveal_redaction projects.quote
voting.take bank.read_lines
"""
"""In no address, no session; looking again is another look, and journalled as one. A quotation is sealed once:
sent again it is refused."""
FOR_PROGRAMS = "notices.cosign neighbourhood.send_answer oversight.send_check oversight.send_visit"
"""Asked by a script or a witness, never loaded by a person."""
LISTED = " ".join((ONLY_LOOKS, HANDS_OUT_A_FILE, SHOWS_A_SECRET, FOR_PROGRAMS)).split()

_COUNTED = frozenset({"audits.unmask", "conduct.read_hidden", "voting.simulate"})
"""Each look is counted, a reload too."""
_SHOWN = frozenset(f"{ONLY_LOOKS} {SHOWS_A_SECRET}".split()) - _COUNTED - {"projects.quote"}
_WRITES = ("INSERT", "UPDATE", "DELETE")


def is_shown(app: Any, response: Any) -> bool:
    """Whether a page of ours answered a form, and a reload shall show it again."""
    if response.request.method != "POST" or response.status_code != 200 or response.mimetype != "text/html":
        return False
    endpoint, _ = app.url_map.bind("").match(response.request.path, "POST")
    return endpoint in _SHOWN


def reloaded(response: Any, send: Any) -> None:
    """Load it again: the same is read, and nothing is done but that the look is journalled."""
    environ = response.request.environ
    environ["wsgi.input"].seek(0)
    with counted() as asked:
        again = send(environ)
    written = [one for one in asked if one.startswith(_WRITES) and not one.startswith("INSERT INTO journal")]
    assert not written, f"reloading {response.request.path} writes {written}"
    assert again.status_code == 200, " ".join(_read(again))
    assert sorted(_read(again)) == sorted(_read(response)), response.request.path  # a ballot is shuffled


def _read(response: Any) -> list[str]:
    main = response.get_data(as_text=True).partition("<main")[2].partition("</main>")[0]
    return html.unescape(re.sub(r"<[^>]+>", " ", main)).split()
