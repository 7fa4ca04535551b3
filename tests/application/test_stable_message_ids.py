"""Message ids that code compares must not change, because stored rows and triggers contain them."""

import pytest
from flask import Flask

from micro_projects.community.inbox.rules import DISCLOSED
from micro_projects.community.people.roll.resident_rules import DIED, REASONS
from micro_projects.cycles.hooks import OPENING_MOTION
from micro_projects.cycles.ruleset import display
from micro_projects.deliberation.council.motions.actions import is_among
from micro_projects.deliberation.council.sessions.actions import AS_TYPED
from micro_projects.deliberation.council.sessions.models import AgendaItem
from micro_projects.deliberation.council.sessions.rules import MOTION_STATES
from micro_projects.deliberation.discussion.council_actions import D2_TEXT, D2_WITHOUT_VOTE
from micro_projects.disclosure.log.models import SUPPLEMENT_BEGINS
from micro_projects.disclosure.log.rules import ONLY_OVER
from micro_projects.disclosure.open_data.tables import old_advances
from micro_projects.execution.on_screen.acceptance.rules import ALWAYS
from micro_projects.kernel.subject import Subject
from micro_projects.portal import rules as portal_rules
from micro_projects.proposals.proposal.disclosure_actions import D1_TEXT, SUPPLEMENT, SUPPLEMENT_OF_SEVERAL
from micro_projects.voting.results.actions import RESULT, RESULT_COUNCIL, RESULT_WITH_OFFICE
from micro_projects.voting.rounds.households import IN_HOUSEHOLDS
from micro_projects.web.i18n.locale import in_english
from micro_projects.web.i18n.messages import AgendaDue, build_message

pytestmark = pytest.mark.fast


@pytest.mark.parametrize(
    ("compared", "stored"),
    [
        (SUPPLEMENT_BEGINS, "补充公示"),
        (ONLY_OVER, "公示%(notice)s期满，没有未决的异议；%(subject)s不因此进入下一步。"),
        (DISCLOSED, "您关注的项目有新进展，请打开看看。"),
        (AS_TYPED, "%(text)s"),
        (old_advances.REPLACED, "换下的承接单位"),
        (ALWAYS[0], "做成的和立项的内容一致"),
    ],
    ids=["supplement", "only over", "letter of an entry", "typed motion", "replaced firm", "as resolved"],
)
def test_message_ids_used_to_find_stored_rows_are_unchanged(compared: str, stored: str) -> None:
    assert compared == stored, "to reword it, find the rows by the old words too"


def test_outcomes_quoted_in_a_committee_report_motion_are_unchanged() -> None:
    quoted = {
        "carried": "通过",
        "lost": "未通过",
        "to_office": "应到人数不足五人，交街道决定",
        "granted": "街道同意",
        "denied": "街道不同意",
        "voided": "表决无效，须重新表决",
    }
    assert quoted.items() <= MOTION_STATES.items(), "a report on an agenda before an upgrade would not open"


def test_only_supplementary_notices_start_with_prefix_triggers_expect() -> None:
    supplements = [*SUPPLEMENT.values(), *SUPPLEMENT_OF_SEVERAL.values()]
    results = [RESULT, IN_HOUSEHOLDS[RESULT], RESULT_COUNCIL, RESULT_WITH_OFFICE]
    every = [*supplements, D1_TEXT, D2_TEXT, D2_WITHOUT_VOTE, *results]
    assert [message for message in every if message.startswith(SUPPLEMENT_BEGINS)] == supplements


def test_only_one_roll_removal_reason_matches_death_pattern_in_each_language(inside: Flask) -> None:
    assert [reason for reason in REASONS if DIED.fullmatch(reason)] == ["去世"]
    assert [reason for reason in REASONS if DIED.fullmatch(in_english(reason))] == ["去世"]


def test_messages_compared_after_translation_stay_distinct_in_english(inside: Flask) -> None:
    voted = {portal_rules.VOTED.what, portal_rules.HOUSEHOLD_VOTED.what}
    others = {
        offer.what for offer in vars(portal_rules).values() if isinstance(offer, portal_rules.Offer)
    } - voted
    assert not set(map(in_english, voted)) & set(map(in_english, others))
    assert in_english(display.DEFAULT) != in_english(display.GUIDANCE)


def test_a_message_id_stored_by_an_older_release_still_reads_in_english(inside: Flask) -> None:
    assert in_english("启动%(year)d年民生微实事周期") == in_english("启动%(year)d年度民生微实事")


@pytest.mark.parametrize(("year", "same"), [(2026, True), (2027, False)])
def test_motion_stored_with_former_wording_still_matches_due_motion(year: int, same: bool) -> None:
    former = "同意按公布的规则包和日程，启动%(year)d年民生微实事周期。"
    item = AgendaItem(subject_id=1, text=former, text_facts='{"year":2026}', text_zh=former % {"year": 2026})
    text = build_message(OPENING_MOTION, year=year)
    assert is_among(item, [AgendaDue(Subject("cycle", 1), "FT-LH-2026", text, text)]) is same
