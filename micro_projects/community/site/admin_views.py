"""The administrator edits the site's identity and pages."""

from __future__ import annotations

from datetime import datetime

from flask import abort, render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.community.site import actions, queries, rules
from micro_projects.community.site.blueprint import bp
from micro_projects.community.site.forms import IdentityForm, PageForm
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import (
    Values,
    guard_edit,
    record_values,
)
from micro_projects.web.site_identity import Identity


@bp.route("/admin/site", methods=["GET", "POST"])
@allow("site.edit_identity")
def edit_identity() -> ResponseReturnValue:
    root = _require_root("site.edit_identity")
    identity = queries.read_identity()
    form = IdentityForm(data=record_values(_read_details(identity)))

    @guard_edit(form, lambda: _read_details(queries.read_identity()))
    def save(at: datetime, logo: bytes | None) -> None:
        """Save, unless another administrator has done so meanwhile."""
        actions.edit_identity(get_actor(), root, form.read_details(), logo, at)

    return handle_form(
        form,
        save,
        lambda refused: render_template(
            "community/site/edit_identity.html",
            form=form,
            identity=identity,
            pages=rules.PAGES,
            extra=format_refusal_lines(refused),
        ),
        url_for("site.edit_identity", saved=1),
        ahead=form.read_logo,
    )


@bp.route(f"/admin/site/<any({', '.join(rules.PAGES)}):name>", methods=["GET", "POST"])
@allow("site.edit_page")
def edit_page(name: str) -> ResponseReturnValue:
    root = _require_root("site.edit_page")
    form = PageForm(data=record_values(_read_texts(name)))

    @guard_edit(form, lambda: _read_texts(name))
    def save(at: datetime) -> None:
        """Save, unless another administrator has done so meanwhile."""
        actions.edit_page(get_actor(), root, name, form.text.data or "", form.text_en.data or "", at)

    is_policy = name in rules.POLICY_PAGES
    public_url = url_for("site.show_policy" if is_policy else "site.show_page", name=name)
    return handle_form(
        form,
        save,
        lambda refused: render_template(
            "community/site/edit_page.html",
            form=form,
            title=rules.PAGES[name],
            is_policy=is_policy,
            public_url=public_url,
            extra=format_refusal_lines(refused),
        ),
        public_url,
    )


def _require_root(permission: str) -> Place:
    """Return the root area. Raises `Refused` for the administrator of only a part of it."""
    root = place_queries.district() or abort(404)
    permit(get_actor(), permission, root.id, root.path)
    return root


def _read_details(identity: Identity) -> Values:
    """Return what the identity form replaces."""
    return {name: getattr(identity, name) for name in (*rules.DETAILS, "logo_hash")}


def _read_texts(name: str) -> Values:
    """Return a page's stored Chinese and English text."""
    chinese, english = queries.read_identity().pages.get(name, ("", ""))
    return {"text": chinese, "text_en": english}
