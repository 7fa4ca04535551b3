"""A handover follows the law: several holders of a duty, the committee and its supervisors, and ten days."""

from datetime import date

import pytest
from onboarding.first_vote import _make_photo_upload
from onboarding.test_handover import OLD, PAGE, Council

from builders.sole_community import PLACE
from micro_projects.kernel.clock import midnight
from micro_projects.onboarding.wizard.rules import suggest_term_end
from micro_projects.web.formatting import ZONE

pytestmark = pytest.mark.integration
BARRED = 'data-refusal="supervises_itself"'


@pytest.fixture
def council(app, clock):
    return Council(app, clock)


def post_record(council, **duties):
    admin = council.people["admin"]
    form = admin.get(f"{PAGE}/new").form("/new")
    answers = form.values | {"members": "\n".join(OLD), "held_on": "2026-03-01", **duties}
    return admin.client.post(form.action, data=answers, files=_make_photo_upload("scan")).text


def post_grant(council, name, role):
    fields = {"person": council.find_person(name).token, "role": role, "from_on": "2026-03-02"}
    return council.post(
        "admin", f"/people/{PLACE}/give", **{f"giving-{k}": v for k, v in fields.items()}
    ).text


def test_duty_passes_to_several_holders_and_warns_of_those_left_out(council):
    council.record(OLD, affairs="李监、韩督 8栋101，杨察")
    council.people["affairs"].submit(PAGE, "/confirm")
    (step,) = council.list_steps("handovers")
    assert step.due == midnight(date(2026, 3, 12), ZONE)  # the end of the tenth day after the election
    for code in council.issue_slips("admin").values():
        council.use_code(code)
    assert council.list_holders("affairs") == ["李监", "韩督", "杨察"]
    assert council.list_steps("handovers") == []
    assert "韩督、杨察未列入" in post_record(council, affairs="李监")


def test_committee_member_supervises_only_after_leaving_the_committee(council):
    post_grant(council, "钱复", "committee")
    assert BARRED in post_grant(council, "钱复", "affairs")
    assert BARRED in post_grant(council, "李监", "committee")
    assert BARRED in post_record(council, affairs="钱复")
    assert BARRED in post_record(council, affairs="韩督", committee="韩督")

    council.record(OLD, affairs="钱复", committee="冯主任")
    assert "钱复将卸任“社区党委 · 居委会”" in council.people["affairs"].get(PAGE).text
    council.people["affairs"].submit(PAGE, "/confirm")
    assert council.list_holders("affairs") == ["李监"]
    council.use_code(council.issue_slips("admin")["冯主任"])
    assert [council.list_holders(role) for role in ("committee", "affairs")] == [["冯主任"], ["钱复"]]


def test_suggested_term_is_five_years():
    assert suggest_term_end(date(2026, 3, 2)) == date(2031, 3, 2)
