"""Limits on proposal photos. Photos are not part of the text and do not affect its hash."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal

MOST = 6
STATES = ("draft", "pooled", "submitted", "seconded", "screened_in", "deliberating", "advanced", "deferred")
"""States in which photos can change: until the ballot is frozen."""
TOO_MANY = Refusal("too_many_photos", N_("最多上传 %(most)d 张照片。"), N_("请先删除一张，再上传新的。"), 422)
TOO_LATE = Refusal(
    "photo_too_late",
    N_("提案已经进入投票，或者不再往下办理，照片不能再改。"),
    N_("办理中的照片由施工单位和居民监督员上传。"),
)
NO_PHOTO = Refusal("no_photo", N_("没有这张照片。"), N_("它可能已经删除了，请刷新页面。"), 404)
