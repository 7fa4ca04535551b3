"""The home page leads with a ballot, then a rating, and an activity before anything that is only read."""

from datetime import UTC, datetime
from types import SimpleNamespace

import pytest

from micro_projects.portal import rules
from micro_projects.portal.invitations import choose_action
from micro_projects.portal.progress import SuggestedAction

AT = datetime(2026, 3, 2, tzinfo=UTC)
CLASS = SimpleNamespace(
    activity=SimpleNamespace(name="手机课", url="/class", starts_at=AT), status="open", awaits_rating=False
)


@pytest.mark.parametrize(
    ("offer", "rating_code", "urls"),
    [
        (rules.CAST, "P", ["/batch", "/projects/P/evaluate"]),
        (rules.PROJECTS, "P", ["/projects/P/evaluate", "/batch"]),
        (rules.PROPOSE_NOW, None, ["/batch"]),
        (rules.PROJECTS, None, ["/class", "/batch"]),
    ],
)
def test_most_pressing_action_leads_and_the_others_follow(app, offer, rating_code, urls):
    of_batch = SuggestedAction("", "", "/batch", "", None, [], rules.get_urgency(offer))
    counts = SimpleNamespace(rating_code=rating_code, rating_title="坡道", rating_ends=AT)
    with app.test_request_context():
        action = choose_action(of_batch, counts, [CLASS])
    assert [action.url, *(url for _label, url in action.more)] == urls
