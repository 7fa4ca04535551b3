"""How a standalone council's residents get in: by its list and the group chat, and by a slip once they hold a role."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from contextlib import closing
from itertools import cycle

import pypdfium2
from sqlalchemy import select

from micro_projects.community.people.models import Account
from micro_projects.community.people.roll.flat_queries import find_namesakes
from micro_projects.community.people.roll.flat_rules import split_flat
from micro_projects.demo.simulation.answers import Answers
from micro_projects.demo.simulation.installation import HOUSEHOLDS, NAMES, NEWCOMER, RESIDENTS
from micro_projects.demo.simulation.pages import Page
from micro_projects.demo.simulation.player import Player, Task, require_form
from micro_projects.demo.snapshot import PASSWORD
from micro_projects.extensions import db

_PRINTED_CODE = re.compile(r"\b[0-9A-Z]{4} [0-9A-Z]{4} [0-9A-Z]{4}\b")
_COUPLES = {RESIDENTS[8]: RESIDENTS[7], RESIDENTS[10]: RESIDENTS[9]}
"""Who shares a flat and a phone with whom."""
_WITH_PASSWORD = (RESIDENTS[0], *RESIDENTS[-3:])
_NICKNAMES = (
    *("幸福花开 ", "{flat}{name} ", "Amy", "", "{name} ", "🌸平安是福 "),
    *("海阔天空 ", "{flat}{name} ", "Tom", "", "{name} ", "🍀知足常乐 "),
)
"""One for each phone, because a nickname that posts for several flats is not ticked."""


class _Sharer(Player):
    """Somebody who takes over their household's phone before each page."""

    def open(self, url: str) -> Page:
        """Switch to this person, then fetch a page."""
        page = super().open("/join")
        for person_id in page.root.xpath(
            "//button[@name='person'][contains(., $name)]/@value", name=NAMES[self.login]
        ):
            form = require_form(page, "/account/switch")
            values = {name: field.values for name, field in form.fields.items()} | {"person": [person_id]}
            self.client.post(form.url, data=values)
        return super().open(url)

    def list_tasks(self) -> list[Task]:
        """Return the vote that the home page offers, if any. A shared phone has no task list."""
        url = self.open("/").find_link("/vote")
        code = url.split("/")[-2] if url else ""
        return [Task("round.vote", code, "", url, True, True, False, [], None)] if url else []


def admit_residents(worker: Player, place: str, open_browser: Callable[[str], Player]) -> dict[str, Player]:
    """Import the list, have everybody apply, and confirm their 接龙. Return by login those who set no password."""
    listed = "\n".join(f"{NAMES[login]} {_get_flat(login)}" for login in RESIDENTS)
    page = worker.submit(worker.open(f"/c/{place}/roll/import"), "/import", {"pasted": listed})
    worker.submit(worker.open_result(page), "/confirm")
    phones = {login: open_browser(login) for login in RESIDENTS if login not in _COUPLES}
    entries = {
        login: nickname.format(name=NAMES[login], flat=_get_flat(login).replace("栋", "-")) + _apply(phone)
        for (login, phone), nickname in zip(phones.items(), cycle(_NICKNAMES), strict=False)
    }
    for login, partner in _COUPLES.items():
        entries[partner] += " " + _apply(Player(login, phones[partner].client, worker.clock))
        phones |= {each: _Sharer(each, phones[partner].client, worker.clock) for each in (login, partner)}
    chat = "\n".join(
        ["#接龙", *(f"{position}. {entry}" for position, entry in enumerate(entries.values(), 1))]
    )
    page = worker.submit(worker.follow(worker.open("/desk"), "/requests"), answers={"lines": chat})
    worker.submit(worker.open_result(page), "/confirm")  # only those who match the list are ticked
    for phone in map(phones.pop, _WITH_PASSWORD):
        page = phone.follow(phone.open("/join/status"), "/account", "/account/password")
        phone.submit(page, "/account/password", {"login": phone.login, "password": PASSWORD})
    return phones


def _get_flat(login: str) -> str:
    return HOUSEHOLDS[_COUPLES.get(login, login)]


def _apply(phone: Player) -> str:
    """Apply by name, building and door, and return the line for the chat, which ends in the check number."""
    parts = split_flat(_get_flat(phone.login))
    answers = {"name": NAMES[phone.login], "building": parts.building, "household": parts.door}
    page = phone.open_result(phone.submit(phone.open("/join?applicant=new"), "/join", answers))
    return str(page.root.get_element_by_id("chat-line").value)


def label_accounts(place_id: int, logins: Iterable[str]) -> None:
    """Give accounts without a password the logins by which the simulation knows them, in the caller's transaction."""
    for login in logins:
        (resident,) = find_namesakes(place_id, [NAMES[login]])[NAMES[login]]
        db.session.get_one(Account, resident.person_id).login = login


def is_locked_out(login: str) -> bool:
    """Return whether a new role calls for a slip: it ends a resident's password, and limits their phone."""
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
