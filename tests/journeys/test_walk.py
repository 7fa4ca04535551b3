"""A walk repeats exactly, and reports a dead offer with all that is needed to find it again."""

import pytest
from flask import request, request_finished

from support.walk.walk import Walk

pytestmark = pytest.mark.founded


def offer_dead_button(_app, response):
    if request.path == "/letters":
        button = '<form method="post" action="/nowhere"><button>反映</button></form></main>'
        response.set_data(response.get_data(as_text=True).replace("</main>", button))


def test_a_dead_button_is_reported_and_met_again(app):
    walks = Walk(7), Walk(7)
    with request_finished.connected_to(offer_dead_button):
        for walk in walks:
            walk.go(app, "district", steps=60, days=2)
    with pytest.raises(
        AssertionError,
        match=r"Seed 7, district, step \d+, .*: \w+ \(\w+.*\)\n  /letters offers “反映”\n  POST /nowhere answers 404",
    ):
        walks[0].assert_sound()
    assert walks[0].trail == walks[1].trail
