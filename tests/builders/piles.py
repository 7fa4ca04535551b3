"""A pile sent as `pile.js` sends it."""

from io import BytesIO

from lxml import html

from micro_projects.web.errors import PROBLEM

HEADERS = {"Accept": PROBLEM, "X-Background-Upload": "1"}


class Sender:
    """A tab in which `files`, a dict of bodies by name, have been chosen."""

    def __init__(self, browser, files, stamp=1, place="FT-LH"):
        self.browser, self.files, self.url = browser, list(files.items()), f"/c/{place}/scans"
        sizes = [len(body) for body in files.values()]
        answer = self.post("begin", name=list(files), size=sizes, stamp=[stamp] * len(files))
        assert answer.status_code == 200, answer.text
        self.pile, self.needed = answer.json["pile"], dict(answer.json["needed"])

    def post(self, step, **fields):
        return self.browser.post(f"{self.url}/{step}", data=fields, headers=HEADERS)

    def send(self, position):
        name, body = self.files[self.needed[position]]
        return self.post("send", pile=self.pile, position=position, file=(BytesIO(body), name))

    def send_all(self):
        for position in self.needed:
            assert self.send(position).status_code == 204

    def list_outcomes(self):
        """Return the lines that say where each page went, the newest first."""
        progress = html.fromstring(self.browser.get(f"{self.url}/progress?sending={self.pile}").text)
        lines = progress.xpath(f"//*[@id='pile-{self.pile}']//*[@class='pile-outcomes']/li")
        return [" ".join(" ".join(line.itertext()).split()) for line in lines]
