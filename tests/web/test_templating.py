"""Messages and macros of templates: said in the reader's language, values as text wherever they stand."""

import pytest

IN_A_LOOP = """{% macro line(who) %}<li>{{ _("%(name)s，您好。", name=who) }}</li>{% endmacro %}
{%- for who in people %}{{ line(who) }}{{ ngettext("%(num)s 人还不知道。", "%(num)s 人还不知道。", loop.index) }}{% endfor %}"""


@pytest.fixture
def said(app):
    """What the template says to these people."""

    def say(people, cookie=""):
        with app.test_request_context("/", headers={"Cookie": cookie}):
            return app.jinja_env.from_string(IN_A_LOOP).render(people=people)

    return say


def test_a_value_stays_text_in_macros_and_loops(said):
    assert said(["<b>王</b>", "100%"]) == (
        "<li>&lt;b&gt;王&lt;/b&gt;，您好。</li>1 人还不知道。<li>100%，您好。</li>2 人还不知道。"
    )


def test_in_the_readers_language(said):
    english = said(["Li", "Wang"], "lang=en")
    assert "1 person has not heard yet." in english
    assert "2 people have not heard yet." in english


def test_a_macro_called_wrongly_says_so(app):
    with app.test_request_context("/"), pytest.raises(TypeError, match="takes not more than 0"):
        app.jinja_env.from_string("{% macro one() %}{% endmacro %}{{ one(2) }}").render()
