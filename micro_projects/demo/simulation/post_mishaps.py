"""Mishaps of moderation, which every year has: marked posts are hidden, and then restored, left or redacted."""

from __future__ import annotations

from datetime import timedelta

from micro_projects.deliberation.council.convening.obstacles import find_item_obstacles
from micro_projects.deliberation.council.sessions import queries as session_queries
from micro_projects.deliberation.council.sessions.state import load_session_state
from micro_projects.demo.simulation.initiatives import NEIGHBOURS
from micro_projects.demo.simulation.installation import SUCCESSOR
from micro_projects.demo.simulation.marks import Fate, MarkedPost, add_post
from micro_projects.demo.simulation.pages import DeadEndError, Page, read_text
from micro_projects.demo.simulation.player import Player, Task, require_form
from micro_projects.demo.simulation.world import World

_FATES: tuple[Fate, ...] = ("hidden", "redacted", "restored")
_HIDERS = ("moderator", "officer", "district", SUCCESSOR)
_FINDING = "经办人没有留下询价记录"
_APPEALS_END = timedelta(days=30)
_CHAIR_FORMS = ("/votes", "/pass-over", "/call", r"/items/\d+/open", "/put-off", "/close")
"""The first of these that the chair's page offers is the meeting's next step."""
_MOST_CHAIR_STEPS = 60


def plan_late_hiding(world: World) -> list[MarkedPost]:
    """Return what to hide once the year is over, when it has the most copies. The first proposal stays."""
    proposals = [post for post in world.posts if post.kind == "proposal" and post.path][1:]
    for post in proposals:  # one from the pool has a new code
        post.path = world.get_player(SUCCESSOR).open(post.path).path
    for post, fate in zip(world.rng.sample(proposals, len(proposals)), _FATES, strict=False):
        post.fate = fate
    world.plans.append((world.now + _APPEALS_END, lambda _world: None))  # an appeal period is on no board
    return [post for post in world.posts if post.path and post.fate != "kept" and not post.review]


def hide_post(post: MarkedPost, world: World) -> None:
    """Have an office holder hide a post. The review and any redaction come up as tasks."""
    # A proposal is listed alone and by its title, which loses the mark when it is corrected.
    mark = "" if post.kind == "proposal" else post.mark
    for player in map(world.get_player, _HIDERS):
        listing = player.follow(player.open(post.path), "/words/on/.*")
        links = "//article[contains(., $mark)]//a[contains(@href, $kind)][contains(@href, '/hide')]/@href"
        for url in listing.root.xpath(links, mark=mark, kind=f"/{post.kind}.")[-1:]:
            if (page := player.open(url)).find_form():
                result = player.submit(page, answers={"ground": "advertising", "reason": "与社区事务无关。"})
                post.review = player.open_result(result).path.rpartition("/")[2]
                _plan_review(world, post)
                return
    if post.kind != "finding":  # which may concern them all, and then stays
        raise DeadEndError(f"nobody can hide the {post.kind} on {post.path}")


def _plan_review(world: World, post: MarkedPost) -> None:
    world.opinions["review.decide", post.review] = {
        "outcome": "keep" if post.fate == "restored" else "hide",
        "reason": "已对照发言规则复核。",
    }
    world.opinions["review.abridge", post.review] = {
        "passages": _FINDING if post.fate == "restored" else post.mark
    }
    world.expects_redaction = True
    if post.fate != "redacted":
        world.opinions["redaction.request", post.review] = {"leave": "1"}
    world.mishaps.append(f"{post.fate}_post: the {post.kind} {post.mark} on {post.path}")
    world.report("MISHAP", world.mishaps[-1])


def _note_published(world: World, post: MarkedPost, path: str) -> None:
    """Record where a post is, and hide one in three before the procedure has copied it."""
    post.path = path
    is_staffed = not world.resigned and all(map(world.is_present, _HIDERS))
    if post.fate != "kept" and is_staffed and world.rng.randrange(3) == 0:
        hide_post(post, world)


def write_comments(world: World, player: Player, task: Task) -> str | None:
    """Comment on the first proposal. One comment is exactly its title, which must survive that comment's hiding."""
    if not world.posts:
        return None
    neighbour = world.get_player(NEIGHBOURS[3])
    proposal = world.posts[0]
    url = f"{proposal.path}/discussion"
    if not neighbour.open(url).find_form("/comments"):
        return None
    title = read_text(neighbour.open(proposal.path).root.find(".//h1"))
    neighbour.submit(neighbour.open(url), "/comments", {"text": title})
    world.posts.append(MarkedPost("comment", proposal.mark, "hidden", proposal.path))
    post = add_post(world.posts, "comment", world.rng.choice(_FATES))
    neighbour.submit(neighbour.open(url), "/comments", {"text": post.write("装修请找我家的店", world.rng)})
    _note_published(world, post, proposal.path)
    return ""


def schedule_activity(world: World, player: Player, task: Task) -> str | None:
    """Announce a service for two weeks, with a marked title and venue."""
    url = world.open_record(player, task.code).find_link("/activities/new")
    if url is None:
        return None
    post = add_post(world.posts, "activity", world.rng.choice(_FATES))
    answers = {
        "day": world.format_day(1),
        "starts": "09:00",
        "ends": "10:00",
        "weeks": "2",
        "title": post.write("保健品讲座", world.rng),
        "venue": post.write("养生馆二楼", world.rng),
    }
    player.submit(player.open(url), answers=answers)
    world.delays[task.step, task.code] = world.now + timedelta(days=9)
    _note_published(world, post, f"/projects/{task.code}")
    return ""


def raise_finding(world: World, player: Player, task: Task) -> str | None:
    """Have the auditor raise a marked finding against the worker."""
    if "auditor" in world.resigned or not world.is_present("auditor") or "worker" in world.resigned:
        return None
    auditor = world.get_player("auditor")
    page = auditor.follow(world.open_record(auditor, task.code), "/oversight", "/findings/new/.*")
    post = add_post(world.posts, "finding", world.rng.choice(_FATES))
    answers = {"text": post.write(_FINDING, world.rng), "office": "worker"}
    _note_published(world, post, auditor.open_result(auditor.submit(page, answers=answers)).path)
    return ""


def minute_speeches(world: World, player: Player, task: Task) -> str | None:
    """Hold a meeting on the screen, since a paper record has no speeches. One speech stays as it is."""
    if (
        task.time is None
        or world.now < task.time
        or not all(map(world.is_present, world.installation.members))
    ):
        return None
    page = player.open(task.url)
    if not world.posts or not page.find_form("/begin") or not _is_agenda_ready(world, task.code):
        return None
    if player.open(f"/sessions/{task.code}").find_form("/empty-box"):  # that meeting votes on paper
        return None
    for pattern in ("/begin", "/attendance", f"{task.code}/open", r"/items/\d+/open"):
        page = _take_chair_step(player, page, pattern)
    posts = []
    fates: tuple[Fate, ...] = ("kept", *_FATES)
    for number, fate in enumerate(fates if page.find_form("/speeches") else (), 1):
        posts.append(add_post(world.posts, "speech", fate))
        answers = {"kind": "speech", "said": posts[-1].write("三栋那家人不讲道理", world.rng)}
        for pattern in ("/speeches", f"/{number}/give", f"/{number}/end", f"/{number}/said"):
            page = player.open_result(player.submit(page, pattern, answers))
    for _step in range(_MOST_CHAIR_STEPS):
        if not (pattern := next(filter(page.find_form, _CHAIR_FORMS), "")):
            break
        page = _take_chair_step(player, page, pattern)
        if pattern == "/votes":  # the form stays, for corrections
            page = _take_chair_step(player, page, "/declare")
    for post in posts:
        _note_published(world, post, f"/sessions/{task.code}")
    return ""


def _is_agenda_ready(world: World, code: str) -> bool:
    with world.app.app_context():
        session = session_queries.session(code)
        return not find_item_obstacles(session, load_session_state(session).items, world.clock.now())


def _take_chair_step(chair: Player, page: Page, pattern: str) -> Page:
    """Submit a form of the chair's page. Everybody is present and votes yes."""
    if pattern == "/votes":  # the last such form is "all in favour"
        form = [offered for offered in page.forms if offered.path.endswith(pattern)][-1]
        return chair.open_result(chair.send(form, {"choice": "others"}))
    members = require_form(page, pattern).fields.get("member")
    answers = {"channel": "in_person", "form": "open"}
    return chair.open_result(
        chair.submit(page, pattern, {**answers, "member": list(members.choices) if members else []})
    )
