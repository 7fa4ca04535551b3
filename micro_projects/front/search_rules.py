"""Which terms a text is found by, and which a question asks for: pure."""

from __future__ import annotations

import re

from micro_projects.kernel.text import CJK, bigrams

MOST_INDEXED = 2_000
"""Characters of a text that are indexed."""
LONGEST_TERM = 600
"""Characters of a word that is indexed: PostgreSQL refuses a key of more than 2,704 bytes."""
MOST_ASKED = 8
"""Terms of a question; more would find nothing that these do not."""
_SIGN = "[0-9A-Za-z０-９Ａ-Ｚａ-ｚ]"
_BESIDE_SIGN = re.compile(f"(?<={_SIGN})[{CJK}]|[{CJK}](?={_SIGN})")
"""A character that a question has alone, as in 3栋 and 第2网格."""  # zh only


def indexed(title: str, body: str) -> list[str]:
    """Every term of an entry, once: pairs and words, and alone each character of its title or beside a number."""
    body = body[:MOST_INDEXED]
    singles = [term for character in (*title, *_BESIDE_SIGN.findall(body)) for term in bigrams(character)]
    return sorted(term for term in {*bigrams(title), *singles, *bigrams(body)} if len(term) <= LONGEST_TERM)


SAME = tuple(
    line.split()
    for line in """
电动车 电动自行车 电瓶车
电梯 升降机
垃圾桶 垃圾箱 垃圾屋
健身器材 健身设施 运动器材
扶手 栏杆
路灯 照明 夜灯
老人 长者 长辈 老年人
小孩 儿童 孩子
停车 车位 泊车
漏水 渗水
下水道 排水 管道
晾衣架 晒衣架 晾晒
食堂 饭堂
滑梯 儿童乐园
监控 摄像头
""".strip().splitlines()  # zh only
)
"""Words that people use for the same thing: who asks for one finds all."""
MOST_WAYS = 6
SHORTEST = 3
"""Characters of a question in which one may be wrong."""


def ways(typed: str) -> list[list[str]]:
    """The terms of a question, and of the same question in other words; an entry must answer one of them."""
    questions = [typed]
    for words in SAME:
        said = max((word for word in words if word in typed), key=len, default="")
        if said:
            questions += [one.replace(said, other) for one in questions for other in words if other != said]
    return [terms for one in dict.fromkeys(questions) if (terms := asked(one))][:MOST_WAYS]


def nearly(typed: str) -> list[list[str]]:
    """The terms of a question in which one character is wrong: what is left without each of them in turn."""
    plain = "".join(typed.split())[:MOST_ASKED]
    if len(plain) < SHORTEST or any(character.isascii() for character in plain):
        return []  # half a number is another number
    left = [asked(f"{plain[:at]} {plain[at + 1 :]}") for at in range(len(plain))]
    return [terms for terms in left if any(len(term) > 1 for term in terms)]


def asked(typed: str) -> list[str]:
    """The terms of a question, the first few: an entry must contain all of them."""
    return list(dict.fromkeys(bigrams(typed)))[:MOST_ASKED]
