"""The answers that an evaluation needs follow the size of the roll."""

import io

import pytest
from sqlalchemy import update

from builders.projects import Works
from micro_projects.community.people.models import RollEntry
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.extensions import db
from micro_projects.supervision.evaluations import queries, rules
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web.transactions import begin_write


@pytest.mark.parametrize(("invited", "needed"), [(3, 5), (12, 5), (30, 5), (31, 6), (42, 7), (60, 10)])
def test_answers_needed_shrink_with_the_sample_but_never_below_five(invited, needed):
    assert rules.scale_min_answers(10, invited, 60) == needed


@pytest.mark.parametrize(("verdict", "findings"), [(False, 0), (None, 1), (True, 1)])
def test_unsolved_problem_or_open_finding_is_still_a_reservation(verdict, findings):
    assert not rules.is_without_reservations(verdict, findings, by_roll=True)


@pytest.mark.integration
@pytest.mark.founded
@pytest.mark.parametrize(("answers", "verdict"), [(5, True), (4, None)])
def test_twelve_residents_close_a_project_without_reservations(
    inside, clock, founded, tmp_path, answers, verdict
):
    works = Works(inside, clock, founded)
    works.begin(Ruleset(evaluation_by_roll=True))
    works.oversee()
    works.born().registered().to_the_end()
    staying = queries.population(works.project, 60).people[:12]
    with begin_write() as now:
        others = update(RollEntry).where(RollEntry.person_id.not_in(staying), RollEntry.removed_at.is_(None))
        db.session.execute(others.values(removed_at=now, removed_reason="moved"))
    works.evaluating().answered(answers).pass_days(16)

    evaluation = queries.newest(works.project.id)
    assert (evaluation.asked, evaluation.solved, works.project.state) == (12, verdict, "closed")
    path = tmp_path / "evidence.zip"
    path.write_bytes(b"".join(bundle.make("FT-LH/2026")))
    assert [
        fault for check, fault in verify(str(path), to=io.StringIO()).faults if check == "evaluation"
    ] == []
