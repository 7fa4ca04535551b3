"""Forms for arranging an activity and taking attendance."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask_babel import lazy_gettext as _l
from wtforms import BooleanField, DateField, HiddenField, IntegerField, StringField, TimeField
from wtforms.validators import NumberRange, Optional

from micro_projects.disclosure.redactions.redacted_columns import or_blank
from micro_projects.execution.activities.models import Activity
from micro_projects.execution.activities.rules import MAX_PEOPLE, MAX_REASON, MAX_TEXT, MAX_WEEKS, Plan
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import Form, at_most, reject_personal_numbers, required


class PlanForm(Form):
    day = DateField(_l("日期"), [required()], description=_l("补录的，请改为实际日期。录入日期会一并公开。"))
    starts = TimeField(_l("开始时间"), [required()])
    ends = TimeField(_l("结束时间"), [required()])
    venue = StringField(_l("地点"), [required(), at_most(MAX_TEXT), reject_personal_numbers])
    contact = StringField(
        _l("联系人和咨询电话"),
        [required(), at_most(MAX_TEXT)],
        description=_l("活动结束前对外公开。请填写工作电话，使用个人手机号须经本人同意。"),
    )
    title = StringField(
        _l("活动内容"),
        [at_most(MAX_TEXT), reject_personal_numbers],
        description=_l("如不填写，默认使用项目名称。"),
    )
    takes_sign_ups = BooleanField(
        _l("需要报名"), default=True, description=_l("如不勾选，居民可直接参加，无需报名和签到。")
    )
    capacity = IntegerField(
        _l("名额"), [Optional(), NumberRange(1, MAX_PEOPLE)], description=_l("如不填写，则不限人数。")
    )
    author_hosts = BooleanField(_l("由提案人自行组织"), description=_l("提案人可查看报名名单并登记签到。"))

    def read_plan(self) -> Plan:
        return Plan(
            starts_at=datetime.combine(self.day.data, self.starts.data, ZONE),
            ends_at=datetime.combine(self.day.data, self.ends.data, ZONE),
            venue=self.venue.data,
            contact=self.contact.data,
            title=self.title.data or "",
            takes_sign_ups=self.takes_sign_ups.data,
            capacity=self.capacity.data,
            author_hosts="author_hosts" in self and self.author_hosts.data,
        )


class ScheduleForm(PlanForm):
    """A new activity, which may repeat."""

    weeks = IntegerField(
        _l("连续举办周数"),
        [Optional(), NumberRange(1, MAX_WEEKS)],
        description=_l("每周同一时间举办一场，各场分别报名。如不填写，仅安排一场。"),
    )


class ChangeForm(PlanForm):
    reason = StringField(_l("调整原因"), [at_most(MAX_REASON), reject_personal_numbers])
    as_series = BooleanField(description=_l("仅同步本次修改的内容。如修改时间，各场将相应提前或推迟。"))


class CancelForm(Form):
    reason = StringField(_l("取消原因"), [required(), at_most(MAX_REASON), reject_personal_numbers])
    as_series = BooleanField()


class AttendanceForm(Form):
    """The count of walk-ins, and what the page showed, so that only the user's own changes are saved."""

    walk_ins = IntegerField(
        _l("名单外到场人数"),
        [Optional(), NumberRange(0, MAX_PEOPLE)],
        description=_l("只记人数，不受名额限制。"),
    )
    shown_walk_ins = HiddenField()
    shown_ticks = HiddenField()

    def read_ticks(self, ticked: set[str]) -> dict[str, bool]:
        """Return the ticks that were set or cleared, by participant token."""
        return {token: token in ticked for token in ticked ^ set((self.shown_ticks.data or "").split())}

    def read_walk_ins(self) -> int | None:
        """Return the number of walk-ins, or None if it was left as shown."""
        count: int = self.walk_ins.data or 0
        return None if str(count) == self.shown_walk_ins.data else count


def build_plan_data(activity: Activity) -> dict[str, Any]:
    """Return an activity's values for a `PlanForm`, apart from its day."""
    return {
        "starts": activity.starts_at.astimezone(ZONE).time(),
        "ends": activity.ends_at.astimezone(ZONE).time(),
        "venue": or_blank(activity.venue_told),
        "contact": activity.contact,
        "title": or_blank(activity.title_told),
        "takes_sign_ups": activity.takes_sign_ups,
        "capacity": activity.capacity,
        "author_hosts": activity.author_hosts,
    }
