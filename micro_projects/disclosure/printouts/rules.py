"""Errors for unavailable notice PDFs and invalid posting reports."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal

NO_SHEET_YET = Refusal(
    "no_sheet_yet",
    N_("该公示的打印文件尚未生成。"),
    N_("文件将在公开日志签名后自动生成，通常只需几秒，请稍后刷新。"),
)
NOT_SIGNED_YET = Refusal(
    "not_signed_yet",
    N_("该公开记录尚未签名，暂时无法打印。"),
    N_("签名通常在几秒内完成，请稍后刷新。"),
)
WITHHELD = Refusal(
    "sheet_withheld",
    N_("该打印文件含有依法遮盖的内容，不再提供下载。"),
    N_("遮盖依据和其余内容见公示页。如需纸质件，请打印公开记录。"),
    410,
)

PRINTED_PARTS = ("text", "facts")
"""A notice is printed as long as these parts, or their replacements, can be read."""
UNKNOWN_SIZE = -1
"""The size of a PDF that is typeset on request."""
