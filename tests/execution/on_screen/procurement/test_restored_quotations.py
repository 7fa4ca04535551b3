"""Bidders are notified when restoring a backup may have lost their quotations or withdrawals."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from sqlalchemy import select

from builders import outages
from micro_projects.app import create_app
from micro_projects.community.inbox.models import Notification
from micro_projects.execution.on_screen.procurement import actions, sealing
from micro_projects.execution.project import queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.ops import backup
from micro_projects.web.transactions import begin_write
from support import ballot

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.mark.parametrize(("meanwhile", "told"), [("", "重新办理"), ("over", "无法补办"), ("key", "无法补办")])
def test_invited_contractor_is_notified_after_backup_restore(
    works, settings, databases, database_kind, tmp_path, meanwhile, told
):
    works.born().registered().procuring()
    invitation, contractor = queries.procurement(works.project.id), works.as_("contractor1")
    ballot.stamp_newest_migration(settings.database_url)
    outages.record_heartbeat(served=True)
    backup.back_up(works.app, tmp_path / "copy")
    works.clock.forward(timedelta(hours=1))
    with begin_write() as now:
        actions.quote(contractor, works.project, Money.yuan(16_000), 30, "含安装", now)
    if meanwhile == "over":
        works.clock.move_to(invitation.opens_at)
    if meanwhile == "key":
        sealing.pairs().path(invitation.public_key).unlink()
    db.session.rollback()
    app = create_app(replace(settings, database_url=databases.bare(database_kind)), works.clock)
    with app.app_context():
        try:
            backup.restore(app, tmp_path / "copy")
            query = select(Notification.msgid).where(
                Notification.person_id == contractor.id, Notification.msgid.contains("备份")
            )
            assert [told in msgid for msgid in db.session.scalars(query)] == [True]
        finally:
            db.session.remove()
            db.engine.dispose()
