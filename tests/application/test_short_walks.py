"""Nothing that a page offers is dead: the short walks of every CI run. The long one is journeys/long_walk.py."""

import pytest

from support.walk import years
from support.walk.walk import Walk

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]
SEED = 1


@pytest.mark.parametrize(
    ("installation", "last_step"), [("council", "project.confirm_papers"), ("district", "project.contract")]
)
def test_short_walk(app, installation, last_step):
    engine = years.begin_year(app, SEED, standalone=installation == "council")
    years.play_until(engine, last_step)
    walk = Walk(SEED)
    walk.go(app, installation, steps=250, days=21, phones=years.list_phones(engine))
    walk.assert_sound()
