"""Errors for evidence bundle requests."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal

NO_SUCH = Refusal(
    "no_evidence_of",
    N_("未找到该编号对应的项目、提案或批次。"),
    N_("请填写项目编号（如 FT-LH-2026-003）或“社区/年份”（如 FT-LH/2026）。"),
    404,
)
NOT_SIGNED = Refusal(
    "not_signed_yet",
    N_("公开日志尚未签名，暂时无法生成证据包。"),
    N_("签名通常在两秒内完成，请稍后重试。"),
)
NO_SIZE = Refusal(
    "no_such_checkpoint",
    N_("公开日志没有与该条目数对应的签名。"),
    N_("请使用日志页面列出的检查点。如不填写，默认使用最新检查点。"),
    404,
)
BEFORE_REDACTION = Refusal(
    "before_redaction",
    N_("该检查点之后有内容被遮盖，据此生成的证据包将缺少遮盖记录，无法通过核对。"),
    N_("请使用条目数不少于%(least)d条的检查点。如不填写，默认使用最新检查点。"),
)
WITHHELD_MEANWHILE = Refusal(
    "withheld_meanwhile",
    N_("生成期间有内容被遮盖，证据包未能生成。"),
    N_("请重新生成。"),
)
NOTHING_YET = Refusal(
    "nothing_disclosed_yet",
    N_("截至该检查点，本批次尚未公开任何内容。"),
    N_("批次启动并公开后方可生成证据包。如已指定检查点，请改用较晚的检查点。"),
    404,
)
