"""A post of each kind in the demo is hidden and redacted. Its own words, in every field, are the markers."""

import io
import re

import pytest
from sqlalchemy import select

from builders.markers import extract_text, find_stored
from micro_projects.community.people import queries as people_queries
from micro_projects.db.engine import create_engine
from micro_projects.db.post_source import POST_SOURCES
from micro_projects.deliberation.moderation import post_queries, review_actions, review_queries
from micro_projects.demo import snapshot
from micro_projects.disclosure.log.models import Log
from micro_projects.disclosure.masks import copies, signed_copies
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.disclosure.masks.cells import Record
from micro_projects.disclosure.masks.rules import has_placeholder
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.ops import migrations
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings

pytestmark = pytest.mark.slow
SHORTEST_MARKER = 8
MOST_REPEATS = 4
"""A wording that more posts share is no marker, and only its first post is taken down."""


@pytest.fixture
def clock(home):
    return ManualClock(snapshot.unpack(home))


@pytest.fixture
def database_url(home, clock):
    url = f"sqlite:///{home / snapshot.DATABASE}"
    engine = create_engine(url)
    migrations.upgrade(engine)
    engine.dispose()
    return url


def choose_posts():
    """Return the posts with the rarest wording of each kind, and their texts that no other post has."""
    chosen, markers, others = [], set(), []
    for kind, source in POST_SOURCES.items():
        by_text = {}
        for row in db.session.execute(source.query.where(*source.public).order_by(source.key)).all():
            post = post_queries.get_post(kind, row[0])
            if len(post.text) >= SHORTEST_MARKER and not has_placeholder(post.text):
                by_text.setdefault(post.text, []).append(post)
        for rank, posts in enumerate(sorted(by_text.values(), key=len)):
            if rank == 0 and len(posts) > MOST_REPEATS:
                chosen.append(posts[0])
                others += read_texts(posts[0])
            elif rank == 0:
                chosen += posts
                markers.update(posts[0].text.splitlines() if len(posts) > 1 else read_texts(posts[0]))
            elif kind != "file":  # captions repeat titles, and must be hidden with them
                others += read_texts(posts[0])
    public = "\n".join(others)
    return chosen, {text for text in markers if len(text) >= SHORTEST_MARKER and text not in public}


def read_texts(post):
    """Return everything that hiding the post would cover, with its photos' captions."""
    record = Record.of(post_queries.load_row(*post.key))
    captions = [file.sealed_alt or file.alt for file in copies.list_files(record)]
    return list(dict.fromkeys([*(text for _column, text in mask_queries.list_fields(record)), *captions]))


def take_down(post, *, redact=True):
    with begin_write() as now:
        officer, district, affairs = (
            people_queries.actor(people_queries.account(login).person_id, now)
            for login in ("officer", "district", "affairs")
        )
        content = review_queries.get_contribution_text(*post.key)
        hider = next(
            by
            for by in (officer, district, affairs)
            if not review_actions.find_hiding_bar(by, post.key, content, now)
        )
        review = review_actions.hide_at_once(hider, post.key, "insult", "辱骂邻居。", now)
        if not redact:
            return
        if hider is affairs:
            signed_copies.request_redaction(officer, review.token, "insult", now)
        confirmer = officer if hider is district else district
        for request in redaction_queries.list_requested(review.token)[:1]:
            redaction_actions.confirm(confirmer, request, db.session.get_one(Log, request.log_id), now)


def test_no_download_of_an_earlier_releases_log_has_a_hidden_post(inside, client, tmp_path):
    def verify_batch(code):
        db.session.rollback()
        sign_due(inside)
        db.session.rollback()
        (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make(code)))
        report = verify(str(tmp_path / "bundle.zip"), to=io.StringIO())
        assert report.faults == []
        return report

    def read_log():
        size = db.session.scalars(select(Log.size)).one()
        batches = (f"/disclosures/QH/batch/{number}.jsonl" for number in range(-(-size // 256)))
        return "".join(client.get(path).text for path in batches)

    posts, markers = choose_posts()
    pattern = "|".join(map(re.escape, markers))
    assert re.search(pattern, read_log())
    for post in posts:
        take_down(post, redact=False)
    assert re.findall(pattern, read_log()) == []
    for code in ("FT-LH/2025", "FT-LH/2026"):
        assert "hiding_unreviewed" in verify_batch(code).codes
        assert re.findall(pattern, extract_text((tmp_path / "bundle.zip").read_bytes())) == []


def test_no_table_page_or_export_keeps_a_post_that_was_taken_down(inside, client, tmp_path):
    posts, markers = choose_posts()
    assert len({post.kind for post in posts}) >= 25
    assert len(markers) >= 25
    for post in posts:
        take_down(post)
        assert has_placeholder(post_queries.get_post(*post.key).text), post.kind
    assert findings() == []
    pattern = "|".join(map(re.escape, markers))
    # The simplified procedure files one text as both opinion and screening reason. Pages withhold the latter.
    assert find_stored(pattern) <= {"screening.reason"}
    untitled = [proposal.id for proposal in db.session.query(Proposal) if has_placeholder(proposal.title)]
    assert untitled == [post.said_id for post in posts if post.kind == "proposal"]

    client.inspect = False
    for path in sorted({post.url for post in posts} | {"/open-data/district.zip"}):
        with client.get(path, follow_redirects=True) as response:
            assert response.status_code == 200, path
            assert re.findall(pattern, extract_text(response.data)) == [], path
    evidence = tmp_path / "bundle.zip"
    evidence.write_bytes(b"".join(bundle.make("FT-LH/2025")))
    assert re.findall(pattern, extract_text(evidence.read_bytes())) == []
    assert not verify(str(evidence), to=io.StringIO()).faults
