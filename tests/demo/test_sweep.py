"""The sweep of a simulated year finds each kind of fault on a small site that has them."""

import io
import zipfile

import httpx
from flask import Flask

from micro_projects.demo.simulation import sweep
from micro_projects.demo.simulation.marks import MarkedPost

POSTS = [
    MarkedPost("speech", "Qmarkaa", "hidden", "/projects/P", review="a"),
    MarkedPost("comment", "Qmarkab", "redacted", "/projects/P", review="b"),
    MarkedPost("proposal", "Qmarkac", "kept", "/projects/P"),
]


def read_site(pages):
    site = Flask(__name__)
    site.add_url_rule("/<path:path>", "page", lambda path: pages[f"/{path}"])
    with httpx.Client(transport=httpx.WSGITransport(app=site), base_url="http://localhost") as client:
        return sweep.read_pages(client, ["/projects/P", "/evidence/P.zip"])


def test_sweep_lists_errors_leaks_and_losses_but_not_hidden_text_in_a_bundle():
    bundle = io.BytesIO()
    with zipfile.ZipFile(bundle, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr("part", "Qmarkaa Qmarkab")
    pages = {
        "/projects/P": 'Qmarkac <a href="P/dossier.pdf">1</a> <a href="/sessions/S.ics">2</a>',
        "/projects/P/dossier.pdf": ("failed", 500),
        "/sessions/S.ics": "Qmarkac",
        "/evidence/P.zip": (bundle.getvalue(), {"Content-Type": "application/zip"}),
    }
    before = read_site(pages)
    after = read_site(pages | {"/sessions/S.ics": ("Qma\r\n rkaa", {"Content-Type": "text/calendar"})})
    assert after.errors == ["/projects/P/dossier.pdf answers 500"]
    assert list(sweep.find_leaks(POSTS, after)) == [
        "/sessions/S.ics still shows the hidden speech Qmarkaa",
        "/evidence/P.zip!part still shows the redacted comment Qmarkab",
    ]
    assert list(sweep.find_losses(POSTS, before, after)) == [
        "/sessions/S.ics has lost the kept proposal Qmarkac"
    ]
