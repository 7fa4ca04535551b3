"""No form is added without deciding whether it records something that happened on another day."""

import tomllib
from collections import Counter
from functools import cache
from importlib import import_module
from pathlib import Path

import pytest
from wtforms import DateField, DateTimeField, Form
from wtforms.fields.core import UnboundField

from micro_projects.web.forms import RealDayField
from support import code

pytestmark = pytest.mark.fast

LIST = Path(__file__).with_name("real_days.toml")
SECTIONS = tomllib.loads(LIST.read_text("utf-8"))


def iter_subclasses(base):
    for subclass in base.__subclasses__():
        yield subclass
        yield from iter_subclasses(subclass)


@cache
def find_forms():
    """Return the field classes of every form that has any, by the form's name below the package."""
    for path in code.files(".py", under=("micro_projects",)):
        if path.parts[0] == "micro_projects" and "Field(" in (code.ROOT / path).read_text("utf-8"):
            import_module(".".join(path.with_suffix("").parts))
    forms = {}
    for form in iter_subclasses(Form):
        package, _, module = form.__module__.partition(".")
        is_declared = (
            package == "micro_projects" and vars(import_module(form.__module__)).get(form.__name__) is form
        )
        fields = {
            name: field.field_class
            for name in dir(form)
            if isinstance(field := getattr(form, name), UnboundField)
        }
        if is_declared and fields:
            forms[f"{module}.{form.__name__}"] = fields
    return forms


def read_section(section):
    """Return the fields that each form is listed with, by the form's name."""
    entries = (
        (module, *entry.split(":")) for module, line in SECTIONS[section].items() for entry in line.split()
    )
    return [(f"{module}.{form}", set(fields)) for module, form, *fields in entries]


def select_fields(form, *classes):
    return {name for name, field in find_forms().get(form, {}).items() if issubclass(field, classes)}


def test_every_form_is_listed_once():
    listed = Counter(form for section in SECTIONS for form, _fields in read_section(section))
    assert listed == Counter(list(find_forms())), f"List each form in one section of {LIST.name}"


def test_an_outside_event_has_the_day_field_that_it_names():
    for form, days in read_section("outside_event"):
        assert days, f"Name the day field of {form}"
        assert days <= select_fields(form, DateField, DateTimeField), form


def test_what_is_never_backdated_has_no_other_date_than_the_listed_one():
    for form, dates in read_section("never_backdated"):
        assert select_fields(form, DateField, DateTimeField) == dates, form


@pytest.mark.parametrize("section", sorted(SECTIONS.keys() - {"outside_event"}))
def test_only_an_outside_event_has_a_real_day(section):
    assert [form for form, _fields in read_section(section) if select_fields(form, RealDayField)] == []
