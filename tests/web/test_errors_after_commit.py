"""After a successful or uncertain commit, neither error pages nor clean-up treat the action as failed."""

from __future__ import annotations

from io import BytesIO

import pytest
from flask import Flask, before_render_template
from jinja2 import Template
from sqlalchemy.exc import OperationalError

from builders.pictures import picture
from builders.visitors import Visits
from micro_projects.community.files.uploads import discard_on_failure, prepare_photo
from micro_projects.db.postgresql import CommitOutcomeUnknown
from micro_projects.kernel import base32
from micro_projects.neighbourhood.service_requests import guest_reporters
from micro_projects.web.transactions import begin_write
from support.lookups import locate_folder

LOST = OperationalError("COMMIT", {}, CommitOutcomeUnknown())


def page(app: Flask, error: Exception) -> str:
    answer = app.make_response(app.handle_user_exception(error))
    return answer.get_data(as_text=True)


@pytest.mark.founded
@pytest.mark.logs_errors
def test_error_page_says_whether_change_was_saved_or_unknown(inside: Flask) -> None:
    inside.testing = False
    with inside.test_request_context("/"):
        assert "未作任何更改" in page(inside, RuntimeError())
        with begin_write():
            pass
        html = page(inside, RuntimeError())
        assert "您提交的内容已保存" in html
        assert "未作任何更改" not in html
    with inside.test_request_context("/"):
        assert "未作任何更改" in page(inside, RuntimeError())
        assert "暂时无法确认操作是否成功" in page(inside, LOST)


@pytest.mark.founded
@pytest.mark.logs_errors
def test_error_page_does_not_call_rate_limit_write_a_saved_change(inside: Flask) -> None:
    inside.testing = False
    with inside.test_request_context("/"):
        guest_reporters.count_report("192.0.2.1")
        assert "未作任何更改" in page(inside, RuntimeError())


@pytest.mark.parametrize(("error", "stays"), [(RuntimeError(), False), (LOST, True)])
def test_uploaded_photo_is_kept_when_commit_may_have_succeeded(
    inside: Flask, error: Exception, stays: bool
) -> None:
    with inside.test_request_context("/"):
        photo = prepare_photo(BytesIO(picture()))
        with pytest.raises(type(error)), discard_on_failure(photo):
            raise error
        assert locate_folder(photo.token).exists() is stays


@pytest.mark.founded
@pytest.mark.logs_errors
@pytest.mark.parametrize(
    ("path", "typed"),
    [
        ("/sign-in", {"login": "resident01", "password": "不是这个密码"}),
        ("/activate", {"code": base32.generate_code(12)}),
        ("/vote", {"code": base32.generate_code(18)}),
        ("/account/phone", {"national_id": "NEW0000001", "phone": "13800000051"}),
    ],
)
def test_error_page_does_not_call_failed_attempt_a_saved_change(
    inside, clock, founded, path: str, typed: dict[str, str]
) -> None:
    def fail(_app: Flask, template: Template, **_: object) -> None:
        if not str(template.name).startswith("_frame/"):
            raise RuntimeError

    visits = Visits(inside, clock)
    visits.browser("resident01")
    inside.testing = False
    with before_render_template.connected_to(fail, inside):
        assert "未作任何更改" in visits.sends("resident01", path, 500, **typed)
