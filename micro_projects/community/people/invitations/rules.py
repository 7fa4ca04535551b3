"""Limits and errors for invitation codes. Their format and lifetime are those of activation codes."""

import re

from micro_projects.community.people.roll.flat_rules import FlatMatch, compare_flats, join_flat, split_flat
from micro_projects.kernel.refusal import N_, Refusal

MOST_AT_ONCE = 60
ID_NUMBER_NEEDED = Refusal(
    "id_number_needed",
    N_("该社区须凭证件号码登记。"),
    N_("请在登录页注册。如需改用邀请码，可由管理员在“社区设置”中调整。"),
)
INVALID = Refusal(
    "invitation_invalid",
    N_("邀请码有误，或已使用、已过期、已作废。"),
    N_("请核对邀请码；也可以留空，由工作人员确认。"),
    422,
)
REGISTERED_ALREADY = Refusal(
    "registered_already",
    N_("您已登记，无需邀请码。"),
    N_("如已有账号，请先登录。如没有账号或忘记密码，请将邀请码留空后重新提交，由工作人员确认。"),
)
WAS_REMOVED = Refusal(
    "invitation_for_removed",
    N_("您曾被移出本社区名册，不能凭邀请码重新列入。"),
    N_("请联系社区工作人员，核实后可恢复原有登记。"),
)


def combine_flat(building: str, typed: str) -> str:
    """Return the flat for a chosen building and a typed door, before which people often repeat part of the address."""
    parts = split_flat(typed)
    joined = join_flat(building, typed)
    if joined == typed or not parts.building or len(parts.door) < 3:
        return joined
    in_building = join_flat(building, parts.door)
    if compare_flats(in_building, typed) is not FlatMatch.DIFFERENT:
        return in_building
    return typed if re.search("[栋幢座#]|号楼", typed) else joined  # zh only
