"""Scheduler commands for evaluations (X10): freeze the population, invite the sample, remind, count and publish
(E5).
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from secrets import SystemRandom
from typing import NamedTuple

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import send_notification, send_to_followers
from micro_projects.community.people.roll import change_detection
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.draw_population import Population
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.disclosure.notices import actions as notice_actions
from micro_projects.execution.project import evaluation_actions, parties, task_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.supervision.evaluations import answer_box, hookspecs, notifications, queries, rules
from micro_projects.supervision.evaluations.due_queries import compute_min_answers
from micro_projects.supervision.evaluations.models import EvaluationDraw, EvaluationInvitation
from micro_projects.supervision.evaluations.rules import Tally
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

ASKED = N_(
    "项目%(code)s“%(title)s”第%(number)d次居民评价开始：公开抽签请了%(asked)d位居民回答；名册内的其他居民也可以回答，另外统计。"
)
_ALL_INVITED = N_(
    "项目%(code)s“%(title)s”第%(number)d次居民评价开始：名册上无须回避的%(asked)d位居民全部受邀，没有抽样。"
)
_SAMPLE_INVITED = N_(
    "项目%(code)s“%(title)s”第%(number)d次居民评价开始：系统从%(eligible)d位居民中随机邀请了%(asked)d位，没有使用公开号码。"
)
_RESULT_UNDRAWN = N_(
    "项目%(code)s“%(title)s”第%(number)d次居民评价：邀请了%(asked)d人，%(answers)d人回答，其中%(yes)d人说问题解决了。"
)
_RESULT_OPEN = N_(
    "项目%(code)s“%(title)s”第%(number)d次居民评价：邀请了全部%(asked)d位居民，%(answers)d人回答（工作人员代录%(staff)d份），"
    "其中%(yes)d人说问题解决了。结果只反映回答者的看法。"
)
_RESULT_UNDRAWN_FEW = N_(
    "项目%(code)s“%(title)s”第%(number)d次居民评价：邀请了%(asked)d人，只有%(answers)d人回答，不作结论。"
)
_WITH_UNCONFIRMED = N_("%(result)s另有%(count)d份工作人员代录的回答未经他人确认，没有计入。")
_RESULT_NOBODY = N_("项目%(code)s“%(title)s”第%(number)d次居民评价：邀请了%(asked)d人，无人回答，不作结论。")
RESULT = N_(
    "项目%(code)s“%(title)s”第%(number)d次居民评价：抽签请了%(asked)d人，%(answers)d人回答，其中%(yes)d人说问题解决了。"
    "照这样推算，受益居民每10人里约有%(low)d到%(high)d人会说解决了。"
)
RESULT_INCONCLUSIVE = N_(
    "项目%(code)s“%(title)s”第%(number)d次居民评价：抽签请了%(asked)d人，只有%(answers)d人回答。人数太少，不作结论，也不因此对项目保留意见。"
)
RESULT_FEW = N_(
    "项目%(code)s“%(title)s”第%(number)d次居民评价：抽签请了%(asked)d人，只有%(answers)d人回答。人数太少，不公布比例，也不能算已解决。"
)


class PopulationSnapshot(NamedTuple):
    """The eligible residents and their grids; `since` is the last audit-trail id at the time."""

    since: int
    codes: Population
    grids: Sequence[str]


def snapshot_population(project: Project) -> PopulationSnapshot:
    """Record which residents may evaluate a project.

    This is slow for a large roll, so call it before taking the write lock.
    """
    since = change_detection.get_last_audit_id()
    eligible = queries.population(project, get_ruleset(project).evaluation_asked)
    return PopulationSnapshot(since, Population.of(eligible.people), eligible.grids)


def prepare_draw(
    by: Actor,
    project: Project,
    number: int,
    asks_at: datetime,
    now: datetime,
    ahead: PopulationSnapshot | None = None,
) -> EvaluationDraw:
    """Freeze and publish the list of residents eligible for a project's evaluation `number`, and return its random
    draw, to be seeded by next month's first lottery number.

    `ahead` is that list computed before the write lock; it is recomputed if the roll has changed.
    """
    permit(by, "evaluation.draw", project.place_id, project.path)
    snapshot = (
        ahead
        if ahead is not None and change_detection.is_unchanged(ahead.since)
        else snapshot_population(project)
    )
    due = rules.number_due(now.astimezone(ZONE))
    draw = random_draws.prepare(
        by,
        rules.PURPOSE,
        project.subject,
        [],
        number_source=rules.number_source(due),
        number_due_at=due,
        now=now,
        codes=snapshot.codes,
    )
    evaluation_draw = EvaluationDraw(
        project_id=project.id, number=number, lot_id=draw.id, grids=" ".join(snapshot.grids), asks_at=asks_at
    )
    db.session.add(evaluation_draw)
    db.session.flush()
    return evaluation_draw


def await_number(by: Actor, project: Project, draw: EvaluationDraw, now: datetime) -> None:
    permit(by, "evaluation.await_number", project.place_id, project.path)
    task_actions.open_task(
        project, "draw_evaluation", "worker", now, due=place_queries.due_after(now, 2), ref_id=draw.number
    )
    audit_trail.write_audit_entry(by, "evaluation.await_number", project.ref, now, number=draw.number)


def drawn(lot: RandomDraw, now: datetime) -> None:
    draw = queries.draw_of(lot.id)
    if draw is not None:
        task_actions.complete_task(
            db.session.get_one(Project, draw.project_id), "draw_evaluation", now, draw.number
        )


def begin(by: Actor, project: Project, draw: EvaluationDraw, now: datetime) -> Evaluation:
    """Open an evaluation.

    Invite the first residents in the draw. Those who left the roll are skipped, which is published.
    """
    permit(by, "evaluation.begin", project.place_id, project.path)
    chosen, skipped = _choose_invitees(draw, project.place_id, get_ruleset(project).evaluation_asked)
    evaluation = _open_evaluation(by, project, draw.number, chosen, now)
    params = {"code": project.code, "title": project.title, "number": draw.number}
    disclose_about(
        project,
        "evaluation.asked",
        build_message(ASKED, **params, asked=len(chosen)),
        at=now,
        facts={
            "drawn": [resident.code for resident in chosen],
            "gone": [resident.code for resident in skipped],
            "lot": db.session.get_one(RandomDraw, draw.lot_id).code,
            "number": draw.number,
            "until": evaluation.closes_at.isoformat(),
        },
    )
    return evaluation


def needs_public_draw(project: Project) -> bool:
    """Return whether this project's respondents are drawn with a public number."""
    ruleset = get_ruleset(project)
    return rules.needs_public_draw(
        simplified=project.simplified,
        streamlined=ruleset.streamlined,
        small_council=ruleset.small_council,
        for_all=ruleset.evaluation_for_all,
    )


def begin_without_draw(by: Actor, project: Project, number: int, now: datetime) -> Evaluation:
    """Open an evaluation that needs no draw, inviting everybody or a random sample."""
    permit(by, "evaluation.begin", project.place_id, project.path)
    require(not needs_public_draw(project), WRONG_STATE)
    selection, chosen, eligible = _choose_without_draw(project)
    evaluation = _open_evaluation(by, project, number, chosen, now, selection=selection)
    params = {"code": project.code, "title": project.title, "number": number, "asked": len(chosen)}
    message = (
        build_message(_ALL_INVITED, **params)
        if evaluation.invites_everybody
        else build_message(_SAMPLE_INVITED, **params, eligible=eligible)
    )
    facts = {
        "asked": len(chosen),
        "eligible_residents": eligible,
        "everybody_asked": evaluation.invites_everybody,
        "number": number,
        "until": evaluation.closes_at.isoformat(),
    }
    disclose_about(project, "evaluation.invited", message, at=now, facts=facts)
    return evaluation


def _choose_without_draw(project: Project) -> tuple[str, list[queries.DrawnResident], int]:
    """Return the kind of selection, the invitees, and the number of eligible residents."""
    ruleset = get_ruleset(project)
    if ruleset.evaluation_for_all:
        chosen = queries.list_eligible_entries(project)
        return "open", chosen, len(chosen)
    limit = ruleset.evaluation_asked
    eligible = queries.population(project, limit + 1).people  # so that "everybody" means the whole roll
    is_everybody = len(eligible) <= limit
    people = eligible if is_everybody else SystemRandom().sample(eligible, limit)
    chosen = queries.list_roll_entries(project.place_id, people)
    return "everybody" if is_everybody else "sample", chosen, len(eligible)


def _open_evaluation(
    by: Actor,
    project: Project,
    number: int,
    chosen: list[queries.DrawnResident],
    now: datetime,
    *,
    selection: str = "",
) -> Evaluation:
    evaluation_actions.begin_evaluation(project, number, by, now)
    midnight = now.astimezone(ZONE).replace(hour=0, minute=0, second=0, microsecond=0)
    evaluation = Evaluation(
        project_id=project.id,
        number=number,
        opens_at=now,
        closes_at=midnight + timedelta(days=rules.DAYS + 1),
        asked=len(chosen),
        selection=selection,
    )
    db.session.add(evaluation)
    db.session.flush()
    _store_invitations(evaluation, chosen)
    audit_trail.write_audit_entry(by, "evaluation.begin", project.ref, now, number=number, asked=len(chosen))
    text = notifications.INVITED if selection else notifications.DRAWN
    message = build_message(text, title=project.title, at=evaluation.closes_at)
    invited_ids = [resident.person_id for resident in chosen]
    send_notification(invited_ids, message, notifications.build_answer_url(project), now)
    news = build_message(notifications.OPENED, title=project.title, at=evaluation.closes_at)
    send_to_followers(project.ref, news, now, told=invited_ids)
    return evaluation


def _choose_invitees(
    draw: EvaluationDraw, place_id: int, limit: int
) -> tuple[list[queries.DrawnResident], list[queries.DrawnResident]]:
    """Return the first `limit` drawn residents who are still on the roll, and those skipped because they left it."""
    order = queries.order(draw, place_id, 2 * limit)
    if sum(resident.entry_id is not None for resident in order) < limit:
        order = queries.order(draw, place_id)
    chosen: list[queries.DrawnResident] = []
    skipped: list[queries.DrawnResident] = []
    for resident in order:
        if len(chosen) == limit:
            break
        (skipped if resident.entry_id is None else chosen).append(resident)
    return chosen, skipped


def _store_invitations(made: Evaluation, chosen: list[queries.DrawnResident]) -> None:
    slips: set[str] = set()
    while len(slips) < len(chosen):
        slips.add(base32.generate_code(rules.SLIP))
    db.session.add_all(
        EvaluationInvitation(
            evaluation_id=made.id,
            rank=rank,
            entry_id=resident.entry_id,
            slip=slip,
            caller_id=None,
            called_at=None,
            calls=0,
            declined_at=None,
        )
        for rank, (resident, slip) in enumerate(zip(chosen, slips, strict=True), 1)
    )
    db.session.flush()


def remind(by: Actor, project: Project, made: Evaluation, now: datetime) -> None:
    """Send the single reminder; a whole roll gets none once there are enough answers for a verdict."""
    permit(by, "evaluation.remind", project.place_id, project.path)
    made.reminded_at = now
    min_answers = compute_min_answers(get_ruleset(project), made.asked)
    has_enough = made.selection == "open" and queries.count_answers(made.id) >= min_answers
    message = build_message(notifications.REMINDED, title=project.title, at=made.closes_at)
    silent = [] if has_enough else [resident.person_id for resident in queries.list_pending_invitees(made.id)]
    send_notification(silent, message, notifications.build_answer_url(project), now)
    audit_trail.write_audit_entry(
        by, "evaluation.remind", project.ref, now, number=made.number, told=len(silent)
    )


def close(by: Actor, project: Project, made: Evaluation, now: datetime) -> None:
    """Publish the result (E5); the first closes the project. Unsolved emits `project_judged_unsolved`."""
    permit(by, "evaluation.close", project.place_id, project.path)
    ruleset = get_ruleset(project)
    findings = parties.open_findings(project)
    made.unconfirmed = answer_box.discard_unconfirmed(made.id)
    staff_verdicts = answer_box.empty_box(made.id)
    tallies = queries.load_tallies(made.id)
    min_answers = compute_min_answers(ruleset, made.asked)
    _store_results(made, tallies[True], tallies[False], ruleset.solved, min_answers)
    if made.selection == "open":
        _store_staff_figures(made, staff_verdicts)
    made.closed_at = now
    db.session.flush()
    good = rules.is_without_reservations(made.solved, len(findings), ruleset.evaluation_by_roll)
    audit_trail.write_audit_entry(
        by, "evaluation.close", project.ref, now, number=made.number, answers=made.answers
    )
    evaluation_actions.finish_evaluation(project, made.number, good, by, now)
    facts = {
        **_build_result_facts(made),
        "good": good,
        "least_answers": min_answers,
        **({"least_by_roll": True} if ruleset.evaluation_by_roll else {}),
        "number": made.number,
        "open_findings": len(findings),
        "solved_from": ruleset.solved,
    }
    if made.selection:
        facts |= {"everybody_asked": made.invites_everybody, **_build_feedback_facts(project)}
    message = result(project, made)
    if made.unconfirmed:
        facts["unconfirmed_answers"] = made.unconfirmed
        message = build_message(_WITH_UNCONFIRMED, result=message, count=made.unconfirmed)
    notice_actions.post_notice(by, "E5", project.subject, [project.ref], message, now, facts=facts)
    if made.solved is False:
        hookspecs.project_judged_unsolved.emit(project, by, now)


def _build_feedback_facts(project: Project) -> dict[str, object]:
    """Return what a service's participants said on the day. It never enters the verdict."""
    acceptance = project_queries.acceptance(project.id)
    if acceptance is None or not acceptance.participants_asked:
        return {}
    return {
        "participants_asked": acceptance.participants_asked,
        "participants_satisfied": acceptance.participants_satisfied,
    }


def _store_results(
    evaluation: Evaluation, invited: Tally, volunteers: Tally, share: int, min_answers: int
) -> None:
    """Store the verdict and the tallies of invited residents (`invited`) and volunteers (`volunteers`) on a project
    evaluation. `share` is the basis points needed for "solved"; below `min_answers` answers only the count is
    stored, to protect anonymity.
    """
    evaluation.answers = invited.answers
    evaluation.own_answers = volunteers.answers
    evaluation.solved = rules.solved(invited, share, min_answers)
    if evaluation.solved is not None:
        evaluation.yes = invited.yes
        evaluation.satisfaction = invited.marks
    if rules.solved(volunteers, share, min_answers) is not None:
        evaluation.own_yes = volunteers.yes
        evaluation.own_satisfaction = volunteers.marks


def _store_staff_figures(evaluation: Evaluation, verdicts: list[bool]) -> None:
    """Store how many of the answers staff entered and, if that identifies nobody, how many of them say "solved"."""
    evaluation.staff_answers = queries.count_staff_answers(evaluation.id)
    # Erasing a resident's data destroys their link.
    are_all_linked = len(verdicts) == evaluation.staff_answers
    may_split = rules.may_split_answers(evaluation.answers or 0, evaluation.staff_answers)
    if evaluation.solved is not None and are_all_linked and may_split:
        evaluation.staff_yes = sum(verdicts)


def _build_result_facts(evaluation: Evaluation) -> dict[str, object]:
    """Return the figures with their confidence interval, omitting those based on too few answers."""
    facts = _build_group_facts(evaluation.answers, evaluation.yes, evaluation.satisfaction)
    facts |= {
        "asked": evaluation.asked,
        "not_drawn": _build_group_facts(
            evaluation.own_answers, evaluation.own_yes, evaluation.own_satisfaction
        ),
    }
    if evaluation.yes is not None and evaluation.answers and not evaluation.invites_everybody:
        facts["share_low"], facts["share_high"] = rules.interval(evaluation.yes, evaluation.answers)
    if evaluation.selection == "open":
        facts |= {"asked_later": evaluation.asked_later, "staff_answers": evaluation.staff_answers}
    if evaluation.staff_yes is not None:
        facts["staff_yes"] = evaluation.staff_yes
    return facts


def _build_group_facts(answers: int | None, yes: int | None, marks: int | None) -> dict[str, object]:
    """Return a group's publishable figures, or only its number of answers if the rest is suppressed."""
    if not answers or yes is None or marks is None:
        return {"answers": answers or 0}
    return {"answers": answers, "marks": marks, "satisfaction": rules.tenths(marks, answers), "yes": yes}


def result(project: Project, made: Evaluation) -> Sentence:
    """Return the one-sentence public summary of an evaluation's result."""
    params = {"code": project.code, "title": project.title, "number": made.number, "asked": made.asked}
    if not made.answers:
        return build_message(_RESULT_NOBODY, **params)
    if made.yes is None:
        text = RESULT_INCONCLUSIVE if get_ruleset(project).evaluation_by_roll else RESULT_FEW
        return build_message(_RESULT_UNDRAWN_FEW if made.selection else text, **params, answers=made.answers)
    if made.selection == "open":
        return build_message(
            _RESULT_OPEN, **params, answers=made.answers, staff=made.staff_answers, yes=made.yes
        )
    if made.selection:
        return build_message(_RESULT_UNDRAWN, **params, answers=made.answers, yes=made.yes)
    low, high = rules.of_ten(made.yes, made.answers)
    return build_message(RESULT, **params, answers=made.answers, yes=made.yes, low=low, high=high)
