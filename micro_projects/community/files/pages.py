"""Turn a pile of photographs and scanners' PDFs into pages with their QR codes, using `page_decoder.py`."""

from __future__ import annotations

import re
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextvars import copy_context
from pathlib import Path
from typing import Any, NamedTuple

from micro_projects.community.files import decoder_sandbox, rules
from micro_projects.kernel.memory_budget import BUSY
from micro_projects.kernel.refusal import N_, Refusal, Refused, require

MOST_PAGES = 60
TOO_MANY_PAGES = Refusal(
    "too_many_pages", N_("一次最多上传%(most)d页，本次未保存。"), N_("请分几次扫描或上传。"), 413
)
_UNREADABLE_PDF = Refusal(
    "unreadable_pdf",
    N_("无法打开该 PDF：文件不完整，或设有密码。"),
    N_("请重新扫描，或去除密码后上传。"),
    422,
)
_DECODER = Path(__file__).with_name("page_decoder.py")
_LIBRARIES = ("PIL", "pillow_heif", "pypdfium2", "zxingcpp", "micro_projects")
_PAGES_PER_PROCESS = 5
"""Keeps each process far below its limit of CPU time."""
_SIDE_BY_SIDE = 2


class Page(NamedTuple):
    """A page, turned upright if it has a code."""

    photo: decoder_sandbox.DecodedPhoto
    has_code: bool
    code: str
    """Empty if it shows none, or several."""
    other_codes: Sequence[str] = ()
    """The texts of its other QR codes, such as an invoice's."""


def decode_pile(bodies: Sequence[bytes], pattern: str) -> list[list[Page] | Refused]:
    """Return each file's pages with the codes that match `pattern`, or why it cannot be read.

    An electronic document has no pages: it must be kept as it is. Raises `Refused`, before decoding any page, if
    there are more than `MOST_PAGES`.
    """
    require(len(bodies) <= MOST_PAGES, TOO_MANY_PAGES, most=MOST_PAGES)
    plans: list[list[dict[str, Any]] | Refused] = []
    count = 0
    for body in bodies:
        try:
            plan = _plan_jobs(body, {"pattern": pattern, "widths": rules.WIDTHS})
        except Refused as refused:
            if refused.refusal == TOO_MANY_PAGES:
                raise
            plans.append(refused)
            continue
        plans.append(plan)
        count += sum(len(job["pages"]) for job in plan)
        require(count <= MOST_PAGES, TOO_MANY_PAGES, most=MOST_PAGES)
    with ThreadPoolExecutor(_SIDE_BY_SIDE) as pool:
        # The context tells the memory budget which request waits.
        started = [
            plan
            if isinstance(plan, Refused)
            else [pool.submit(copy_context().run, _decode, body, job) for job in plan]
            for body, plan in zip(bodies, plans, strict=True)
        ]
    outcomes: list[list[Page] | Refused] = []
    for jobs in started:
        try:
            outcomes.append(jobs if isinstance(jobs, Refused) else [p for job in jobs for p in job.result()])
        except Refused as refused:
            outcomes.append(refused)
    return outcomes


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
        return [job | {"format": image_format, "max_pixels": rules.MOST_PIXELS[image_format], "pages": [0]}]
    if rules.kind_of(body) != "pdf":
        return []
    job = job | {"format": "PDF"}
    survey, _files = _run(body, job | {"most_pages": MOST_PAGES})
    count = survey.get("count")
    if not isinstance(count, int):
        raise decoder_sandbox.report_failure("no count of pages")
    require(count <= MOST_PAGES, TOO_MANY_PAGES, most=MOST_PAGES)
    numbers = list(range(count if survey.get("is_pile") else 0))
    return [job | {"pages": numbers[n : n + _PAGES_PER_PROCESS]} for n in numbers[::_PAGES_PER_PROCESS]]


def _decode(body: bytes, job: dict[str, Any]) -> list[Page]:
    answer, files = _run(body, job)
    pages, start = [], 0
    try:
        for header, _number in zip(answer["pages"], job["pages"], strict=True):
            end = start + sum(header["lengths"])
            code = header["code"] if re.fullmatch(job["pattern"], header["code"]) else ""
            photo = decoder_sandbox.parse_photo(header, files[start:end])
            pages.append(Page(photo, header["has_code"], code, list(map(str, header["other_codes"]))))
            start = end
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
