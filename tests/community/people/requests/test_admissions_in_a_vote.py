"""Staff are told to decide applicants in time for a vote, and the auditor sees what each of them did."""

import re
from datetime import timedelta

import pytest
from onboarding.test_standalone_council import CYCLE, Council

from builders.joining import admit, apply, confirm_one, import_list, paste
from builders.sole_community import HOLDERS, PASSWORD, PLACE
from micro_projects.assisted_service import next_steps
from micro_projects.community.audit_trail import queries as audit_trail_queries
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.places import queries as place_queries
from micro_projects.voting.rounds import queries as round_queries

pytestmark = pytest.mark.integration
CODE = f"{CYCLE}-001"
RAMP = {"title": "坡道加装扶手", "problem": "老人上下不方便。", "wish": "装上扶手。", "location": "三号楼前"}


def find_due(app, now):
    with app.test_request_context():
        place = place_queries.place(PLACE)
        (step,) = next_steps.list_steps(Scope({place.id: place.path}, now))
        return step.due


def find_round():
    subject = audit_trail_queries.subject("round", f"{CYCLE}-R1")
    return subject and round_queries.by_id(subject.id)


def test_applicants_are_due_in_time_for_a_vote_and_doubtful_admissions_are_marked(app, clock):
    council = Council(app, clock, decided_by="residents")
    worker, admin = council.people["worker"], council.people["admin"]
    council.open_year()
    council.wait(3)
    council.residents[0].submit(
        f"/c/{PLACE}/2026/proposals/new", kind="works", estimate="6000", send="1", **RAMP
    )
    admit(app, worker, "何苗", "9栋901").submit(f"/proposals/{CODE}", "/second")
    council.residents[1].submit(f"/proposals/{CODE}", "/second")
    apply(app, "韩梅", "8栋801")
    council.people["officer"].submit(f"/bulk/{CYCLE}/screening", "/screening")
    council.see_through(f"{CYCLE}-D1")
    due_before_freezing = find_due(app, clock.at)
    council.wait(17)
    council.people["moderator"].submit(f"/c/{PLACE}/2026/summary", "/summary", text="没有人提出不同意见。")
    council.make_ready(CODE)
    council.see_through(f"{CYCLE}-D2")
    council.until(find_round, "the roll freezes")
    with app.app_context():
        frozen_at, closes_at = find_round().state_since, find_round().closes_at
    assert due_before_freezing < frozen_at
    assert find_due(app, clock.at) == closes_at - timedelta(days=1)

    import_list(worker, [("曹颖", "6栋102")])
    form = paste(worker, [apply(app, "曹颖", "6栋102")[1]]).form("/confirm")
    assert len(form.choices["chosen"]) == 1
    assert not form.values.get("chosen")

    owner, line = apply(app, "何苗", "9栋901")
    confirm_one(admin, line)
    review = owner.get("/join/status")
    owner.submit(review, entry=review.form(names=frozenset({"entry"})).values["entry"])
    page = council.people["auditor"].get(f"/c/{PLACE}/admissions")
    sections = re.findall(r"<h2>(\w+)经办(.*?)</section>", page.text, re.DOTALL)
    assert {name: re.findall(r'data-mark="(\w+)"', marks) for name, marks in sections} == {
        "王工": ["disowned", "added", "invited"],
        "陈一": ["recovered_in_vote"],
    }

    approver, line = apply(app, HOLDERS["officer"], "7栋701")
    confirm_one(admin, line)
    approver.submit("/join/status", password=PASSWORD)
    review = approver.get("/account/review")
    assert review.form(names=frozenset({"entry"}))
    assert "提案初审通过" in review.text  # their own decision
