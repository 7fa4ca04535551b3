"""Routes for audit samples: public totals, the auditor's list of voters, and the sampled voter's question."""

from __future__ import annotations

from flask import Response, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import lazy_pgettext
from wtforms import IntegerField, RadioField, SelectChoice, SubmitField

from micro_projects.community.people import independence
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.ballots import pages as ballot_pages
from micro_projects.voting.blueprint import bp
from micro_projects.voting.rounds import pages, queries, rules
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.samples import actions
from micro_projects.voting.samples import queries as sample_queries
from micro_projects.voting.samples import rules as sample_rules
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import translate_refusal
from micro_projects.web.form_handling import handle_form
from micro_projects.web.forms import Form, require_choice, required
from micro_projects.web.preview import publish


class SampleForm(Form):
    size = IntegerField(_l("抽查人数"), validators=[required()])
    submit = SubmitField(lazy_pgettext("button", "公开抽签"))


class AnswerForm(Form):
    answer = RadioField(
        _l("名册显示您已投票，是您本人投的吗？"),
        choices=[SelectChoice(code, _l(sample_rules.ANSWERS[code])) for code in ("yes", "no")],
        validators=[require_choice()],
    )
    submit = SubmitField(lazy_pgettext("button", "提交回答"))


@bp.get("/rounds/<code>/samples")
@allow("round.read")
def samples(code: str) -> ResponseReturnValue:
    return _render_samples(queries.round_or_404(code), SampleForm(formdata=None))


def _render_samples(round_: Round, form: SampleForm, refused: Refused | None = None) -> ResponseReturnValue:
    if round_.unit == "household":
        form.size.label.text = _("抽查户数")
    is_auditor = independence.audits(get_actor_or_none(), round_.path)
    lacks_independence = not is_auditor and may(
        get_actor_or_none(), "sample.draw", round_.place_id, round_.path
    )
    page = render_template(
        "voting/sample.html",
        round=round_,
        title=pages.title_of(round_),
        crumbs=pages.breadcrumbs(round_),
        samples=sample_queries.samples(round_.id),
        form=form,
        refused=translate_refusal(refused.refusal, refused.facts) if refused else (),
        marks=sum(queries.turnout(round_.id).values()),
        audits=is_auditor,
        aside=translate_refusal(independence.NOT_INDEPENDENT, {}) if lacks_independence else (),
        may_draw=is_auditor and round_.state in sample_rules.AFTER and not round_.imported,
    )
    return page, refused.refusal.status if refused else 200


@bp.post("/rounds/<code>/samples")
@allow("sample.draw")
def draw(code: str) -> ResponseReturnValue:
    """Start an audit sample. Its population is published now, and its order once the public number is known."""
    round_ = queries.round_or_404(code)
    form = SampleForm()
    by = get_actor()
    marks = actions.marks(round_)
    return handle_form(
        form,
        lambda at: actions.draw(by, round_, form.size.data, at, marks),
        lambda refused: _render_samples(round_, form, refused),
        url_for("voting.samples", code=code),
        within=publish,
    )


@bp.get("/rounds/<code>/samples/<int:number>")
@allow("sample.draw")
def sample(code: str, number: int) -> ResponseReturnValue:
    return _render_sampled_voters(queries.round_or_404(code), number)


def _render_sampled_voters(round_: Round, number: int, refused: Refused | None = None) -> Response:
    by = get_actor()
    sample_ = actions.for_auditor(by, round_, number)
    page = render_template(
        "voting/sample_drawn.html",
        round=round_,
        title=pages.title_of(round_),
        crumbs=pages.breadcrumbs(round_),
        sample=sample_,
        rows=sample_queries.drawn(sample_),
        apart=sample_queries.living_apart(sample_) if round_.unit == "household" else {},
        channels=rules.CHANNELS,
        answers=sample_rules.answers(round_.unit),
        refused=translate_refusal(refused.refusal, refused.facts) if refused else (),
    )
    return ballot_pages.build_uncached_response(page, refused.refusal.status if refused else 200)


@bp.post("/rounds/<code>/samples/<int:number>/<int:rank>/<answer>")
@allow("sample.draw")
def record(code: str, number: int, rank: int, answer: str) -> ResponseReturnValue:
    round_ = queries.round_or_404(code)
    by = get_actor()
    return handle_form(
        None,
        lambda at: actions.record(by, round_, number, rank, answer, at),
        lambda refused: _render_sampled_voters(round_, number, refused),
        url_for("voting.sample", code=code, number=number) + f"#n{rank}",
    )


@bp.post("/rounds/<code>/samples/<int:number>/report")
@allow("sample.draw")
def report(code: str, number: int) -> ResponseReturnValue:
    round_ = queries.round_or_404(code)
    by = get_actor()
    return handle_form(
        None,
        lambda at: actions.report(by, round_, number, at),
        lambda refused: _render_sampled_voters(round_, number, refused),
        url_for("voting.samples", code=code),
        within=publish,
    )


@bp.get("/rounds/<code>/asked")
@allow("sample.answer")
def asked(code: str) -> ResponseReturnValue:
    return _render_question(queries.round_or_404(code), AnswerForm(formdata=None))


def _render_question(round_: Round, form: AnswerForm, refused: Refused | None = None) -> Response:
    own_rows = sample_queries.asked_of(round_.id, get_actor().id)
    if round_.unit == "household":
        form.answer.label.text = _("名册显示您家已投票，是您或家人投的吗？")
        form.answer.choices = [
            SelectChoice(code, _(label)) for code, label in sample_rules.OF_HOUSEHOLD.items()
        ]
    page = render_template(
        "voting/sample_asked.html",
        round=round_,
        title=pages.title_of(round_),
        crumbs=pages.breadcrumbs(round_),
        mine=own_rows[0] if own_rows else None,
        channel=_(rules.CHANNELS[own_rows[0][2]]) if own_rows else "",
        answers=sample_rules.answers(round_.unit),
        form=form,
        refused=translate_refusal(refused.refusal, refused.facts) if refused else (),
    )
    return ballot_pages.build_uncached_response(page, refused.refusal.status if refused else 200)


@bp.post("/rounds/<code>/asked")
@allow("sample.answer")
def answer(code: str) -> ResponseReturnValue:
    round_ = queries.round_or_404(code)
    form = AnswerForm()
    by = get_actor()
    return handle_form(
        form,
        lambda at: actions.answer(by, round_, form.answer.data, at),
        lambda refused: _render_question(round_, form, refused),
        url_for("voting.asked", code=code),
    )
