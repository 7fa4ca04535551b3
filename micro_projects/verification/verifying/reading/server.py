"""Read a running application's public log over HTTP, with bounded responses and no cross-site redirects."""

from __future__ import annotations

import tempfile
from collections.abc import Iterator
from itertools import chain, repeat
from pathlib import Path
from urllib.parse import urlsplit

from micro_projects.kernel.tlog import tiles
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.limits import (
    LONGEST,
    MOST_ARCHIVE,
    MOST_DISCLOSURE,
    MOST_FETCHED,
    MOST_FILE,
    MOST_KEYS,
    MOST_LOGS,
    MOST_NOTE,
    MOST_REDIRECTS,
    TIMEOUT,
)
from micro_projects.verification.verifying.reading import bounded_http
from micro_projects.verification.verifying.reading.bundle import Bundle
from micro_projects.verification.verifying.reading.record import (
    LOG_NAME,
    PART_NAME,
    LogSource,
    RawEntry,
    succession_sort_key,
)
from micro_projects.verification.verifying.reading.zip_file import ZipFiles
from micro_projects.verification.verifying.report import BrokenFile, Unreadable, fault

try:
    import httpx
except ImportError:  # a bundle's verifier needs httpx only for URLs
    httpx = None  # type: ignore[assignment]

BATCH = 256
_TEMPORARY_STATUSES = (408, 429, *range(500, 600))
"""Statuses that mean the server or its proxy is temporarily unavailable, rather than a fault in the log."""
_LOCAL_HOSTS = {"127.0.0.1", "::1", "localhost"}


def open_address(address: str) -> LogSource:
    """Open an application URL, one of its `/log/<log>` URLs or a `.zip` URL as a `LogSource`. Raises `Unreadable`."""
    try:
        parts = urlsplit(address)
        if parts.port == 0:  # reading `port` also raises for an invalid one
            raise ValueError
    except ValueError:
        raise Unreadable(address, "cannot_open") from None
    if httpx is None:
        raise Unreadable(address, "no_httpx")
    if not parts.hostname or parts.username or parts.password:
        raise Unreadable(address, "cannot_open")
    site = Site(f"{parts.scheme}://{parts.netloc}")
    try:
        if parts.path.endswith(".zip"):
            return _DownloadedBundle(site, address)
        segments = parts.path.strip("/").split("/")
        required_log = (
            segments[1]
            if len(segments) >= 2 and segments[0] == "log" and LOG_NAME.fullmatch(segments[1])
            else ""
        )
        return Server(site, required_log)
    except BaseException:
        site.close()
        raise


class Site:
    """An HTTP client for one site, with a limit on the total bytes fetched."""

    def __init__(self, base: str) -> None:
        self.base = base
        self._left = MOST_FETCHED
        # Bypass any configured proxy for local hosts.
        trust_env = urlsplit(base).hostname not in _LOCAL_HOSTS
        self._client = httpx.Client(timeout=TIMEOUT, follow_redirects=False, trust_env=trust_env)

    def close(self) -> None:
        self._client.close()

    def get(self, path: str, most: int, accept: str = "*/*") -> bytes:
        """Fetch `path` and return the body, following redirects only within the site.

        Raises `BrokenFile` if it is missing, too large or redirects elsewhere, and `Unreadable` if the server is
        unavailable.
        """
        address = self.base + path
        for _ in range(MOST_REDIRECTS + 1):
            status, location, body = self._once(address, most, accept)
            if status == 200:
                return body
            if status in _TEMPORARY_STATUSES:
                raise Unreadable(address, "not_now", status=status)
            if status not in (301, 302, 303, 307, 308):
                raise BrokenFile(path, "missing" if status == 404 else "status", status=status)
            address = str(httpx.URL(address).join(location))
            if not address.startswith(self.base + "/"):
                raise BrokenFile(path, "redirected")
        raise BrokenFile(path, "redirected")

    def _once(self, address: str, max_bytes: int, accept: str) -> bounded_http.HttpResponse:
        """Send one GET request within the remaining byte budget. Raises `BrokenFile` or `Unreadable` on failure."""
        try:
            response = bounded_http.send_request(
                self._client, "GET", address, most=min(max_bytes, self._left), seconds=LONGEST, accept=accept
            )
        except bounded_http.ResponseTooLarge:
            if max_bytes < self._left:
                raise BrokenFile(address, "file_too_large", size=f"> {max_bytes}", most=max_bytes) from None
            raise Unreadable(self.base, "too_large", most=MOST_FETCHED) from None
        except bounded_http.ResponseTooSlow:
            raise Unreadable(address, "no_answer", kind="timeout") from None
        except (httpx.HTTPError, httpx.InvalidURL, UnicodeError) as error:
            raise Unreadable(address, "no_answer", kind=type(error).__name__) from None
        self._left -= len(response.body)
        return response


class Server:
    """Read all logs over the API (docs/reference/log-format.md), as they depend on each other."""

    files = None

    def __init__(self, site: Site, only: str = "") -> None:
        """Fetch the list of logs or raise `Unreadable`; `only` names a log that must be among them."""
        self._site = site
        self.name = site.base
        self._notes: dict[str, bytes] = {}
        try:
            raw = site.get("/log", MOST_DISCLOSURE, "application/json")
            response = strict_json.load(raw)
            log_infos = [
                strict_json.mapping(log_info) for log_info in (response if isinstance(response, list) else [])
            ]
            logs = {strict_json.text(log_info, "id") for log_info in log_infos}
            self.unsigned = sorted(
                {strict_json.text(log_info, "id") for log_info in log_infos if log_info.get("size") == 0}
            )
        except BrokenFile as broken:
            raise Unreadable(site.base + "/log", broken.fault.code, **broken.fault.facts) from None
        except strict_json.Malformed as error:
            raise Unreadable(site.base + "/log", "malformed", key=error.key) from None
        self._logs = sorted(logs, key=succession_sort_key) if not only or only in logs else []
        while self._logs and self._logs[-1] in self.unsigned:
            self._logs.pop()
        if not 0 < len(self._logs) <= MOST_LOGS or not all(LOG_NAME.fullmatch(log) for log in self._logs):
            raise Unreadable(site.base + "/log", "no_logs", most=MOST_LOGS)

    def logs(self) -> list[str]:
        """Return the ids of the server's logs, oldest first."""
        return self._logs

    def where(self, log: str, path: str) -> str:
        head, _, rest = path.partition("/")
        if head == "disclosures":
            return f"/disclosures/{log}/{rest}" if rest else f"/disclosures/{log}"
        return f"/disclosures/{log}/{rest}" if head == "parts" else f"/log/{log}/{path}"

    def key(self, log: str) -> bytes:
        return self._site.get(f"/log/{log}/key", MOST_KEYS)

    def handovers(self, log: str) -> bytes:
        return self._site.get(f"/log/{log}/handovers", MOST_DISCLOSURE)

    def checkpoint(self, log: str) -> bytes:
        """Fetch the log's newest checkpoint once, and return the same one on later calls."""
        if log not in self._notes:
            self._notes[log] = self._site.get(f"/log/{log}/checkpoint", MOST_NOTE)
        return self._notes[log]

    def tile(self, log: str, path: str) -> bytes:
        return self._site.get(f"/log/{log}/{path}", tiles.WIDTH * 32)

    def count(self, log: str, size: int) -> int:
        """Return how many of the log's entries can be read from the server: all `size` of them."""
        return size

    def disclosures(self, log: str, size: int) -> Iterator[RawEntry]:
        """Fetch the first `size` entries in batches. A server has them all, so a missing one is a fault."""
        for batch in range(-(-size // BATCH)):
            path = f"/disclosures/{log}/batch/{batch}.jsonl"
            first = batch * BATCH
            try:
                lines = self._site.get(path, MOST_FILE).split(b"\n")
            except BrokenFile as broken:
                yield RawEntry(first, path, broken.fault)
                continue
            for index, raw in zip(
                range(first, min(first + BATCH, size)), chain(lines, repeat(b"")), strict=False
            ):
                where = f"/disclosures/{log}/{index}.json"
                yield RawEntry(index, where, raw or fault(where, "missing"))

    def part(self, log: str, index: int, name: str, file: str) -> bytes:
        """Fetch a binary part from its standard URL. Raises `BrokenFile` if `file` points elsewhere."""
        path = f"/disclosures/{log}/{index}/parts/{name}"
        if file != f"parts/{name}" or not PART_NAME.fullmatch(name):
            raise BrokenFile(path, "part_elsewhere", file=file)
        return self._site.get(path, MOST_FILE)

    def close(self) -> None:
        self._site.close()


class _DownloadedBundle(Bundle):
    """A bundle downloaded to a temporary file, which is deleted on close."""

    def __init__(self, site: Site, address: str) -> None:
        """Download the bundle to a temporary file and close `site`; any failure raises `Unreadable`."""
        self._folder = tempfile.TemporaryDirectory(prefix="verify-")
        path = Path(self._folder.name) / (Path(urlsplit(address).path).name or "bundle.zip")
        try:
            path.write_bytes(site.get(address.removeprefix(site.base), MOST_ARCHIVE))
            site.close()
            super().__init__(ZipFiles(path))
        except BrokenFile as broken:
            self._folder.cleanup()
            raise Unreadable(address, broken.fault.code, **broken.fault.facts) from None

    def close(self) -> None:
        super().close()
        self._folder.cleanup()
