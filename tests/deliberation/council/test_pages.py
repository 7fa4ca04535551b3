"""A complete session over HTTP, with page checks and query counts."""

from __future__ import annotations

import re
from datetime import timedelta
from typing import TYPE_CHECKING, Any

import pytest

from builders.council import Council, FakeAgendaSource
from micro_projects.deliberation.council.motions import vote_rules
from micro_projects.deliberation.council.seats import queries as seat_queries
from micro_projects.deliberation.council.sessions import queries
from support.founded import PASSWORD
from support.statements import record_statements

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]
SIGNED_OUT, SIGNED_IN = 8, 12
AGENDA = 30
"""The agenda asks every package what waits for the council, needs a new vote or cannot be voted on."""


class People:
    """Each with a browser of their own."""

    def __init__(self, council: Council) -> None:
        self.council = council
        self.browsers: dict[str, Client] = {}

    def of(self, login: str) -> Client:
        """Somebody's browser, signed in."""
        if login not in self.browsers:
            client: Any = self.council.app.test_client()
            if login:
                client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})
            self.browsers[login] = client
        return self.browsers[login]

    def get(self, login: str, path: str, status: int = 200) -> str:
        """Open a page, within its statements."""
        client = self.of(login)
        with record_statements() as seen:
            answer = client.get(path)
        assert answer.status_code == status, (path, answer.status_code)
        most = AGENDA if path.endswith("/sessions/new") else SIGNED_IN if login else SIGNED_OUT
        most += 6 if path.rpartition("/")[0] == "/sessions" else 0  # who acts next, and what can be voted on
        most += path.endswith("/chair")  # the open item's background
        assert len(seen) <= most, f"{path}: {len(seen)} statements\n" + "\n".join(seen)
        return str(answer.get_data(as_text=True))

    def post(self, login: str, path: str, status: int = 303, /, **data: Any) -> str:
        """Press a button."""
        answer = self.of(login).post(path, data=data)
        assert answer.status_code == status, (path, answer.status_code, answer.get_data(as_text=True)[3000:])
        return str(answer.get_data(as_text=True))


@pytest.fixture
def people(council: Council) -> People:
    """Everybody."""
    return People(council)


def tokens(council: Council, *members: int) -> list[str]:
    """What the page's tick boxes hold."""
    ids = {council.member(n).id for n in members}
    place = council.founded.place()
    listed = queries.members(place.id, council.now.date())
    return [m.token for m in listed if m.person_id in ids]


AT = "/sessions/FT-LH-2026-S01"


def test_session_runs_from_convening_to_signed_minutes_over_http(
    council: Council, waiting: FakeAgendaSource, people: People
) -> None:
    is_called_and_opened(council, people)
    decides_a_proposal(council, people)
    assert waiting.decided == ["carry"]
    decides_a_members_motion(council, people)
    writes_its_minutes(council, people)


def is_called_and_opened(council: Council, people: People) -> None:
    post, get, at = people.post, people.get, AT
    get("", "/c/FT-LH/council")
    assert "尚未召开过会议" in get("", "/c/FT-LH/sessions")
    assert "提案一" in get("moderator", "/c/FT-LH/sessions/new")
    get("council01", "/c/FT-LH/sessions/new", 403)
    when = {"starts_at": "2026-03-06T19:00", "venue": "二楼会议室", "topics": "楼道堆物怎么办"}
    refused = post("moderator", "/c/FT-LH/sessions/new", 422, **{**when, "starts_at": "2026-03-04T19:00"})
    assert "二楼会议室" in refused
    assert "须至少提前3天（按整天计）" in refused
    post("moderator", "/c/FT-LH/sessions/new", **when)
    council.code = "FT-LH-2026-S01"
    assert "居民可以旁听" in get("", at)
    assert "取消会议" in get("moderator", at)
    for page in ("", "/projector"):
        get("", at + page)
    get("council01", at + "/seat")
    refused = post("council03", at + "/recusals", 422, item="2", reason="长" * 121)
    assert "回避原因（选填，将公开）：最多 120 个字" in refused
    assert re.findall(r'id="reason-(\d)" name="reason" value="长{121}"', refused) == ["2"]
    post("council03", at + "/recusals", item="1", reason="亲属住在三号楼")
    council.clock.move_to(council.session.starts_at)
    get("moderator", at + "/chair")
    post("moderator", at + "/begin")
    post("moderator", at + "/attendance", 422, channel="in_person")
    post("moderator", at + "/attendance", member=tokens(council, *range(2, 15)), channel="in_person")
    post("moderator", at + "/open", 409)
    post("council01", at + "/attendance")
    post("council15", at + "/attendance")
    get("moderator", at + "/chair")
    post("moderator", at + "/open")


def decides_a_proposal(council: Council, people: People) -> None:
    post, get, at = people.post, people.get, AT
    post("moderator", at + "/items/1/open")
    get("council01", at + "/seat")
    post("council02", at + "/items/1/motions", kind="defer")
    get("council01", at + "/seat")
    post("moderator", at + "/motions/1/call", 409, form="open")
    post("council01", at + "/motions/2/second")
    post("moderator", at + "/motions/2/call", form="open")
    post("council01", at + "/motions/2/vote", choice="no")
    post("moderator", at + "/motions/2/votes", member=tokens(council, 2, 4), choice="yes")
    get("moderator", at + "/chair")
    get("", at + "/projector")
    post("moderator", at + "/motions/2/declare", 409)  # others may still vote
    council.clock.forward(vote_rules.PATIENCE)
    post("moderator", at + "/motions/2/declare")
    post("moderator", at + "/motions/1/call", form="open")
    post("council03", at + "/motions/1/vote", 403, choice="yes")
    post("council01", at + "/motions/1/vote", choice="no")
    post("council01", at + "/motions/1/vote", choice="yes")
    post("moderator", at + "/motions/1/votes", member=tokens(council, *range(4, 11)), choice="yes")
    assert "您已投票：赞成" in get("council01", at + "/seat")
    council.clock.forward(vote_rules.PATIENCE)
    post("moderator", at + "/motions/1/declare")
    post("moderator", at + "/motions/1/declare", 409)


def decides_a_members_motion(council: Council, people: People) -> None:
    post, get, at = people.post, people.get, AT
    post("moderator", at + "/items/2/open")
    post("council01", at + "/items/2/motions", 422, kind="main", text="")
    refused = post("council01", at + "/items/2/motions", 422, kind="main", text="有事打13800000051。")
    assert "手机号码或证件号码：138…51" in refused
    refused = post("council01", at + "/items/new", 422, text="长" * 401)
    assert re.findall(r'<textarea[^>]* id="([\w-]+)"[^>]*>\s*长{401}<', refused) == ["new-text"]
    assert '<details data-key="new-item" open>' in refused
    [mover] = tokens(council, 4)
    refused = post("moderator", at + "/items/new", 422, member=mover, text="议" * 401)
    assert re.findall(r'value="([^"]+)" selected>', refused) == [mover]
    assert "议" * 401 in refused
    post("council01", at + "/items/2/motions", kind="main", text="请物业每周清理楼道。")
    post("council02", at + "/motions/3/second")
    post("council04", at + "/items/2/motions", kind="amendment", text="请物业每月清理楼道。")
    get("moderator", at + "/chair")
    post("moderator", at + "/motions/4/fall")
    post("moderator", at + "/motions/3/call", form="open")
    post("moderator", at + "/motions/3/votes", member=tokens(council, *range(2, 13)), choice="no")
    council.clock.forward(vote_rules.PATIENCE)
    post("moderator", at + "/motions/3/declare")
    post("council02", at + "/items/new", text="感谢志愿者。")
    assert "记名表决详情" in get("", at)


def writes_its_minutes(council: Council, people: People) -> None:
    post, get, at = people.post, people.get, AT
    post("moderator", at + "/close")
    assert "赞成8票" in get("", at + "/minutes")
    post("council05", at + "/suggestions", paragraph="1", text="会议晚开了五分钟。")
    post("resident10", at + "/suggestions", 403, paragraph="1", text="我没来。")
    post("moderator", at + "/sign", 409)
    get("moderator", at + "/minutes")
    post("moderator", at + "/suggestions/1", 422, choice="reject", note="")
    refused = post("moderator", at + "/suggestions/1", 422, choice="reject", note="长" * 201)
    assert "最多 200 个字" in refused
    assert f'value="{"长" * 201}"' in refused
    post("moderator", at + "/suggestions/1", choice="accept", note="属实")
    get("moderator", at + "/minutes")
    post("moderator", at + "/lot", source="", due_at="")
    council.clock.forward(timedelta(minutes=5))
    get("worker1", at + "/minutes")
    post("moderator", at + "/lot-number", number="352164")
    post("moderator", at + "/lot-number", 403, number="352164")
    post("worker1", at + "/lot-number", 422, number="352165")
    post("worker1", at + "/lot-number", number="３５２１６４")
    signers = {m.person_id: n for n in range(1, 22) for m in [council.member(n)]}
    post("moderator", at + "/sign")
    for line in queries.sign_lines(council.session.id):
        if line.part == "member":
            login = f"council{signers[line.person_id]:02d}"
            get(login, at + "/minutes")
            post(login, at + "/sign")
    assert "签署并公开" in get("", at + "/minutes")
    assert "纪要已公开" in get("", at)
    assert "纪要已公开" in get("", "/c/FT-LH/sessions")
    assert people.of("").get(at + "/state").json["version"]


def test_by_election_recusal_and_committee_pages_work_over_http(
    council: Council, people: People, waiting: FakeAgendaSource
) -> None:
    post, get = people.post, people.get
    base, at = "/c/FT-LH/council", "/c/FT-LH/council/seats/7"
    today = council.now.date()
    post("council07", f"{base}/resign", on=str(today + timedelta(days=1)))
    council.pass_days(1)
    assert "空缺" in get("", base)
    get("worker1", f"{at}/by-election")
    sent = {
        "how": "elected",
        "held_on": str(today + timedelta(days=3)),
        "venue": "党群服务中心",
        "until_on": "2030-01-01",
        "candidates": "resident05\nresident06",
    }
    post("worker1", f"{at}/by-election", 422, **{**sent, "candidates": "nobody"})
    post("worker1", f"{at}/by-election", **sent)
    people.of("").set_cookie("lang", "en")
    assert "Project-Id-Version" not in get("", at)  # what gettext makes of a reason that is not there
    council.pass_days(3)
    get("worker1", at)
    counted = {"entitled": "90", "took_part": "50", "votes-1": "20", "votes-2": "30"}
    post("worker1", f"{at}/count", 422, **{**counted, "took_part": "10"})
    for unread in ("30票", "3O", ""):
        refused = post("worker1", f"{at}/count", 422, **{**counted, "votes-2": unread})
        assert "2号候选人的得票数未填写或不是数字" in refused
        assert 'name="votes-1" value="20"' in refused
    post("worker1", f"{at}/count", **{**counted, "votes-2": "３０ "})
    [held] = seat_queries.by_elections(council.founded.place().id)
    assert [(c.row.votes, c.row.person_id == held.winner_id) for c in seat_queries.candidates(held.id)] == [
        (20, False),
        (30, True),
    ]
    get("affairs", at)
    post("affairs", f"{at}/certify")
    assert "当选" in get("", at) or "现任成员" in get("", at)
    council.convene()
    page = f"/sessions/{council.session.code}/recusals"
    get("", page)
    assert "申请成员回避" in get("resident03", page)
    asked = {"item": "1", "member": tokens(council, 2)[0], "reason": "他的店就在楼下"}
    post("resident03", f"/sessions/{council.session.code}/challenges", 422, **{**asked, "reason": ""})
    post("resident03", f"/sessions/{council.session.code}/challenges", 422, **{**asked, "member": ""})
    post("resident03", f"/sessions/{council.session.code}/challenges", **asked)
    assert "他的店就在楼下" not in get("", page)
    assert "他的店就在楼下" in get("council02", page)
    get("", f"{base}/committee")
    get("moderator", f"{base}/committee/draft")
    drafted = {"members": tokens(council, 1, 2, 3, 4, 5), "limit": "50000", "until_on": "2027-01-01"}
    post("moderator", f"{base}/committee/draft", 422, **drafted)
    post("moderator", f"{base}/committee/draft", 422, **{**drafted, "members": ["", "nobody"]})
    post("moderator", f"{base}/committee/draft", purposes=["project.vary"], **drafted)
    assert "草案" in get("", f"{base}/committee")
    assert "至2026年12月31日止" in get("", f"{base}/committee")
    post("moderator", f"{base}/committee/withdraw")


def test_member_and_petition_pages_work_over_http(council: Council, people: People) -> None:
    post, get = people.post, people.get
    base = "/c/FT-LH/council"
    get("moderator", f"{base}/seats/new", 403)
    get("admin", f"{base}/seats/new")
    seat = {"number": "30", "kind": "group", "name": "商户", "grid": "", "from_on": "2026-01-01"}
    post("admin", f"{base}/seats/new", 422, **{**seat, "number": "1"})
    post("admin", f"{base}/seats/new", **seat)
    new = {"login": "resident09", "seat": "30", "chosen": "organisation"}
    term = {"from_on": "2026-01-01", "until_on": "2028-12-31"}
    get("moderator", f"{base}/new", 403)
    get("admin", f"{base}/new")
    assert "商户" in post("admin", f"{base}/new", 422, **{**new, "login": "nobody"}, **term)
    post("admin", f"{base}/new", **new, **term)
    page = get("", base)
    assert all(word in page for word in ("第30席：商户", "辖区单位推荐", "尚未申报", "22人"))
    assert "如须回避，将公开相关议题和原因" in get("resident09", f"{base}/interests")
    post("resident09", f"{base}/interests", 422, kind="employer", text="")
    post("resident09", f"{base}/interests", kind="employer", text="开便利店")
    for kind, typed in (("employer", "kin_name"), ("other", "relation"), ("none", "organisation")):
        page = post("resident09", f"{base}/interests", 422, kind=kind, text="有来往", **{typed: "写下的"})
        assert ("您已填写" in page, "写下的" in page) == (True, True)
    page = post("resident09", f"{base}/interests", 422, kind="kin", text="妹妹开店", kin_name="外地的")
    assert all(phrase in page for phrase in ("姓名和编号均无需填写", "名称和代码将公开", "均从今天起算"))
    unused = {"organisation": "无", "credit_code": "／", "relation": "本人", "kin_name": "没有。"}
    post("resident09", f"{base}/interests", kind="other", text="爱下棋", **unused)
    assert "爱下棋，无" not in get("", f"{base}/register")
    assert "开便利店" in get("", f"{base}/register")
    at = post("resident09", f"{base}/interests", kind="property").partition("href=")[2].split('"')[1]
    get("resident09", at)
    post("resident09", at, x="140", y="100", width="288")
    assert "已在地图上标注" in get("resident09", f"{base}/interests")
    get("resident09", base)
    get("resident09", f"{base}/resign")
    token = next(
        m.token for m in queries.members(council.founded.community, council.now.date()) if m.number == 30
    )
    get("admin", f"{base}/{token}/end")
    post("admin", f"{base}/{token}/end", on="2026-03-02", why="resigned")
    assert "21人" in get("", "/c/FT-LH/council")
    post("resident01", "/c/FT-LH/sessions/requirement", 403, topic="电梯")
    post("council01", "/c/FT-LH/sessions/requirement", 422, topic="")
    post("council01", "/c/FT-LH/sessions/requirement", topic="电梯停运")
    post("council02", "/c/FT-LH/sessions/requirement", 409, topic="电梯停运")
    post("council01", "/c/FT-LH/sessions/requirement/sign", 409)
    for n in (2, 3, 4, 5):
        get(f"council{n:02d}", "/c/FT-LH/sessions")
        post(f"council{n:02d}", "/c/FT-LH/sessions/requirement/sign")
    assert "召集人应在" in get("", "/c/FT-LH/sessions")
    assert "电梯停运" in get("moderator", "/c/FT-LH/sessions/new")


def test_unknown_council_pages_are_not_found(people: People) -> None:
    people.get("", "/sessions/FT-LH-2026-S99", 404)
    people.get("", "/c/NOWHERE/sessions", 404)
    people.get("", "/sessions/FT-LH-2026-S99/minutes", 404)


def test_assisted_signature_with_wrong_number_shows_error_and_keeps_input(people: People) -> None:
    where = "/c/FT-LH/sessions/requirement"
    people.post("resident01", where, by="residents", topic="电梯停运")
    unknown = people.post("worker1", where + "/sign", 422, by="residents", entry="DEMO9")
    assert unknown.count("提交失败") == 1
    assert 'name="entry" value="DEMO9"' in unknown
    asked = {"data": {"by": "residents", "entry": "DEMO9"}, "headers": {"Accept": "application/problem+json"}}
    assert people.of("worker1").post(where + "/sign", **asked).json["status"] == 422
