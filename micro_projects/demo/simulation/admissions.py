"""How a standalone council's residents get in: by its list and the group chat, and by a slip once they hold a role."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from contextlib import closing

import pypdfium2
from sqlalchemy import select

from micro_projects.community.people.models import Account
from micro_projects.demo.simulation.answers import Answers
from micro_projects.demo.simulation.installation import HOUSEHOLDS, NAMES, NEWCOMER, RESIDENTS
from micro_projects.demo.simulation.player import Player, require_form
from micro_projects.demo.snapshot import PASSWORD
from micro_projects.extensions import db

_PRINTED_CODE = re.compile(r"\b[0-9A-Z]{4} [0-9A-Z]{4} [0-9A-Z]{4}\b")


def admit_residents(worker: Player, place: str, open_browser: Callable[[str], Player]) -> None:
    """Import the list, have everybody apply, and confirm their chat lines. Each then chooses a password."""
    listed = "\n".join(f"{NAMES[login]} {HOUSEHOLDS[login]}" for login in RESIDENTS)
    page = worker.submit(worker.open(f"/c/{place}/roll/import"), "/import", {"pasted": listed})
    worker.submit(worker.open_result(page), "/confirm")
    phones = [open_browser(login) for login in RESIDENTS]
    chat = "\n".join(f"{position}. {_apply(phone)}" for position, phone in enumerate(phones, 1))
    page = worker.submit(worker.follow(worker.open("/desk"), "/requests"), answers={"lines": chat})
    worker.submit(worker.open_result(page), "/confirm")  # only those who match the list are ticked
    for phone in phones:
        page = phone.follow(phone.open("/join/status"), "/account", "/account/password")
        phone.submit(page, "/account/password", {"login": phone.login, "password": PASSWORD})


def _apply(phone: Player) -> str:
    """Apply by name and flat, and return the line for the chat, which ends in the check number."""
    answers = {"name": NAMES[phone.login], "household": HOUSEHOLDS[phone.login]}
    page = phone.open_result(phone.submit(phone.open("/join"), "/join", answers))
    return str(page.root.get_element_by_id("chat-line").value)


def is_locked_out(login: str) -> bool:
    """Return whether a new role has ended the password that a resident chose on their phone."""
    return db.session.scalar(select(Account.password_hash).where(Account.login == login)) == ""


def print_slips(admin: Player, place: str) -> list[str]:
    """Print the slips of the role holders who wait for one, and return their codes."""
    page = admin.open(f"/people/{place}/slips")
    if not page.find_form("/slips") or require_form(page, "/slips").fields["who"].values != ["office"]:
        return []  # those of a re-election come with its handover
    with closing(pypdfium2.PdfDocument(admin.submit(page, "/slips").response.content)) as slips:
        return _PRINTED_CODE.findall(" ".join(sheet.get_textpage().get_text_bounded() for sheet in slips))


def use_slips(codes: Iterable[str], open_browser: Callable[[str], Player]) -> dict[str, Player]:
    """Have each slip's holder choose a password. Return them, signed in, by login."""
    holders = {}
    for code in codes:
        holder = open_browser("")
        page = holder.open_result(holder.submit(holder.open("/activate"), answers={"code": code}))
        holder.login = require_form(page).fields["login"].values[0] or NEWCOMER  # the others keep theirs
        answers: Answers = {"login": holder.login, "password": PASSWORD, "remember": []}
        holder.submit(page, answers=answers)
        holders[holder.login] = holder
    return holders
