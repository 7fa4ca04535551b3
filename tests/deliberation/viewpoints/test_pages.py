"""Survey and argument pages work without JavaScript and reveal no individual's answers."""

from __future__ import annotations

import re

import pytest
from deliberation.viewpoints.conftest import SEEDS, SurveyScenario

from builders.page_navigation import Person
from builders.phones import admit_phone, move_in_together
from builders.proposals import Story
from micro_projects.deliberation.moderation import review_actions, review_queries
from micro_projects.deliberation.moderation.models import Contribution
from micro_projects.deliberation.viewpoints import queries
from micro_projects.extensions import db
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.founded import PASSWORD
from support.lookups import get_statement
from support.statements import DISCUSSION, PROPOSAL, WITH_STEPS, record_statements

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def sign_in(client: Client, login: str) -> None:
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


def statements(client: Client, address: str) -> int:
    client.get(address)
    with record_statements() as asked:
        assert client.get(address).status_code == 200
    return len(asked)


def test_survey_is_opened_answered_and_extended_over_http(talk: SurveyScenario, client: Client) -> None:
    sign_in(client, "resident01")
    assert client.get("/c/FT-LH/conversations/new").status_code == 403
    sign_in(client, "moderator")
    form = {"question": "楼顶要不要种菜？", "closes_on": "2026-03-20", "seeds": "种\n不种\n先试试"}
    new = "/c/FT-LH/conversations/new"
    assert client.get(new).status_code == 200
    assert client.post(new, data={**form, "question": ""}).status_code == 422
    short = client.post(new, data={**form, "seeds": "种\n不种"})
    assert (short.status_code, "楼顶要不要种菜？" in short.text) == (422, True)
    assert client.post(new, data={**form, "proposal": "FT-LH-2026-999"}).status_code == 404
    here = client.post(new, data=form).location
    assert here.endswith("/conversations/FT-LH-V2")
    assert "楼顶要不要种菜？" in client.get("/c/FT-LH/conversations").text
    sign_in(client, "resident01")
    assert "请逐条表态" in client.get(here).text
    first = client.get(f"{here}/answer")
    assert first.text.count('name="answer"') == 3
    assert ">种</h1>" in first.text
    assert ">不种</h1>" in client.get(f"{here}/answer?skip=1").text
    assert (
        ">种</h1>" in client.get(f"{here}/answer?statement=9").text
    )  # none to be seen, as when it is hidden
    assert client.post(f"{here}/answer", data={"statement": "1", "answer": "love"}).status_code == 422
    after = client.post(f"{here}/answer", data={"statement": "1", "answer": "agree", "skip": "2"})
    assert after.status_code == 303
    assert ">先试试</h1>" in client.get(after.location).text
    for number in ("2", "3"):
        client.post(f"{here}/answer", data={"statement": number, "answer": "pass"})
    assert "已完成全部表态" in client.get(f"{here}/answer").text
    assert ">不种</h1>" in client.get(f"{here}/answer?statement=2").text  # to change it
    assert client.get(f"{here}/statements/new").status_code == 200
    empty = client.post(f"{here}/statements/new", data={"text": ""})
    assert empty.status_code == 422
    twice = client.post(f"{here}/statements/new", data={"text": "不种"})
    assert (twice.status_code, "已有完全相同的内容" in twice.text) == (422, True)
    assert client.post(f"{here}/statements/new", data={"text": "<i>种花"}).status_code == 303
    assert "&lt;i&gt;种花" in client.get(here).text
    sign_in(client, "neighbour01")
    assert client.get(f"{here}/answer").status_code == 403
    assert client.post(f"{here}/answer", data={"statement": "1", "answer": "agree"}).status_code == 403


def test_assisted_survey_answers_work_over_http(talk: SurveyScenario, client: Client) -> None:
    here = f"/conversations/{talk.code}"
    sign_in(client, "resident02")
    assert client.get(f"{here}/counter").status_code == 403
    client.post(f"{here}/answer", data={"statement": "1", "answer": "disagree"})
    sign_in(client, "worker1")
    page = client.get(f"{here}/counter").text
    assert page.count("<fieldset") == len(SEEDS)
    assert "checked" not in page
    none = client.post(f"{here}/counter", data={"resident": "DEMO00000001"})
    assert none.status_code == 422
    wrong = client.post(f"{here}/counter", data={"resident": "nobody", "statement-1": "agree"})
    assert wrong.status_code == 404 or "checked" in wrong.text
    kept = client.post(f"{here}/counter", data={"resident": "DEMO00000001", "statement-3": "agree"})
    assert kept.status_code == 303
    page = client.get(kept.location).text
    assert "已保存" in page
    assert "checked" not in page  # neither this resident's nor anybody's answers
    assert talk.row.answers == 2


def test_results_appear_anonymously_after_twenty_participants(talk: SurveyScenario, client: Client) -> None:
    here = f"/conversations/{talk.code}"
    talk.two_camps(24)
    talk.pass_time(minutes=1)
    assert "再有 1 人参加即可显示结果" in client.get(here).text
    talk.two_camps(31)
    assert "正在统计" in client.get(here).text
    talk.pass_time(minutes=1)
    seen = client.get(here).text
    assert "共识" in seen
    assert seen.index("楼下要有足够的充电位") < seen.index("主要分歧")
    assert seen.count("<circle") == 2 + seen.split('<svg class="groups"')[0].count("<circle")
    assert re.findall(r'class="group-size"[^>]*>(\d+)<', seen) == ["14", "12"]
    assert "此提示仅您本人可见" not in seen
    mine: dict[str, str] = {}
    for login in ("resident01", "resident20", "moderator", "admin", "worker1", "auditor"):
        sign_in(client, login)
        page = client.get(here).text
        match = re.search(r"您的回答与(.组)最接近", page)
        mine[login] = match[1] if match else ""
        assert "resident" not in re.sub(r"/help(/residents|\?reader=resident)", "", page.split("<main")[1])
    assert mine == {
        "resident01": "乙组", "resident20": "甲组", "moderator": "", "admin": "", "worker1": "", "auditor": "",
    }  # fmt: skip
    talk.pass_time(days=11)
    sign_in(client, "resident01")
    closed = client.get(here).text
    assert "此为最终结果" in closed
    assert "此提示仅您本人可见" not in closed  # nobody knows any more
    assert "征集已结束" in client.get(f"{here}/answer").text
    assert client.get("/c/FT-LH/conversations").status_code == 200


def test_pages_do_not_reveal_individual_answers(talk: SurveyScenario, client: Client) -> None:
    """Two residents of one group change places: to all others every page stays as it is."""
    talk.two_camps(31)
    talk.pass_time(minutes=1)
    here = f"/conversations/{talk.code}"

    def seen() -> list[str]:
        pages = []
        for login in ("moderator", "admin", "worker1", "resident30"):
            sign_in(client, login)
            for address in (here, f"{here}/counter", "/desk"):
                answer = client.get(address)
                text = re.sub(
                    r'(nonce|value)="[^"]*"|name="_?turn[^"]*"|id="request-id">\w+',
                    "",
                    answer.text.split("<main")[-1],
                )
                pages.append(re.sub(r"<time.*?</time>", "", text))
        return pages

    before = seen()
    talk.answer("resident05", s8="pass")
    talk.answer("resident01", s8="disagree")
    talk.pass_time(minutes=11)
    assert seen() == before


def test_pages_stay_within_query_budget(talk: SurveyScenario, client: Client) -> None:
    here = f"/conversations/{talk.code}"
    talk.two_camps(26)
    talk.pass_time(minutes=1)
    assert statements(client, here) <= 8
    assert statements(client, "/c/FT-LH/conversations") <= 8
    sign_in(client, "resident01")
    for address in (here, f"{here}/answer", f"{here}/statements/new"):
        assert statements(client, address) <= 12


def test_shared_phone_lists_its_users_comment_as_an_argument(story: Story, client: Client) -> None:
    here = f"/proposals/{story.deliberating().code}"
    phone = admit_phone(client.application, *move_in_together("resident05", "resident06"))
    phone.post(f"{here}/comments", data={"stance": "against", "text": "太吵了。"})
    [address] = re.findall(r'action="([^"]+/argument)"', phone.get(f"{here}/discussion").text)
    assert phone.post(address, data={"side": "against", "text": "太吵了。"}).status_code == 303
    assert "太吵了。" in client.get(f"{here}/arguments").text


def test_argument_pages_work(story: Story, client: Client) -> None:
    p = story.deliberating()
    here = f"/proposals/{p.code}"
    assert "暂无理由" in client.get(f"{here}/arguments").text
    sign_in(client, "resident05")
    for text in ("老人要坐。", "不占通道。"):
        sent = client.post(f"{here}/arguments", data={"side": "for", "text": text})
        assert sent.status_code == 303
    assert client.post(f"{here}/arguments", data={"text": "没选边"}).status_code == 422
    again = client.post(f"{here}/arguments", data={"side": "for", "text": "老人要坐。"})
    assert (again.status_code, "已有完全相同的内容" in again.text) == (422, True)
    own = client.post(f"{here}/arguments/1/mark", data={"agrees": "yes"})
    assert own.status_code == 409
    client.post(f"{here}/comments", data={"stance": "against", "text": "太吵了。别的都好。"})
    page = client.get(f"{here}/arguments").text
    pick = re.search(r'href="(/proposals/[^"]+/argument)"', page)
    assert pick
    assert client.get(pick[1]).status_code == 200
    reworded = client.post(pick[1], data={"side": "against", "text": "很吵。"})
    assert (reworded.status_code, "与评论原文完全一致" in reworded.text) == (422, True)
    assert client.post(pick[1], data={"side": "against", "text": "太吵了。"}).status_code == 303
    sign_in(client, "resident06")
    assert client.get(pick[1]).status_code == 403
    assert client.post(f"{here}/arguments/2/mark", data={"agrees": "maybe"}).status_code == 422
    assert client.post(f"{here}/arguments/2/mark", data={"agrees": "yes"}).status_code == 303
    page = client.get(f"{here}/arguments").text
    assert page.count('aria-pressed="true"') == 1
    card = client.get(here).text
    assert "不占通道。" in card
    assert "太吵了。" in card
    assert "老人要坐。" not in card  # as many on each side
    assert "还有 1 条" in card
    client.post("/sign-out")
    assert statements(client, here) <= PROPOSAL + DISCUSSION
    assert statements(client, f"{here}/arguments") <= 8
    sign_in(client, "resident06")
    assert statements(client, here) <= WITH_STEPS + DISCUSSION
    assert statements(client, f"{here}/arguments") <= 12
    assert proposal_queries.by_code(p.code).state == "deliberating"


def test_pages_render_in_english(talk: SurveyScenario, client: Client) -> None:
    talk.two_camps(26)
    talk.pass_time(minutes=1)
    sign_in(client, "resident01")
    client.set_cookie("lang", "en", domain="127.0.0.1")
    page = client.get(f"/conversations/{talk.code}").text
    assert "Group A" in page
    assert queries.conversation(talk.code).question in page
    assert client.get(f"/conversations/{talk.code}/answer?statement=1").status_code == 200


def test_comment_can_become_argument_only_once(story: Story, client: Client) -> None:
    here = f"/proposals/{story.deliberating().code}"
    sign_in(client, "resident05")
    client.post(f"{here}/comments", data={"stance": "against", "text": "太吵了。还挡路。"})
    [pick] = re.findall(r'href="(/proposals/[^"]+/argument)"', client.get(f"{here}/arguments").text)
    assert client.post(pick, data={"side": "against", "text": "太吵了。"}).status_code == 303
    sign_in(client, "moderator")
    late = client.post(pick, data={"side": "against", "text": "还挡路。"})
    assert (late.status_code, "这条评论已经列为理由" in late.text) == (409, True)


def test_answer_to_hidden_statement_is_excluded_from_progress(talk: SurveyScenario, client: Client) -> None:
    talk.answer("resident01", s1="agree", s2="agree")
    with begin_write() as now:
        contribution = db.session.get_one(Contribution, ("statement", get_statement(talk.row.id, 2).id))
        report = review_actions.report(talk.as_("resident08"), contribution, "advertising", "广告", now)
        review = review_queries.by_id(report.review_id)
        review_actions.decide(talk.as_("affairs"), review, True, "advertising", "是广告。", now)
    sign_in(client, "resident01")
    assert "已回答 1 条，共 7 条" in client.get(f"/conversations/{talk.code}").text


def test_skipping_always_leads_to_another_statement(talk: SurveyScenario) -> None:
    talk.answer("resident01", **{f"s{n}": "agree" for n in range(1, 7)})
    resident, seen = Person(talk.app, "resident01"), []
    page = resident.open(f"/conversations/{talk.code}/answer")
    for _ in range(5):
        seen.append(page.form("/answer", frozenset()).values["statement"])
        page = resident.follow(page, "先跳过这一条")
    assert seen == ["7", "8", "7", "8", "7"]


def test_creator_is_promised_no_result_with_too_few_participants(talk: SurveyScenario) -> None:
    talk.answer("resident01", s1="agree")
    talk.pass_time(days=10)
    inbox = Person(talk.app, "moderator").open("/letters").text
    assert "不公开统计" in inbox
    assert "已结束，请查看结果" not in inbox


def test_survey_list_shows_same_closing_date_after_closing(talk: SurveyScenario, client: Client) -> None:
    sign_in(client, "moderator")
    form = {"question": "楼顶要不要种菜？", "closes_on": "2026-03-20", "seeds": "种\n不种\n先试试"}
    client.post("/c/FT-LH/conversations/new", data=form)
    talk.pass_time(days=30)
    assert "3月20日 周五 24:00" in client.get("/c/FT-LH/conversations").text


def test_answer_buttons_are_translated_to_english(talk: SurveyScenario, client: Client) -> None:
    sign_in(client, "resident01")
    client.post("/preferences", data={"lang": "en"})
    page = client.get("/conversations/FT-LH-V1/answer").text
    assert re.findall(r'name="answer" value="\w+">([^<]+)<', page) == ["Agree", "Disagree", "Not sure"]
