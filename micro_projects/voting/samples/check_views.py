"""The one page on which members make the vote check's calls, and the reviewer follows up denials."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial

from flask import Response, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms import RadioField, SelectChoice
from wtforms.validators import Optional

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RollEntry
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.ballots.pages import build_uncached_response
from micro_projects.voting.blueprint import bp
from micro_projects.voting.rounds import frozen_flats, pages, provenance, queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.samples import check_queries, rules
from micro_projects.voting.samples.check_models import VoteCall, VoteCheck
from micro_projects.voting.samples.disowned import map_follow_ups
from micro_projects.voting.samples.findings import describe_findings
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import translate_refusal
from micro_projects.web.form_handling import handle_form
from micro_projects.web.forms import Form
from micro_projects.web.i18n.messages import translate_message
from micro_projects.web.preview import publish
lazy from micro_projects.voting.samples import check_actions

bp.add_app_template_global(check_queries.find_check, "find_vote_check")
bp.add_app_template_global(check_queries.list_adopted_votes)


@bp.app_template_global()
def describe_vote_check(check: VoteCheck) -> list[str]:
    """Return the sentences that say what a check found, or how far it has come."""
    if check.outcome:
        return [translate_message(sentence) for sentence in describe_findings(check)]
    progress: str = _(
        "系统已随机抽取%(n)s张选票，正在核实是否为本人所投。核查完成后，议事会才能确认结果。",
        n=len(check_queries.list_calls(check)),
    )
    return [progress]


@bp.app_template_global()
def describe_vote_doubts(round_: Round) -> list[str]:
    """Return the sentences about a vote's upheld disputes and denials in other samples."""
    return [translate_message(doubt) for doubt in check_queries.list_doubts(round_)]


@bp.app_template_global()
def awaits_vote_check(place_id: int) -> bool:
    """Return whether a community's counted result cannot be moved yet, because it waits for its check."""
    checks = map(check_queries.find_check, queries.of_place(place_id, "counted"))
    return any(check and not check.outcome for check in checks)


@bp.route("/rounds/<code>/check", methods=["GET", "POST"])
@allow("sample.check")
def check_vote(code: str) -> ResponseReturnValue:
    """Show the reader's own open calls, and record the answers that they have so far."""
    round_ = queries.round_or_404(code)
    by = get_actor()
    permit(by, "sample.check", round_.place_id, round_.path)
    check = check_queries.find_check(round_)
    takers = check_queries.find_takers(round_, check, now()) if check else {}
    calls = [call for call, people in takers.items() if by.id in people]
    voter_ids = [call.entry_id for call in calls]
    form = _build_form(calls, provenance.map_entries(round_, voter_ids), round_)
    # Not read from the form, so that an answer to a call that somebody else has taken is refused, not dropped.
    posted = {call.rank: request.form.get(f"voter{call.rank}") for call in (check.drawn if check else ())}
    answers = {rank: answer for rank, answer in posted.items() if answer}

    def render_form(refused: Refused | None) -> Response:
        page = render_template(
            "voting/vote_check.html",
            round=round_,
            title=pages.title_of(round_),
            crumbs=pages.breadcrumbs(round_),
            calls=calls,
            follow_ups=_name_voters(
                round_,
                {
                    call: people
                    for call, people in map_follow_ups(round_).items()
                    if call.reviewer_id == by.id
                },
            ),
            due=min(check_queries.compute_due_time(check, call) for call in calls)
            if check and calls
            else None,
            at=now(),
            channels=provenance.map_channels(round_, voter_ids),
            form=form,
            refused=translate_refusal(refused.refusal, refused.facts) if refused else (),
        )
        return build_uncached_response(page)

    return handle_form(
        form,
        lambda at: check_actions.record_answers(by, round_, answers, at),
        render_form,
        url_for("voting.check_vote", code=code),
        # A denial that holds raises a public finding, so it is confirmed first.
        within=partial(publish, optional="upheld" not in answers.values()),
    )


def _build_form(calls: Sequence[VoteCall], entries: Mapping[int, Sequence[RollEntry]], round_: Round) -> Form:
    """Build a question for each voter."""

    class CheckForm(Form):
        """What voters told the reader."""

    names = _name_voters(round_, {call: entries[call.entry_id] for call in calls})
    for call in calls:
        labels = rules.list_choices(call.answer, round_.unit)
        choices = [SelectChoice(code, _(label)) for code, label in labels.items()]
        question = RadioField(names[call], choices=choices, validators=[Optional()])
        setattr(CheckForm, f"voter{call.rank}", question)
    return CheckForm()


def _name_voters(round_: Round, entries: Mapping[VoteCall, Sequence[RollEntry]]) -> dict[VoteCall, str]:
    """Return each call's flat at freezing and full names: a masked name would fit a whole family."""
    listed = [entry for each in entries.values() for entry in each]
    names = people_queries.secrets([entry.person_id for entry in listed], "name")
    former_flats = frozen_flats.map_former_flats(round_.id, [entry.id for entry in listed]) if listed else {}

    def describe(entry: RollEntry) -> str:
        flat = former_flats.get(entry.id, entry.household)
        voter = f"{flat} {names.get(entry.person_id, '')}".strip()
        if flat == entry.household:
            return voter
        return str(
            _("%(voter)s（名册冻结后被改为%(flat)s，请先到原住址核实）", voter=voter, flat=entry.household)
        )

    return {call: _("、").join(map(describe, each)) for call, each in entries.items()}
