"""Follow the links and send the forms that pages offer, to find those that answer 403."""

import io
from urllib.parse import urljoin, urlsplit

import httpx
from sqlalchemy import event
from sqlalchemy.orm import Session
from werkzeug.exceptions import HTTPException

from micro_projects.demo.simulation.answers import fill_form
from micro_projects.demo.simulation.pages import Page
from micro_projects.web.access import ANYONE, GUARDED, TABLE
from micro_projects.web.formatting import ZONE


class _Allowed(BaseException):
    """Stops a form that was about to be saved, so that the other offers still apply."""


def _stop_commit(_session):
    raise _Allowed


class Offers:
    """One user's links and forms: one for each pair of an offering view and a target view."""

    def __init__(self, app, client):
        self.app, self.client = app, client
        self.routes = app.url_map.bind("")
        self.statuses, self.links, self.forms = {}, {}, {}

    def note(self, endpoint, path, response):
        """Remember how a page answered, and what it offers."""
        self.statuses[path] = response.status_code
        if response.status_code != 200 or response.mimetype != "text/html" or not response.data:
            return
        page = Page(httpx.Response(200, text=response.text, request=httpx.Request("GET", path)))
        for href in page.root.xpath("//a/@href"):
            url = urljoin(path, href).partition("#")[0]
            if url.startswith("/") and (target := self._find_endpoint(url, "GET")):
                self.links.setdefault((endpoint, target), (path, url))
        for form in page.forms:
            self.forms.setdefault((endpoint, self._find_endpoint(form.url, "POST")), form)

    def list_forbidden(self):
        """Return the offers that answer 403. A public view is opened again only if it has refused this user."""
        refusing = {self._find_endpoint(url, "GET") for url, status in self.statuses.items() if status == 403}
        wrong = []
        for (_source, target), (path, url) in self.links.items():
            is_public = TABLE.get(GUARDED.get(self.app.view_functions[target]), ANYONE) == ANYONE
            if url not in self.statuses and (target in refusing or not is_public):
                self.statuses[url] = self.client.get(url, buffered=True).status_code
            if self.statuses.get(url) == 403:
                wrong.append(f"{path} links to {url}: 403")
        event.listen(Session, "before_commit", _stop_commit)
        try:
            return wrong + [fault for form in self.forms.values() if (fault := self._send(form))]
        finally:
            event.remove(Session, "before_commit", _stop_commit)

    def _send(self, form):
        if form.path.endswith("/sign-out") or not form.element.xpath(".//button|.//input[@type='submit']"):
            return None
        data, files = fill_form(form, {}, self.app.extensions["clock"].now().astimezone(ZONE))
        data |= {name: (io.BytesIO(content), file, kind) for name, (file, content, kind) in files.items()}
        try:
            response = self.client.open(form.url, method="POST", data=data)
        except _Allowed:
            return None
        is_forbidden = response.status_code == 403
        return is_forbidden and f"{form.page.path} has a form for {form.url}: 403 {response.refusal}"

    def _find_endpoint(self, url, method):
        try:
            return self.routes.match(urlsplit(url).path, method)[0]
        except HTTPException:
            return None
