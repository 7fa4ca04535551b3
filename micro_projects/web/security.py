"""Security headers, host validation and safe redirects."""

from __future__ import annotations

import secrets
from urllib.parse import urlsplit

from flask import Flask, Response, current_app, g, request
from werkzeug.exceptions import SecurityError

from micro_projects.kernel.hostnames import host_of
from micro_projects.web.security_notes import get_security_notes

FORM_PAGE_FIELD = "preview-from"
"""Name of the field in which a preview carries the address of the form behind it."""
_POLICY = (
    "default-src 'none'; script-src 'self' 'nonce-{nonce}'; style-src 'self'; img-src 'self' data:; "
    "font-src 'self'; connect-src 'self'; form-action {forms}; frame-ancestors 'none'; base-uri 'none'; "
    "manifest-src 'self'"
)


def nonce() -> str:
    if "nonce" not in g:
        g.nonce = secrets.token_urlsafe(16)
    value: str = g.nonce
    return value


def build_policy(form_target: str = "") -> str:
    """Return the Content-Security-Policy; `form_target` is another origin to which a form may redirect."""
    return _POLICY.format(nonce=nonce(), forms=f"'self' {form_target}".strip())


def same_site(target: str | None, default: str) -> str:
    """Return `target` if it is a local path, else `default`; prevents open redirects."""
    if target and target.startswith("/") and not target.startswith(("//", "/\\")) and target.isprintable():
        parts = urlsplit(target)
        if not parts.scheme and not parts.netloc:
            return target
    return default


def init(app: Flask, base_url: str) -> None:
    base = urlsplit(base_url)

    @app.before_request
    def check_host() -> None:
        """Reject a request (400) whose Host header is neither the configured site nor localhost."""
        is_known = host_of(request.host) in {base.hostname, "127.0.0.1", "localhost"}
        if not is_known and request.endpoint != "static":  # the page that explains it needs its styles
            raise SecurityError

    fixed_headers = {
        "X-Content-Type-Options": "nosniff",
        "Referrer-Policy": "same-origin",
        "Permissions-Policy": "camera=(), microphone=(), geolocation=()",
        "Cross-Origin-Opener-Policy": "same-origin",
    }
    if base.scheme == "https":
        fixed_headers["Strict-Transport-Security"] = "max-age=31536000; includeSubDomains"

    @app.after_request
    def headers(response: Response) -> Response:
        """Add the security and Cache-Control headers that the response does not already set."""
        defaults = {"Content-Security-Policy": build_policy(), **fixed_headers}
        if request.endpoint != "static":
            # Back shows a `no-cache` page without asking, even to the browser's next user.
            is_personal = request.method != "GET" or get_security_notes().account is not None
            defaults["Cache-Control"] = "no-store" if is_personal else "private, no-cache"
        present = set(response.headers.keys(lower=True))
        for name, value in defaults.items():
            if name.lower() not in present:
                response.headers.add(name, value)
        return response


def referring_path() -> str:
    """Return a local path, if any. BASE_URL matches too, as a proxy may forward the host with no port."""
    referrer = request.referrer or ""
    site_prefixes = (f"{current_app.extensions['settings'].base_url}/", request.host_url)
    return next(
        ("/" + referrer.removeprefix(prefix) for prefix in site_prefixes if referrer.startswith(prefix)), ""
    )


def is_post_from_this_site() -> bool:
    return request.method == "POST" and bool(referring_path())


def came_from() -> str:
    """Return the local path of the page that submitted this POST, or "" if it is unknown or does not accept GET."""
    return if_a_page(referring_path()) if is_post_from_this_site() else ""


def find_form_page() -> str:
    """Return "" if this request's own address can be opened with GET; else its form's page, or else the home page."""
    if request.method != "POST" or if_a_page(request.path):
        return ""
    carried = g.get("parsed_form", {}).get(FORM_PAGE_FIELD)  # `request.form` would read a refused body
    return came_from() or if_a_page(same_site(carried, "/")) or "/"


def if_a_page(path: str) -> str:
    adapter = current_app.create_url_adapter(request)
    return path if adapter is not None and adapter.test(urlsplit(path).path, "GET") else ""
