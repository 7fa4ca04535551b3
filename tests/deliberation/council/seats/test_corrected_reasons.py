"""Why a member left, and why a by-election was voided, are corrected like any other record."""

from datetime import timedelta

import pytest
from deliberation.council.seats.test_members import announce, leave, run_action

from builders.corrections import CorrectionForms
from micro_projects.community.people import queries as people_queries
from micro_projects.deliberation.council.seats import election_actions
from micro_projects.demo.visitor import Stuck
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings

pytestmark = [pytest.mark.founded, pytest.mark.integration]
PAGE, CODE = "/c/FT-LH/council/seats/7", "FT-LH-SEAT7"


@pytest.mark.each_database
def test_reason_for_voiding_a_by_election_is_corrected_by_two_people(council):
    forms = CorrectionForms(council)
    leave(council, 7)
    council.pass_days(2)
    election = announce(council, 7, "resident05", "resident06")
    run_action(election_actions.void, council.as_("worker1"), council.founded.place(), election, "场地停电。")
    history = forms.read(forms.read(PAGE, "worker1").link(f"/corrections/{CODE}"), "worker1")
    assert history.link("/void_reason/1")
    colleague = forms.sign_in("officer")
    form = colleague.get(f"/corrections/{CODE}/void_reason/1").form("/void_reason/1")
    forms.correct("worker1", CODE, "void_reason", {"reason": "通知没有送达三号楼。"})
    assert "场地停电" in forms.read(PAGE).text
    assert "已有一项更正待确认" in forms.read(f"/corrections/{CODE}/void_reason/1", "officer").text
    second = colleague.client.post(
        form.action, data=form.values | {"new-reason": "停了电。", "reason": "漏字"}
    )
    assert (second.status_code, "已有一项更正待确认" in second.text, "停了电。" in second.text) == (
        409,
        True,
        True,
    )
    assert f"/corrections/{CODE}#" in forms.read("/desk", "officer").html
    forms.confirm("officer", CODE)
    page = forms.read(PAGE).text
    assert ("场地停电" in page, "通知没有送达三号楼" in page, "查看更正记录" in page) == (False, True, True)
    council.clock.forward(timedelta(minutes=5))
    council.tick()
    assert findings() == []


def test_reason_for_leaving_is_corrected_only_to_what_is_true(council):
    forms = CorrectionForms(council)
    leave(council, 7)
    for reason, refusal in (("off_roll", "名册"), ("deceased", "尚未登记确认")):
        with pytest.raises(Stuck, match=refusal):
            forms.correct("worker1", CODE, "leaving_reason", {"left_why": reason})
    with begin_write() as now:
        people_queries.entry_of(council.member(7).id).removed_at = now
    forms.correct("worker1", CODE, "leaving_reason", {"left_why": "off_roll"})
    history = forms.confirm("officer", CODE).text
    assert all(text in history for text in ("本人辞任", "已不在本社区名册上"))
    page = forms.read(PAGE).text
    assert ("本人辞任" in page, "已不在本社区名册上" in page) == (False, True)
