"""Hidden content of any kind and confidential cases appear on no page and in no file, whatever the user's roles."""

import zipfile
from io import BytesIO

import pytest
from sqlalchemy import select, true

from builders.neighbours import SECRETS
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.rules import ROLES
from micro_projects.db.user_text import list_columns, list_written_columns
from micro_projects.deliberation.moderation import queries, review_actions, review_queries
from micro_projects.deliberation.moderation.models import Contribution
from micro_projects.disclosure.log.models import ContentPart
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.disclosure.masks.cells import Record, read_cells
from micro_projects.disclosure.masks.rules import HIDDEN
from micro_projects.extensions import Base, db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.integrity_checks import findings
from support.routes import addresses

pytestmark = [pytest.mark.seeded, pytest.mark.slow, pytest.mark.xdist_group("played")]


def hide_all(founded):
    """Report and hide every contribution; return them by their text."""
    hidden = {}
    for n, contribution in enumerate(db.session.scalars(select(Contribution)).all()):
        content = review_queries.get_contribution_text(contribution.kind, contribution.said_id)
        hidden[content.text] = contribution.kind, content.url
        if queries.hidden(contribution.kind, [contribution.said_id]):
            continue
        with begin_write() as now:
            reporter = founded.actor(f"resident{51 + n % 10}", now)
            if reporter.id == content.author_id:
                reporter = founded.actor("resident49", now)
            review = review_queries.by_id(
                review_actions.report(reporter, contribution, "personal", "有电话", now).review_id
            )
            offices = (
                founded.actor(login, now) for login in ("moderator", "moderator2", "affairs", "officer")
            )
            by = next(official for official in offices if review_actions.may_decide(official, review, now))
            review_actions.decide(by, review, True, "personal", "写了别人的电话。", now)
    return hidden


def unpacked(body):
    if not body.startswith(b"PK"):
        return body
    with zipfile.ZipFile(BytesIO(body)) as packed:
        return b"".join(unpacked(packed.read(name)) for name in packed.namelist())


def read_columns(choose):
    cells = {}
    for table in filter(choose, Base.metadata.tables):
        cells |= read_cells(table, choose(table), true())
    return cells


@pytest.mark.parametrize("is_reversed", [False, True])
def test_every_user_written_column_is_masked_and_restored(app, founded, is_reversed):
    with app.app_context():
        before, problems = read_columns(list_columns), findings()
        models = {mapper.local_table.name: mapper.class_ for mapper in Base.registry.mappers}
        with begin_write() as now:
            tables = sorted(filter(list_written_columns, models), reverse=is_reversed)
            rows = [row for table in tables for row in db.session.scalars(select(models[table]).limit(1))]
            for row in rows:
                mask_actions.hide("all", row, getattr(row, "place_id", founded.community), now)
        records = {Record.of(row) for row in rows if row.__tablename__ != "motion"}  # the system worded it
        shown = {
            cell: text for cell, text in read_columns(list_written_columns).items() if cell.record in records
        }
        assert set(shown.values()) == {HIDDEN}
        assert findings() == problems
        with begin_write():
            mask_actions.lift("all")
        after = read_columns(list_columns)
        assert {cell: (text, after[cell]) for cell, text in before.items() if after[cell] != text} == {}


def test_user_with_every_role_sees_hidden_or_confidential_content_on_no_page(app, founded):
    with app.app_context():
        hidden = hide_all(founded)
        with begin_write() as now:
            person, since = founded.actor("resident50", now).id, now.astimezone(ZONE).date()
            for role in set(ROLES) - {"counsel"}:  # the counsel may read residents' legal questions
                people_actions.add_role_holding(CLOCK_ACTOR, founded.district, person, role, since, None, now)
        logged = b"".join(db.session.scalars(select(ContentPart.body).where(ContentPart.body.is_not(None))))
        about = {url.split("#")[0].split("/")[2] for _, url in hidden.values()}
        codes = db.session.scalars(select(SubjectRow.code).where(SubjectRow.code.in_(about))).all()
    assert {kind for kind, _ in hidden.values()} >= {
        "comment",
        "question",
        "argument",
        "statement",
        "matter",
        "impression",
    }
    paths = {address.path for address in addresses(app) if address.path} | {url for _, url in hidden.values()}
    paths |= {
        rule.build({"code": code})[1]
        for rule in app.url_map.iter_rules()
        if "GET" in rule.methods and rule.arguments == {"code"}
        for code in codes
    }
    client = app.test_client()
    client.inspect = False
    client.post("/sign-in", data={"login": "resident50", "password": PASSWORD, "next": ""})
    hidden.pop(HIDDEN, None)  # a post that the seed had hidden already reads as the placeholder
    found = []
    opened = 0
    for path in sorted(paths):
        answer = client.get(path)
        opened += answer.status_code == 200
        body = unpacked(answer.data)
        assert [secret for secret in SECRETS if secret.encode() in body] == [], path
        found += [(path, kind, text) for text, (kind, _) in hidden.items() if text and text.encode() in body]
    assert opened > 150
    # Text that a notice already quoted is in the signed log, and only a redaction removes it.
    assert [hit for hit in found if not (hit[0].startswith("/evidence/") and hit[2].encode() in logged)] == []
