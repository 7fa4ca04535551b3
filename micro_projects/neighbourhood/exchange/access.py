"""Permissions for the exchange. The actions check who owns a need or agreement."""

from micro_projects.web.access import ANYONE, SIGNED_IN, THE_CLOCK, on_roll_or, role

ACTS = {
    "exchange.read": ANYONE,
    "partner.draft": role("worker", "committee"),
    "partner.sign": SIGNED_IN,
    "partner.offer": SIGNED_IN,
    "partner.end": SIGNED_IN,
    "partner.expire": THE_CLOCK,
    "need.register": on_roll_or("worker"),
    "need.help": role("worker"),
    "need.list": role("worker", "committee"),
    "need.withdraw": SIGNED_IN,
    "need.take": SIGNED_IN,
    "need.reply": SIGNED_IN,
    "need.propose": on_roll_or("worker"),
    "need.keep_time": THE_CLOCK,
}
