"""What is said of a log that goes on from another, in Chinese and English; `words` takes it in."""

from __future__ import annotations

from collections.abc import Mapping

SUCCESSION: Mapping[str, tuple[str, str]] = {
    "predecessor_missing": ("它所接续的日志%(log)s不在这里", "log %(log)s, which it continues, is not here"),
    "predecessor_root": (
        "所称前一本日志在第%(size)s条时的根不对",
        "names another root of the log before at %(size)s entries",
    ),
    "rests_unsigned": (
        "与这里的其他条目合不上；可能是因为前一本日志有条目不在这里",
        "does not follow from the entries that are here; those of the log before that are not may account for it",
    ),
    "unsigned_missing": (
        "日志%(log)s第%(first)s到%(last)s条不在它最后的检查点之内，不在这里",
        "entries %(first)s to %(last)s of log %(log)s lie beyond its last checkpoint and are not here",
    ),
    "unsigned_named": (
        "日志%(log)s第%(first)s到%(last)s条没有它自己的签名：只能证明新日志开始以后没有改过",
        "entries %(first)s to %(last)s of log %(log)s were never signed by it: they are shown to be unchanged only "
        "since the next log began",
    ),
}
