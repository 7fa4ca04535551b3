"""The witness's Chinese and English messages. It runs without the translation catalogues."""

from __future__ import annotations

WHY = {
    "unreachable": ("连不上日志：%s", "the log cannot be reached: %s"),
    "unreadable": ("日志给的内容读不懂：%s", "the log's response cannot be read: %s"),
    "unsigned": ("日志头没有可信的签名：%s", "the checkpoint is not signed by a known key: %s"),
    "origin": ("签名是给另一本日志的：%s", "the checkpoint belongs to another log: %s"),
    "shrunk": (
        "警报：日志比上次见到的短，或拿出了旧的日志头（%s）。没有签名，证据已留存。",
        "ALARM: the log is shorter than last time, or served an old checkpoint (%s). Not signed; evidence kept.",
    ),
    "fork": (
        "警报：同样的条数，内容和上次不一样（%s）。没有签名，证据已留存。",
        "ALARM: the log has the same size but a different root hash (%s). Not signed; evidence kept.",
    ),
    "inconsistent": (
        "警报：新的日志不是在上次的后面接着写的（%s）。没有签名，证据已留存。",
        "ALARM: the new checkpoint does not extend the last one (%s). Not signed; evidence kept.",
    ),
    "not_taken": ("签好了，但日志没有收下：%s", "signed, but the log rejected the cosignature: %s"),
    "no_log": ("这个地址没有公开日志：%s", "there is no public log at %s"),
}
TRUSTED = (
    "第一次见到日志%s，从现在起信任这把公钥，请和纸上印的指纹核对：%s",
    "first contact with log %s; its key is trusted from now on. Compare with the fingerprint on a printed sheet: %s",
)
MINE = (
    "把这一行交给日志的主办方（micro-projects log witness add）：",
    "give this line to the operator of the log (micro-projects log witness add):",
)
SEEN = (
    "日志%s到第%d条，是接着上次写的，已签名。",
    "log %s at %d entries extends what was seen before; signed.",
)
LEFT = ("签名已留在日志上。", "the cosignature was delivered to the log.")
SERVING = (
    "在%s等日志来请求签名（add-checkpoint）。",
    "listening at %s for cosignature requests (add-checkpoint).",
)


def format_message(words: tuple[str, str], lang: str, *facts: object) -> str:
    text = words[0] if lang == "zh" else words[1]
    return text % facts if facts else text
