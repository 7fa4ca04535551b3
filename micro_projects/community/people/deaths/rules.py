"""Who counts as the second person behind a death or its reversal. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from datetime import timedelta

from micro_projects.community.people.appointments.rules import CONFIRMERS, are_two_people, holds_office_near
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal

TIME_TO_REPLACE = timedelta(days=30)
OBJECTION_MEMORY = timedelta(days=90)
"""How long after sending one colleague's report back its subject cannot send back another's."""

DECEASED = Refusal(
    "deceased",
    N_("%(name)s已登记为去世，无法任职。"),
    N_("请另选他人；如登记有误，请在“去世登记”页申请撤销。"),
    422,
)
NOT_IN_OFFICE = Refusal(
    "death_not_of_colleague",
    N_("此处仅可为其他现任任职人员登记去世。"),
    N_("请从列表中重新选择；未担任职务的居民去世，请在名册中办理移出。"),
    422,
)
DECIDED = Refusal("death_decided", N_("该项登记已处理。"), N_("请刷新页面后再试。"))
ERASED = Refusal(
    "death_erased", N_("此人的个人信息已按期销毁，无法撤销去世登记。"), N_("请作为新增人员重新登记。")
)
NOT_SECOND = Refusal(
    "death_second_person",
    N_("登记人和被登记人不得确认该项登记。"),
    N_("请由另一位同事确认。"),
    403,
)
LOWER_LEVEL = Refusal(
    "death_lower_level", N_("该项登记须由被登记人的同级或上级任职人员确认。"), N_("请由另一位同事确认。"), 403
)
TOO_NEW = Refusal(
    "death_confirmer_too_new",
    N_("您新近任职或密码刚由他人设置，%(until)s前不得确认该项登记。"),
    N_("请由另一位同事确认。"),
    403,
)
REPORTER_TOO_NEW = Refusal(
    "death_reporter_too_new",
    N_("登记人新近任职或密码刚由他人设置，%(until)s前管理员不得确认该项登记。"),
    N_("请由另一位同事确认。"),
    403,
)


def find_confirmers(
    staff: Iterable[Actor], path: str, *, person_id: int, reporter_id: int, unproven: Collection[int]
) -> frozenset[int]:
    """Return who of `staff` may confirm a report in this area.

    A lower level never removes its own supervisors, unless nobody else holds office at theirs.
    """
    others = [
        colleague
        for colleague in staff
        if colleague.id not in (person_id, reporter_id) and holds_office_near(colleague, path)
    ]
    peers = [colleague for colleague in others if colleague.holds(CONFIRMERS, path)]
    return frozenset(
        colleague.id for colleague in peers or others if are_two_people(reporter_id, colleague, unproven)
    )
