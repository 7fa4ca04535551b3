"""Demo steps for an opinion-gathering conversation and for arguments on a proposal."""

from __future__ import annotations

from datetime import timedelta

from micro_projects.demo.stage import Stage
from micro_projects.web.formatting import ZONE

QUESTION = "电动自行车该不该进楼道？"
ABOUT = "去年冬天楼道里起过一次火。社区想先听听大家怎么想，再请人提方案。"
STATEMENTS = (
    "电动车一律不准进楼道。",
    "楼下先有足够的充电位，才好要求不进楼道。",
    "充电位的费用应当由物业出。",
    "晚上应当有人巡查楼道。",
    "老人的代步车可以例外。",
    "罚款比劝说管用。",
    "充电柜要装在看得见的地方。",
    "先试三个月，不行再改。",
)
CAMPS = ("adddddad", "aaaaaaad", "apddaaaa")
"""The answers of three opinion groups to each statement: a = agree, d = disagree, p = pass."""
SAYS = {"a": "agree", "d": "disagree", "p": "pass"}
AT_COUNTER = 24


def converse(stage: Stage, days: int = 12) -> str:
    """Demo step: open a conversation, submit answers online and at the counter, and return its URL path."""
    until = (stage.clock.at + timedelta(days=days)).astimezone(ZONE)
    page = stage.by("moderator").submit(
        f"/c/{stage.cast.code}/conversations/new",
        question=QUESTION,
        about=ABOUT,
        closes_on=f"{until:%Y-%m-%d}",
        seeds="\n".join(STATEMENTS),
    )
    for n in (1, 2):
        resident = stage.by(f"resident{n:02d}")
        question_page = resident.get(f"{page.path}/answer")
        for _ in STATEMENTS:
            question_page = resident.send(question_page, "/answer", answer=SAYS["ad"[n % 2]])
    worker = stage.by("worker1")
    counter = worker.get(f"{page.path}/counter")
    for n in range(3, 3 + AT_COUNTER):
        counter = worker.send(
            counter, "/counter", resident=stage.cast.identity(n - 1), **_build_survey_answers(n)
        )
    stage.step("议", f"观点征集，{AT_COUNTER + 2} 位居民表态", page)
    return page.path


def _build_survey_answers(resident_number: int) -> dict[str, str]:
    """Return demo resident `resident_number`'s form answers to the opinion survey: those of their opinion group,
    with one varied.
    """
    answers = list(CAMPS[resident_number % len(CAMPS)])
    answers[resident_number % len(answers)] = "adp"[resident_number % 3]
    return {f"statement-{number}": SAYS[answer] for number, answer in enumerate(answers, 1)}


ARGUMENTS = (
    ("resident24", "for", "老人一跤摔下去，花的钱比装扶手多得多。"),
    ("resident25", "for", "费用不高，一个月就能办完。"),
    ("resident26", "against", "楼道本来就窄，装了以后搬东西更难。"),
)


def argue(stage: Stage, code: str) -> None:
    """Demo step: post arguments for and against a proposal and have residents rate them."""
    path = f"/proposals/{code}/arguments"
    for login, side, text in ARGUMENTS:
        page = stage.by(login).submit(f"/proposals/{code}/discussion", "/comments", stance=side, text=text)
        stage.by(login).send(page, "/argument")
    for n, login in enumerate(("resident21", "resident22", "resident23", "resident24", "resident01")):
        number = (3, 1, 1, 3, 1)[n]
        stage.by(login).submit(path, f"/arguments/{number}/mark", agrees="no" if n == 3 else "yes")
    stage.step("P7", "赞成和反对的理由", path)
