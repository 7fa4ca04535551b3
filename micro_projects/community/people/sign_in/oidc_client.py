"""OpenID Connect client for the city's single sign-on, if configured."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

from flask import current_app
from flask.typing import ResponseReturnValue

from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.tables import cell_types
from micro_projects.tables.columns import CellError, ColumnFormat

SECONDS = 10
"""Provider timeout, in seconds."""
NOT_SET = Refusal("no_city_identity", N_("本站未接入城市统一身份认证。"), N_("请用账号和密码登录。"), 404)
NOT_DONE = Refusal(
    "city_identity_failed",
    N_("统一身份认证未完成，您尚未登录。"),
    N_("请重试；如仍未成功，请用账号和密码登录。"),
    502,
)
_AUTH_METHODS = ("client_secret_basic", "client_secret_post")


def redirect_to_provider(address: str) -> ResponseReturnValue:
    """Return a redirect to the identity provider, which sends the user back to the URL `address`."""
    client = _get_client()
    response: ResponseReturnValue = _call_provider(lambda: client.authorize_redirect(address))
    return response


def national_id() -> str:
    """Complete the OIDC callback; Authlib verifies the signature, nonce and audience."""
    client = _get_client()
    settings = current_app.extensions["settings"]
    claims = _call_provider(lambda: _fetch_claims(client, settings))
    try:
        number = str(
            cell_types.IDENTITY.read(str(claims.get(settings.oidc_claim, "")), ColumnFormat("", typed=True))
        )
    except CellError:
        number = ""
    if not number:
        current_app.logger.warning(
            "single sign-on failed: no identity number in claim %s; check MICRO_PROJECTS_OIDC_CLAIM",
            settings.oidc_claim,
        )
        raise Refused(NOT_DONE)
    return number


def _fetch_claims(client: Any, settings: Any) -> dict[str, Any]:
    """Exchange the authorization code and return the verified claims, adding userinfo if needed."""
    metadata = client.load_server_metadata()
    _require_valid_response(
        metadata["issuer"].rstrip("/") == settings.oidc_issuer, "the provider's issuer is not OIDC_ISSUER"
    )
    offered = metadata.get("token_endpoint_auth_methods_supported") or _AUTH_METHODS
    method = next((candidate for candidate in _AUTH_METHODS if candidate in offered), None)
    _require_valid_response(method, "the provider offers neither client_secret_basic nor client_secret_post")
    client.client_kwargs["token_endpoint_auth_method"] = method
    expected = {
        "iss": {"essential": True, "value": metadata["issuer"]},
        "aud": {"essential": True, "value": settings.oidc_client_id},
    }
    token = client.authorize_access_token(claims_options=expected)
    claims = dict(token.get("userinfo") or {})
    _require_valid_response(claims.get("sub"), "the provider sent no ID token")
    if settings.oidc_claim not in claims and "userinfo_endpoint" in metadata:
        userinfo = client.userinfo(token=token)
        _require_valid_response(
            userinfo.get("sub") == claims["sub"], "userinfo and the ID token name different subjects"
        )
        claims |= userinfo
    return claims


def _get_client() -> Any:
    """Return the cached Authlib client. Raises `Refused` (404) if no provider is configured."""
    settings = current_app.extensions["settings"]
    extensions = current_app.extensions
    require(settings.oidc_issuer, NOT_SET)
    if "city_identity" not in extensions:
        from authlib.integrations.flask_client import OAuth  # slow to import, and only needed with OIDC

        extensions["city_identity"] = OAuth(current_app._get_current_object()).register(  # type: ignore[attr-defined]
            "city",
            client_id=settings.oidc_client_id,
            client_secret=settings.oidc_client_secret,
            server_metadata_url=f"{settings.oidc_issuer}/.well-known/openid-configuration",
            client_kwargs={
                "scope": settings.oidc_scope,
                "code_challenge_method": "S256",
                "default_timeout": SECONDS,
            },
        )
    return extensions["city_identity"]


def _call_provider[T](call: Callable[[], T]) -> T:
    """Return the result of `call` to the single sign-on provider.

    Turn provider and protocol errors into `Refused` (502).
    """
    from authlib.common.errors import AuthlibBaseError
    from joserfc.errors import JoseError
    from requests import RequestException

    try:
        return call()
    except (AuthlibBaseError, JoseError, RequestException, KeyError, ValueError) as error:
        current_app.logger.warning("single sign-on failed: %s", _describe_error(error))
        raise Refused(NOT_DONE) from error


def _require_valid_response(condition: object, cause: str) -> None:
    if not condition:
        current_app.logger.warning("single sign-on failed: %s", cause)
        raise Refused(NOT_DONE)


def _describe_error(error: Exception) -> str:
    """Return an error's type with its code or status.

    Omit free text: it can quote tokens and personal data, or come from the callback's query.
    """
    details = (
        getattr(error, "error", None),
        getattr(error, "claim", None),
        error.args[0] if isinstance(error, KeyError) else None,
        getattr(getattr(error, "response", None), "status_code", None),
    )
    codes = [str(detail) for detail in details if detail and re.fullmatch(r"[a-z_]{1,40}|\d{3}", str(detail))]
    return " ".join([type(error).__name__, *codes])
