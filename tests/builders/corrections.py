"""Corrections, made through their pages."""

import io

from sqlalchemy import select

from builders.purchases import ProjectForms
from micro_projects.disclosure.corrections import actions
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.records import Assessment, Edit
from micro_projects.extensions import db
from micro_projects.server.scheduler import tick
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings


class CorrectionForms(ProjectForms):
    def read(self, path, login=""):
        return self.sign_in(login).get(path)

    def download(self, path):
        return self.read(path).file.decode()

    def correct(self, login, code, kind, values, files=None, reason="录入时写错了", number=1):
        fields = {f"new-{name}": value for name, value in values.items()} | (
            {"reason": reason} if reason else {}
        )
        page = self.sign_in(login).submit(f"/corrections/{code}/{kind}/{number}", files=files, **fields)
        db.session.rollback()
        db.session.expire_all()
        return page

    def confirm(self, login, code):
        visitor = self.sign_in(login)
        page = visitor.get(f"/corrections/{code}")
        page.forms[:] = [form for form in page.forms if "note" not in form.offered]
        page = visitor.send(page, choice="confirm")
        db.session.rollback()
        db.session.expire_all()
        return page

    def correct_halfway(self, record, values, fields=()):
        """Publish a correction by two people, as earlier releases did: without rebuilding anything."""
        with begin_write() as now:
            edit = Edit(values, "写错了", self.works.as_("officer"), is_clerical=False, rebuilt=fields)
            correction = actions._store_correction(record, edit, Assessment(), now)
            actions._publish_and_apply(self.works.as_("finance"), correction, record, edit, Assessment(), now)

    def assert_sound(self, folder, scope="FT-LH/2026"):
        """Neither `doctor` nor `verify` finds a fault, and nothing waits to be rebuilt."""
        db.session.rollback()
        tick(self.works.app)
        problems = findings()
        assert not problems, problems
        assert not db.session.scalar(select(Correction.code).filter_by(kind="rebuilding", decided_at=None))
        path = folder / "bundle.zip"
        path.write_bytes(b"".join(bundle.make(scope)))
        faults = verify(str(path), to=io.StringIO()).faults
        assert not faults, faults
