"""A meeting on one small proposal, recorded on paper over HTTP."""

from datetime import timedelta
from io import BytesIO

from sqlalchemy import func, select

from builders.objections import Objecting, latest_notice
from builders.page_navigation import Person
from builders.pictures import picture
from micro_projects.community.inbox.disputes.models import Dispute
from micro_projects.community.places.queries import community
from micro_projects.deliberation.council.convening.actions import convene
from micro_projects.deliberation.council.sessions.queries import members
from micro_projects.deliberation.council.sessions.state import load_session_state
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.lookups import list_own_steps

HOUR = timedelta(hours=1)
DAY = timedelta(days=1)


class Meeting:
    """A meeting called, while D2 runs, to fund one small proposal."""

    def __init__(self, batch, delay=timedelta()):
        self.batch = batch
        self.proposal = batch.review()
        batch.close_window()
        batch.clear_notice(self.proposal, "D1")
        batch.meet_conditions(self.proposal)
        batch.go_to(batch.now + 5 * DAY)
        batch.summarise()
        self.notice = latest_notice(self.proposal, "D2")
        self.announced = self.notice.gate_confirmed_at + 7 * HOUR + delay
        with begin_write() as now:
            self.session = convene(
                batch.as_("moderator"), community("FT-LH"), self.announced, "三楼议事厅", now
            )
        self.url = f"/sessions/{self.session.code}"

    @property
    def session_state(self):
        db.session.rollback()
        return load_session_state(self.session)

    def enter(self, started_at, status=200, **fields):
        return self.submit(started_at, status, **fields).text

    def submit(self, started_at, status=200, **fields):
        attendees = {self.batch.as_(f"council{number:02}").id for number in range(1, 17)}
        sitting = members(self.session.place_id, started_at.date())
        fields |= {
            "started_at": f"{started_at.astimezone(ZONE):%Y-%m-%dT%H:%M}",
            "ended_at": f"{started_at.astimezone(ZONE) + HOUR:%Y-%m-%dT%H:%M}",
            "present": [member.token for member in sitting if member.person_id in attendees],
            "scan": (BytesIO(picture(size=(200, 280))), "record.jpg"),
        }
        return Person(self.batch.app, "moderator").press(f"{self.url}/paper", "提交记录", status, **fields)

    def confirm(self):
        member = Person(self.batch.app, "council02")
        member.press(member.follow("/desk", "核对纸面记录"), "核对无误，确认")
        self.batch.council.tick()

    def send(self, login, tail, status=303, **fields):
        return Objecting(self.batch).sends(login, self.url + tail, status, **fields)

    def examine(self, login, status=303, **fields):
        """Answer the newest dispute."""
        db.session.rollback()
        number = db.session.scalar(select(func.max(Dispute.id)))
        return Objecting(self.batch).sends(login, f"/disputes/{number}", status, **fields)

    def list_steps(self, login):
        return {step.name: step for step in list_own_steps(self.batch.as_(login), self.batch.now)}
