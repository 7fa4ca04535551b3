"""Messages and macros of templates: said in the reader's language, values as text wherever they stand."""

from decimal import Decimal

import jinja2
import pytest
from flask import Flask
from hypothesis import given
from hypothesis import strategies as st
from jinja2.optimizer import Optimizer
from markupsafe import Markup, escape
from wtforms.widgets import html_params

from micro_projects.web.forms import attributes
from micro_projects.web.templating import Templates
from support.work import called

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


@jinja2.pass_context
def of_context(context, name):
    return context[name]


@jinja2.pass_environment
def of_environment(environment):
    return environment.autoescape


def test_a_function_is_given_what_it_asks_for_and_no_more():
    written = """{% block b %}{% for n in [1] %}{% set inner = 2 %}{{ plain(n, a=3) }}|{{ of_context("inner") }}|
    {{- of_environment() }}|{{ "a b".split() }}|{{ first(nothing) is defined }}{% endfor %}{% endblock %}"""
    template = Templates(Flask("ours"), autoescape=True).from_string(written)
    given = {"of_context": of_context, "of_environment": of_environment, "first": next, "nothing": iter(())}
    assert template.render(given, plain=lambda n, a: n + a) == "4|2|True|[&#39;a&#39;, &#39;b&#39;]|False"


class Typed(str):
    """A text of another kind."""


TEXTS = st.text("<>&\"'王 a=/")
VALUES = st.one_of(
    TEXTS,
    TEXTS.map(Markup),
    TEXTS.map(Typed),
    st.lists(TEXTS),
    st.integers(),
    st.sampled_from([None, True, False, Decimal("1.5")]),
)
EVERYWHERE = """{% macro m(v) %}{{ v }}{{ caller() if caller }}{% endmacro %}{{ x }}|{{ m(x) }}|{% set s %}{{ x }}{% endset %}
{{- s }}{{ s ~ x }}|{% call m(x) %}{{ x }}{% endcall %}|{% filter trim %}{{ x }}{% endfilter %}|
{%- block b %}{{ x }}{% endblock %}{{ self.b() }}|{% autoescape x is string %}{{ x }}{% endautoescape %}"""
OURS = Templates(Flask("ours"), autoescape=True).from_string(EVERYWHERE)
JINJAS = jinja2.Environment(autoescape=True).from_string(EVERYWHERE)


@given(VALUES)
def test_every_value_is_written_as_jinja_writes_it(value):
    assert OURS.render(x=value) == JINJAS.render(x=value)


@given(
    st.dictionaries(st.sampled_from(["value", "class_", "aria_label", "data_a_b", "required", "a<"]), VALUES)
)
def test_a_fields_attributes_are_written_as_wtforms_writes_them(named):
    assert attributes(**named) == html_params(**named)


@pytest.mark.parametrize("cookie", ["", "lang=en"])
@pytest.mark.parametrize("typed", ['<a href="x">点这里</a> & 别的', "持股30%", "%(name)s %s", ""])
def test_somebodys_words_in_the_place_of_a_message_stay_text(app, cookie, typed):
    """A reason or a check's item is one of ours, to be translated, or what somebody typed."""
    with app.test_request_context("/", headers={"Cookie": cookie}):
        assert app.jinja_env.from_string("{{ _(typed) }}").render(typed=typed) == escape(typed)


def test_a_template_is_compiled_without_a_search_for_constants(app):
    """Whoever opens a page first waits for it, in each worker."""
    with called() as calls:
        template = app.jinja_env.from_string("{{ rows[-1] | replace(' ', '&nbsp;' | safe) }}")
    assert not calls[Optimizer.generic_visit.__code__]
    assert template.render(rows=["", "a <"]) == "a&nbsp;&lt;"


@pytest.mark.parametrize("cookie", ["", "lang=en"])
@pytest.mark.parametrize(
    "call",
    [
        "ngettext(typed, typed, 2)",
        "pgettext('button', typed)",
        "npgettext('button', typed, typed, 2)",
        "pgettext('button', '%(name)s', name=typed)",
        "npgettext('button', '%(name)s', '%(name)s', 2, name=typed)",
    ],
)
def test_so_they_do_with_a_number_or_a_context(app, cookie, call):
    typed = '<a href="x">点这里</a> & 别的'
    with app.test_request_context("/", headers={"Cookie": cookie}):
        assert app.jinja_env.from_string("{{ " + call + " }}").render(typed=typed) == escape(typed)
