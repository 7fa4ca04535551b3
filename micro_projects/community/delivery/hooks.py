"""What delivery answers to the packages below it."""

from __future__ import annotations

from micro_projects.community.delivery.actions import send_codes, send_phone_code
from micro_projects.community.delivery.desk import desk

ANSWERS: dict[tuple[str, str], object] = {
    ("desk", "delivery"): desk,
    ("send_codes", "person"): send_codes,
    ("send_phone_code", "person"): send_phone_code,
}
