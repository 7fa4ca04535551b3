"""Scopes, lifetimes and the checks of an authorization request."""

from __future__ import annotations

import hashlib
import re
from base64 import urlsafe_b64encode
from collections.abc import Collection, Mapping
from datetime import timedelta

from micro_projects.kernel.refusal import N_

SCOPES = {
    "profile": N_("查看您的公开显示名称、所在社区，以及附议和关注的事项"),
    "propose": N_("以您的名义提交提案"),
    "support": N_("以您的名义附议"),
    "comment": N_("以您的名义发表评论"),
    "vote": N_("以您的名义投票（应用可获知您在应用内所作的选择）"),
    "object": N_("以您的名义对公示提出异议"),
    "report": N_("以您的名义反映问题、举报评论"),
    "follow": N_("代您关注或取消关注"),
    "evaluate": N_("以您的名义评价项目"),
    "attend": N_("代您报名参加活动、取消报名、评价活动，并查看您的报名记录"),
    "manage": N_("以您的名义修改提案和评论，撤回提案和异议，提出申诉，确认答复"),
    "records": N_("查看您的提案、评论、异议、反映的问题、关注和消息（含非公开内容，不含投票相关消息）"),
}
CODE_LIFETIME = timedelta(minutes=5)
TOKEN_LIFETIME = timedelta(days=90)
MAX_STATE = 500


def hash_secret(secret: str) -> bytes:
    """Return what is stored in place of a random code or token."""
    return hashlib.sha256(secret.encode()).digest()


def derive_challenge(verifier: str) -> str:
    """Return the S256 challenge of a PKCE verifier (RFC 7636)."""
    return urlsafe_b64encode(hash_secret(verifier)).decode().rstrip("=")


def list_invalid_parameters(query: Mapping[str, str], apps: Mapping[str, str]) -> list[str]:
    """Return the names of an authorization request's invalid parameters. `apps` maps names to redirect URIs."""
    registered = apps.get(query.get("client_id", ""))
    scopes = set(query.get("scope", "").split())
    checks = {
        "client_id": registered,
        "redirect_uri": query.get("redirect_uri") in (None, "", registered),
        "response_type": query.get("response_type") == "code",
        "scope": scopes and scopes <= SCOPES.keys(),
        "code_challenge": re.fullmatch("[A-Za-z0-9_-]{43}", query.get("code_challenge", "")),
        "code_challenge_method": query.get("code_challenge_method") == "S256",
        "state": len(query.get("state", "")) <= MAX_STATE,
    }
    return [name for name, valid in checks.items() if not valid]


def name_authorization_error(query: Mapping[str, str], invalid: Collection[str]) -> str | None:
    """Return the error to send back to the app (RFC 6749, 4.1.2.1); None if redirecting is not safe."""
    if {"client_id", "redirect_uri", "state"}.intersection(invalid):
        return None
    if "response_type" in invalid:
        return "unsupported_response_type" if query.get("response_type") else "invalid_request"
    return "invalid_scope" if "scope" in invalid and len(invalid) == 1 else "invalid_request"
