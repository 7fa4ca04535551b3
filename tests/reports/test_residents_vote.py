"""What the ballot, the review page and the draft report say about a residents' vote."""

import re
from datetime import timedelta
from io import BytesIO

import pytest
from deliberation.council.paper_records.test_paper_records import confirm, enter, format_time, hold_on_paper
from docx import Document
from pypdf import PdfReader
from voting.samples.test_voter_sample import draw_sample

from builders.council import Council
from builders.objections import Objecting
from micro_projects.reports.drafts import write_audit_report
from micro_projects.supervision.audits.actions import open_audit
from micro_projects.voting.results.background import describe_backgrounds
from micro_projects.web.formatting import day, short_day
from micro_projects.web.transactions import begin_write
from support import voids
from support.statements import record_statements
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def year(inside, clock, founded):
    story = VotingScenario(inside, clock, founded)
    story.open_cycle()
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    story.freeze()
    story.to(story.round.opens_at)
    return story


@pytest.mark.each_database
def test_review_and_draft_give_the_votes_dates_meeting_and_sample(year):
    winner, other, _last = year.codes
    year.cast_many([[winner]] * 17 + [[other]] * 3)
    year.close()
    with begin_write() as now:
        dates = [now.date() + timedelta(days=days) for days in (-300, -1, 30)]
        audit = open_audit(year.actor("auditor"), year.founded.place(), "年度审计", "是否属实？", *dates, now)
    draw_sample(year, 5)
    draft = Document(BytesIO(write_audit_report(audit, [], year.clock.now())))
    report = "".join(paragraph.text for paragraph in draft.paragraphs)
    assert "20名投票人中抽查5人" in report
    assert "未在系统中抽样" not in report

    year.check()
    council = Council(year.app, year.clock, year.founded)
    hold_on_paper(council)
    enter(council, {"ended_at": format_time(council, 11)})
    confirm(council)
    year.pass_days(1)
    year.pass_days(21)
    voids.approve(year, winner)
    html = Objecting(year).browser("auditor").get(f"/audit/projects/{winner}").text
    before, _id, vote = html.partition('id="step-6"')[0].rpartition(' id="step-5"')
    assert "本项目得17票" in vote
    assert f"/sessions/{council.code}" in vote
    assert 'data-lead="doubtful_meeting"' in vote
    assert before.endswith('is-doubt"')
    began = re.search(r"表决开始日.*?</tr>", vote, re.S)[0].rpartition("<td>")[2]
    assert short_day(year.round.opens_at) in began
    dossier = PdfReader(BytesIO(year.app.test_client().get(f"/projects/{winner}/dossier.pdf").data))
    text = "".join("".join(page.extract_text() for page in dossier.pages).split())
    last_day = day(year.round.closes_at - timedelta(seconds=1), weekday=False)
    assert f"决议{day(year.round.opens_at, weekday=False)}居民投票至{last_day}" in text


@pytest.mark.each_database
def test_repeated_ballot_names_the_earlier_defeat_in_one_query(year):
    winner, loser, last = year.codes
    began = day(year.round.opens_at, weekday=False)
    notice = voids.adopted(year, [[winner]] * 19 + [[loser]])
    year.to(notice.gate_unconfirmed_at)
    year.pass_days(1)
    visits = Objecting(year)
    visits.decides(visits.takes_up(visits.letter(notice, last)), "procedure")
    year.pass_days(1)
    year.to(max(year.round.opens_at, year.clock.now()))
    defeat = f"本提案曾在{began}开始的居民投票中落选，得1票。该次表决后被宣布无效。"
    assert defeat in visits.sees("resident01", f"/rounds/{year.round.code}/vote")
    with record_statements() as statements:
        backgrounds = describe_backgrounds([winner, loser, last])
    assert len(statements) == 1
    assert backgrounds[loser] == ["提案所列地点：三栋楼下", defeat]
    assert backgrounds[winner] == ["提案所列地点：三栋楼下"]  # its rivals have the same content
