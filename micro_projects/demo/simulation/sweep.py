"""Open the pages and exports of a year's records, and judge what hiding and correcting have left of them."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from urllib.parse import urljoin, urlsplit

import httpx
from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.moderation.post_queries import SECTIONS
from micro_projects.demo.browsing import browser
from micro_projects.demo.simulation import checks
from micro_projects.demo.simulation.downloads import iter_texts
from micro_projects.demo.simulation.initiatives import AUTHORS
from micro_projects.demo.simulation.installation import SUCCESSOR
from micro_projects.demo.simulation.marks import MARK, MarkedPost
from micro_projects.demo.simulation.pages import Page
from micro_projects.demo.simulation.world import World
from micro_projects.disclosure.log.models import Log, LogEntry, Notice
from micro_projects.extensions import db

_FOLLOWED = re.compile(
    r"/(proposals|projects|notices|sessions|rounds|findings|inspections|matters|corrections|library|words/on)/"
    r"|/open-data/.*/|/letters$"
)
_SIGNED = re.compile(
    r"^/evidence/|!.*evidence|^/notices/[^/]*\.json|/(round\.json|result\.json|records\.pb)$"
)
"""Raw log entries and bundles, which keep hidden text until it is redacted."""
_MAY_LOSE_TEXT = re.compile(r"^/evidence/|!.*evidence|^/disclosures/|^/c/[^/]+(/notices(\.atom)?)?$")
"""A redacted entry is replaced by a new one, and the latest news moves on."""
_COMMUNITY_PAGES = (
    *("", "/notices", "/notices.atom", "/notices.ics", "/sessions", "/sessions.ics", "/activities"),
    *("/proposals", "/projects", "/oversight", "/words", "/map.geojson"),
)
_REPORTS = ("annual.docx", "audit.docx", "ledger.xlsx", "disclosures", "disclosures.xlsx")
_INBOX = "/letters"


@dataclass
class Reading:
    """What one reader found."""

    marks: dict[str, Counter[str]] = field(default_factory=lambda: defaultdict(Counter))
    """By path. The pages of one list count together."""
    errors: list[str] = field(default_factory=list)


def read_baseline(world: World) -> Reading:
    """Note where a visitor finds each mark before posts are hidden."""
    reading = read_pages(browser(world.app), _list_start_paths(world))
    reading.marks[_INBOX] = _read_inbox(world)
    return reading


def sweep_pages(world: World, baseline: Reading) -> list[str]:
    """Return the server errors, the hidden text that is still shown and the other text that went missing."""
    paths = [*_list_start_paths(world), *baseline.marks]
    public = read_pages(browser(world.app), paths)
    auditor = world.get_player(SUCCESSOR if "auditor" in world.resigned else "auditor")
    audited = read_pages(auditor.client, paths)
    for path in public.marks:
        audited.marks[path] -= public.marks[path]  # a leak is listed once
    findings = [f"visitor: {fault}" for fault in (*public.errors, *find_leaks(world.posts, public))]
    secret = [post for post in world.posts if post.kind != "finding"]  # auditors may read a hidden finding
    findings += [f"auditor: {fault}" for fault in (*audited.errors, *find_leaks(secret, audited))]
    public.marks[_INBOX] = _read_inbox(world)
    return [*findings, *find_losses(world.posts, baseline, public)]


def read_pages(client: httpx.Client, paths: Iterable[str]) -> Reading:
    """Open these paths, and every page and export of a record that they lead to."""
    reading = Reading()
    queue = list(dict.fromkeys(path for path in paths if "!" not in path))
    for url in queue:
        path = urlsplit(url).path
        try:
            response = client.get(url)
        except Exception as error:  # a streamed download fails after its status was sent
            reading.errors.append(f"{url} breaks off with {error!r}")
            continue
        if response.is_server_error:
            reading.errors.append(f"{url} answers {response.status_code}")
        if response.is_success:
            for name, text in iter_texts(path, response.content):
                reading.marks[name].update(MARK.findall(text))
        queue.extend(link for link in _iter_links(response) if link not in queue)
    return reading


def find_leaks(posts: Sequence[MarkedPost], reading: Reading) -> Iterator[str]:
    """Yield where a hidden or redacted post can still be read."""
    shown = {post.mark for post in posts if not post.is_removed}
    for post in (post for post in posts if post.mark not in shown):
        for path, marks in reading.marks.items():
            if marks[post.mark] and (post.fate == "redacted" or not _SIGNED.search(path)):
                yield f"{path} still shows the {post.fate} {post.kind} {post.mark}"


def find_losses(posts: Sequence[MarkedPost], before: Reading, after: Reading) -> Iterator[str]:
    """Yield where a post that was never hidden, or was restored, can no longer be read."""
    for post in (post for post in posts if post.path and not post.is_removed):
        label = f"the {post.fate} {post.kind} {post.mark}"
        if not any(marks[post.mark] for path, marks in after.marks.items() if path.startswith(post.path)):
            yield f"no page of {post.path} shows {label}"
        is_echoed = any(other.mark == post.mark and other.is_removed for other in posts)
        for path, marks in before.marks.items():
            # Only the hidden comment had it: a corrected title has no mark.
            if is_echoed and (path.endswith("/comments") or path.startswith("/words/on/")):
                continue
            expected = marks[post.mark] if path == _INBOX else min(marks[post.mark], 1)
            if after.marks[path][post.mark] < expected and not _MAY_LOSE_TEXT.search(path):
                yield f"{path} has lost {label}"


def _read_inbox(world: World) -> Counter[str]:
    """Count the marks in the notifications of the first proposal's author."""
    author = world.get_player(AUTHORS[0])
    marks = Counter[str]()
    headings: set[str] = set()  # repeated on each page, and hiding can change the number of pages
    urls = [_INBOX]
    for url in urls:
        page = author.open(url)
        marks.update(MARK.findall(" ".join(page.root.xpath("//main//text()[not(ancestor::h2)]"))))
        headings.update(page.root.xpath("//main//h2//text()"))
        urls.extend(
            link for link in _iter_links(page.response) if link.startswith(_INBOX) and link not in urls
        )
    return marks + Counter(MARK.findall(" ".join(headings)))


def _iter_links(response: httpx.Response) -> Iterator[str]:
    """Yield the links to records' pages, without the sorting and filtering of lists."""
    links = [response.headers["Location"]] if response.is_redirect else []
    if response.is_success and response.headers["Content-Type"].startswith("text/html"):
        links = Page(response).root.xpath("//a/@href")
    for link in links:
        url = urlsplit(urljoin(str(response.url), link))
        if url.hostname == response.url.host and _FOLLOWED.match(url.path):
            yield f"{url.path}?{url.query}" if re.fullmatch("after=[^&]+", url.query) else url.path


def _list_start_paths(world: World) -> list[str]:
    """Return each record's page and API resource, the lists and reports, and a log entry of each kind."""
    place = world.installation.place
    paths = [f"/c/{place}{page}" for page in _COMMUNITY_PAGES]
    paths += [f"/reports/{place}/{world.scenario.start.year}/{name}" for name in _REPORTS]
    paths += [f"/reports/{place}/findings", f"/reports/{place}/findings.xlsx", "/library", "/redactions"]
    paths += [f"/search?q={idea.title}" for idea in world.authors]
    sections = SECTIONS | {"round": "rounds"}
    with world.app.app_context():
        subjects = db.session.scalars(select(SubjectRow).where(SubjectRow.kind.in_(list(sections)))).all()
        records = [f"/{sections[subject.kind]}/{subject.code}" for subject in subjects]
        records += [f"/notices/{code}" for code in db.session.scalars(select(Notice.code))]
        paths += [*records, *(f"/api/v1{path}".replace("/matters/", "/reports/") for path in records)]
        for subject in subjects:
            if subject.kind == "proposal":
                paths.append(f"/api/v1/proposals/{subject.code}/comments")
            elif subject.kind == "project":
                paths += [f"/api/v1/projects/{subject.code}/{name}" for name in ("activities", "payments")]
        for batch in checks.list_batch_paths():
            paths += [f"/c/{batch}", f"/c/{batch}/money", f"/open-data/{batch}", f"/evidence/{batch}.zip"]
        latest = select(func.max(LogEntry.index)).group_by(LogEntry.log_id, LogEntry.kind).correlate(None)
        entries = select(Log.code, LogEntry.index).join_from(LogEntry, Log)
        entries = entries.where(LogEntry.index.in_(latest) | (LogEntry.kind == "correction"))
        return paths + [f"/disclosures/{log}/{index}" for log, index in db.session.execute(entries)]
