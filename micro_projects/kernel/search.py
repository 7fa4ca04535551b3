"""How every search box reads a query: its terms, other spellings and synonyms."""

from __future__ import annotations

import re

from micro_projects.kernel.chinese import list_numeral_spellings, to_simplified
from micro_projects.kernel.text import bigrams, normalize_width

MOST_ASKED = 8
"""The maximum number of terms used from a query."""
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
"""Synonym groups: searching for one word finds the others."""
_ASKING = re.compile(
    "请问|我想|我要|怎么办|怎么样|怎么|怎样|咋办|如何|为什么|什么时候|"  # zh only
    "[去在到]?哪[里儿]|该?找谁|归?谁管|有没有|能不能|可以|[吗呢?]"  # zh only
)
_FILLER = re.compile("坏了|我们|我家|[的了]")  # zh only
MOST_WAYS = 8


def expand_query(typed: str) -> list[list[str]]:
    """Return the term lists for a query and its other spellings and synonyms. An entry must match one of them."""
    plain = to_simplified(normalize_width(typed))
    # As typed too: earlier releases indexed traditional characters unconverted.
    questions = [*list_numeral_spellings(extract_topic(typed) or plain), plain, typed]
    for synonyms in SAME:
        matched_word = max((word for word in synonyms if word in plain), key=len, default="")
        if matched_word:
            questions += [
                question.replace(matched_word, other)
                for question in questions
                for other in synonyms
                if other != matched_word
            ]
    return [terms for question in dict.fromkeys(questions) if (terms := tokenize_query(question))][:MOST_WAYS]


def extract_topic(typed: str) -> str:
    """Return what a question is about (路灯 for 路灯坏了怎么办); empty if the query is not a question."""
    topic, questions = _ASKING.subn(" ", to_simplified(normalize_width(typed)))
    return _FILLER.sub(" ", topic).strip() if questions else ""


def tokenize_query(typed: str) -> list[str]:
    """Return at most eight distinct bigrams and words, all of which a result must contain."""
    return list(dict.fromkeys(bigrams(typed)))[:MOST_ASKED]
