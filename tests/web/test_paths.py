"""A path that is remembered is the one that Flask would have built; so is what signs a session."""

import pytest
from flask import Flask, url_for
from itsdangerous import BadSignature

ASKED = [
    ("front.community", {"place": "FT-LH"}),
    ("front.search", {"q": "路灯 & 扶手", "after": None}),
    ("front.search", {"q": 1}),
    ("front.search", {"q": True}),
    ("front.search", {"q": ["一", "二"]}),
    ("front.search", {"q": "长" * 5000}),
    ("front.home", {"_anchor": "main"}),
    ("front.home", {"_external": True}),
    (".search", {}),
]


@pytest.mark.parametrize("base", ["http://127.0.0.1", "https://localhost/district"])
def test_at_any_address_and_asked_again(app: Flask, base: str) -> None:
    for where in ("http://127.0.0.1/elsewhere", base, base):
        with app.test_request_context("/", base_url=where):
            for endpoint, values in ASKED:
                assert url_for(endpoint, **values) == Flask.url_for(app, endpoint, **values)


def test_a_path_asked_for_again_is_not_built_again(app: Flask) -> None:
    with app.test_request_context("/"):
        assert url_for("front.community", place="FT-LH") is url_for("front.community", place="FT-LH")


def test_the_clock_and_commands_get_the_same_path_without_a_request(app: Flask) -> None:
    with app.app_context():
        assert url_for("front.cycle", place="FT-LH", year=2026, after=None) == "/c/FT-LH/2026"


def test_a_session_holds_under_its_own_key_alone(app: Flask) -> None:
    signer, first = app.session_interface.get_signing_serializer, app.secret_key
    cookie = signer(app).dumps({"_user_id": "1:1"})
    assert signer(app) is signer(app)
    other = Flask("other")
    other.secret_key = "another"
    with pytest.raises(BadSignature):
        signer(other).loads(cookie)
    other.config["SECRET_KEY_FALLBACKS"] = [first]
    assert signer(other).loads(cookie) == {"_user_id": "1:1"}


def test_a_program_may_add_a_view_that_is_a_coroutine(app: Flask) -> None:
    async def view() -> None:
        """Flask runs it by way of asgiref, which that program brings along."""

    app.async_to_sync = lambda given: ("in a loop", given)
    assert app.ensure_sync(view) == ("in a loop", view)
