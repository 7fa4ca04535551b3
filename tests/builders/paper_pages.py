"""Staff who type and confirm papers on the page, counting their submissions."""

import re
from datetime import date
from io import BytesIO

from builders import papers
from builders.objections import Objecting
from micro_projects.demo.visitor import Page
from micro_projects.web.downloads import WORD
from micro_projects.web.preview import SEEN
from support.client import read_refusal


class _Answer(Page):
    refusal = property(read_refusal)


class PaperPages:
    def __init__(self, works):
        self.works, self.visits = works, Objecting(works)
        self.submissions = []
        """Who sent each form, previews included."""

    def open(self, who=papers.TYPIST, query=""):
        return self.visits.opens(who, f"/projects/{self.works.code}/papers{query}")

    def type(self, page, button="enter", status=200, reason="", who=papers.TYPIST, **parts):
        """Fill in papers, by key such as `payment1`. Each gets a scan unless it says `scans`."""
        values = {"button": button, "reason": reason}
        for key, fields in parts.items():
            for name, value in {"scans": (BytesIO(papers.scan()), "单据.pdf"), **fields}.items():
                values[f"{key}-{name}"] = value.isoformat() if isinstance(value, date) else value
        return self._send(who, page.form("/papers"), values, status)

    @property
    def forms(self):
        return f"/projects/{self.works.code}/papers/forms"

    def prepare(self, kind, status=200, page=None, button="print", sheet=(), **fields):
        """Fill in a form that is to be printed."""
        page = page or self.visits.opens(papers.TYPIST, f"{self.forms}/{kind}")
        values = {f"{kind}1-{name}": value for name, value in fields.items()}
        values |= {f"sheet-{name}": value for name, value in dict(sheet).items()}
        return self._send(papers.TYPIST, page.form(f"/forms/{kind}"), values | {"button": button}, status)

    def print(self, kind, **fields):
        """Fill in a form, and return its Word file."""
        link = re.search(r'href="([^"]*/file\?[^"]*)"', self.prepare(kind, **fields).html)[1]
        return self.download(link)

    def download(self, url):
        answer = self.visits.browser(papers.TYPIST).get(url)
        assert answer.mimetype == WORD, (answer.status, answer.location)
        return answer.data

    def confirm(self, page, status=200, **values):
        return self._send(papers.CONFIRMER, page.form("/papers/confirm"), values, status)

    def _send(self, who, form, values, status):
        self.submissions.append(who)
        browser = self.visits.browser(who)
        browser.confirms = False
        answer = browser.post(form.action, data={**form.values, **values})
        if answer.status_code == 303:
            answer = browser.get(answer.headers["Location"])
        browser.confirms = True
        page = _Answer(answer.request.url, answer.status_code, answer.text)
        if preview := next((form for form in page.forms if SEEN in form.offered), None):
            return self._send(who, preview, {}, status)
        assert page.status == status, page.errors or page.text[:1500]
        return page
