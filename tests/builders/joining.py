"""Residents who join by the link, and the staff who confirm them, over HTTP."""

import re
from html import unescape

from builders.sole_community import PLACE, open_browser


def read_chat_line(page):
    """Return the line that an applicant's page offers for the group chat."""
    return unescape(re.search(r'id="chat-line"[^>]*>([^<]+)<', page.text)[1])


def apply(app, name, flat, path="/join", **fields):
    """Return a new applicant's browser and their line for the chat."""
    browser = open_browser(app)
    return browser, read_chat_line(browser.submit(path, name=name, household=flat, **fields))


def import_list(staff, residents, place=PLACE):
    """Put (name, flat) pairs on the roll, in two submissions; namesakes, in a third, as different people."""
    pasted = "\n".join(f"{name}\t{flat}" for name, flat in residents)
    page = staff.submit(f"/c/{place}/roll/import", pasted=pasted)
    if page.form("/confirm") is None:
        asked = page.form("/import").values["value_from"]
        is_for_all = 'id="all-namesakes"' in page.text
        page = staff.submit(page, "/import", value_to=[""] * is_for_all + ["new"] * (len(asked) - is_for_all))
    return staff.submit(page, "/confirm")


def paste(staff, lines, place=PLACE):
    """Return the page that shows whom these lines name."""
    chat = "\n".join(["#接龙", *(f"{position}. {line}" for position, line in enumerate(lines, 1))])
    return staff.submit(f"/c/{place}/requests", lines=chat)


def confirm(staff, lines, place=PLACE):
    """Confirm everybody in these lines who can be confirmed together; those not listed as new residents."""
    page = paste(staff, lines, place)
    choices = page.form("/confirm").choices
    answers = {name: values if name == "chosen" else values[-2] for name, values in choices.items()}
    return staff.submit(page, "/confirm", **answers)


def confirm_one(staff, line, choice=0, place=PLACE):
    """Confirm an applicant who is set apart, as the candidate at position `choice`."""
    page = staff.get(re.search(rf"/c/{place}/requests/[\w-]+", paste(staff, [line], place).text)[0])
    person = page.form("/confirm").choices["person"][choice]
    return staff.submit(page, "/confirm", person=person, number=line[-6:])


def admit(app, staff, name, flat):
    """Return the signed-in browser of a resident who applied and was confirmed."""
    browser, line = apply(app, name, flat)
    confirm(staff, [line])
    browser.get("/join/status")
    return browser
