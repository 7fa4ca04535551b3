"""What was withheld by law cannot be checked; nothing that rests on it is called a forgery."""

from __future__ import annotations

import json

from verification.verifying.conftest import Ask, found
from verification.verifying.story import story


def test_the_facts_of_any_notice_objection_or_posting_may_be_withheld(ask: Ask) -> None:
    wrong = {}
    for index, raw in enumerate(story().entries):
        entry, bench = json.loads(raw), story()
        if not entry["kind"].startswith(("money.", "notice.", "objection.")):
            continue
        facts = {"redaction": "R2", "log": "QH", "index": index, "parts": ["facts"], "ground": "personal"}
        facts["offices"] = ["officer", "district"]
        bench.add("redaction", facts, entry["subject"], "2027-01-04T10:00:00+08:00")
        bench.withhold(index, "facts")
        if faults := found(ask(bench.files())[1]):
            wrong[index, entry["kind"]] = faults
    assert wrong == {}
