"""Run `decoder.py` on an uploaded image, so that no image library parses it in a process that holds keys.

The decoder gets only the image: no settings, environment, open files or connections. Its output is treated as
untrusted.
"""

from __future__ import annotations

import json
import logging
import os
import re
import selectors
import signal
import subprocess  # nosec B404
import sys
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from importlib.util import find_spec
from pathlib import Path
from typing import IO, Any

from micro_projects.community.files import rules
from micro_projects.kernel import memory_budget
from micro_projects.kernel.refusal import Refused, require

DECODER = Path(__file__).with_name("decoder.py")
CPU_SECONDS = 30
TIMEOUT_SECONDS = 50
"""Below the 60 seconds for which nginx waits by default."""
MEMORY_BYTES = 1024**3
MAX_ANSWER_BYTES = 64 * 1024**2

_CLAIM = re.compile(rb"needs (\d{1,18})")
_REFUSALS = {"too_many_pixels": rules.TOO_MANY_PIXELS, "unreadable": rules.NOT_A_PHOTO}
HASHES = re.compile(r"([0-9a-f]{36}( [0-9a-f]{36}){0,7})?")
_log = logging.getLogger(__name__)


@dataclass(frozen=True, slots=True)
class DecodedPhoto:
    """A photo re-encoded as JPEG in each of `rules.WIDTHS`, with the size of the largest."""

    files: dict[str, bytes]
    width: int
    height: int
    exif: Mapping[str, Any]
    perceptual_hash: str = ""


def decode_photo(body: bytes) -> DecodedPhoto:
    """Re-encode a photo in the sandbox, refusing one that is unreadable or exceeds the limits."""
    return parse_photo(*_decode_in_sandbox(body, rules.WIDTHS))


def parse_photo(header: Mapping[str, Any], jpeg_data: bytes) -> DecodedPhoto:
    """Check what a decoder answered for one picture. Raises `Refused` if it is not what was asked for."""
    try:
        width, height = (int(side) for side in header["size"])
        files = {}
        start = 0
        for name, length in zip(rules.WIDTHS, header["lengths"], strict=True):
            files[str(name)] = jpeg_data[start : start + length]
            start += length
        all_jpeg = all(rules.detect_image_format(file) == "JPEG" for file in files.values())
        if not (all_jpeg and start == len(jpeg_data) and 0 < width < 2**31 and 0 < height < 2**31):
            raise ValueError("not the JPEG files that were asked for")
        if not HASHES.fullmatch(hashes := header.get("hash", "")):
            raise ValueError("not a perceptual hash")
        size = rules.shown_size(width, height, rules.WIDTHS[-1])
        return DecodedPhoto(files, *size, dict(header["exif"]), hashes)
    except (KeyError, TypeError, ValueError, OverflowError) as error:
        raise report_failure(repr(error)) from error


def _decode_in_sandbox(body: bytes, widths: Sequence[int]) -> tuple[dict[str, Any], bytes]:
    """Return the decoder's JSON header and the concatenated JPEG files, one per width."""
    image_format = rules.detect_image_format(body)
    require(image_format, rules.NOT_A_PHOTO)
    job = {
        "format": image_format,
        "widths": widths,
        "max_pixels": rules.MOST_PIXELS[image_format],
    }
    return run_decoder(DECODER, job, body, ("PIL", "pillow_heif"))


def run_decoder(
    script: Path, job: Mapping[str, Any], body: bytes, libraries: tuple[str, ...]
) -> tuple[dict[str, Any], bytes]:
    """Return the header and files of a script that calls `decoder.answer_job`. Raises `Refused` on any failure."""
    try:
        line, _, jpeg_data = run_script(script, job, body, libraries).partition(b"\n")
        header = dict(json.loads(line[:8192]))
    except (OSError, TypeError, ValueError, RecursionError) as error:
        raise report_failure(repr(error)) from error
    if reason := str(header.get("error", "")):
        raise Refused(_REFUSALS[reason]) if reason in _REFUSALS else report_failure(reason)
    return header, jpeg_data


def run_script(script: Path, job: Mapping[str, Any], body: bytes, libraries: tuple[str, ...]) -> bytes:
    """Run a script that confines itself on an upload, and return its raw output.

    Only the script may read how large the picture is. It starts as a small job, and again as a large one if it says
    that it needs more. Raises `OSError` if it gives no output, and `Refused` (503) if the host is too busy.
    """
    with memory_budget.reserve(memory_budget.SMALL):
        output = _run_process(script, {**job, "share_bytes": memory_budget.SMALL}, body, libraries)
    if claim := _CLAIM.fullmatch(output):
        with memory_budget.reserve(int(claim[1])):
            return _run_process(script, {**job, "share_bytes": None}, body, libraries)
    return output


def _run_process(script: Path, job: Mapping[str, Any], body: bytes, libraries: tuple[str, ...]) -> bytes:
    job = {**job, "cpu_seconds": CPU_SECONDS, "memory_bytes": MEMORY_BYTES}
    # -S and -P: neither start-up hooks of installed packages nor the script's folder are loaded.
    with subprocess.Popen(  # nosec B603
        [sys.executable, "-S", "-P", script, json.dumps(job)],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        env=_build_environment(libraries),
        cwd="/",
        close_fds=True,
        start_new_session=True,
    ) as process:
        assert process.stdin is not None
        assert process.stdout is not None
        try:
            with suppress(BrokenPipeError), process.stdin:  # it exited early; its output gives the reason
                process.stdin.write(body)
            output = _read_decoder_output(process.stdout)
        finally:
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(process.pid, signal.SIGKILL)
    if not output:
        raise ChildProcessError(f"no answer, exit status {process.returncode}")
    return output


def _read_decoder_output(pipe: IO[bytes]) -> bytes:
    """Read the decoder's output with a timeout and, unlike `communicate`, a size limit."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    output = bytearray()
    with selectors.DefaultSelector() as selector:
        selector.register(pipe, selectors.EVENT_READ)
        while (remaining := deadline - time.monotonic()) > 0 and selector.select(remaining):
            chunk = os.read(pipe.fileno(), 65536)
            if not chunk:
                return bytes(output)
            output += chunk
            if len(output) > MAX_ANSWER_BYTES:
                raise ChildProcessError("the answer is too long")
    raise TimeoutError(f"no answer within {TIMEOUT_SECONDS} seconds")


@cache
def _build_environment(libraries: tuple[str, ...]) -> dict[str, str]:
    """Return the decoder's minimal environment: the paths of these libraries and the interpreter."""
    specs = (find_spec(name) for name in libraries)
    folders = dict.fromkeys(str(Path(spec.origin).parent.parent) for spec in specs if spec and spec.origin)
    inherited = {name: os.environ[name] for name in ("LD_LIBRARY_PATH", "PYTHONHOME") if name in os.environ}
    return {**inherited, "PYTHONPATH": os.pathsep.join(folders)}


def report_failure(reason: str) -> Refused:
    _log.warning("an upload was rejected because the image decoder failed: %.300r", reason)
    return Refused(rules.DECODER_FAILED)
