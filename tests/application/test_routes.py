"""Access is denied by default: every route names a permission, and every permission has a holder."""

from __future__ import annotations

import re

import pytest
from flask import Flask

from micro_projects.web.access import GUARDED, TABLE
from micro_projects.web.errors import PROBLEM
from support.client import Client
from support.statements import record_statements

pytestmark = pytest.mark.fast

FREE = {"static"}
"""Static assets: styles, scripts and the logo."""


def test_every_route_requires_a_declared_permission(app: Flask) -> None:
    unguarded = {
        rule.endpoint
        for rule in app.url_map.iter_rules()
        if rule.endpoint not in FREE and app.view_functions[rule.endpoint] not in GUARDED
    }
    assert not unguarded, "each view needs @allow"
    unknown = {act for view in app.view_functions.values() if (act := GUARDED.get(view)) and act not in TABLE}
    assert not unknown, "each act needs a line in its package's access.ACTS"


def test_permission_table_uses_only_known_audiences_and_roles(app: Flask) -> None:
    from micro_projects.community.people.rules import ROLES

    assert {allowed.who for allowed in TABLE.values()} <= {
        "anyone",
        "signed_in",
        "on_roll",
        "clock",
        "role",
        "on_roll_or_role",
    }
    assert {role for allowed in TABLE.values() for role in allowed.roles} <= set(ROLES)


BY_CODE = {
    "voting.code_typed",
    "voting.code_step",
    "voting.code_cast",
    "voting.code_deny",
    "voting.tablet_typed",
    "voting.tablet_step",
    "voting.tablet_cast",
    "voting.tablet_deny",
    "council.tablet_vote",
}
"""Voting without an account: entering a code records only failures, and casting requires its ticket."""
BY_OPENING_CODE = {
    "founding.open_start",
    "founding.check",
    "founding.check_typed",
    "founding.found",
    "founding.submit_wizard",
}
"""Initial setup, which requires the code printed in the terminal."""
BY_SLIP_OR_ROLL = {
    "people.activate",
    "people.choose_password",
    "people.join",
    "people.apply_for_relative",
    "people.join_for_another",
    "people.withdraw_application",
    "people.register",
    "people.register_address",
}
"""First sign-in, which requires an activation code or a match on the roll."""
BY_WHOEVER_SEES_IT = {
    "neighbourhood.report_post",
    "neighbourhood.trouble_post",
    "neighbourhood.where",
    "neighbourhood.also",
    "neighbourhood.change_category",
    "neighbourhood.follow_post",
    "neighbourhood.leave",
    "neighbourhood.reply",
}
"""Anyone may report a problem a few times an hour; replying to the answer requires the report's code."""


def test_only_listed_post_routes_are_open_to_anonymous_users(app: Flask) -> None:
    """Sign-in, sign-out, language and receipt lookup. Cosignatures and voting codes authenticate themselves."""
    posts = {
        rule.endpoint
        for rule in app.url_map.iter_rules()
        if "POST" in (rule.methods or ()) and rule.endpoint not in FREE
        if TABLE[GUARDED[app.view_functions[rule.endpoint]]].who == "anyone"
    }
    assert posts >= BY_CODE
    others = {
        "api_v1.issue_token",
        "api_v1.revoke_token",
        "conduct.report_post",
        "front.preferences",
        "letters.dismiss_records",
        "letters.dispute_record",
        "notices.cosign",
        "people.enter_sms_code",
        "people.request_sms_code",
        "people.sign_in_code",
        "people.sign_in_post",
        "people.sign_out",
        "people.switch_person",
        "voting.look_up",
    }
    rest = posts - BY_CODE - BY_OPENING_CODE - BY_SLIP_OR_ROLL
    assert rest == others | BY_WHOEVER_SEES_IT, "Require sign-in for a new POST, or list it in this file"


def test_routes_allow_only_standard_methods_and_posts_need_csrf_token(app: Flask, client: Client) -> None:
    """A token in the URL is no exemption. A witness's cosignature authenticates itself."""
    client.form_token, unguarded = False, set()
    asked = {"query_string": {"csrf_token": client._token(None)}, "headers": {"Accept": PROBLEM}}
    for rule in app.url_map.iter_rules():
        assert rule.methods <= {"GET", "HEAD", "OPTIONS", "POST"}, rule
        assert rule.provide_automatic_options, f"OPTIONS would reach the view of {rule}"
        # The API ignores cookies instead: tests/api/test_tokens.py.
        if "POST" in rule.methods and not rule.endpoint.startswith("api_v1."):
            path = re.sub(r"<(?:any\((\w+))?[^>]+>", lambda found: found[1] or "1", rule.rule)
            with record_statements() as statements:
                answer = client.post(path, **asked)
            if statements or not answer.json["type"].endswith(":expired_form"):
                unguarded.add(rule.endpoint)
    assert unguarded == {"notices.cosign"}
