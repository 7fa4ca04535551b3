"""Check that reloading a page rendered in response to a POST is harmless.

The test client resends each such request (`assert_reload_is_harmless`).
"""

from __future__ import annotations

import html
import re
from typing import Any

from support.statements import record_statements

READ_ONLY_POSTS = """
founding.check founding.check_added founding.check_typed neighbourhood.where people.import_roll_post places.look_at_map
projects.contract_text projects.upload_ledger voting.code_step voting.find_at_booth voting.find_for_letter
voting.look_up voting.paper_find voting.paper_upload_check voting.review voting.simulate
"""
"""Endpoints that show the same again and write nothing without confirmation."""
HANDS_OUT_A_FILE = """
audits.open_file bank.reveal_account bank.take_file delivery.print_slips evaluations.slips people.print_slip people.print_slips voting.paper_print
voting.print_again voting.print_letters voting.print_one voting.sheet
"""
"""Endpoints that respond with a download that is not stored."""
SHOWS_A_SECRET = """
audits.unmask conduct.read_hidden neighbourhood.reveal notices.identity notices.reveal_redaction projects.quote
voting.take bank.read_lines audits.read_objection
"""
"""Endpoints that reveal a secret without putting it in a URL or session.

Each view is audited; a resent bid is refused.
"""
FOR_PROGRAMS = """
notices.cosign neighbourhood.send_answer oversight.send_check oversight.send_visit projects.begin_pile
projects.send_pile_file
"""
"""Endpoints called only by scripts or witnesses."""
LISTED = " ".join((READ_ONLY_POSTS, HANDS_OUT_A_FILE, SHOWS_A_SECRET, FOR_PROGRAMS)).split()

_COUNTED = frozenset({"audits.unmask", "audits.read_objection", "conduct.read_hidden", "voting.simulate"})
"""Endpoints that count each view, including reloads."""
_SHOWN = frozenset(f"{READ_ONLY_POSTS} {SHOWS_A_SECRET}".split()) - _COUNTED - {"projects.quote"}
_WRITES = ("INSERT", "UPDATE", "DELETE")


def is_reloadable_post_page(app: Any, response: Any) -> bool:
    """Return whether the response is an HTML page, rendered for a POST, that a reload should reproduce."""
    if response.request.method != "POST" or response.status_code != 200 or response.mimetype != "text/html":
        return False
    endpoint, _ = app.url_map.bind("").match(response.request.path, "POST")
    return endpoint in _SHOWN


def assert_reload_is_harmless(response: Any, send: Any) -> None:
    """Resend the request and assert that it shows the same text and writes only audit entries."""
    environ = response.request.environ
    environ["wsgi.input"].seek(0)
    with record_statements() as statements:
        again = send(environ)
    written = [
        statement
        for statement in statements
        if statement.startswith(_WRITES) and not statement.startswith("INSERT INTO journal")
    ]
    assert not written, f"reloading {response.request.path} writes {written}"
    assert again.status_code == 200, " ".join(_read_main_words(again))
    assert sorted(_read_main_words(again)) == sorted(_read_main_words(response)), (
        response.request.path
    )  # a ballot is shuffled


def _read_main_words(response: Any) -> list[str]:
    """Return the words of a response's ``main`` element."""
    main = response.get_data(as_text=True).partition("<main")[2].partition("</main>")[0]
    return html.unescape(re.sub(r"<[^>]+>", " ", main)).split()
