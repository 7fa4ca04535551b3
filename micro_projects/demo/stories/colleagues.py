"""The simulated year's players sign and answer for the visitor's colleagues, without skipping any days."""

from __future__ import annotations

from datetime import timedelta

from micro_projects.community.next_steps.collector import list_record_steps
from micro_projects.community.people.models import Account
from micro_projects.demo import paperwork, phases
from micro_projects.demo.simulation.answers import Answers
from micro_projects.demo.simulation.pages import DeadEndError
from micro_projects.demo.simulation.player import Player
from micro_projects.demo.stage import Stage
from micro_projects.demo.stories import auditor, moderator, worker
from micro_projects.demo.visitor import Stuck
from micro_projects.extensions import db

_PUBLISHING_TIME = timedelta(minutes=10)


def sign_minutes(stage: Stage) -> None:
    """Have the members sign the latest meeting's minutes, and let the scheduler publish the notice."""
    with stage.app.app_context():
        meeting = phases.find_latest_meeting(stage.cast)
        if meeting is None or meeting.state != "minutes_drafted":
            return
        url = f"/sessions/{meeting.code}/minutes"
        members = [signer for signer in moderator.list_missing_signers(meeting) if signer != meeting.chair_id]
    for person_id in members:
        _submit_form(stage, person_id, url, "/sign", {})
    stage.go(stage.clock.at + _PUBLISHING_TIME)


def answer_finding(stage: Stage) -> None:
    """Have each office answer the auditor's latest finding."""
    while True:
        with stage.app.app_context():
            finding = auditor.find_latest_finding()
            if finding is None or finding.state != "raised":
                return
            steps = list_record_steps(finding.code, finding.place_id, finding.path, stage.clock.at)
            people = [person for step in steps if step.name == "finding.answer" for person in step.people]
            url = f"/findings/{finding.code}"
            text = auditor.choose_answer(finding)
        if not people:
            raise Stuck("")
        _submit_form(stage, min(people), url, "/answer", {"text": text})


def upload_account(stage: Stage) -> None:
    """Sign the final account that the visitor printed, and upload its photograph."""
    with stage.app.app_context():
        project = worker.find_project()
        code = project.code if project and worker.is_out_for_signing(worker.find_account(project)) else ""
    if code:
        paperwork.upload_sheet(stage, code, "account")


def set_up_table(stage: Stage) -> None:
    """Have the sub-district set up its monthly table, unless it has."""
    with stage.app.app_context():
        is_missing = worker.find_table() is None
    if is_missing:
        paperwork.set_up_table(stage)


def _submit_form(stage: Stage, person_id: int, url: str, action: str, answers: Answers) -> None:
    with stage.app.app_context():
        login = db.session.get_one(Account, person_id).login
    with stage.connect() as client:
        player = Player(login, client, stage.clock)
        try:
            player.submit(player.open("/sign-in"), "/sign-in", {"login": login, "password": stage.password})
            player.submit(player.open(url), action, answers)
        except DeadEndError as error:
            raise Stuck(str(error)) from error
