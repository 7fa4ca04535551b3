"""Hidden text is in no download of the log, and `verify` holds the masked copies to what was signed."""

import json
from io import BytesIO
from zipfile import ZipFile

import pytest
from independent import bundle_reader
from independent.reader import VerificationError
from sqlalchemy import select, update
from verification.verifying.bench import with_manifest, zipped
from verification.verifying.conftest import finding_codes, run_verifier

from builders.visitors import Visits
from micro_projects.community.people import queries as people_queries
from micro_projects.deliberation.moderation import post_queries, review_actions, review_queries
from micro_projects.disclosure.log.models import Log
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.disclosure.masks import log_entries, shown_parts
from micro_projects.disclosure.masks.models import ShownPart
from micro_projects.disclosure.masks.rules import HIDDEN
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.verification.evidence import bundle
from micro_projects.voting.rounds.models import RoundProject
from micro_projects.web.transactions import begin_write
from support.disclosure_check import faults
from support.upgrades import run_upgrade_steps

pytestmark = pytest.mark.played
REASON = {"ground": "advertising", "reason": "是广告。"}
AUDIT = {
    "place": "FT-LH",
    "title": "审计",
    "questions": "对不对？",
    "since": "2026-01-01",
    "until": "2026-03-01",
}


class Year:
    """A finished year, and a proposal of its ballot."""

    def __init__(self, app, clock, folder):
        self.app, self.folder, self.pages = app, folder, Visits(app, clock)
        self.proposal_id = db.session.scalar(select(RoundProject.proposal_id).order_by(RoundProject.id))
        self.title = db.session.get_one(Proposal, self.proposal_id).title

    def act(self, login, action, *arguments):
        with begin_write() as now:
            return action(people_queries.actor(people_queries.account(login).person_id, now), *arguments, now)

    def hide(self):
        key = post_queries.get_post("proposal", self.proposal_id).key
        return self.act("moderator", review_actions.hide_at_once, key, *REASON.values())

    def decide(self, review, action, *arguments):
        with begin_write() as now:
            person_id = min(review_queries.load_deciders(review, now).find_eligible(review.office))
            action(people_queries.actor(person_id, now), review, *arguments, now)

    def download(self):
        db.session.rollback()
        sign_due(self.app)
        db.session.rollback()
        with ZipFile(BytesIO(b"".join(bundle.make("FT-LH/2026")))) as archive:
            return {name: archive.read(name) for name in archive.namelist()}

    def verify(self, files=None):
        return run_verifier(zipped(with_manifest(files or self.download()), self.folder / "b.zip"))[1]

    def find_copy(self, name):
        return db.session.scalars(select(ShownPart).filter_by(name=name)).first()

    def forge(self, copy, old, new):
        """Alter a copy and have the log sign it, as the operator could."""
        assert old in copy.body
        key = {"log_id": copy.log_id, "index": copy.index, "name": copy.name}
        body = copy.body.replace(old, new, 1)
        with begin_write() as now:
            db.session.execute(update(ShownPart).filter_by(**key).values(body=body))
            log_entries.disclose_copies([(key["log_id"], key["index"])], now)


@pytest.fixture
def year(inside, clock, tmp_path):
    return Year(inside, clock, tmp_path)


def test_hidden_text_leaves_every_download_and_returns_on_appeal(year, client):
    def read_log():
        size = db.session.scalars(select(Log.size)).one()
        batches = [client.get(f"/disclosures/QH/batch/{number}.jsonl") for number in range(-(-size // 256))]
        return "".join(batch.text for batch in batches), batches[0].headers["ETag"]

    before, tag = year.verify(), read_log()[1]
    assert year.title in read_log()[0]
    review = year.hide()
    text, hidden_tag = read_log()
    assert year.title not in text
    assert hidden_tag != tag
    forms = [form for form in map(json.loads, text.splitlines()) if "masked" in form]
    assert {"text", "minutes", "result.json", "records.pb"} <= {
        name for form in forms for name in form["masked"]
    }
    for form in forms:
        assert faults("machine-form", form) == []
        assert client.get(f"/disclosures/QH/{form['index']}.json").json == form
        for name, copy in form["masked"].items():
            assert form["parts"][name] is None
            assert client.get(f"/disclosures/QH/{form['index']}/parts/{name}").text == copy["text"]

    files = year.download()
    assert [name for name, body in files.items() if year.title.encode() in body] == []
    bundle_reader.read(files, "QH")
    report = year.verify(files)
    assert report["findings"] == []
    for check in ("council", "tally", "ledger", "payment", "period", "gate", "readable"):
        assert report["checked"][check] == before["checked"][check] > 0
    assert finding_codes(report, "cannot") - finding_codes(before, "cannot") == {
        ("content", "hiding_unreviewed"),
        ("content", "part_masked"),
    }
    assert any(review.token in line["what"] for line in report["cannot"])

    year.decide(review, review_actions.decide, True, *REASON.values())
    assert ("content", "hiding_unreviewed") not in finding_codes(year.verify(), "cannot")
    with begin_write() as now:
        review_actions.appeal(people_queries.actor(review.author_id, now), review, "不是广告。", now)
    year.decide(review, review_actions.decide_appeal, True, "不是广告。")
    assert '"masked":' not in read_log()[0]
    assert year.title in read_log()[0]
    report = year.verify()
    assert report["findings"] == []
    assert finding_codes(report, "cannot") == finding_codes(before, "cannot")


def test_a_copy_changes_no_figure_even_if_the_log_signs_it(year):
    year.hide()
    copy = year.find_copy("round.json")
    figure = next(byte for byte in (b"000,", b"000}", b'00"') if byte in copy.body)
    year.forge(copy, figure, b"9" + figure)
    files = year.download()
    assert finding_codes(year.verify(files)) == {("content", "other_figures")}
    with pytest.raises(VerificationError, match="figures"):
        bundle_reader.read(files, "QH")


def test_masked_minutes_are_held_to_the_signed_totals(year):
    year.hide()
    year.forge(year.find_copy("minutes"), "。赞成：".encode(), "。赞成：某人、".encode())
    assert ("council", "vote_count") in finding_codes(year.verify())


def test_ballots_have_no_copy(year):
    year.hide()
    result = year.find_copy("result.json")
    key = {"log_id": result.log_id, "index": result.index}
    with begin_write() as now:
        db.session.add(ShownPart(**key, name="records.csv", body=HIDDEN.encode(), checksum=0))
        log_entries.disclose_copies([tuple(key.values())], now)
    assert ("content", "copy_forbidden") in finding_codes(year.verify())


def test_a_copy_that_the_log_did_not_sign_is_a_fault(year):
    year.hide()
    files = year.download()
    path = f"logs/QH/disclosures/{year.find_copy('text').index}.json"
    files[path] = files[path].replace(HIDDEN.encode(), "别的项目".encode())
    assert ("content", "copy_unsigned") in finding_codes(year.verify(files))
    with pytest.raises(VerificationError, match="copy"):
        bundle_reader.read(with_manifest(files), "QH")


def test_a_copy_that_outlasts_its_hiding_is_a_fault(year):
    review = year.hide()
    year.decide(review, review_actions.decide, False, "", "不是广告。")
    with begin_write() as now:
        proposal = db.session.get_one(Proposal, year.proposal_id)
        mask_actions.hide(review.token, proposal, proposal.place_id, now)
    assert finding_codes(year.verify()) == {("content", "copy_reversed")}


def test_an_upgrade_signs_the_copies_of_an_earlier_release(year):
    with begin_write() as now:
        proposal = db.session.get_one(Proposal, year.proposal_id)
        mask_actions.hide("earlier", proposal, proposal.place_id, now)
        del db.session.info[shown_parts.REFRESHED]
    assert finding_codes(year.verify()) == {("content", "copy_unsigned")}
    run_upgrade_steps()
    assert year.verify()["findings"] == []


def test_only_an_auditor_during_an_audit_downloads_what_was_signed(year, clock):
    token = year.hide().token
    page, asked = f"/words/reviews/{token}", {"reason": "核对副本。", "signed": "1"}
    for login in ("auditor", "officer"):
        year.pages.sends(login, f"{page}/words", 403, **asked)
    year.pages.sends("auditor", "/audits/new", **AUDIT, ends=f"{clock.now().year + 1}-01-15")
    assert "下载日志中的原文" in year.pages.sees("auditor", page)
    year.pages.sends("auditor", f"{page}/words", 200, **asked)
    lines = year.act("auditor", review_actions.read_signed, review_queries.review(token), "核对副本。")
    assert year.title.encode() in lines
    assert b'"masked":' not in lines
