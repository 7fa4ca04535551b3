"""English pages call a place by its English name; what was signed, logged or printed keeps its Chinese one."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

import pytest
from sqlalchemy import update

from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.routes import addresses

if TYPE_CHECKING:
    from flask import Flask

pytestmark = [pytest.mark.seeded, pytest.mark.slow, pytest.mark.xdist_group("played")]
MARK = "今名"
"""Prefixed to every Chinese area name, to tell names read from the area from those in stored text."""
READERS = ("worker1", "resident01", "admin", "finance", "officer", "moderator", "auditor")
OWN = ("/desk", "/account", "/account/data")


def test_english_pages_do_not_show_chinese_area_names(app: Flask) -> None:
    with app.app_context(), begin_write():
        db.session.execute(update(Place).values(name=MARK + Place.name))
    clients = [app.test_client() for _ in READERS]
    for login, client in zip(READERS, clients, strict=True):
        assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303
        client.post("/preferences", data={"lang": "en"})
    found, seen = {}, 0
    for _endpoint, path in addresses(app):
        if path is None or re.search(r"\.[a-z]+$", path):
            continue
        for client in clients:
            answer = client.get(path)
            if answer.status_code == 200 and answer.mimetype == "text/html":
                seen += 1
                if matches := re.findall(f".{{0,40}}{MARK}.{{0,12}}", answer.text):
                    found[path] = matches[:4]
            if answer.status_code != 403 and path not in OWN:
                break
    assert seen > 150
    assert found == {}, "\n".join(f"{path} {matches}" for path, matches in found.items())
