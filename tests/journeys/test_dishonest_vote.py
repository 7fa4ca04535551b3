"""One worker tries to decide a six-person council's vote, and the members' calls expose it before adoption."""

import io
from datetime import timedelta

import pytest
from journeys.test_residents_vote import ROUND, open_vote, visit_voters
from journeys.test_small_council_year import BATCH, BENCHES, STEPS, TEA, Year
from voting.codes.test_voting_letters import code_on, pages_of

from builders import joining
from builders.sole_community import PLACE, activate, open_browser
from micro_projects.disclosure.open_data import export
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.ops.doctor import examine
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.voting.rounds import queries as round_queries
from support.ballot import stamp_newest_migration
from support.lookups import find_result_notice

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]
PAGE = f"/rounds/{ROUND}"
NAMES = [
    surname + given
    for surname in "何高罗"
    for given in ("建国", "秀英", "志强", "桂兰", "海燕", "德明", "玉梅", "永福")
]


def close_vote(year, code=ROUND):
    """Close and count the vote, which the council cannot adopt yet."""
    year.wait(days=4)
    year.wait(minutes=5)
    with year.app.app_context():
        assert round_queries.round_or_404(code).state == "counted"
    assert "的投票结果" not in year.staff["moderator"].get(f"/c/{PLACE}/sessions/new").text


def assert_council_is_told(year, totals):
    moderator = year.staff["moderator"]
    assert totals in moderator.get("/letters").text
    agenda = moderator.get(f"/c/{PLACE}/sessions/new").text
    assert f"确认{ROUND}的投票结果" in agenda
    assert totals in open_browser(year.app).get(PAGE).text
    assert "就可能落选，不予确认" in open_browser(year.app).get(PAGE).text


def steal_vote(year, code, absent):
    """Six residents vote for the benches, and the worker casts the `absent` owners' letters for the tea party."""
    page = f"/rounds/{code}"
    for voter in year.residents:
        voter.submit(voter.submit(f"{page}/vote", "/vote", choices=[BENCHES]), "/ballot")
    worker = year.staff["worker"]
    form = worker.get(f"{page}/letters").form("/letters")
    letters = pages_of(worker.client.post(form.action, data=form.values).content)
    assert len(letters) == len(absent)
    thief = open_browser(year.app)
    for letter in letters:
        ballot = thief.submit("/vote", code=code_on(letter))
        thief.submit(thief.submit(ballot, "/ballot", choices=[TEA]), "/cast")
    close_vote(year, code)
    visited = visit_voters(year, lambda name: "unreached" if name in absent else "yes", code)
    assert visited.count(absent[0]) == 2  # the reviewer tried too


def post_result(year, code):
    """Post a round's result notice, and wait until it ends."""
    with year.app.app_context():
        notice = find_result_notice(round_queries.round_or_404(code).id).code
    year.wait_until(year.post(notice))


def test_letters_stolen_twice_from_absent_owners_leave_the_decision_to_the_council(app, clock, tmp_path):
    year = Year(app, clock, decided_by="residents")
    absent = NAMES[:16]
    joining.import_list(year.staff["worker"], [(name, f"2栋{n}01") for n, name in enumerate(absent, 1)])
    year.open()
    open_vote(year)
    reader = year.residents[0]
    for code, rest in ((ROUND, "由居民重新投票决定"), (f"{BATCH}-R2", "改由议事会记名逐项表决")):
        steal_vote(year, code, absent)
        year.meet(clock.at + timedelta(days=5))
        with app.app_context():
            assert proposal_queries.by_code(TEA).state == "on_ballot"
            proposals = export.files(PLACE, 2026)["proposals.csv"].decode()
        assert proposals.count(",on_ballot,") == 4
        assert rest in reader.get(f"/rounds/{code}").text
        post_result(year, code)
        year.wait(days=1)

    year.meet(clock.at + timedelta(days=5), rejected=1)
    post_result(year, f"{BATCH}-R3")
    year.submit("officer", f"/bulk/{BATCH}/approval")
    year.wait(minutes=5)
    while make_due(app):
        pass
    with app.app_context():
        assert [proposal_queries.by_code(code).state for code in (TEA, BENCHES)] == ["not_funded", "approved"]
        stamp_newest_migration(app.extensions["settings"].database_url)
        assert list(examine(app)) == []
        (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make(f"{PLACE}/2026")))
    assert not verify(str(tmp_path / "bundle.zip"), to=io.StringIO()).faults


def test_twelve_invented_residents_are_exposed(app, clock):
    year = Year(app, clock, decided_by="residents")
    year.open()
    invented = NAMES[:12]
    applicants = [joining.apply(app, name, f"7栋{number}01") for number, name in enumerate(invented, 1)]
    joining.confirm(year.staff["worker"], [line for _phone, line in applicants])
    phones = [phone for phone, _line in applicants]
    for phone in phones:
        phone.get("/join/status")
    open_vote(year)
    for voters, choice in ((phones, TEA), (year.residents, STEPS)):
        for voter in voters:
            voter.submit(voter.submit(f"{PAGE}/vote", "/vote", choices=[choice]), "/ballot")
    close_vote(year)

    # The administrator cannot invent somebody to confirm them.
    invention = {"giving-name": "郑有才", "giving-role": "affairs", "giving-from_on": str(year.today)}
    year.staff["admin"].submit(f"/people/{PLACE}", **invention)
    puppet = activate(app, "郑有才")
    assert "目前没有需要您核实的投票人" in puppet.get(f"{PAGE}/check").text
    assert f'href="{PAGE}/check"' not in puppet.get("/desk").text

    visited = visit_voters(year, lambda name: "nobody" if name in invented else "yes")
    assert set(visited) > set(invented)
    assert_council_is_told(year, "12张被否认或查无此人（经复核成立12张）")
    assert "经复核属实" in open_browser(year.app).get(f"/findings/{ROUND}-F1").text
