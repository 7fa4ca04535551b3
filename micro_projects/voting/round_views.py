"""Routes for listing and showing rounds, and for motions to void one."""

from __future__ import annotations

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.next_steps.collector import list_record_steps
from micro_projects.community.next_steps.display import StepLine, describe_steps
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.rules import STAFF
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.ballots import map as ballot_map
from micro_projects.voting.ballots.forms import VoidForm
from micro_projects.voting.blueprint import bp
from micro_projects.voting.results import actions as result_actions
from micro_projects.voting.rounds import pages, queries, restore_losses, rules, void_queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.outage_extension import seems_closed
from micro_projects.voting.trustees.queries import get_closing_time
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import translate_refusal
from micro_projects.web.form_handling import handle_form
from micro_projects.web.i18n.messages import translate_message
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.pdf import documents
from micro_projects.web.preview import publish
lazy from micro_projects.voting import round_panels, round_timeline
lazy from micro_projects.voting.freezing.queries import review_until
lazy from micro_projects.voting.paper import specimen as paper_specimen
lazy from micro_projects.voting.reconciliation import pages as reconciliation_pages


@bp.get("/c/<place>/<cycle:year>/rounds")
@allow("round.read")
def index(place: str, year: Slug) -> str:
    community = place_queries.place(place)
    rounds = [*queries.listed(community.id, year), *queries.imported(community.id)]
    return render_template(
        "voting/index.html",
        place=community,
        year=year,
        rounds=rounds,
        closes={round_.id: get_closing_time(round_, now()) for round_ in rounds},
        pages=pages,
        may_group=may(get_actor_or_none(), "ballot.group", community.id, community.path),
        may_simulate=may(get_actor_or_none(), "round.simulate", community.id, community.path),
    )


@bp.get("/rounds/<code>", endpoint="round")
@allow("round.read")
def round_page(code: str) -> ResponseReturnValue:
    """Show a round's projects, dates, eligibility and turnout. Never shows a voter's choices."""
    return _render_round_page(queries.round_or_404(code), VoidForm(), None)


def _render_round_page(round_: Round, form: VoidForm, refused: Refused | None) -> str:
    actor = get_actor_or_none()
    by_channel = queries.turnout(round_.id)
    pending = round_timeline.load_pending_state(round_)
    motion = pending.motion if round_.state in rules.RUNNING else None
    needs_consent = motion is not None and void_queries.needs_consent(round_, motion)
    if motion is not None:
        record_version(motion.id)
    steps = round_timeline.build_timeline(round_, by_channel, pending, now())
    lines = queries.projects(round_.id)
    approved_titles, will_repeat = round_timeline.after_void(round_)
    if round_.without_vote:
        form.offer(rules.GROUNDS_WITHOUT_VOTE)
    is_staff = actor is not None and actor.holds(STAFF, round_.path)
    return render_template(
        "voting/round.html",
        is_staff=is_staff,
        jobs=_describe_jobs(round_) if is_staff and not round_.imported else [],
        runs_channels=actor is not None and "worker" in actor.roles_in(round_.path),
        round=round_,
        pages=pages,
        at=now(),
        closes=get_closing_time(round_, now()),
        owed=seems_closed(round_, now()),
        crumbs=pages.breadcrumbs(round_),
        lines=lines,
        map=ballot_map.on_page(lines),
        held=pending.held,
        roll_until=round_timeline.roll_awaited(round_),
        review_until=review_until(round_, now()) if round_.state == "void" else None,
        staying=approved_titles,
        again=will_repeat,
        follows_doubt=queries.follows_doubt(round_),
        may_recount=round_.state in rules.COUNTED
        and round_.ballots is not None
        and may(actor, "round.recount", round_.place_id, round_.path),
        difference=reconciliation_pages.difference(round_, actor) if pending.differs else "",
        losses=map(translate_message, restore_losses.list_losses(round_)) if pending.has_restore_loss else [],
        panels=round_panels.render_panels(round_, actor, now()),
        by_channel=by_channel,
        voted=sum(by_channel.values()),
        enough=-(-round_.min_turnout * round_.roll_size // 10_000),
        steps=steps,
        going=next((step for step in steps if step.state in ("now", "late")), None),
        mine=queries.get_voter_status(round_.id, actor.id if actor else None),
        grounds=rules.GROUNDS,
        counting_rules=rules.RULES,
        counted=round_.state in rules.COUNTED,
        lot=queries.tie_lot(round_.id) if round_.state == "reconciled" else None,
        motion=motion,
        form=form,
        refused=translate_refusal(refused.refusal, refused.facts) if refused else (),
        may_ask=motion is None
        and round_.state in rules.RUNNING
        and not round_.imported
        and may(actor, "round.ask_void", round_.place_id, round_.path),
        needs_consent=needs_consent,
        may_consent=needs_consent and may(actor, "round.consent_void", round_.place_id, round_.path),
    )


def _describe_jobs(round_: Round) -> list[StepLine]:
    """Return a round's next steps, the reader's own first."""
    packages = ("voting", "voting.week", "voting.reconcile", "voting.keepers", "voting.samples")
    steps = list_record_steps(round_.code, round_.place_id, round_.path, now(), packages)
    return sorted(describe_steps(steps, get_actor(), now()), key=lambda line: not line.url)


@bp.get("/rounds/<code>/ballot.pdf")
@allow("round.read")
def specimen(code: str) -> ResponseReturnValue:
    return documents.send_pdf(lambda: paper_specimen.specimen(queries.round_or_404(code)), f"{code}-ballot")


@bp.post("/rounds/<code>/void")
@allow("round.ask_void")
def ask_void(code: str) -> ResponseReturnValue:
    round_ = queries.round_or_404(code)
    form = VoidForm()
    by = get_actor()
    return handle_form(
        form,
        lambda at: result_actions.ask_void(by, round_, form.ground.data, form.reason.data, at),
        lambda refused: _render_round_page(round_, form, refused),
        url_for("voting.round", code=code),
        within=publish,
    )


@bp.post("/rounds/<code>/void/consent")
@allow("round.consent_void")
def consent_void(code: str) -> ResponseReturnValue:
    round_ = queries.round_or_404(code)
    by = get_actor()
    with publish() as at:
        motion = void_queries.request_or_refuse(round_.id)
        require_unchanged(motion.id)
        result_actions.consent_void(by, round_, motion, at)
    return redirect(url_for("voting.round", code=code), 303)
