"""Uploaded images are decoded in a separate process that is given nothing but the image."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from io import BytesIO
from pathlib import Path

import pytest
from PIL import Image

from builders.pictures import picture
from micro_projects.community.files import decoder_sandbox
from micro_projects.community.files.uploads import prepare
from micro_projects.kernel.refusal import Refused
from support.lookups import read_exif

pytestmark = pytest.mark.integration

HEIC = (Path(__file__).parent / "phone.heic").read_bytes()
linux_only = pytest.mark.skipif(sys.platform != "linux", reason="relies on Linux")


def read_decoder_report(body):
    """Return what a replaced decoder reports in place of the EXIF values."""
    return decoder_sandbox._decode_in_sandbox(body, (8,))[0]["exif"]


@pytest.fixture
def replace_decoder(tmp_path, monkeypatch):
    """Runs other code in the decoder's place, with the decoder's own functions at hand as `decoder`."""

    def write(code):
        script = tmp_path / "stand_in.py"
        script.write_text(
            f"import json, os, runpy, sys\ndecoder = runpy.run_path({str(original)!r})\n"
            f"job = json.loads(sys.argv[1])\n{code}"
        )
        monkeypatch.setattr(decoder_sandbox, "DECODER", script)

    original = decoder_sandbox.DECODER
    return write


def refusal_of(body):
    with pytest.raises(Refused) as caught:
        decoder_sandbox.decode_photo(body)
    return caught.value.refusal.code


def test_the_web_process_opens_no_uploaded_image(inside, monkeypatch):
    monkeypatch.setattr(Image, "open", lambda *_, **__: pytest.fail("opened in the web process"))
    assert prepare(BytesIO(HEIC)).width == 96
    assert read_exif(HEIC).spot == (114_050_556, 22_533_611)


@linux_only
def test_the_decoder_inherits_no_setting_descriptor_or_application(replace_decoder, monkeypatch, tmp_path):
    monkeypatch.setenv("MICRO_PROJECTS_SECRET_KEY", "secret")
    replace_decoder(
        "decoder['load_plugins']('HEIF')\n"
        "files = [fd for fd in range(3, 1024) if os.path.exists(f'/proc/self/fd/{fd}')]\n"
        "loaded = [name for name in ('flask', 'sqlalchemy', 'numpy', 'micro_projects') if name in sys.modules]\n"
        "print(json.dumps({'exif': {'names': list(os.environ), 'files': files, 'loaded': loaded}}))"
    )
    with (tmp_path / "key").open("w") as key:
        os.set_inheritable(key.fileno(), True)
        seen = read_decoder_report(HEIC)
    assert set(seen["names"]) <= {"PYTHONPATH", "PYTHONHOME", "LD_LIBRARY_PATH", "LC_CTYPE"}
    assert (seen["files"], seen["loaded"]) == ([], [])


@pytest.mark.parametrize(
    "attempt", ["open(key).read()", "open(key, 'w')", "socket.socket()", "socket.socket(socket.AF_UNIX)"]
)
def test_while_decoding_no_file_or_socket_can_be_opened(replace_decoder, tmp_path, attempt):
    key = tmp_path / "key"
    key.write_text("secret")
    replace_decoder(
        f"import socket\nkey = {str(key)!r}\n"
        "def attempt(stream, job):\n"
        f"    try: {attempt}\n"
        "    except OSError: return {'exif': {'denied': True}}, []\n"
        "    return {'exif': {'denied': False}}, []\n"
        "decoder['main'].__globals__['decode_image'] = attempt\ndecoder['main']()"
    )
    assert read_decoder_report(picture()) == {"denied": True}
    assert key.read_text() == "secret"


@linux_only
def test_with_landlock_no_file_can_be_deleted(replace_decoder, tmp_path):
    probe = "import ctypes; print(ctypes.CDLL(None).syscall(444, None, ctypes.c_long(0), 1))"
    if int(subprocess.check_output([sys.executable, "-S", "-c", probe])) < 1:
        pytest.skip("this kernel has no Landlock")
    key = tmp_path / "key"
    key.touch()
    replace_decoder(
        "decoder['confine_process'](job['cpu_seconds'], job['memory_bytes'])\n"
        f"try: os.unlink({str(key)!r})\nexcept PermissionError: print(json.dumps({{'exif': {{'denied': True}}}}))"
    )
    assert read_decoder_report(picture()) == {"denied": True}
    assert key.exists()


@linux_only
def test_an_image_that_needs_too_much_memory_is_refused(monkeypatch, caplog):
    monkeypatch.setattr(decoder_sandbox, "MEMORY_BYTES", 80 * 1024**2)
    assert decoder_sandbox.decode_photo(picture(size=(30, 20))).width == 30
    assert refusal_of(picture("PNG", (5000, 5000), mode="1")) == "decoder_failed"
    assert "MemoryError" in caplog.text


def test_a_decoder_that_hangs_is_stopped(replace_decoder, monkeypatch, caplog):
    replace_decoder("import signal; signal.pause()")
    monkeypatch.setattr(decoder_sandbox, "TIMEOUT_SECONDS", 0.01)
    assert refusal_of(picture(size=(8, 8))) == "decoder_failed"
    assert "no answer within" in caplog.text


def test_a_decoder_that_answers_without_end_is_stopped(replace_decoder, monkeypatch, caplog):
    replace_decoder("while True: print('x' * 1000)")
    monkeypatch.setattr(decoder_sandbox, "MAX_ANSWER_BYTES", 100_000)
    assert refusal_of(picture(size=(8, 8))) == "decoder_failed"
    assert "too long" in caplog.text


NOT_JPEG = json.dumps({"exif": {}, "size": [8, 8], "lengths": [2, 2, 2]}) + "\n<html>"


@pytest.mark.parametrize("code", ["os.kill(os.getpid(), 9)", "print(7)", f"print({NOT_JPEG!r}, end='')"])
def test_decoder_crash_or_invalid_output_rejects_upload(replace_decoder, code):
    replace_decoder(code)
    assert refusal_of(picture() + bytes(200_000)) == "decoder_failed"
