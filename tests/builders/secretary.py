"""A standalone council whose staff use the pages, and whose submissions are counted by stage."""

import re
from collections import Counter
from datetime import date, datetime, time, timedelta
from html import unescape
from io import BytesIO

from pypdf import PdfReader

from builders import joining
from builders.sheets import draw_sheet
from builders.sole_community import COMMUNITY, HOLDERS, PASSWORD, PLACE, open_browser
from builders.word_files import read_codes, read_text
from micro_projects.demo.invoices import draw_receipt
from micro_projects.demo.visitor import Page
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.facts.rules import PAYING
from micro_projects.onboarding import setup_code
from micro_projects.server.scheduler import tick
from micro_projects.web.formatting import ZONE

NAMES = list(dict.fromkeys(HOLDERS.values()))
ROLL = [
    (f"{surname}{first}{second}", f"{building}栋{floor}0{door}")
    for building, surname in enumerate("郑冯何吕施张孔曹严华", 1)
    for floor, first in enumerate("文建志国玉秀", 1)
    for door, second in enumerate("民安平宁康", 1)
]
SIGNED_IN_FOR = timedelta(days=28)


class Office:
    def __init__(self, app, clock):
        self.app, self.clock = app, clock
        self.staff, self.residents = {}, []
        self.stage = ""
        self.submissions = Counter()
        self._scan_count = 0
        self._sheets = {}
        self._visited_at = clock.at

    def _open_counted_browser(self):
        browser = open_browser(self.app)
        browser.client.event_hooks["request"].append(self._count)
        return browser

    def _count(self, request):
        self.submissions[self.stage] += request.method == "POST"

    def set_up(self, budget):
        """Run the wizard, activate the staff, import the roll, and admit six residents, who set no password."""
        with self.app.app_context():
            code = setup_code.new_code()
        browsers = {name: self._open_counted_browser() for name in NAMES}
        self.staff = {role: browsers[name] for role, name in HOLDERS.items()}
        admin = self.staff["admin"]
        admin.submit("/start", code=code)
        page = admin.submit("/start/community", **COMMUNITY | {"budget": budget})
        admin.submit(admin.submit(page, members="\n".join(NAMES), **HOLDERS), password=PASSWORD)
        form = admin.get(f"/people/{PLACE}/slips").form("/slips")
        slips = PdfReader(BytesIO(admin.client.post(form.action, data=form.values).content))
        text = "\n".join(sheet.extract_text() for sheet in slips.pages)
        for name in NAMES[1:]:
            code = re.search(r"\w{4} \w{4} \w{4}", text.partition(name)[2], re.ASCII)[0]
            browsers[name].submit(browsers[name].submit("/activate", code=code), password=PASSWORD)
        joining.import_list(self.staff["worker"], ROLL)
        self.residents, lines = zip(*(joining.apply(self.app, *row) for row in ROLL[::50]), strict=True)
        joining.confirm(self.staff["worker"], lines)
        for resident in self.residents:
            resident.get("/join/status")

    @property
    def today(self):
        return self.clock.at.astimezone(ZONE).date()

    def go_to(self, day, hour=14):
        """Move the clock, and run the scheduler once. Staff look in often enough to stay signed in."""
        moment = datetime.combine(day, time(hour), ZONE)
        assert moment > self.clock.at
        while moment - self._visited_at > SIGNED_IN_FOR:
            self.clock.move_to(self._visited_at + SIGNED_IN_FOR)
            self._visited_at = self.clock.at
            for browser in {*self.staff.values()}:
                browser.get("/account")
        self.clock.move_to(moment)
        self.tick()

    def tick(self):
        self.clock.forward(timedelta(minutes=5))
        tick(self.app)
        sign_due(self.app)

    def scan(self):
        """Return a photograph unlike any earlier one."""
        self._scan_count += 1
        return "scan.jpg", draw_receipt(str(self._scan_count))

    def submit(self, role, path, end="", scans=(), **fields):
        """Fill in a form, with a photograph in each field of `scans`."""
        values = {name: str(value) if isinstance(value, date) else value for name, value in fields.items()}
        if isinstance(path, str) and "?" in path:  # the client drops an action's query
            page = self.staff[role].get(path)
            page.form(end).action = end = path
            path = page
        return self.staff[role].submit(path, end, {name: self.scan() for name in scans} or None, **values)

    def read(self, path, role=None):
        """Return the text of a page, as a resident sees it unless a role is given."""
        page = (self.staff[role] if role else self.residents[0]).get(path)
        return Page(path, page.status, page.text).text

    def find_link(self, role, path, part):
        page = self.staff[role].get(path) if isinstance(path, str) else path
        return unescape(re.search(f'href="([^"#]*{part}[^"#]*)', page.text.partition("<main")[2])[1])

    def download(self, path):
        answer = self.staff["worker"].client.get(path)
        assert answer.status_code == 200, path
        return answer.content

    def meet(self, day):
        """Call a meeting for the evening, hold it on paper, and enter and confirm its record."""
        called = self.submit(
            "moderator", f"/c/{PLACE}/sessions/new", starts_at=f"{day}T19:00", venue="活动室"
        )
        self.go_to(day, 18)
        self.go_to(day, 21)
        record = self.staff["moderator"].get(f"{called.path}/paper")
        members = record.form("/paper").choices["present"]
        self.submit("moderator", record, "/paper", ["scan"], present=members, ended_at=f"{day}T20:10")
        self.submit("affairs", f"{called.path}/paper/review", "/paper/confirm")

    def post_notices(self, **fields):
        """Hang up all the notices that the worker's tasks name."""
        self.tick()
        make_due(self.app)
        self.submit(
            "worker", self.find_link("worker", "/desk", r"/notices/[\w.-]+/report"), "/report", **fields
        )

    def print_application(self, code):
        """Print a proposal's application, and return its text."""
        self.submit("worker", f"/proposals/{code}/application", "/application")
        return self._keep_sheet(code, "application", f"/proposals/{code}/application.docx", {})

    def print_form(self, code, kind, **fields):
        """Fill in a project's form, and return its text."""
        path = f"/projects/{code}/papers/forms/{kind}"
        typed = {f"{kind}1-{name}": value for name, value in fields.items()}
        page = self.staff["worker"].get(path)
        if not typed.keys() <= page.form(path).names:
            page = self.submit("worker", page, path, button=f"{kind}1")  # one more row
        page = self.submit("worker", page, path, button="print", **typed)
        return self._keep_sheet(code, kind, self.find_link("worker", page, r"/file\?"), fields)

    def _keep_sheet(self, code, kind, path, fields):
        """A request comes back as the bank's voucher, and any other form as itself, signed."""
        body = self.download(path)
        if kind not in PAYING:
            self._sheets[code, kind] = read_codes(body)[0], fields
        return read_text(body)

    def enter(self, code, **papers):
        """Type one paper of each kind, signed by everybody who is offered, and have finance confirm them."""
        path = f"/projects/{code}/papers"
        page = self.staff["worker"].get(path)
        fields, scans = {}, {}
        for kind, values in papers.items():
            sheet_code, printed = self._sheets.pop((code, kind), (None, {}))
            scans[f"{kind}1-scans"] = _photograph_sheet(sheet_code) if sheet_code else self.scan()
            fields |= {f"{kind}1-{name}": str(value) for name, value in (printed | values).items()}
            if signers := page.form("/papers").choices.get(f"{kind}1-signers"):
                fields[f"{kind}1-signers"] = signers
        self.staff["worker"].submit(page, "/papers", scans, **fields)
        self.submit("finance", path, "/papers/confirm")


def _photograph_sheet(sheet_code):
    saved = BytesIO()
    draw_sheet(sheet_code).save(saved, "JPEG")
    return "sheet.jpg", saved.getvalue()
