"""What "My data" lists about its owner."""

import pytest

from builders.visitors import Visits
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people.models import RollEntry
from micro_projects.extensions import db
from micro_projects.kernel.subject import Subject
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_own_data_has_sex_and_age_band_and_no_unrelated_code(inside, clock, founded):
    with begin_write() as now:
        resident = founded.actor("resident07", now)
        roll = resident.rolls[0]
        entry = db.session.get_one(RollEntry, roll.entry_id)
        entry.sex = "female"
        entry.age_band = "50_64"
        unrelated = audit_trail.new_subject("matter", "FT-LH-M77", roll.place_id, roll.path)
        audit_trail.write_audit_entry(
            resident, "conduct.report", Subject("words_review", unrelated.id), now, place=roll.place_id
        )
    pages = Visits(inside, clock)
    page = pages.sees("resident07", "/account/data")
    assert "举报发言" in page
    assert "FT-LH-M77" not in page
    assert "50至64岁" in page
    assert pages.browser("resident07").get("/account/data.json").json["登记的信息"]["性别"] == "女"
