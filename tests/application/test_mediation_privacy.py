"""Only the parties and the mediator can read a mediation, and it is encrypted in the database."""

from __future__ import annotations

import os
import zipfile
from io import BytesIO
from pathlib import Path

import pytest
from cryptography.exceptions import InvalidTag
from flask import Flask

from builders.neighbours import COUNSEL, MEDIATOR, OTHER, PARTY, SECRETS
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.rules import ROLES
from micro_projects.community.people.vault import Vault
from micro_projects.demo.founding import Founded
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.neighbourhood.mediation.models import (
    LegalQuestion,
    Mediation,
    MediationLine,
    MediationPart,
)
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = [pytest.mark.seeded, pytest.mark.slow, pytest.mark.xdist_group("played")]

CONFIDENTIAL = (Mediation, MediationPart, MediationLine, LegalQuestion)


def signed_in(app: Flask, login: str):  # type: ignore[no-untyped-def]
    client = app.test_client()
    client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})
    return client


def find_secrets(body: bytes) -> list[str]:
    """Return the secrets found in a response, including inside archives."""
    parts = [body]
    if body.startswith(b"PK"):
        with zipfile.ZipFile(BytesIO(body)) as packed:
            parts += [packed.read(name) for name in packed.namelist()]
    return [secret for secret in SECRETS if any(secret.encode() in part for part in parts)]


def tokens() -> tuple[str, str]:
    return db.session.scalars(db.select(Mediation.token)).one(), db.session.scalars(
        db.select(LegalQuestion.token)
    ).one()


def test_user_with_every_role_finds_opens_and_changes_no_mediation(app: Flask, founded: Founded) -> None:
    """The user holds these roles in the whole district. test_hidden_content.py opens every other page."""
    with app.app_context(), begin_write() as now:
        person, since = founded.actor("resident50", now).id, now.astimezone(ZONE).date()
        for role in set(ROLES) - {"counsel"}:  # the counsel may read residents' legal questions
            people_actions.add_role_holding(CLOCK_ACTOR, founded.district, person, role, since, None, now)
        mediation, question = tokens()
    client = signed_in(app, "resident50")
    client.inspect = False
    for secret in SECRETS:
        results = client.get(f"/search?q={secret}").text
        assert mediation not in results
        assert question not in results
    for path in (f"/mediations/{mediation}", f"/legal/{question}"):
        assert client.get(path).status_code == 404
    for act_ in (
        "say",
        "mediator",
        "recuse",
        "sitting",
        "agreement",
        "agreement/answer",
        "kept",
        "leave",
        "fail",
    ):
        sent = {
            "text": "x",
            "answer": "yes",
            "at-text": "x",
            "as-text": "x",
            "as-until": "2027-12-01",
            "no-text": "x",
        }
        assert client.post(f"/mediations/{mediation}/{act_}", data=sent).status_code == 404


def test_parties_mediator_and_counsel_can_read_their_cases(app: Flask) -> None:
    with app.app_context():
        mediation, question = tokens()
    for login in (PARTY, OTHER, MEDIATOR):
        assert find_secrets(signed_in(app, login).get(f"/mediations/{mediation}").data) == list(SECRETS[:2])
    for login in (PARTY, COUNSEL):
        answer = signed_in(app, login).get(f"/legal/{question}")
        assert find_secrets(answer.data) == [SECRETS[2]]
        assert answer.headers["Cache-Control"] == "no-store"


def test_database_without_key_reveals_no_mediation_content_or_parties(app: Flask) -> None:
    with app.app_context():
        file = Path(str(db.engine.url.database))
        kept = b"".join(part.read_bytes() for part in file.parent.glob(f"{file.name}*") if part.is_file())
        assert not find_secrets(kept)
        for table in CONFIDENTIAL:
            led = {key.column.table.name for column in table.__table__.columns for key in column.foreign_keys}
            assert led <= {"place", "mediation"}
        part = db.session.scalars(db.select(MediationPart)).first()
        case = db.session.scalars(db.select(Mediation)).one()
        assert part is not None
        assert case.key is not None
        with pytest.raises(InvalidTag):
            Vault(os.urandom(32)).open(case.key, "mediation", part.person)
        acts = db.select(AuditEntry).where(
            AuditEntry.act.startswith("mediation.") | AuditEntry.act.startswith("legal.")
        )
        rows = db.session.scalars(acts).all()
        assert len(rows) >= 5
        assert {(row.person_id, row.on_behalf_of) for row in rows} == {(None, None)}
