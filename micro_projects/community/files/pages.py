"""Turn a pile of photographs and scanners' PDFs and TIFFs into pages with their QR codes, using `page_decoder.py`."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from itertools import chain
from pathlib import Path
from typing import Any, NamedTuple

from micro_projects.community.files import decoder_sandbox, rules
from micro_projects.community.files.rules import MOST_PAGES, TOO_MANY_PAGES
from micro_projects.kernel import memory_budget
from micro_projects.kernel.memory_budget import BUSY
from micro_projects.kernel.refusal import N_, Refusal, Refused, require

_UNREADABLE_PDF = Refusal(
    "unreadable_pdf",
    N_("无法打开该 PDF：文件不完整，或设有密码。"),
    N_("请重新扫描，或去除密码后上传。"),
    422,
)
_DECODER = Path(__file__).with_name("page_decoder.py")
_LIBRARIES = ("PIL", "pillow_heif", "pypdfium2", "pypdf", "pylopdf_fonts_zh_cn", "zxingcpp", "micro_projects")
_PAGES_PER_PROCESS = 5
"""Keeps each process far below its limit of CPU time."""
_SIDE_BY_SIDE = 2
_MOST_PDF_BYTES = 8 * 1024**2
"""Of one page. A process's pages must fit into its answer."""


class Page(NamedTuple):
    """A page, turned upright if it has a code."""

    photo: decoder_sandbox.DecodedPhoto
    has_code: bool
    """Also if the code is recognised as a form's, but cannot be read."""
    code: str
    """Empty if it shows none, or several."""
    other_codes: Sequence[str] = ()
    """The texts of its other QR codes, such as an invoice's."""
    pdf: bytes = b""
    """A PDF of this page alone, if it came in one and could be cut out."""


class Plan(NamedTuple):
    """A file with the jobs that decode it. An electronic document has none: it must be kept as it is."""

    body: bytes
    jobs: Sequence[dict[str, Any]]

    @property
    def page_count(self) -> int:
        return sum(len(job["pages"]) for job in self.jobs)


def decode_pile(bodies: Sequence[bytes], pattern: str) -> list[list[Page] | Refused]:
    """Return each file's pages, or why it cannot be read. See `plan_pile`."""
    plans = plan_pile(bodies, pattern)
    outcomes: list[list[Page] | Refused] = []
    with start_decoding(plans) as decoding:
        for plan, parts in zip(plans, decoding, strict=True):
            try:
                outcomes.append(plan if isinstance(plan, Refused) else list(chain.from_iterable(parts)))
            except Refused as refused:
                outcomes.append(refused)
    return outcomes


def plan_pile(bodies: Sequence[bytes], pattern: str) -> list[Plan | Refused]:
    """Return how to find each file's pages with the codes that match `pattern`, or why it cannot be read.

    Raises `Refused` if there are more than `MOST_PAGES`.
    """
    require(len(bodies) <= MOST_PAGES, TOO_MANY_PAGES, most=MOST_PAGES)
    plans: list[Plan | Refused] = []
    count = 0
    for body in bodies:
        try:
            plan = Plan(body, _plan_jobs(body, {"pattern": pattern, "widths": rules.WIDTHS}))
        except Refused as refused:
            if refused.refusal == TOO_MANY_PAGES:
                raise
            plans.append(refused)
            continue
        plans.append(plan)
        count += plan.page_count
        require(count <= MOST_PAGES, TOO_MANY_PAGES, most=MOST_PAGES)
    return plans


@contextmanager
def start_decoding(plans: Sequence[Plan | Refused]) -> Iterator[list[Iterator[list[Page]]]]:
    """Decode in the background. Each file's iterator waits for its next few pages, or raises `Refused`."""
    pool = ThreadPoolExecutor(_SIDE_BY_SIDE)

    def start(plan: Plan) -> list[Future[list[Page]]]:
        return [pool.submit(memory_budget.share_task().run, _decode, plan.body, job) for job in plan.jobs]

    try:
        yield [map(_wait_for, [] if isinstance(plan, Refused) else start(plan)) for plan in plans]
    finally:
        pool.shutdown(cancel_futures=True)


def _wait_for(job: Future[list[Page]]) -> list[Page]:
    memory_budget.queueing.send()
    return job.result()


def find_code(pdf: bytes, pattern: str) -> str:
    """Return the first matching code on the first pages of a PDF that is kept whole; empty if none can be read."""
    try:
        code = _run(pdf, {"format": "PDF", "pattern": pattern, "search_pages": _PAGES_PER_PROCESS})[0].get(
            "code"
        )
    except Refused as refused:
        if refused.refusal == BUSY:
            raise
        return ""
    return code if isinstance(code, str) and re.fullmatch(pattern, code) else ""


def _plan_jobs(body: bytes, job: dict[str, Any]) -> list[dict[str, Any]]:
    require(body, rules.EMPTY)
    require(len(body) <= rules.MAX_PHOTO_BYTES, rules.TOO_BIG)
    if image_format := rules.detect_image_format(body):
        job = job | {"format": image_format, "max_pixels": rules.MOST_PIXELS[image_format]}
        if image_format != "TIFF":
            return [job | {"pages": [0]}]
    elif rules.kind_of(body) == "pdf":
        job = job | {"format": "PDF", "most_pdf_bytes": _MOST_PDF_BYTES}
    else:
        return []
    survey, _files = _run(body, job | {"most_pages": MOST_PAGES})
    try:
        require(survey["count"] <= MOST_PAGES, TOO_MANY_PAGES, most=MOST_PAGES)
        numbers = list(map(int, survey["pages"]))
        job["font_sharers"] = list(map(int, survey.get("font_sharers", ())))
    except (KeyError, TypeError, ValueError) as error:
        raise decoder_sandbox.report_failure(repr(error)) from error
    require(numbers or not image_format, rules.NOT_A_PHOTO)
    return [job | {"pages": numbers[n : n + _PAGES_PER_PROCESS]} for n in numbers[::_PAGES_PER_PROCESS]]


def _decode(body: bytes, job: dict[str, Any]) -> list[Page]:
    answer, files = _run(body, job)
    pages, start = [], 0
    try:
        for header, _number in zip(answer["pages"], job["pages"], strict=True):
            end = start + sum(header["lengths"])
            code = header["code"] if re.fullmatch(job["pattern"], header["code"]) else ""
            photo = decoder_sandbox.parse_photo(header, files[start:end])
            start = end + header["pdf_length"]
            others = list(map(str, header["other_codes"]))
            pages.append(Page(photo, header["has_code"], code, others, files[end:start]))
    except (KeyError, TypeError, ValueError) as error:
        raise decoder_sandbox.report_failure(repr(error)) from error
    return pages


def _run(body: bytes, job: dict[str, Any]) -> tuple[dict[str, Any], bytes]:
    try:
        return decoder_sandbox.run_decoder(_DECODER, job, body, _LIBRARIES)
    except Refused as refused:
        if job["format"] == "PDF" and refused.refusal != BUSY:
            raise Refused(_UNREADABLE_PDF) from refused
        raise
