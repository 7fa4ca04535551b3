"""A project, driven through its forms."""

from dataclasses import dataclass

import httpx

from builders.projects import SUPERVISOR, Works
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

    def cosign(self, **changes):
        items = self.open(SUPERVISOR, "/acceptance/cosign").form("/cosign").choices
        return self.submit(SUPERVISOR, "/acceptance/cosign", **dict.fromkeys(items, "passed") | changes)
