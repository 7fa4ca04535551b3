"""A proposal from draft to deliberation."""

import pytest

from builders.proposals import OTHER, Story
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.kernel import canonical
from micro_projects.proposals.proposal import queries

pytestmark = [pytest.mark.founded, pytest.mark.fast]


@pytest.mark.each_database
def test_notice_lists_all_proposals_but_only_screened_in_reach_deliberation(story: Story) -> None:
    unsupported = story.submitted()
    assert (unsupported.code, unsupported.state) == ("FT-LH-2026-001", "submitted")
    passed = story.screened(words=OTHER, who="resident02")
    failed = story.screened(False, who="resident03")
    story.pass_days(40)
    states = {p.code: p.state for p in queries.of_cycle(story.cycle_id)}
    assert states == {
        "FT-LH-2026-001": "not_seconded",
        "FT-LH-2026-002": "deliberating",
        "FT-LH-2026-003": "screened_out",
    }
    found = log_queries.newest(passed.id, "D1")
    assert found is not None
    d1 = found[0]
    facts = next(p for p in log_queries.parts(log_queries.entry_of(d1)) if p.name == "facts")
    assert facts.body is not None
    listed = canonical.load(facts.body)
    assert isinstance(listed, dict)
    rows = listed["proposals"]
    assert isinstance(rows, list)
    assert [(r["proposal"], r["outcome"], r["ground"]) for r in rows if isinstance(r, dict)] == [
        ("FT-LH-2026-001", "not_seconded", None),
        ("FT-LH-2026-002", "screened_in", None),
        ("FT-LH-2026-003", "screened_out", "manager_duty"),
    ]
    assert [s.subject.id for s in log_queries.subjects(d1.id)] == [passed.id]
    assert log_queries.newest(failed.id, "D1") is None
    assert queries.hash_in_notice(passed.id, "D1") == queries.text_hash(passed.id, 1)
