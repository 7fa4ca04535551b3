"""Compiled templates survive a restart, but not an edit, an upgrade or damage."""

import pytest
from flask import Flask, render_template

from micro_projects.web import template_cache


def start_and_render(home):
    app = Flask(__name__, template_folder=home)
    template_cache.init(app, home)
    with app.app_context():
        return render_template("page.html")


def test_restart_reuses_a_compiled_template_until_it_changes(tmp_path):
    (tmp_path / "page.html").write_text("one")
    start_and_render(tmp_path)
    [compiled] = (tmp_path / template_cache.FOLDER).glob("*/*")
    first = compiled.stat().st_mtime_ns
    assert (start_and_render(tmp_path), compiled.stat().st_mtime_ns) == ("one", first)
    (tmp_path / "page.html").write_text("two")
    assert start_and_render(tmp_path) == "two"


@pytest.mark.parametrize(
    "damage",
    [lambda body: body[:30], lambda body: body.replace(b"welcome", b"garbage")],
    ids=["cut", "changed"],
)
def test_a_damaged_template_is_compiled_again(tmp_path, damage):
    (tmp_path / "page.html").write_text("welcome")
    start_and_render(tmp_path)
    [compiled] = (tmp_path / template_cache.FOLDER).glob("*/*")
    compiled.write_bytes(damaged := damage(compiled.read_bytes()))
    assert start_and_render(tmp_path) == "welcome"
    assert compiled.read_bytes() != damaged


def test_start_deletes_the_templates_of_another_release(tmp_path):
    (tmp_path / "page.html").write_text("one")
    old = tmp_path / template_cache.FOLDER / "1.9.0-3.1.0"
    old.mkdir(parents=True)
    start_and_render(tmp_path)
    assert not old.exists()


def test_pages_are_served_without_a_usable_folder(tmp_path):
    (tmp_path / "page.html").write_text("one")
    (tmp_path / template_cache.FOLDER).touch()
    assert start_and_render(tmp_path) == "one"
