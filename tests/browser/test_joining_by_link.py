"""Three hundred households of a standalone council without SMS take part from one link, on their phones."""

from datetime import timedelta

from onboarding.test_standalone_council import CYCLE, Council

from builders.joining import admit, apply, confirm, import_list, paste
from builders.sole_community import PLACE
from micro_projects.community.audit_trail import queries as audit_trail_queries
from micro_projects.community.people.activation.queries import resident_count
from micro_projects.community.places import queries as place_queries
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.voting.rounds import queries as round_queries

CODE = f"{CYCLE}-001"
ROUND = f"{CYCLE}-R1"
RAMP = {"title": "坡道加装扶手", "problem": "老人上下不方便。", "wish": "装上扶手。", "location": "三号楼前"}
NAMES = [
    family + given
    for family in "刘张杨何高罗梁宋唐许韩邓曹彭曾肖田董潘袁"
    for given in "芳明伟静丽强磊军洋勇艳杰娟涛超"
]
HOUSEHOLDS = [(name, f"{10 + index // 30}栋{101 + index % 30}") for index, name in enumerate(NAMES)]


def open_year_with_a_proposal(council):
    council.open_year()
    council.wait(3)
    council.residents[0].submit(
        f"/c/{PLACE}/2026/proposals/new", kind="works", estimate="6000", send="1", **RAMP
    )


def open_the_vote(council):
    def is_open():
        subject = audit_trail_queries.subject("round", ROUND)
        return subject is not None and round_queries.by_id(subject.id).state == "open"

    council.residents[1].submit(f"/proposals/{CODE}", "/second")
    council.people["officer"].submit(f"/bulk/{CYCLE}/screening", "/screening")
    council.see_through(f"{CYCLE}-D1")
    council.wait(17)
    council.people["moderator"].submit(f"/c/{PLACE}/2026/summary", "/summary", text="没有人提出不同意见。")
    council.make_ready(CODE)
    council.see_through(f"{CYCLE}-D2")
    council.until(is_open, "the vote opens")


def test_households_join_from_one_link_and_vote_five_weeks_later(app, clock, page):
    council = Council(app, clock, decided_by="residents")
    open_year_with_a_proposal(council)
    worker = council.people["worker"]
    submissions = []
    worker.client.event_hooks["request"].append(lambda request: submissions.append(request.method))
    import_list(worker, HOUSEHOLDS)

    page.set_viewport_size({"width": 390, "height": 760})
    screens = []
    page.on("domcontentloaded", lambda loaded: screens.append(loaded.url))
    page.goto(f"/proposals/{CODE}")
    page.get_by_role("link", name="附议", exact=True).click()
    page.get_by_label("姓名").fill("刘芳")
    page.get_by_label("楼栋").select_option("10栋")
    page.get_by_label("房号").fill("101室")
    page.get_by_role("button", name="提交", exact=True).click()
    chat_message = page.locator("#chat-line").input_value()
    assert len(screens) == 3

    # Closing the browser drops the cookies that have no expiry.
    lasting_cookies = [cookie for cookie in page.context.cookies() if cookie["expires"] > 0]
    page.context.clear_cookies()
    page.context.add_cookies(lasting_cookies)
    neighbours = [apply(app, name, flat)[1] for name, flat in HOUSEHOLDS[1:100]]  # all on one network
    worker.submit(paste(worker, [chat_message, *neighbours]), "/confirm")
    assert submissions.count("POST") == 4
    with app.app_context():
        assert proposal_queries.by_code(CODE).seconds == 1
        assert resident_count(place_queries.place(PLACE).id, clock.at).waiting == 200

    page.goto("/")
    signed_in_at = clock.at
    lasting_cookies = [cookie for cookie in page.context.cookies() if cookie["expires"] > 0]
    page.context.clear_cookies()
    page.context.add_cookies(lasting_cookies)
    open_the_vote(council)
    assert clock.at - signed_in_at >= timedelta(weeks=5)
    page.goto(f"/rounds/{ROUND}")
    page.get_by_role("link", name="去投票").click()
    page.locator("li.choice", has_text=RAMP["title"]).locator("input").first.check()
    page.get_by_role("button", name="下一步：核对").click()
    page.locator("main button.act").click()
    page.get_by_text("您的选票已记录").first.wait_for()

    latecomer, line = apply(app, *HOUSEHOLDS[100], f"/register?next=/rounds/{ROUND}/vote")
    confirm(worker, [line])
    assert f'href="/rounds/{ROUND}/vote"' in latecomer.get("/join/status").text
    review = latecomer.submit(f"/rounds/{ROUND}/vote", "/vote", choices=[CODE])
    assert "您的选票已记录" in latecomer.submit(review, "/ballot").text
    newcomer = admit(app, worker, "欧阳青", "9栋901")
    welcome = newcomer.get("/join").text
    assert "<h2>您不在本轮投票名册中" in welcome
    assert f'act join-wide" href="/c/{PLACE}/2026/proposals/new"' in welcome
    for path in ("/", "/me", f"/c/{PLACE}/votes", f"/rounds/{ROUND}"):
        assert "去投票" not in newcomer.get(path).text

    page.context.clear_cookies()
    page.context.add_cookies(
        [
            {"name": name, "value": value, "url": page.url.partition("/rounds")[0]}
            for name, value in worker.client.cookies.items()
        ]
    )
    plain, relayed = (apply(app, *household)[1] for household in HOUSEHOLDS[101:103])
    page.goto(f"/c/{PLACE}/requests")
    page.get_by_label("核对号或群接龙").fill(f"花开 {plain}\n10-101芳芳 {relayed}")
    page.get_by_role("button", name="下一步").click()
    page.get_by_role("button", name="全部勾选").click()
    assert page.locator("input[name=chosen]:checked").count() == 1
