"""Small purchases, services and paper documents, driven through their forms."""

from dataclasses import dataclass

import httpx

from builders.projects import SUPERVISOR, Works
from micro_projects.demo.invoices import draw_receipt
from micro_projects.demo.pictures import picture
from micro_projects.demo.visitor import Visitor
from micro_projects.extensions import db
from support.founded import PASSWORD


def make_uploads(*names):
    return {name: ("photo.jpg", picture(name, 90), "image/jpeg") for name in names}


@dataclass
class ProjectForms:
    """Opens and submits the pages of the current project. A refused form raises `Stuck` with the page's text."""

    works: Works

    def connect(self):
        def serve(environ, start_response):
            with self.works.app.app_context():  # or the request would share the test's context
                return self.works.app(environ, start_response)

        return httpx.Client(transport=httpx.WSGITransport(app=serve), base_url="http://localhost")

    def sign_in(self, login):
        db.session.rollback()
        visitor = Visitor(self.connect(), login)
        return visitor.sign_in(PASSWORD) if login else visitor

    def open(self, login, tail=""):
        return self.sign_in(login).get(f"/projects/{self.works.code}{tail}")

    def submit(self, login, tail, uploads=(), action="", **fields):
        path = f"/projects/{self.works.code}{tail}"
        files = uploads if isinstance(uploads, dict) else make_uploads(*uploads)
        page = self.sign_in(login).submit(path, action or tail, files or None, **fields)
        db.session.expire_all()
        return page

    def record_purchase(self, login="worker1", scan=None, more_files=None, **changes):
        today = self.works.today().isoformat()
        fields = {
            "text": "已经办完。",
            "declared": "y",
            "lines-0-delivered_on": today,
            "lines-0-quantity": "40",
            "receipts-0-seller": "街坊茶点铺",
            "receipts-0-title": "茶点",
            "receipts-0-amount": "5800",
            "receipts-0-issued_on": today,
            "receipts-0-number": "00120034",
        }
        if self.works.project.kind == "service":
            fields |= {"asked": "30", "satisfied": "28"}
        files = make_uploads("photo1") | {"receipts-0-scan": ("scan", scan or draw_receipt(self.works.code))}
        return self.submit(login, "/purchase", files | (more_files or {}), **fields | changes)

    def cosign(self, **changes):
        items = self.open(SUPERVISOR, "/acceptance/cosign").form("/cosign").choices
        return self.submit(SUPERVISOR, "/acceptance/cosign", **dict.fromkeys(items, "passed") | changes)
