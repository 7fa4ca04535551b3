"""A standalone council asks its group to rate a project, through the pages."""

import io
import re

import pytest
from journeys.test_residents_vote import read_message
from journeys.test_small_council_year import BENCHES, STEPS, Year

from builders.joining import apply, confirm, import_list
from builders.sole_community import PLACE
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.ops.doctor import examine
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from support.ballot import stamp_newest_migration

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]
SYLLABLES = "东南西北春夏秋雪山河江海松"
PEOPLE = [(f"周{SYLLABLES[n % 13]}{SYLLABLES[n // 13]}", f"7栋{101 + n}") for n in range(125)]
LISTED = PEOPLE[:120]


def read_text(browser, path):
    return re.sub(r"<[^>]+>|\s", "", browser.get(path).text.partition("<main")[2])


def test_all_25_answers_from_the_group_count_and_staff_entries_stand_out(app, clock, tmp_path):
    year = Year(app, clock)
    worker = year.staff["worker"]
    for play in (year.open, year.propose, year.decide, year.deliver):
        play()
    import_list(worker, LISTED)
    year.wait(days=14)
    year.wait(days=14)
    assert "欢迎您来打分" in read_message(worker, f"proposal/{STEPS}")

    # Nobody had an account when the evaluation opened, and the last five were not even on the roll.
    applicants = [apply(app, name, flat) for name, flat in PEOPLE[100:]]
    confirm(worker, [line for _browser, line in applicants])
    for number, (browser, _line) in enumerate(applicants):
        browser.get("/join/status")
        assert "请您评价这个项目" in browser.get(f"/projects/{STEPS}/evaluation").text
        assert "不计入结论" not in browser.get(f"/projects/{STEPS}/evaluate").text
        browser.submit(f"/projects/{STEPS}/evaluate", solved="yes" if number < 10 else "no", satisfaction="3")
    author = year.residents[1]
    assert "不计入结论" in author.get(f"/projects/{STEPS}/evaluate").text
    author.submit(f"/projects/{STEPS}/evaluate", solved="yes", satisfaction="5")

    # The worker made the purchase, and so may enter nothing. A colleague turns 10 of 25 into 25 of 40.
    assert worker.client.get(f"/projects/{STEPS}/evaluation/enter").status_code == 403
    clerk = year.staff["affairs"]
    invitees = clerk.get(f"/projects/{STEPS}/evaluation/asked").text
    slips = re.findall(r'data-label="问卷编号"[^>]*><span>(\w+)', invitees)
    assert len(slips) == 100
    for slip in slips[-15:]:
        clerk.submit(f"/projects/{STEPS}/evaluation/enter", who=slip, solved="yes", satisfaction="5")
    assert "没有需要您确认的记录" in clerk.get(f"/projects/{STEPS}/evaluation/confirm").text
    assert f"/projects/{STEPS}/evaluation/confirm" in year.staff["moderator"].get("/desk").text
    year.staff["moderator"].submit(f"/projects/{STEPS}/evaluation/confirm", "/confirm")
    assert "7栋225" not in invitees
    assert "7栋225" in clerk.get(f"/projects/{STEPS}/evaluation/asked?after=100").text

    year.wait(days=8)
    tasks = clerk.get("/desk").text
    assert f"/projects/{BENCHES}/evaluation/asked" in tasks
    assert f"/projects/{STEPS}/evaluation/asked" not in tasks
    year.wait(days=8)

    result = read_text(author, f"/projects/{STEPS}/evaluation")
    assert "共40人回答，其中25人认为问题已解决" in result
    assert "本人作答25人，其中10人认为已解决" in result
    assert "工作人员代录15人，其中15人认为已解决" in result
    assert "评价开始后加入5人" in result
    assert "未受邀居民的回答1人" in result
    assert "不能据此推算" in result
    notice = read_text(author, f"/notices/{STEPS}-E5")
    assert "40人回答（工作人员代录15份）" in notice
    assert notice.index("工作人员代录的回答数15") < notice.index("公示全文")
    assert ",true,15,15" in author.client.get(f"/open-data/{PLACE}/2026/evaluations.csv").text
    assert "25位居民中只有40.0%认为已解决" in read_text(year.staff["auditor"], "/audit")

    while make_due(app):
        pass
    with app.app_context():
        stamp_newest_migration(app.extensions["settings"].database_url)
        assert list(examine(app)) == []
        (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make(f"{PLACE}/2026")))
    assert not verify(str(tmp_path / "bundle.zip"), to=io.StringIO()).faults
