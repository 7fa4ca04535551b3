"""Mishaps at the keyboard: slips that a preview catches, and mistakes that must be corrected afterwards."""

from __future__ import annotations

from micro_projects.demo.simulation.answers import ANYTHING, Answers
from micro_projects.demo.simulation.pages import DeadEndError, Page
from micro_projects.demo.simulation.player import Player, Task, require_form
from micro_projects.demo.simulation.routines import list_when_taken, take_task
from micro_projects.demo.simulation.world import Mishap, World
from micro_projects.kernel.money import Money


def type_extra_zero(world: World, player: Player, task: Task) -> str | None:
    """Type ten times the price, read the preview's warning and go back."""
    form = require_form(player.open(task.url), "/screening")
    estimate = world.find_idea(task).estimate
    if "price" not in form.fields or estimate >= 10_000:
        return None
    preview = player.send(form, {"price": f"{estimate}0"})
    if preview.response.is_redirect or "多填了一个0" not in preview.text:
        raise DeadEndError(f"the preview lets {estimate}0 pass for an estimate of {estimate}")
    return f"the preview catches {estimate}0 for {estimate} in {task.code}"


def correct_notice(world: World, player: Player, task: Task) -> str | None:
    """Post a notice and then change one character of it."""
    url = player.open_result(take_task(world, player, task)).find_link("/corrections/.*/notice/1")
    if url is None:
        raise DeadEndError(f"{task.code} offers no correction")
    page = player.open(url)
    if not page.find_form():  # nobody typed any of its text
        world.pending.append(Mishap("notice_typo", "notice.post", correct_notice))
        return ""
    field = next(field for name, field in require_form(page).fields.items() if name.startswith("new-"))
    answers = {field.name: field.values[0].removesuffix("。") + "！"}
    return _submit_correction(
        world, player, page, answers, "notice_typo", f"a character of {task.code} is corrected"
    )


def replace_posting_photo(world: World, player: Player, task: Task) -> str:
    """Post a notice with the wrong photo, and replace it."""
    notice = player.open_result(take_task(world, player, task, {"photo|photo_alt": ANYTHING}))
    page = player.follow(notice, "/corrections/.*/notice/1", r"/corrections/.*/posting/\d+")
    description = f"the posting photo of {task.code} is replaced"
    return _submit_correction(world, player, page, {"new-photo": ANYTHING}, "wrong_photo", description)


def correct_title(world: World, player: Player, task: Task) -> str:
    """Change a title after the vote, when its text is fixed by a hash."""
    page = _open_correction(player, world.open_record(player, task.code), "title")
    answers = {"new-title": f"{world.find_idea(task).title}项目"}
    return _submit_correction(
        world, player, page, answers, "wrong_title", f"the title of {task.code} is corrected"
    )


def mistype_contract(world: World, player: Player, task: Task) -> str:
    """Enter a contract ¥90 too low, and correct it."""
    fields = require_form(player.open(task.url)).fields
    slip = Money(90_00)
    names = ("amount", "milestones-0-amount")
    take_task(
        world, player, task, {name: (Money.parse(fields[name].values[0]) - slip).plain() for name in names}
    )
    page = _open_correction(player, world.open_record(player, task.code), "contract")
    amounts = [field for name, field in require_form(page).fields.items() if name.endswith("amount")]
    answers = {field.name: (Money.parse(field.values[0]) + slip).plain() for field in amounts[:2]}
    return _submit_correction(
        world, player, page, answers, "wrong_contract", f"the contract of {task.code} is corrected by {slip}"
    )


def correct_attendance(world: World, player: Player, task: Task) -> str | None:
    """Confirm a meeting's record, and then strike out somebody who was not there."""
    moderator = world.get_player("moderator")
    if not world.is_present(moderator.login) or moderator.login in world.resigned:
        return None
    session = moderator.open_result(take_task(world, player, task))
    page = _open_correction(moderator, session, "attendance")
    present = [
        name for name, field in require_form(page).fields.items() if field.kind == "checkbox" and field.values
    ]
    description = f"a member is struck from the attendance of {task.code}"
    return _submit_correction(world, moderator, page, {present[-1]: []}, "wrong_attendance", description)


def _open_correction(player: Player, record: Page, kind: str) -> Page:
    return player.follow(record, "/corrections/[^/]*", rf"/corrections/.*/{kind}/\d+")


def _submit_correction(
    world: World, player: Player, page: Page, answers: Answers, name: str, description: str
) -> str:
    """Submit a correction. If it needs a second person, the mishap is listed once they have confirmed it."""
    preview = player.send(require_form(page), {"reason": "录入时写错了。", **answers})
    player.confirm(preview)
    if "须经另一人确认" not in preview.text:
        return description
    trigger = f"correction.confirm {page.path.split('/')[2]}$"
    return list_when_taken(world, trigger, name, description)
