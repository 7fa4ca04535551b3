"""Hiding covers the wordings that corrections gave a text, and no other record's."""

from dataclasses import replace

import pytest
from sqlalchemy import select, update

from builders.corrections import CorrectionForms
from builders.objections import latest_notice
from builders.resolving import close_and_sign_minutes
from builders.simplified import TEA, Batch
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.masks.rules import find_rewording
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def batch(inside, clock, founded):
    builder = Batch(inside, clock, founded)
    builder.begin(Ruleset(procedure="simplified"))
    return builder


@pytest.fixture
def forms(batch):
    return CorrectionForms(batch)


def hide(forms, post):
    return forms.sign_in("officer").submit(f"/words/{post}/hide", ground="personal", reason="写了住址。").path


def test_rewording_keeps_to_the_passage():
    old = "李明（反对）：三栋的王某是个无懒。赞成10票。"
    for new, expected in (
        (old.replace("懒", "赖"), "三栋的王某是个无赖"),
        (old.replace("三栋的", "三栋"), "三栋王某是个无懒"),
        (old.replace("李明", "李鸣"), ""),
        ("李明（反对）：从略。赞成10票。", ""),
    ):
        assert find_rewording("三栋的王某是个无懒。", old=old, new=new) == expected


def test_a_proposals_corrected_wordings_are_hidden_with_it_alone(batch, forms, tmp_path):
    def list_shown():
        paths = (f"/notices/{notice}", f"/corrections/{notice}", page, f"/corrections/{proposal.code}")
        shown = "".join(forms.read(path).text for path in paths)
        return [text for text in (problem, *titles) if text in shown]

    proposal = batch.review()
    batch.close_window()
    page = f"/proposals/{proposal.code}"
    notice = latest_notice(proposal, "D1").code
    problem = f"{TEA.problem[:3]}的{TEA.problem[3:]}"
    titles = ("长者茶画会", "长者茶化会")
    forms.correct("worker1", notice, "notice", {"proposals-0-text-problem": problem})
    for title in titles:
        forms.correct("worker1", proposal.code, "title", {"title": title})
    forms.sign_in("resident05").submit(page, "/comments", text=titles[1])
    hide(forms, "comment.1")
    assert titles[1] in forms.read(f"/notices/{notice}").text
    assert list_shown() == [problem, *titles]
    hide(forms, f"proposal.{proposal.id}")
    assert list_shown() == []
    db.session.rollback()
    forms.sign_in("district").submit(f"/redactions/{db.session.scalar(select(Redaction.code))}", "/confirm")
    assert list_shown() == []
    forms.assert_sound(tmp_path)


def test_redacting_a_proposal_spares_the_former_title_of_another_in_the_same_notice(batch, forms, tmp_path):
    kept = batch.review()
    hidden = batch.review(replace(TEA, title="王某家门口的象棋赛"), "resident02")
    batch.close_window()
    batch.clear_notice(kept, "D1")
    batch.meet_conditions(kept, hidden)
    batch.carry_all()
    batch.clear_notice(kept, "D2")
    batch.carry_all()
    forms.correct("worker1", kept.code, "title", {"title": "长者茶画会"})
    history = f"/corrections/{latest_notice(kept, 'D2').code}"
    hide(forms, f"proposal.{hidden.id}")
    db.session.rollback()
    forms.sign_in("district").submit(f"/redactions/{db.session.scalar(select(Redaction.code))}", "/confirm")
    assert TEA.title in forms.read(history).text
    notice = forms.read(f"/notices/{latest_notice(kept, 'D3').code}").text
    assert TEA.title in forms.read(f"/corrections/{latest_notice(kept, 'D3').code}").text
    assert "长者茶画会" in notice
    assert "王某" not in notice
    forms.assert_sound(tmp_path)


def test_a_motion_corrected_in_the_minutes_is_hidden_and_restored(batch, forms, tmp_path):
    council = batch.council
    code = council.convene("增设长椅").code
    council.open(17)
    council.open_item()
    council.move("main", "在王某家门口按装长椅")
    council.second(1)
    council.call()
    council.vote(yes=range(1, 18))
    council.declare()
    close_and_sign_minutes(council)
    fields = correction_queries.get_record(code, "minutes").list_fields()
    forms.correct(
        "moderator",
        code,
        "minutes",
        {field.name: field.value.replace("按装", "安装") for field in fields if not field.derived},
    )
    review = hide(forms, f"motion.{council.motion().id}")
    minutes = forms.read(f"/sessions/{code}/minutes").text
    assert "王某" not in minutes + forms.read(f"/corrections/{code}").text
    assert "赞成17" in minutes
    forms.assert_sound(tmp_path)
    forms.sign_in("moderator").submit(review, "/decide", outcome="keep", reason="没有住址。")
    assert "王某家门口安装" in forms.read(f"/sessions/{code}/minutes").text


def test_a_notice_cannot_rewrite_the_opinion_that_it_quotes(batch, forms):
    proposal = batch.review()
    batch.close_window()
    batch.clear_notice(proposal, "D1")
    batch.meet_conditions(proposal)
    batch.carry_all()
    code = latest_notice(proposal, "D2").code
    fields = correction_queries.get_record(code, "notice").list_fields()
    assert fields
    assert not [field.name for field in fields if "-opinions-" in field.name]


def test_corrected_wording_reaches_a_later_notice_and_is_hidden_with_its_proposal(batch, forms, tmp_path):
    proposal = batch.review(replace(TEA, wish="每月在王某家门口办茶叙。"))
    with begin_write():
        typist = batch.as_("worker2").id
        db.session.execute(update(Proposal).filter_by(id=proposal.id).values(entered_by=typist))
    batch.close_window()
    batch.clear_notice(proposal, "D1")
    forms.correct("worker1", proposal.code, "wording", {"wish": "每周在王某家门口办茶叙。"})
    forms.confirm("officer", proposal.code)
    batch.meet_conditions(proposal)
    batch.carry_all()
    notices = [latest_notice(proposal, kind).code for kind in ("D1", "D2")]
    paths = [f"/proposals/{proposal.code}", *(f"/notices/{code}" for code in notices)]
    for path in paths:
        text = forms.read(path).text
        assert text.count("每周在王某家门口办茶叙。（原记录：每月") == text.count("每月在王某") > 0, path

    hide(forms, f"proposal.{proposal.id}")
    for path in (*paths, *(f"/corrections/{code}" for code in (proposal.code, *notices))):
        assert "王某" not in forms.read(path).text, path
    forms.assert_sound(tmp_path)
