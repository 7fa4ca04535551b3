"""What a first visitor sees of the demo: its roles, pictures and English."""

import re

import pytest

from micro_projects.demo import batches, english, known_ideas, pictures, snapshot
from micro_projects.demo.browsing import browser
from micro_projects.demo.commenting import COMMENTS
from micro_projects.demo.council_reasons import REASONS
from micro_projects.demo.showcase_ideas import IN_DELIVERY, ON_BALLOT
from micro_projects.demo.stories.example import EXAMPLES
from micro_projects.demo.visitor import Visitor

IDEAS = (*known_ideas.KNOWN.values(), *batches.SECOND_BATCH, *batches.WAITING, *IN_DELIVERY, *ON_BALLOT)


def test_every_demo_idea_has_translation_and_picture():
    texts = {text for i in IDEAS for text in (i.title, i.problem, i.wish, i.location, i.beneficiaries)}
    assert texts - english.load_translations().keys() == set()
    keywords = " ".join(pictures.SCENES).split()
    assert [idea.title for idea in IDEAS if not any(word in idea.title for word in keywords)] == []


def test_council_reasons_belong_to_demo_proposals_and_have_english():
    assert {*REASONS, *REASONS.values()} <= english.load_translations().keys()


def test_comments_belong_to_demo_proposals_and_have_english():
    assert {title for title, _stance, _text in COMMENTS} <= {idea.title for idea in IDEAS}
    assert {text for _title, _stance, text in COMMENTS} <= english.load_translations().keys()


def test_a_visitors_project_gets_a_neutral_picture_of_its_own():
    def draw(title, kind, moment="after"):
        return pictures.illustrate(title, moment, kind)

    title = "Table tennis in the garden"
    assert draw(title, "works") == draw(title, "goods") != pictures.illustrate("garden")
    assert draw(title, "works") != draw(title, "works", "before")
    assert draw(title, "works") != draw("Cabinet", "works")
    assert len({draw(example.title, "works") for example in EXAMPLES.values()}) == 1


def test_stairwell_handrails_with_seats_are_drawn_as_stairs():
    assert pictures.illustrate("老楼楼道加装扶手和折叠凳") == pictures.illustrate("楼道")


@pytest.mark.parametrize(
    ("chinese", "expected"),
    [
        ("<h1>黄**</h1>", "<h1>Huang**</h1>"),
        ("Chair: 王建国, 卢大伟", "Chair: Wang Jianguo, Lu Dawei"),
        ("¥12,462 per 道 (2 道 in all)", "¥12,462 per item (2 items in all)"),
        ("<td>1 平方米</td>", "<td>1 square metre</td>"),
        ("大约 3 天。王建国路", "大约 3 天。王建国路"),
    ],
)
def test_demo_names_and_units_are_in_latin_letters(chinese, expected):
    assert english.translate_html(chinese) == expected


def test_demo_translation_leaves_form_fields_and_visitor_text_unchanged():
    kept = '<input value="全社区"><textarea>全社区</textarea><p>我希望全社区都来</p>'
    assert english.translate_html(f"<p>全社区</p>{kept}") == f"<p>The whole community</p>{kept}"


@pytest.mark.slow
def test_demo_enters_each_role_in_one_click_and_translates_ballot(app):
    with browser(app) as client:
        visitor = Visitor(client, "")
        for role, ending in (
            ("auditor", "/audit"),
            ("worker", "/forms/account"),
            ("moderator", "/chair"),
            ("resident", "/vote"),
        ):
            page = visitor.submit("/", "/demo/enter", demo_role=role)
            assert page.path.endswith(ending)
        client.headers["Accept-Language"] = "en"
        client.cookies.set("lang", "en")
        ballot = visitor.get(page.path).text
    assert any(len(text) > 20 and text in ballot for text in english.load_translations().values())
    assert re.findall("[\u4e00-\u9fff]+", ballot) == []


def test_the_snapshot_stays_small():
    assert snapshot.FILE.stat().st_size < 5_800_000
