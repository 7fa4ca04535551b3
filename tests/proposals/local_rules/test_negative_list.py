"""A community's own negative list replaces the built-in one."""

import pytest
from markupsafe import escape

from builders.local_rules import OWN_GROUND
from builders.page_navigation import Person
from micro_projects.cycles import queries as cycle_queries

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_own_ground_is_offered_enforced_and_published_as_text(batch):
    code = batch.seconded().code
    url = f"/proposals/{code}/screening"
    batch.send("worker1", f"{url}/prepare", ground="local_2", note="请核对。")
    assert escape(OWN_GROUND) in batch.read("officer", url)
    for ground in ("manager_duty", "local_3"):
        batch.send("officer", url, 422, passed="no", ground=ground, reason="不符合。")
    row = {f"{code}-passed": "no", f"{code}-ground": "local_2", f"{code}-reason": "不符合。"}
    Person(batch.app, "officer").press("/bulk/FT-LH-2026/screening", "预览并提交", rows=[code], **row)
    batch.close_window()
    batch.record_review()
    notices = ("/notices/FT-LH-2026-C1", "/notices/FT-LH-2026-D1")
    for page in (*notices, "/c/FT-LH/2026/proposals/new", f"/proposals/{code}", f"/proposals/{code}/appeal"):
        assert escape(OWN_GROUND) in batch.read("resident01", page), page


def test_text_rules_survive_the_preview_of_the_plan(app, inside):
    moderator = Person(app, "moderator")
    typed = {"negative_list": "旅游；\r\n\r\n发放现金。", "prior_review_body": "社区党委"}
    preview = moderator.send(moderator.open("/c/FT-LH/cycles/new"), preview="1", **typed)
    moderator.send(preview, confirm="1")
    ruleset = cycle_queries.cycle("FT-LH", 2026).pack
    assert (ruleset.negative_list, ruleset.prior_review_body) == ("旅游\n发放现金", "社区党委")
