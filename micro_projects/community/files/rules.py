"""Pure rules for uploads: limits, format detection and who may read non-public files."""

from __future__ import annotations

import re

from micro_projects.kernel.refusal import N_, Refusal

MOST_BYTES = 12 * 1024 * 1024
MAX_PHOTO_BYTES = 30 * 1024 * 1024
"""Higher than the limit for documents, because a photo is stored at a reduced size."""
MOST_PIXELS = {
    "JPEG": 210_000_000,
    "PNG": 25_000_000,
    "WEBP": 25_000_000,
    "HEIF": 66_000_000,
    "AVIF": 52_000_000,
    "TIFF": 40_000_000,
}
"""Pixel limits by format. Phones reach 200 million; only JPEG can be decoded at a reduced scale."""
MOST_PAGES = 60
WIDTHS = (480, 960, 1920)
ALT_CHARACTERS = 200
WITHHELD_ALT = "（已遮盖）"  # zh only
DESTROYED_ALT = "（已遮盖，已销毁）"  # zh only

READERS = frozenset({"worker", "officer", "district", "finance", "affairs", "moderator", "committee"})
"""Roles that may open non-public files in their area.

Contractors (rivals' quotations) and administrators may not; auditors use the audit pages, which record the access.
"""
FOR_OTHERS = frozenset({"worker", "officer", "auditor"})
"""Roles that upload other people's documents, and lose access to them when their term ends."""

SENT_ALREADY = Refusal(
    "file_sent_already",
    N_("该文件此前已提交，未重复登记。"),
    N_("请刷新页面查看已提交的内容。如需另交一份，请重新选择文件。"),
)
TOO_BIG = Refusal(
    "file_too_big",
    N_("文件过大，未能保存。"),
    N_("照片不得超过 30 MB，其他文件不得超过 12 MB。如使用手机上传，请选择“较小尺寸”后重试。"),
    413,
)
TOO_MANY_PIXELS = Refusal(
    "too_many_pixels",
    N_("照片像素过高，未能保存。"),
    N_("请将照片缩小至 2500 万像素以内，或截图后上传。"),
    413,
)
NOT_A_PHOTO = Refusal(
    "not_a_photo",
    N_("无法打开该照片：文件格式有误或内容不完整。"),
    N_("请上传 JPEG、PNG、WebP、HEIC、AVIF 或 TIFF 格式的照片，或用手机重新拍摄后上传。"),
    422,
)
SEVERAL_PAGES = Refusal(
    "several_pages",
    N_("该 TIFF 文件有多页，此处只能上传一张照片。"),
    N_("请将需要的一页另存为图片后上传。"),
    422,
)
TOO_MANY_PAGES = Refusal(
    "too_many_pages", N_("一次最多上传%(most)d页，本次未保存。"), N_("请分几次扫描或上传。"), 413
)
DECODER_FAILED = Refusal(
    "decoder_failed",
    N_("照片处理失败，未能保存。"),
    N_("请缩小照片或截图后重新上传。如仍失败，请联系社区工作人员。"),
    422,
)
NOT_A_DOCUMENT = Refusal(
    "not_a_document",
    N_("该文件不是有效的 PDF，或内容不完整。"),
    N_("请将文件另存为 PDF 后上传，纸质文件可扫描为 PDF。"),
    422,
)
ACTIVE_DOCUMENT = Refusal(
    "active_document",
    N_("该 PDF 含有脚本或附件，出于安全考虑未予保存。"),
    N_("请通过“打印为 PDF”重新生成文件后上传。"),
    422,
)
NOT_A_TABLE = Refusal(
    "not_a_table",
    N_("该文件不是有效的 PDF 或 Excel 表格（.xlsx）。"),
    N_("请将表格另存为 .xlsx 或 PDF 后上传，文件不得含有宏。"),
    422,
)
EMPTY = Refusal("file_empty", N_("文件内容为空，未能保存。"), N_("请重新选择文件。"), 422)
NO_ALT = Refusal(
    "no_alt",
    N_("尚未填写照片或文件的说明。"),
    N_("请用一句话描述其内容，供读屏软件朗读。"),
    422,
)
NOT_THE_SAME = Refusal(
    "file_not_the_same",
    N_("文件复制失败，或副本与原文件不一致：%(name)s"),
    N_("原文件未改动。请检查源存储和目标存储后重新复制。"),
)
NO_FILE = Refusal("no_file", N_("文件不存在或未公开。"), N_("请从文件所在页面重新打开。"), 404)
WITHHELD = Refusal("file_withheld", N_("该文件已依法遮盖。"), N_("遮盖理由和申诉方式，请查看遮盖记录。"), 410)

_HEIC_BRANDS = (b"heic", b"heix", b"heim", b"heis", b"hevc", b"hevx", b"mif1", b"msf1")
_PDF_HEADER = re.compile(rb"%PDF-\d\.\d")
_CONTAINER = re.compile(rb"PK|Rar!|7z|\xd0\xcf\x11\xe0|(\xef\xbb\xbf)?\s*<")
"""Archives, old Office files and markup, which may hold a PDF without being one."""
_PDF_PROGRAM = re.compile(rb"/JavaScript\b(?!\s*<<\s*(?:/Names\s*\[\s*\]\s*)?>>)|/Launch\b|/RichMedia")
_PDF_ATTACHMENT = re.compile(rb"/EmbeddedFile\b|/EF\s*<<\s*/|/EmbeddedFiles\s*<<\s*/Names\s*\[\s*[(<]")
"""Many programs write empty lists of scripts and attachments, which are harmless."""


def trim_pdf(body: bytes) -> bytes:
    """Drop what mail and web servers put before a PDF, such as a byte order mark. Readers allow 1,024 bytes of it."""
    header = _PDF_HEADER.search(body, 0, 1024 + len("%PDF-1.7"))
    is_other_file = _CONTAINER.match(body) or detect_image_format(body)
    return body[header.start() :] if header and not is_other_file else body


def kind_of(head: bytes) -> str:
    """Classify a file by its leading bytes as ``photo``, ``pdf`` or ``heic``; "" if unsupported."""
    if head.startswith(b"%PDF-"):
        return "pdf"
    return {"": "", "HEIF": "heic"}.get(detect_image_format(head), "photo")


def detect_image_format(head: bytes) -> str:
    """Return the image format (a key of `MOST_PIXELS`) indicated by the leading bytes, or ""."""
    if head.startswith(b"\xff\xd8\xff"):
        return "JPEG"
    if head.startswith(b"\x89PNG\r\n\x1a\n"):
        return "PNG"
    if head[:4] in (b"II*\0", b"MM\0*", b"II+\0", b"MM\0+"):
        return "TIFF"
    if head[:4] == b"RIFF" and head[8:12] == b"WEBP":
        return "WEBP"
    if head[4:8] == b"ftyp" and re.search(b"avi[fs]", head[8 : min(int.from_bytes(head[:4]), 256)]):
        return "AVIF"  # its first brand may be one that it shares with HEIC
    if head[4:8] == b"ftyp" and head[8:12] in _HEIC_BRANDS:
        return "HEIF"
    return ""


def is_within_size_limit(body: bytes) -> bool:
    return len(body) <= (MAX_PHOTO_BYTES if detect_image_format(body) else MOST_BYTES)


def is_complete_pdf(body: bytes) -> bool:
    """Return whether a PDF has its end marker, which a truncated upload lacks."""
    return b"%%EOF" in body[-2048:]


def active_pdf(body: bytes, *, allow_attachments: bool = False) -> bool:
    """Detect visible scripts or attachments. Compressed ones are missed, so PDFs are download-only."""
    return bool(_PDF_PROGRAM.search(body) or (not allow_attachments and _PDF_ATTACHMENT.search(body)))


def shown_size(width: int, height: int, at_most: int) -> tuple[int, int]:
    """Return an image's size scaled down to a width of `at_most`; never enlarged, and at least one pixel high."""
    if width <= at_most:
        return width, height
    return at_most, max(1, round(height * at_most / width))
