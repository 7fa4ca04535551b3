"""Scopes, lifetimes and the checks of an authorization request."""

from __future__ import annotations

import hashlib
import re
from base64 import urlsafe_b64encode
from collections.abc import Mapping
from datetime import timedelta

from micro_projects.kernel.refusal import N_

SCOPES = {
    "profile": N_("查看您对外显示的名字、所在社区，以及附议和关注了什么"),
    "propose": N_("以您的名义提交提案"),
    "support": N_("以您的名义附议"),
    "comment": N_("以您的名义发表评论"),
    "vote": N_("以您的名义投票或改票（应用能看到您在它里面选了什么）"),
    "object": N_("以您的名义对公示提出异议"),
    "report": N_("以您的名义反映问题、举报评论"),
    "follow": N_("替您关注或取消关注"),
    "evaluate": N_("以您的名义评价项目"),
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
    registered, scopes = apps.get(query.get("client_id", "")), set(query.get("scope", "").split())
    checks = {
        "client_id": registered,
        "redirect_uri": query.get("redirect_uri", registered) == registered,
        "response_type": query.get("response_type") == "code",
        "scope": scopes and scopes <= SCOPES.keys(),
        "code_challenge": re.fullmatch("[A-Za-z0-9_-]{43}", query.get("code_challenge", "")),
        "code_challenge_method": query.get("code_challenge_method") == "S256",
        "state": len(query.get("state", "")) <= MAX_STATE,
    }
    return [name for name, valid in checks.items() if not valid]
