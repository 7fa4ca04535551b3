"""Views for notification preferences and the administrators' delivery report."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from flask import render_template, url_for
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.delivery import actions, queries, rules
from micro_projects.community.delivery.blueprint import bp
from micro_projects.community.delivery.forms import Choose
from micro_projects.community.letters.rules import WEIGHTS
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form

LOOK_BACK = timedelta(days=30)
MOST = 100


@bp.route("/letters/outside", methods=["GET", "POST"])
@allow("delivery.choose")
def choose() -> Any:
    """Show and save the user's notification preferences."""
    chosen, phone = queries.choice(get_actor().id), queries.address(get_actor().id, "sms")
    open_ = [channel for channel in rules.CHANNELS if channel in queries.channels()]
    form = Choose(
        channel=chosen.channel if chosen.channel in open_ else "",
        least=chosen.least,
        mail=queries.address(get_actor().id, "mail") if "mail" in open_ else "",
        wecom=queries.address(get_actor().id, "wecom") if "wecom" in open_ else "",
    )
    form.channel.choices = [
        *(SelectChoice(channel, _said(channel, phone)) for channel in open_ if channel != "sms" or phone),
        SelectChoice("", _("不发送，只在站内查看消息")),
    ]
    form.least.choices = [SelectChoice(weight, _(words)) for weight, words in WEIGHTS.items()]

    def page(refused: Refused | None) -> str:
        """Render the notification preferences page, with the error if the form was refused."""
        return render_template(
            "community/delivery/choose.html",
            form=form,
            open=open_,
            extra=format_refusal_lines(refused) if refused else None,
        )

    channel = form.channel.data or ""
    typed = {
        one.name: one.data or "" for one in (form.mail, form.wecom) if one.name in open_ and one.raw_data
    }
    return handle_form(
        form,
        lambda at: actions.choose(get_actor(), channel, form.least.data or 0, "", at, **typed),
        page,
        url_for("letters.inbox"),
    )


def _said(channel: str, phone: str) -> str:
    """Return a channel's label, showing the last digits of the phone number for SMS."""
    name = str(_(rules.CHANNELS[channel]))
    return (
        _("%(channel)s，发到尾号 %(tail)s 的手机", channel=name, tail=phone[-4:])
        if channel == "sms"
        else name
    )


@bp.get("/delivery")
@allow("delivery.look")
def log() -> Any:
    """Show the last 30 days' message counts and failures for the administrator's areas."""
    since, held = now() - LOOK_BACK, get_actor().paths("admin", "district")
    # the district also sees people on no roll
    paths = None if any(path.count("/") == 1 for path in held) else held
    given_up = queries.given_up(since, MOST + 1, paths)
    return render_template(
        "community/delivery/log.html",
        counts=queries.counts(since, paths),
        given_up=given_up[:MOST],
        more=len(given_up) > MOST,
        channels=rules.CHANNELS | {rules.ROBOT: rules.GROUP, rules.PAPER: rules.SLIP},
        states=rules.STATES,
        open=queries.channels(),
    )
