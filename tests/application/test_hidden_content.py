"""Hidden content of any kind appears on no page and in no file, for any user."""

import re
import zipfile
from io import BytesIO

import pytest
from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.rules import ROLES
from micro_projects.deliberation.moderation import queries, review_actions, review_queries
from micro_projects.deliberation.moderation.models import Contribution
from micro_projects.deliberation.moderation.notifications import QUOTED
from micro_projects.deliberation.moderation.rules import KINDS
from micro_projects.disclosure.log.models import ContentPart
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.people import People
from support.routes import addresses

pytestmark = [pytest.mark.seeded, pytest.mark.slow, pytest.mark.xdist_group("played")]
LEADS = re.compile(r'href="(/disclosures/[^/]+/(\d+)/withhold\?part=([^"]+))"')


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


def test_officer_is_linked_to_every_log_part_quoting_hidden_content(app, founded, client):
    with app.app_context():
        hidden = [text.encode() for text in hide_all(founded) if text]
        parts = db.session.execute(select(ContentPart.index, ContentPart.name, ContentPart.body)).all()
        quoted = {
            (index, name) for index, name, body in parts if body and any(text in body for text in hidden)
        }
        officer = founded.actor("officer", app.extensions["clock"].now()).id
        pages = db.session.scalars(
            select(Notification.url).where(Notification.person_id == officer, Notification.msgid == QUOTED)
        ).all()
    people = People(client).as_("officer")
    led = {found[0]: (int(found[1]), found[2]) for page in pages for found in LEADS.findall(people.get(page))}
    assert len(quoted) > 8
    assert set(led.values()) == quoted
    form = min(led)
    assert re.findall(r'<input checked [^>]*value="([^"]+)"', people.get(form)) == [led[form][1]]
    assert not [page for page in pages if LEADS.search(people.as_("resident01").get(page))]


def test_user_with_every_role_sees_hidden_content_on_no_page(app, founded):
    with app.app_context():
        hidden = hide_all(founded)
        with begin_write() as now:
            person, since = founded.actor("resident50", now).id, now.astimezone(ZONE).date()
            for role in ROLES:
                people_actions.add_role_holding(CLOCK_ACTOR, founded.district, person, role, since, None, now)
        logged = b"".join(db.session.scalars(select(ContentPart.body).where(ContentPart.body.is_not(None))))
        about = {url.split("#")[0].split("/")[2] for _, url in hidden.values()}
        codes = db.session.scalars(select(SubjectRow.code).where(SubjectRow.code.in_(about))).all()
    assert {kind for kind, _ in hidden.values()} == set(KINDS)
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
    found = []
    for path in sorted(paths):
        body = unpacked(client.get(path).data)
        found += [(path, kind, text) for text, (kind, _) in hidden.items() if text and text.encode() in body]
    # Text that a notice already quoted is in the signed log, and only a redaction removes it.
    assert [hit for hit in found if not (hit[0].startswith("/evidence/") and hit[2].encode() in logged)] == []
