"""Demo steps for a council session, from convening to signed minutes."""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import timedelta

from micro_projects.demo.council_reasons import REASONS
from micro_projects.demo.stage import Stage
from micro_projects.demo.visitor import Page
from micro_projects.web.formatting import ZONE

PRESENT = 16
"""How many of the 21 members come."""
Counts = tuple[int, int, int]
Wish = Callable[[str], Counts]
"""A function from an item's page text to its (yes, no, abstain) counts."""
Debate = Callable[[Stage, str], None]
"""A function that takes a free agenda item from its first motion to its result."""


def hold(
    stage: Stage,
    place: str,
    wish: Wish,
    *,
    days: int = 4,
    dice: str = "352614",
    topic: str = "",
    debate: Debate | None = None,
) -> str:
    """Demo step: hold a council session on all pending items and an optional topic, sign its minutes and return its
    code. `wish` maps an item's page text to its (yes, no, abstain) counts.
    """
    code = call(stage, place, days, topic)
    check_in(stage, code)
    stage.by("moderator").submit(f"/sessions/{code}/chair", f"/sessions/{code}/open")
    decide_all(stage, code, wish, debate)
    stage.by("moderator").submit(f"/sessions/{code}/chair", "/close")
    sign(stage, code, dice)
    return code


def call(stage: Stage, place: str, days: int, topic: str = "") -> str:
    """Demo step: convene a council session at 15:00 in `days` days, advance to it and return its code."""
    local = (stage.clock.at + timedelta(days=days)).astimezone(ZONE)
    at = local.replace(hour=15, minute=0, second=0, microsecond=0)
    page = stage.by("moderator").submit(
        f"/c/{place}/sessions/new",
        starts_at=f"{at:%Y-%m-%dT%H:%M}",
        venue="社区党群服务中心二楼议事厅",
        online="电话接入：0000-1234567",
        topics=topic,
    )
    code = page.path.rsplit("/", 1)[-1]
    if topic:
        stage.by("resident30").submit(f"/sessions/{code}", "/observe")
    stage.go(at)
    return code


def check_in(stage: Stage, code: str, present: int = PRESENT) -> None:
    """Demo step: check `present` members in to the session, one of them online except in the demo."""
    chair = f"/sessions/{code}/chair"
    moderator = stage.by("moderator")
    moderator.submit(chair, f"/sessions/{code}/begin")
    page = moderator.get(chair)
    form = page.form(f"/sessions/{code}/attendance")
    members = form.choices["member"]
    if stage.app.extensions["settings"].demo:  # the chair cannot record the vote of somebody online
        moderator.send(page, f"/sessions/{code}/attendance", member=members[:present], channel="in_person")
        return
    online = stage.by("council01")
    moderator.send(page, f"/sessions/{code}/attendance", member=members[1:present], channel="in_person")
    online.submit(f"/sessions/{code}/seat", f"/sessions/{code}/attendance")


def decide_all(stage: Stage, code: str, wish: Wish, debate: Debate | None = None) -> None:
    """Demo step: open and vote on each remaining agenda item."""
    moderator = stage.by("moderator")
    chair = f"/sessions/{code}/chair"
    while True:
        page = moderator.get(chair)
        open_url = first(page, f"/sessions/{code}/items/", "/open")
        if open_url is None:
            return
        page = moderator.send(page, open_url)
        stage.spend_minutes(14)
        if code.endswith("-S01") and open_url.endswith("/items/1/open"):
            page = speak(stage, code)
        page = give_reason(stage, code, page)
        if debate is not None and first(page, f"/sessions/{code}/motions/", "/call") is None:
            debate(stage, code)
        else:
            vote(stage, code, page, wish)


def go_on(stage: Stage, code: str, wish: Wish, dice: str = "254163") -> None:
    """Demo step: finish a session in progress: vote on the remaining items, close it and sign the minutes."""
    chair = f"/sessions/{code}/chair"
    page = stage.by("moderator").get(chair)
    if first(page, f"/sessions/{code}/motions/", "/declare"):
        record(stage, code, page, wish(page.text))
    decide_all(stage, code, wish)
    stage.by("moderator").submit(chair, "/close")
    sign(stage, code, dice)


def speak(stage: Stage, code: str) -> Page:
    """Demo step: have two members request and get the floor; return the chair's page."""
    moderator = stage.by("moderator")
    chair = f"/sessions/{code}/chair"
    seat = f"/sessions/{code}/seat"
    for login in ("council02", "council03"):
        page = stage.by(login).get(seat)
        if first(page, f"/sessions/{code}/speeches", ""):
            stage.by(login).send(page, f"/sessions/{code}/speeches", kind="speech")
    while give_url := first(moderator.get(chair), f"/sessions/{code}/speeches/", "/give"):
        page = moderator.submit(chair, give_url)
        stage.clock.forward(timedelta(seconds=95))
        end_url = first(page, f"/sessions/{code}/speeches/", "/end")
        assert end_url is not None, page.text
        moderator.submit(chair, end_url)
    return moderator.get(chair)


def give_reason(stage: Stage, code: str, page: Page) -> Page:
    """Demo step: minute a member's view of the open item, if it is in `REASONS`; return the chair's page."""
    motion = re.search(r"动议：同意提案[^《]*《([^》]+)》[^。]*交付", page.text)
    moderator = stage.by("moderator")
    speeches = f"/sessions/{code}/speeches"
    if not motion or motion[1] not in REASONS or not first(page, speeches, "/speeches"):
        return page
    members = page.form(speeches).choices["member"]
    speaker = members[list(REASONS).index(motion[1]) % len(members)]
    page = moderator.send(page, speeches, member=speaker, kind="speech")
    give_url = first(page, speeches, "/give")
    assert give_url is not None, page.text
    speech = give_url.removesuffix("/give")
    page = moderator.send(moderator.send(page, give_url), f"{speech}/end")
    return moderator.send(page, f"{speech}/said", said=REASONS[motion[1]])


def vote(stage: Stage, code: str, page: Page, wish: Wish) -> None:
    """Demo step: call the council's vote on the open motion, record the (yes, no, abstain) counts that `wish`
    returns and declare the result.
    """
    call_url = first(page, f"/sessions/{code}/motions/", "/call")
    assert call_url is not None, page.text
    counts = wish(page.text)
    vote_page = stage.by("moderator").send(page, call_url)
    stage.stand(f"/sessions/{code}")
    record(stage, code, vote_page, counts)


def record(stage: Stage, code: str, page: Page, counts: Counts) -> None:
    """Demo step: record the (yes, no, abstain) counts for the motion being voted on and declare the result."""
    moderator = stage.by("moderator")
    chair = f"/sessions/{code}/chair"
    votes_url = first(page, f"/sessions/{code}/motions/", "/votes")
    if votes_url is None:
        return  # too few members remain, so the item was passed on
    for choice, count in zip(("yes", "no", "abstain"), counts, strict=True):
        waiting = list_unrecorded(page)
        if count and waiting:
            page = moderator.send(page, votes_url, member=waiting[:count], choice=choice)
    declare_url = first(moderator.get(chair), f"/sessions/{code}/motions/", "/declare")
    assert declare_url is not None
    moderator.submit(chair, declare_url)


def list_unrecorded(page: Page) -> list[str]:
    """Return the tokens of the members whose votes the chair has still to record."""
    forms = [form for form in page.forms if form.action.endswith("/votes")]
    listed = forms[-1].values.get("listed", []) if forms else []
    return [entry.split()[0] for entry in ([listed] if isinstance(listed, str) else listed)]


def sign(stage: Stage, code: str, dice: str) -> None:
    """Demo step: have the minutes signed. Rules without a rotation draw the signers with the number `dice`."""
    minutes = f"/sessions/{code}/minutes"
    draw_url = first(stage.by("moderator").get(minutes), f"/sessions/{code}/lot", "")
    if draw_url:
        stage.by("moderator").submit(minutes, draw_url)
    stage.clock.forward(timedelta(minutes=6))
    for login in ("moderator", "affairs") if draw_url else ():
        stage.by(login).submit(minutes, f"/sessions/{code}/lot-number", number=dice)
    stage.by("moderator").submit(minutes, f"/sessions/{code}/sign")
    signatures = 1
    for n in range(1, 22):
        member = stage.by(f"council{n:02d}")
        page = member.get(minutes)
        if signatures < 3 and first(page, f"/sessions/{code}/sign", ""):
            member.send(page, f"/sessions/{code}/sign")
            signatures += 1
        if signatures == 3:
            return


def first(page: Page, start: str, end: str) -> str | None:
    """Return the path of the page's first form whose action starts with `start` and ends with `end`, or None."""
    from urllib.parse import urlsplit

    for form in page.forms:
        path = urlsplit(form.action).path
        if path.startswith(start) and path.endswith(end):
            return path
    return None
