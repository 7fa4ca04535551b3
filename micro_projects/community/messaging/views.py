"""Views for notification preferences and the administrators' delivery report."""

from __future__ import annotations

from datetime import datetime, timedelta

from flask import current_app, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.inbox.rules import WEIGHTS
from micro_projects.community.messaging import actions, queries, rules, sms_warnings
from micro_projects.community.messaging.blueprint import bp
from micro_projects.community.messaging.forms import PreferencesForm
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.sms_templates import TEMPLATES, WORDINGS
from micro_projects.web import site_identity
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import Values, guard_edit, record_values
lazy from micro_projects.community.messaging import admin_actions, health, template_rules

LOOK_BACK = timedelta(days=30)
MOST = 100


@bp.route("/letters/outside", methods=["GET", "POST"])
@allow("delivery.choose")
def choose() -> ResponseReturnValue:
    phone = queries.address(get_actor().id, "sms")
    available = [channel for channel in rules.CHANNELS if channel in queries.channels()]

    def read_preferences() -> Values:
        preferences = queries.choice(get_actor().id)
        return {
            "channel": preferences.channel if preferences.channel in available else "",
            "least": preferences.least,
            "mail": queries.address(get_actor().id, "mail") if "mail" in available else "",
            "wecom": queries.address(get_actor().id, "wecom") if "wecom" in available else "",
        }

    form = PreferencesForm(data=record_values(read_preferences()))
    reachable = {"sms": phone, "wechat": "wechat" in available and queries.address(get_actor().id, "wechat")}
    form.channel.choices = [
        *(
            SelectChoice(channel, _format_channel_label(channel, phone))
            for channel in available
            if reachable.get(channel, True)
        ),
        SelectChoice("", _("仅接收站内消息")),
    ]
    form.least.choices = [SelectChoice(weight, _(label)) for weight, label in WEIGHTS.items()]

    def render_page(refused: Refused | None) -> str:
        return render_template(
            "community/messaging/choose.html",
            form=form,
            enabled_channels=available,
            extra=format_refusal_lines(refused) if refused else None,
        )

    channel = form.channel.data or ""
    addresses = {
        field.name: field.data or ""
        for field in (form.mail, form.wecom)
        if field.name in available and field.raw_data
    }

    @guard_edit(form, read_preferences)
    def save(at: datetime) -> None:
        actions.save_preferences(get_actor(), channel, form.least.data or 0, "", at, **addresses)

    return handle_form(form, save, render_page, url_for("letters.inbox"))


def _format_channel_label(channel: str, phone: str) -> str:
    name = str(_(rules.CHANNELS[channel]))
    return (
        _("%(channel)s（发送至尾号 %(tail)s 的手机）", channel=name, tail=phone[-4:])
        if channel == "sms"
        else name
    )


@bp.get("/delivery")
@allow("delivery.look")
def log() -> ResponseReturnValue:
    """Show each channel's state, and the last 30 days' counts and failures in the administrator's areas."""
    return _render_log(None)


@bp.post("/delivery/test")
@allow("delivery.send_test")
def send_test() -> ResponseReturnValue:
    """Queue a test message. It takes the same path as any other, so it tests the sender too."""
    channel = request.form.get("channel", "")
    code = request.form.get("group")
    group = place_queries.community(code) if code else None
    return handle_form(
        None,
        lambda at: admin_actions.send_test(get_actor(), channel, at, group),
        _render_log,
        url_for("delivery.log", _anchor=channel),
    )


@bp.post("/delivery/resend")
@allow("delivery.resend")
def resend() -> ResponseReturnValue:
    channel = request.form.get("channel", "")
    only = (parse_integer(request.form["message"]) or 0) if "message" in request.form else None
    return handle_form(
        None,
        lambda at: admin_actions.resend(get_actor(), channel, at - LOOK_BACK, at, only),
        _render_log,
        lambda count: url_for("delivery.log", resent=count),
    )


def _render_log(refused: Refused | None) -> str:
    actor = get_actor()
    settings = current_app.extensions["settings"]
    since = now() - LOOK_BACK
    paths = queries.get_administered_paths(actor)
    groups = (
        [community for community in place_queries.communities() if community.code in settings.robots]
        if settings.robots
        else []
    )
    given_up = queries.given_up(since, MOST + 1, paths)
    return render_template(
        "community/messaging/log.html",
        counts=queries.counts(since, paths),
        failed_messages=given_up[:MOST],
        has_more=len(given_up) > MOST,
        channels=rules.CHANNELS | {rules.ROBOT: rules.GROUP, rules.PAPER: rules.SLIP},
        states=rules.STATES,
        enabled_channels=queries.channels(),
        health=health.list_states(),
        sms_warnings=sms_warnings.list_warnings(now()),
        sees_all=paths is None,
        tests=queries.list_tests(actor.id, now() - timedelta(days=1)),
        groups=[
            community
            for community in groups
            if may(actor, "delivery.send_test", community.id, community.path)
        ],
        sms_templates=[
            (
                name,
                site_identity.rename(template_rules.format_template(name, settings.sms_provider)),
                settings.sms_template_ids.get(name),
            )
            for occasion in TEMPLATES
            for name in (occasion, f"{occasion}_plain")
            if settings.sms_provider and name in WORDINGS
        ],
        awaited=rules.ASKED,
        extra=format_refusal_lines(refused),
    )
