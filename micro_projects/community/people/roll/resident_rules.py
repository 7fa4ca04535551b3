"""Pure rules for adding or correcting a single resident."""

from __future__ import annotations

import re
from datetime import date

from micro_projects.community.people.roll import rules
from micro_projects.community.people.roll.blind_index_rules import PART, part_of
from micro_projects.kernel.refusal import N_, Refusal, Refused, require

WHY_NUMBER = {
    "miscopied": N_("原来抄错了"),
    "missing": N_("原来没有登记"),
    "renewed": N_("换发了证件，号码不同"),
}
"""Reasons for correcting an ID number; the audit trail stores the code."""
REASONS = (N_("迁出本社区"), N_("去世"), N_("重复登记"))
"""Suggested reasons for removal from the roll."""
DIED = re.compile(
    r"(本人)?(已经?|因病)?(去世|死亡|过世|逝世|病故|身故)了?。?|已故|(died|dead|deceased)\.?",  # zh only
    re.IGNORECASE,
)
"""Matches a reason that says only that the resident died; a longer one may be about someone else."""

HERE_ALREADY = Refusal(
    "on_this_roll",
    N_("这位居民已经在本社区的名册上，户号%(household)s。"),
    N_("信息有变的，请打开这位居民的页面更正。"),
)
ON_ANOTHER_ROLL = Refusal(
    "on_another_roll",
    N_("这位居民还在%(place)s的名册上；一个人只能在一个社区的名册上。"),
    N_("请联系%(place)s先移出，再在这里列入。"),
)
UNDER_AGE = Refusal("under_age", N_("未满 18 周岁，不能列入名册。"), N_("满 18 周岁以后再来登记。"), 422)
NO_BIRTHDAY = Refusal(
    "no_birthday", N_("身份证号码里的出生日期不存在。"), N_("请对照证件，核对第 7 到 14 位。"), 422
)
NUMBER_OF_ANOTHER = Refusal(
    "number_of_another",
    N_("这个证件号码登记在另一位居民名下，没有更正。"),
    N_("请核对证件；同一个人登记了两次的，请把多出来的一条移出名册。"),
)
IN_OFFICE = Refusal(
    "details_of_who_is_in_office",
    N_("这位居民有任职，电话和证件号码只有管理员能改。"),
    N_("请空着电话，也不改证件号码，再提交一次；要改的，请找管理员。"),
    403,
)
SAY_WHY = Refusal("say_why", N_("更正证件号码要写明原因。"), N_("请选择原因，再提交一次。"), 422)
NOTHING_TO_MEND = Refusal("nothing_to_mend", N_("没有填要更正的内容。"), N_("只填有变化的那几项。"), 422)


def derive_age_band_and_sex(national_id: str, today: date) -> tuple[str | None, str | None]:
    """Return the age band and sex from a national ID number, or (None, None) for other documents.

    Raises `Refused` for an invalid birth date or a minor.
    """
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
