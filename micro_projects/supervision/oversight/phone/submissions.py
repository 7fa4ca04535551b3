"""The JSON protocol for entries written offline on a phone.

``{"url": …}`` means stored; resending gives the same response. ``{"read": […]}`` (409) means the text to be
published differs from what the user saw, so the phone shows it and resends. Any other error (`web.errors`) leaves
the entry on the phone.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import datetime

from flask import jsonify, request
from flask.typing import ResponseReturnValue

from micro_projects.community.audit_trail.models import IsSubject
from micro_projects.community.files.forms import discard_uploads
from micro_projects.kernel.refusal import require
from micro_projects.supervision.oversight import forms, rules
from micro_projects.supervision.oversight.phone import actions, queries
from micro_projects.web.context import get_actor
from micro_projects.web.forms import Form, format_errors
from micro_projects.web.preview import PreviewRequired, publish
from micro_projects.web.transactions import may_be_written

Ids = tuple[int | None, int | None] | tuple[int | None, int | None, int | None]
"""The ids of a visit, a milestone check and a service request's history entry. Exactly one is set."""


def handle_submission(
    project: IsSubject, form: Form, write: Callable[[datetime], Ids]
) -> ResponseReturnValue:
    """Process an offline submission idempotently; `write` stores it and returns the new ids."""
    sent = forms.OfflineSubmissionForm()
    require(sent.validate(), rules.NOT_FROM_PHONE)
    key: str = sent.key.data
    if existing_url := queries.address_of(key, get_actor().id):
        return jsonify(url=existing_url)
    if not form.validate():
        discard_uploads(form, again=False)
        return jsonify(title=" ".join(format_errors(form)), detail=""), 422
    try:
        with publish(read=request.form.getlist("read")) as now:
            url = actions.store_entry_once(get_actor(), project, key, sent.at, lambda: write(now), now)
    except PreviewRequired as unseen:
        discard_uploads(form, again=False)
        return jsonify(read=[preview.sentence.chinese() for preview in unseen.would]), 409
    except BaseException as error:
        if not may_be_written(error):
            discard_uploads(form, again=False)
        raise
    return jsonify(url=url)


def for_phone(msgid: str, **known: str) -> str:
    """Turn a message into a client-side template: fill in the `known` parameters and leave the rest as ``{name}``."""
    return re.sub(r"%\((\w+)\)[sd]", lambda place: known.get(place[1], f"{{{place[1]}}}"), msgid)
