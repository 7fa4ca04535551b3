"""A council on its own, set up through the wizard and used over HTTP."""

import re

from sqlalchemy import select

from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.models import Person
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.onboarding import setup_code
from micro_projects.web.transactions import begin_write
from support.walker import FormClient

PLACE = "SQ-LY"
PASSWORD = "一句好记的话，只有我知道"
COMMUNITY = {"name": "柳荫社区", "budget": "20万", "preset": "standalone"}
HOLDERS = {
    "admin": "陈一",
    "moderator": "陈一",
    "worker": "王工",
    "officer": "赵批",
    "district": "钱复",
    "finance": "孙财",
    "affairs": "李监",
    "auditor": "李监",
}
MEMBERS = ("陈一", "林二", "黄三", "周四", "吴五")
PEOPLE = {"members": "陈一 13800000002 3栋201\n林二，3栋202\n黄 三\n周四\n吴五", **HOLDERS}


def open_browser(app):
    return FormClient(app, app.extensions["settings"].base_url)


def run_wizard(app, members=PEOPLE["members"], **community):
    """Return the administrator's browser after setup."""
    with app.app_context():
        code = setup_code.new_code()
    admin = open_browser(app)
    assert "/start/community" in admin.submit("/start", code=code).text
    page = admin.submit("/start/community", **COMMUNITY | community)
    admin.submit(admin.submit(page, **PEOPLE | {"members": members}), password=PASSWORD)
    return admin


def activate(app, name):
    """Return the browser of a role holder who has used their slip."""
    with app.app_context(), begin_write() as at:
        person = db.session.scalars(select(Person.id).where(Person.public_name == name)).one()
        drawn = activation_actions.generate_codes([person])
        activation_actions.put_in_force(CLOCK_ACTOR, place_queries.place(PLACE).id, drawn, at)
    browser = open_browser(app)
    browser.submit(browser.submit("/activate", code=drawn[person]), password=PASSWORD)
    return browser


def issue_codes(staff, count):
    page = staff.submit(f"/c/{PLACE}/invitations", count=str(count))
    return re.findall(r'translate="no">([0-9A-Z-]{14})<', page.text)


def join(app, code, name, household, **account):
    """Return the browser of a resident who has joined with an invitation code. `account` may give their login."""
    browser = open_browser(app)
    page = browser.submit("/register", code=code, name=name, household=household, adult="y")
    browser.submit(page, password=PASSWORD, **account)
    return browser
