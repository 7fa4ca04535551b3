"""One worker tries to decide a six-person council's vote, and the second person's task exposes it before adoption."""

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
from support.client import read_refusal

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
    assert "的投票结果" in moderator.get(f"/c/{PLACE}/sessions/new").text
    assert totals in open_browser(year.app).get(PAGE).text
    assert totals in open_browser(year.app).get(f"/findings/{ROUND}-F1").text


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
    assert len(visited) == 10
    assert set(visited) < set(NAMES)
    assert_council_is_told(year, "0张确认属实，10张被否认或查无此人")
    year.submit("affairs", PAGE, "/void", ground="false_ballots", reason="十位居民都说没有投过票。")
    year.meet(clock.at + timedelta(days=5), rejected=1)
    with app.app_context():
        assert round_queries.round_or_404(ROUND).void_ground == "false_ballots"
        (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make(f"{PLACE}/2026")))
    assert not verify(str(tmp_path / "bundle.zip"), to=io.StringIO()).faults


def test_twelve_invented_residents_are_exposed_although_they_confirm_online(app, clock):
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
    asked = [phone for phone in phones if phone.get(f"{PAGE}/asked").form("/asked")]
    assert len(asked) == 10
    for phone in asked:
        assert "您的回答：是本人投的" in phone.submit(f"{PAGE}/asked", "/asked", answer="yes").text

    # Nor can the administrator invent somebody to confirm them.
    invention = {"giving-name": "郑有才", "giving-role": "affairs", "giving-from_on": str(year.today)}
    year.staff["admin"].submit(f"/people/{PLACE}", **invention)
    puppet = activate(app, "郑有才")
    assert read_refusal(puppet.client.get(f"{PAGE}/check").text) == "vote_checker_unproven"
    assert f'href="{PAGE}/check"' not in puppet.get("/desk").text

    visited = visit_voters(year, lambda name: "nobody" if name in invented else "yes")
    assert set(visited) < set(invented)
    assert_council_is_told(year, "0张确认属实，10张被否认或查无此人")
