"""Pure rules for adding or correcting a single resident."""

from __future__ import annotations

import re
from datetime import date

from micro_projects.community.people.roll import rules
from micro_projects.community.people.roll.blind_index_rules import PART, part_of
from micro_projects.kernel.refusal import N_, Refusal, Refused, require

WHY_NUMBER = {
    "miscopied": N_("原号码录入有误"),
    "missing": N_("此前未登记"),
    "renewed": N_("证件换发，号码变更"),
}
"""Reasons for correcting an ID number; the audit trail stores the code."""
REASONS = (N_("迁出本社区"), N_("去世"), N_("重复登记"))
"""Suggested reasons for removal from the roll."""
NOT_IN_FILE = N_("不在新导入的名册里")
MOVED_AWAY = N_("迁到别的社区")
MERGED = N_("重复登记，已合并")
"""The reason for removing a duplicate that was merged into another person."""
STAGED = "正在导入 "  # zh only
"""The start of the `removed_reason` of entries that a large import has not activated yet."""
ABANDONED = "没有导入"  # zh only
"""The `removed_reason` of staged entries whose import failed."""
DIED = re.compile(
    r"(本人)?(已经?|因病)?(去世|死亡|过世|逝世|病故|身故)了?。?|已故|(died|dead|deceased)\.?",  # zh only
    re.IGNORECASE,
)
"""Matches a reason that says only that the resident died; a longer one may be about someone else."""

MAY_BE_LISTED = N_("名册中已有%(name)s（%(household)s），可能是同一人。如为同一人，请勿重复列入。")
WAS_REMOVED = N_("%(name)s（%(household)s）已于%(day)s被移出名册，原因：%(reason)s。")
RESTORED = N_(
    "%(name)s（%(household)s）已于%(day)s被移出名册，原因：%(reason)s。本次将恢复原记录，原有登录方式不再有效。"
)
HERE_ALREADY = Refusal(
    "on_this_roll",
    N_("该居民已在本社区名册中，户号为%(household)s。"),
    N_("如信息有变，请在该居民的页面中更正。"),
)
ON_ANOTHER_ROLL = Refusal(
    "on_another_roll",
    N_("该居民仍在%(place)s名册中，每人只能列入一个社区的名册。"),
    N_("请先联系%(place)s将其移出，再列入本社区名册。"),
)
NOT_ALIKE = Refusal("flats_not_alike", N_("这两个户号已有变动，未作合并。"), N_("请刷新页面后核对名册。"))
SAY_IF_REMOVED = Refusal(
    "say_if_removed", N_("名册中曾有同名同房号的居民。"), N_("请在下方选择是否为同一人。"), 422
)
NOT_RESTORABLE = Refusal(
    "not_restorable",
    N_("该记录无法恢复：此人已在名册中，或记录已合并、已清除。"),
    N_("请刷新页面后核对名册。"),
)
DEATH_ON_RECORD = Refusal(
    "death_on_record",
    N_("此人任职期间被登记为去世，不能直接恢复。"),
    N_("如登记有误，请由任职人员在“去世登记”中退回或撤销。"),
)
UNDER_AGE = Refusal(
    "under_age", N_("该居民未满 18 周岁，无法列入名册。"), N_("请在年满 18 周岁后登记。"), 422
)
NO_BIRTHDAY = Refusal(
    "no_birthday", N_("身份证号码中的出生日期无效。"), N_("请对照证件，核对第 7 至 14 位。"), 422
)
NUMBER_OF_ANOTHER = Refusal(
    "number_of_another",
    N_("该证件号码已登记在其他居民名下，未作更正。"),
    N_("请核对证件；如属重复登记，请将多余的记录移出名册。"),
)
IN_OFFICE = Refusal(
    "details_of_who_is_in_office",
    N_("该居民担任职务，其电话和证件号码仅限管理员修改。"),
    N_("请将电话留空、保持证件号码不变后重新提交。如需修改，请联系管理员。"),
    403,
)
SAY_WHY = Refusal("say_why", N_("更正证件号码须注明原因。"), N_("请选择原因后重新提交。"), 422)
NOTHING_TO_MEND = Refusal(
    "nothing_to_mend", N_("未填写需更正的内容。"), N_("请填写有变动的信息，其余留空。"), 422
)


def derive_age_band_and_sex(national_id: str, today: date) -> tuple[str | None, str | None]:
    """Return (None, None) for a document other than a national ID."""
    part = part_of(national_id)
    if len(part) != PART:
        return None, None
    try:
        born = date(int(part[:4]), int(part[4:6]), int(part[6:8]))
    except ValueError:
        raise Refused(NO_BIRTHDAY) from None
    age = today.year - born.year - ((today.month, today.day) < (born.month, born.day))
    require(age >= rules.OF_AGE, UNDER_AGE)
    return rules.age_band(age), "male" if int(national_id[16]) % 2 else "female"
