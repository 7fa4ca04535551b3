"""One worker tries to decide a six-person council's vote, and the members' calls expose it before adoption."""

import io
from datetime import timedelta

import pytest
from journeys.test_residents_vote import ROUND, open_vote, visit_voters
from journeys.test_small_council_year import STEPS, TEA, Year
from voting.codes.test_voting_letters import code_on, pages_of

from builders import joining
from builders.sole_community import PLACE, activate, open_browser
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.voting.rounds import queries as round_queries

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]
PAGE = f"/rounds/{ROUND}"
NAMES = [
    surname + given
    for surname in "何高罗"
    for given in ("建国", "秀英", "志强", "桂兰", "海燕", "德明", "玉梅", "永福")
]


def close_vote(year):
    """Close and count the vote, which the council cannot adopt yet."""
    year.wait(days=4)
    year.wait(minutes=5)
    with year.app.app_context():
        assert round_queries.round_or_404(ROUND).state == "counted"
    assert "的投票结果" not in year.staff["moderator"].get(f"/c/{PLACE}/sessions/new").text


def assert_council_is_told(year, totals):
    moderator = year.staff["moderator"]
    assert totals in moderator.get("/letters").text
    agenda = moderator.get(f"/c/{PLACE}/sessions/new").text
    assert "的投票结果" not in agenda
    assert f"作废{ROUND}" in agenda
    assert totals in open_browser(year.app).get(PAGE).text
    assert "经复核属实" in open_browser(year.app).get(f"/findings/{ROUND}-F1").text


def test_worker_who_casts_all_22_ballots_with_letters_is_exposed(app, clock, tmp_path):
    year = Year(app, clock, decided_by="residents")
    worker = year.staff["worker"]
    joining.import_list(worker, [(name, f"2栋{number}01") for number, name in enumerate(NAMES[:22], 1)])
    year.open()
    open_vote(year)
    form = worker.get(f"{PAGE}/letters").form("/letters")
    letters = pages_of(worker.client.post(form.action, data=form.values).content)
    assert len(letters) == 22
    thief = open_browser(app)
    for letter in letters:
        ballot = thief.submit("/vote", code=code_on(letter))
        thief.submit(thief.submit(ballot, "/ballot", choices=[TEA]), "/cast")
    close_vote(year)

    visited = visit_voters(year, lambda name: "no")
    assert sorted(visited) == sorted(NAMES[:22])
    assert_council_is_told(year, "22张被否认或查无此人（经复核成立22张）")
    year.meet(clock.at + timedelta(days=5))
    with app.app_context():
        assert round_queries.round_or_404(ROUND).void_ground == "false_ballots"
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
