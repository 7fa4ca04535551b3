"""A small proposal is approved within 20 days of any cut-off, and nobody works at a weekend."""

from contextlib import closing
from datetime import timedelta

import pytest
from sqlalchemy import select

from builders import cycles
from builders.simplified import TEA, Batch
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.cycles.presets import build_ruleset
from micro_projects.demo.browsing import browser
from micro_projects.demo.small_batch import START, SmallBatch
from micro_projects.demo.small_ideas import SMALL_IDEAS
from micro_projects.demo.stage import Stage
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.web.formatting import ZONE
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.mark.parametrize(("weekday", "days"), list(enumerate((17, 17, 19, 19, 19, 18, 17))))
def test_approval_follows_the_cut_off_within_20_days(app, clock, founded, weekday, days):
    clock.move_to(midnight(START.date(), ZONE) + timedelta(days=weekday + 1))
    closes_at = cycles.dates(clock.now())["proposing"][1].astimezone(ZONE)
    cut_off = closes_at.date() - timedelta(days=1)
    assert cut_off.weekday() == weekday
    with app.app_context():
        code = Batch(app, clock, founded).begin(build_ruleset("standalone")).seconded(TEA).code
    weekend_days = 7 - closes_at.weekday() if closes_at.weekday() > 4 else 0
    clock.move_to(closes_at + timedelta(days=weekend_days, hours=9))
    with closing(Stage(app, clock, lambda: browser(app), PASSWORD, print)) as stage:
        batch = SmallBatch(stage, cut_off, SMALL_IDEAS[:1])
        batch.proposals = [code]
        batch.decide()
    with app.app_context():
        approved_at = db.session.scalars(select(Project.born_at)).one()
        work = select(AuditEntry.at).where(AuditEntry.at >= closes_at, AuditEntry.person_id.is_not(None))
        assert max(at.astimezone(ZONE).weekday() for at in db.session.scalars(work)) <= 4
    assert (approved_at.astimezone(ZONE).date() - cut_off).days == days <= 20
