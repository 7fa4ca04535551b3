"""Demo steps for a batch of small proposals under the simplified procedure, with meetings held on paper."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime, timedelta

from micro_projects.demo import proposing
from micro_projects.demo.ideas import Idea
from micro_projects.demo.pictures import picture
from micro_projects.demo.small_ideas import SMALL_IDEAS, SUMMARY, VENUE
from micro_projects.demo.stage import Stage
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.kernel.clock import midnight
from micro_projects.proposals.conditions.rules import ASPECTS
from micro_projects.web.formatting import ZONE

START = datetime.fromisoformat("2026-06-22T09:00+08:00")
"""A Monday followed by three months without public holidays."""
CUT_OFF = date(2026, 7, 17)
"""The last day for proposals. It is a Friday, so the batch begins by losing a weekend."""
_MINUTE_FORMAT = "%Y-%m-%dT%H:%M"


class SmallBatch:
    """A new community's first batch, under the rules that the planning form offers."""

    def __init__(self, stage: Stage, cut_off: date = CUT_OFF, ideas: Sequence[Idea] = SMALL_IDEAS) -> None:
        """Prepare the script for the community of `stage`, whose clock should stand at 09:00."""
        self.start = stage.clock.at.astimezone(ZONE)
        self.cut_off = cut_off
        self.ideas = ideas
        self.stage = stage
        self.place = stage.cast.code
        self.code = f"{self.place}-{self.start.year}"
        self.base = f"/c/{self.place}/{self.start.year}"
        self.proposals: list[str] = []
        self.money: dict[str, str] = {}
        """Answers on the planning form, instead of its defaults."""

    def open_year(self) -> None:
        """Adopt and disclose the year's rules (C1)."""
        stage = self.stage
        moderator = self.stage.by("moderator")
        plan = moderator.submit(
            f"/c/{self.place}/cycles/new",
            year=str(self.start.year),
            proposing_to=self.cut_off.isoformat(),
            preview="1",
            **self.money,
        )
        moderator.send(plan, confirm="1")
        starts_at = self.start + timedelta(days=3, hours=6)
        self._record_meeting(self._call_session(starts_at), starts_at)
        stage.step("C1", "启动年度工作，实施细则公示", stage.by("officer").submit(f"{self.base}/open"))
        proposing.see_through(stage, f"{self.code}-C1")

    def collect_proposals(self) -> None:
        """Have residents propose and five neighbours support each, then advance to the Monday after the cut-off."""
        stage = self.stage
        last_morning = midnight(self.cut_off, ZONE) + timedelta(hours=9)
        stage.go(last_morning)
        for number, idea in enumerate(self.ideas, 1):
            code = proposing.propose(stage, self.base, f"resident{number:02d}", idea)
            proposing.second(stage, code, [f"resident{n}" for n in range(11, 16)])
            self.proposals.append(code)
        stage.go(last_morning + timedelta(days=3))

    def decide(self) -> None:
        """Take the proposals through screening, discussion, one session and the three notices to approval (P4–P14)."""
        stage = self.stage
        officer = self.stage.by("officer")
        prices = {f"{code}-price": "4500" for code in self.proposals[1:2]}
        risk = {"risk-who": "社区工作站", **{f"risk-{aspect}-likelihood": "0" for aspect in ASPECTS}}
        conditions = self._build_conditions()
        is_signed = "signed" in conditions.values()
        files = (
            {"maintainer-document": ("promise.jpg", picture(self.code, 90), "image/jpeg")}
            if is_signed
            else None
        )
        page = officer.submit(
            f"/bulk/{self.code}/screening", "/screening", files, **prices, **risk, **conditions
        )
        stage.step("P4", "一张表登记初审、可行性、价格和表决条件", page)
        self._discuss()
        stage.step("P12", "商议公开生效，议事会记名表决", self._meet_after("D2"))
        stage.step("P13", "决议公开生效", proposing.see_through(stage, f"{self.code}-D3"))
        stage.to_hour(15)
        page = officer.submit(
            f"/bulk/{self.code}/approval",
            meeting_number=f"街办纪〔{self.start.year}〕21号",
            meeting_on=self._today(),
        )
        stage.step("P14", "一张表审定立项", page)

    def _discuss(self) -> None:
        """Let the open discussion run its course, and have the moderator close it with a summary (P7–P9)."""
        stage = self.stage
        stage.go(stage.clock.at + timedelta(minutes=5))  # lets the scheduler publish D1 today
        stage.by("resident12").submit(
            f"/proposals/{self.proposals[0]}/discussion", text="赞成，希望提前一天通知老人。", stance="for"
        )
        proposing.see_through(stage, f"{self.code}-D1")
        page = stage.by("moderator").submit(f"{self.base}/summary", "/summary", text=SUMMARY)
        stage.step("P8", "公开讨论结束，召集人写商议小结", page)

    def _meet_after(self, kind: str) -> str:
        """Call a session while a notice runs, hold it on the afternoon the notice clears, and return its URL."""
        stage = self.stage
        notice = f"{self.code}-{kind}"
        stage.go(stage.clock.at + timedelta(minutes=5))
        with stage.app.app_context():
            clears_at = log_queries.notice(notice).gate_confirmed_at
        assert clears_at is not None
        starts_at = (clears_at + timedelta(hours=3)).astimezone(ZONE)
        session = self._call_session(starts_at)
        proposing.see_through(stage, notice)
        self._record_meeting(session, starts_at)
        return session

    def _call_session(self, starts_at: datetime) -> str:
        """Convene the council and return the session's URL."""
        moderator = self.stage.by("moderator")
        return moderator.submit(
            f"/c/{self.place}/sessions/new", starts_at=starts_at.strftime(_MINUTE_FORMAT), venue=VENUE
        ).path

    def _record_meeting(self, session: str, starts_at: datetime) -> None:
        """Enter a meeting after it has ended, and have a second attendee confirm the record."""
        stage = self.stage
        moderator = self.stage.by("moderator")
        ends_at = starts_at + timedelta(hours=1)
        stage.go(ends_at + timedelta(minutes=30))
        page = moderator.get(f"{session}/paper")
        members = page.form("/paper").choices["present"]
        moderator.send(
            page,
            "/paper",
            {"scan": ("record.jpg", picture(session, 0), "image/jpeg")},
            started_at=starts_at.strftime(_MINUTE_FORMAT),
            ended_at=ends_at.strftime(_MINUTE_FORMAT),
            present=members[:18],
        )
        stage.by("council01").submit(f"{session}/paper/review", "/paper/confirm")
        stage.go(stage.clock.at + timedelta(minutes=5))

    def _build_conditions(self) -> dict[str, str]:
        """Return the screening table's answers on sites and upkeep. Works need a signed maintenance commitment."""
        fields: dict[str, str] = {}
        for code, idea in zip(self.proposals, self.ideas, strict=True):
            fields[f"{code}-consent"] = "none"
            if idea.kind == "goods":
                fields[f"{code}-maintainer"] = "none"
            elif idea.kind == "works":
                fields |= {
                    f"{code}-consent_note": "在社区自己的场地维修。",
                    f"{code}-maintainer": "signed",
                    f"{code}-yearly_cost": "100",
                    "maintainer-party": "public",
                    "maintainer-who": "社区工作站",
                    "maintainer-signed_by": "站长",
                    "maintainer-signed_on": self._today(),
                    "maintainer-starts_on": self._today(),
                }
        return fields

    def _today(self) -> str:
        """Return the simulated local date as a form value."""
        return self.stage.clock.at.astimezone(ZONE).date().isoformat()
