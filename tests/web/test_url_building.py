"""URLs are built by Flask, also where there is no request."""

from flask import Flask, request, url_for


def test_url_defaults_are_not_shared_between_requests(app: Flask) -> None:
    app.url_default_functions = {None: [lambda endpoint, values: values.update(q=request.args["q"])]}
    for word in ("one", "two"):
        with app.test_request_context(f"/?q={word}"):
            assert url_for("front.home") == f"/?q={word}"


def test_url_for_gives_relative_path_outside_a_request(app: Flask) -> None:
    with app.app_context():
        assert url_for("front.cycle", place="FT-LH", year=2026, after=None) == "/c/FT-LH/2026"


def test_async_views_are_supported(app: Flask) -> None:
    async def view() -> None:
        """Flask runs it by way of asgiref, which that program brings along."""

    app.async_to_sync = lambda given: ("in a loop", given)
    assert app.ensure_sync(view) == ("in a loop", view)
