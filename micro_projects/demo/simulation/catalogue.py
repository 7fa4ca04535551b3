"""The mishaps that a seed chooses from, and the tasks at which each can happen."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from random import Random

from micro_projects.demo.simulation import (
    clerical_mishaps,
    departure_mishaps,
    handover_mishaps,
    paper_mishaps,
    post_mishaps,
    procedure_mishaps,
    project_mishaps,
)
from micro_projects.demo.simulation.world import Mishap

MISHAPS_PER_YEAR = 12
_TYPING = "project.enter_papers"
_ANY_WORK = "(?!session.hold|supervision.recruit)"

MISHAPS = (
    Mishap("no_volunteers", "supervision.volunteer", procedure_mishaps.ignore_call),
    Mishap("no_quorum", "session.hold", procedure_mishaps.miss_quorum, 3),
    Mishap("recusal", "session.enter_record", procedure_mishaps.recuse_members, 3),
    Mishap("postponed_session", "session.convene", procedure_mishaps.postpone_session, 3),
    Mishap("postponed_item", "session.enter_record", procedure_mishaps.postpone_item, 3),
    Mishap("lost_vote", "session.enter_record", procedure_mishaps.lose_vote, 4),
    Mishap("moved_meeting", "session.enter_record", departure_mishaps.move_meeting, 3),
    Mishap("early_opening", "session.convene", departure_mishaps.open_early, 3),
    Mishap("late_record", "session.enter_record", departure_mishaps.forget_record, 3),
    Mishap("reduced_funding", "session.enter_record", departure_mishaps.fund_fewer),
    Mishap("unticked_box", "notice.check_box .*-D2", departure_mishaps.forget_box),
    Mishap("early_receipt", _TYPING, paper_mishaps.buy_before_approval, 2),
    Mishap("other_payer", _TYPING, paper_mishaps.pay_for_worker, 2),
    Mishap("night_repair", "notice.post .*-D", paper_mishaps.repair_at_night),
    Mishap("leave", _ANY_WORK, procedure_mishaps.take_leave, 110),
    Mishap("resignation", _ANY_WORK, procedure_mishaps.resign_office, 110),
    Mishap("reelection", "payment.release|project.confirm_papers", handover_mishaps.reelect_council, 2),
    Mishap("vacant_seat", "session.convene|notice.post", procedure_mishaps.resign_seat, 10),
    Mishap(
        "objection_rejected", "notice.post", partial(procedure_mishaps.object_to_notice, upheld=False), 14
    ),
    Mishap("objection_upheld", "notice.post", partial(procedure_mishaps.object_to_notice, upheld=True), 14),
    Mishap("withdrawal", "proposal.screen", procedure_mishaps.propose_and_regret),
    Mishap("missed_deadline", _ANY_WORK, procedure_mishaps.miss_deadline, 100),
    Mishap("budget_cut", "proposal.screen", procedure_mishaps.cut_budget),
    Mishap("year_end", r"(project|proposal)\.", procedure_mishaps.cross_year_end, moves_money=True),
    Mishap("supervisor_resigns", "project.(inspect|cosign)", project_mishaps.resign_as_supervisor, 4),
    Mishap("paper_contractor", "project.procure", paper_mishaps.hire_on_paper),
    Mishap("late_contractor", "project.deliver", project_mishaps.deliver_late),
    Mishap("failed_inspection", "project.(inspect|verify) ", project_mishaps.fail_milestone, 2),
    Mishap("failed_acceptance", "project.cosign", project_mishaps.fail_acceptance, 3),
    Mishap("returned_claim", "payment.(verify|release)", project_mishaps.return_claim, 4, moves_money=True),
    Mishap("returned_payment", "payment.release", project_mishaps.bounce_payment, 2),
    Mishap("unsent_payment", "payment.release", project_mishaps.withdraw_payment, 2),
    Mishap("contractor_leaves", "project.deliver", project_mishaps.abandon_site, 2),
    Mishap("burst_pipe", "notice.post .*-D", project_mishaps.burst_pipe, 3),
    Mishap("receipt_above_approval", _TYPING, paper_mishaps.exceed_approval, 2),
    Mishap("notice_typo", "notice.post", clerical_mishaps.correct_notice, 10),
    Mishap("wrong_title", "project.(enter_papers|procure)", clerical_mishaps.correct_title, 3),
    Mishap("wrong_receipt", _TYPING, partial(paper_mishaps.mistype_payment, "wrong_receipt"), 2),
    Mishap("wrong_contract", "project.contract", clerical_mishaps.mistype_contract),
    Mishap("wrong_attendance", "session.confirm_record", clerical_mishaps.correct_attendance, 3),
    Mishap("extra_zero", "proposal.screen", clerical_mishaps.type_extra_zero),
)
EVERY_YEAR = (
    Mishap("wrong_photo", "notice.post .*-[DE]", clerical_mishaps.replace_posting_photo, 4),
    Mishap(
        "marked_comments", "notice.post .*-D1|cycle.summarise|session.convene", post_mishaps.write_comments
    ),
    Mishap("marked_speeches", "session.hold", post_mishaps.minute_speeches, 2),
    Mishap("marked_activity", _TYPING, post_mishaps.schedule_activity),
    Mishap("marked_finding", "project.(enter_papers|deliver) ", post_mishaps.raise_finding, 2),
    Mishap("wrong_scan", _TYPING, partial(paper_mishaps.mistype_payment, "wrong_scan")),
)
"""What the final sweep of the pages depends on. Proposals are marked when they are submitted."""


def choose_mishaps(rng: Random) -> list[Mishap]:
    """Choose a year's mishaps, and the occasion of each."""
    return choose_occasions(rng.sample(MISHAPS, MISHAPS_PER_YEAR), rng)


def choose_occasions(mishaps: Sequence[Mishap], rng: Random) -> list[Mishap]:
    """Choose at which of its occasions each mishap happens."""
    return [replace(mishap, occasions=rng.randint(1, mishap.occasions)) for mishap in mishaps]
