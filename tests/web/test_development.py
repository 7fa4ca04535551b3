"""Edited templates and translations are picked up in a checkout; production reads them once."""

import os
from gettext import GNUTranslations
from io import BytesIO

import pytest
from jinja2 import FileSystemLoader

from micro_projects.app import create_app
from micro_projects.web.i18n.compiler import compile_po, load_compiled


@pytest.mark.parametrize(("debug", "shown"), [("1", "edited"), ("0", "first")])
def test_only_debug_mode_reloads_templates(app, monkeypatch, tmp_path, debug, shown):
    monkeypatch.setenv("FLASK_DEBUG", debug)
    templates = create_app(app.extensions["settings"]).jinja_env
    templates.loader = FileSystemLoader(tmp_path)
    page = tmp_path / "page.html"
    page.write_text("first", encoding="utf-8")
    assert templates.get_template("page.html").render() == "first"
    page.write_text("edited", encoding="utf-8")
    os.utime(page, (1, 1))
    assert templates.get_template("page.html").render() == shown


def test_a_shipped_mo_file_is_used_and_a_checkout_compiles_its_own(tmp_path):
    def translate():
        return GNUTranslations(BytesIO(load_compiled(po))).gettext("路灯")

    po = tmp_path / "words.po"
    po.write_text('msgid "路灯"\nmsgstr "the street’s lamp"\n', encoding="utf-8")
    assert translate() == "the street's lamp"
    po.with_suffix(".mo").write_bytes(compile_po(po))
    po.write_text("", encoding="utf-8")
    assert translate() == "the street's lamp"
