"""The largest phone photos pass through the reverse proxy."""

from __future__ import annotations

import os
from io import BytesIO

import pytest
from PIL import Image

from builders.service_requests import ServiceRequestScenario
from micro_projects.community.files.rules import MOST_BYTES
from micro_projects.demo.visitor import Visitor
from support.proxy import Proxy, environment, proxied

__all__ = ["environment", "proxied"]
pytestmark = pytest.mark.integration  # needs nginx


def test_12_mb_photo_uploads_through_reverse_proxy(in_use: ServiceRequestScenario, proxied: Proxy) -> None:
    photo, size = BytesIO(), (2040, 2040)
    Image.frombytes("RGB", size, os.urandom(3 * size[0] * size[1])).save(photo, "PNG", compress_level=0)
    assert 0.99 * MOST_BYTES < len(photo.getvalue()) <= MOST_BYTES
    with proxied.client() as client:
        sent = Visitor(client).submit(
            f"/matters/new?about={in_use.code}",
            files={"photo": ("seat.png", photo.getvalue())},
            topic="work",
            text="座椅松了，坐上去会晃",
        )
    assert "查询码" in sent.text
