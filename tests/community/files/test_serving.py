"""Access control and security headers for stored files."""

from __future__ import annotations

from datetime import timedelta
from io import BytesIO

import pytest

from builders.pictures import PDF, picture
from micro_projects.community.files import actions, queries, storage
from micro_projects.community.files.forms import AltField, PhotoField
from micro_projects.community.files.uploads import prepare
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.forms import Form
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.statements import record_statements
from support.terms import end_staff_role

pytestmark = [pytest.mark.founded, pytest.mark.usefixtures("inside")]


@pytest.fixture
def keep(founded, clock):
    def kept(body=None, by="worker1", public=True, alt="路口积水，约半米宽"):
        ready = prepare(BytesIO(body or picture()))
        place = founded.place()
        with begin_write() as now:
            row = actions.attach_file(
                founded.actor(by, now), ready, None, place.id, place.path, alt, now, public=public
            )
            return row.token

    return kept


def sign_in(client, login):
    client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})


def test_photo_is_served_publicly_with_restrictive_policy(client, keep):
    answer = client.get(f"/files/{keep()}/480")
    assert answer.status_code == 200
    assert answer.mimetype == "image/jpeg"
    assert answer.headers["Content-Security-Policy"].startswith("default-src 'none'")
    assert answer.headers["X-Content-Type-Options"] == "nosniff"
    assert "attachment" not in answer.headers["Content-Disposition"]
    assert answer.headers["Cache-Control"] == "private, max-age=600"  # it may be hidden or taken away


def test_a_photo_that_the_browser_has_is_not_fetched_from_the_storage_again(client, keep):
    token = keep()
    has = {"If-None-Match": client.get(f"/files/{token}/480").headers["ETag"]}
    storage.discard(token)
    again = client.get(f"/files/{token}/480", headers=has)
    assert (again.status_code, again.headers["Cache-Control"]) == (304, "private, max-age=600")
    assert again.headers["ETag"] == has["If-None-Match"]
    assert client.get(f"/files/{token}/960", headers=has).status_code == 404
    private = keep(public=False)
    assert (
        client.get(f"/files/{private}/480", headers={"If-None-Match": f'"{private}.480"'}).status_code == 404
    )


def test_document_is_served_as_attachment(client, keep):
    answer = client.get(f"/files/{keep(PDF)}/document")
    assert answer.mimetype == "application/pdf"
    assert answer.headers["Content-Disposition"].startswith("attachment")
    assert "sandbox" in answer.headers["Content-Security-Policy"]
    assert answer.get_data() == PDF


@pytest.mark.parametrize(
    "address", ["/files/nothing/480", "/files/{}/481", "/files/{}/document", "/files/../x/480"]
)
def test_unknown_file_urls_are_not_found(client, keep, address):
    assert client.get(address.format(keep())).status_code == 404


@pytest.mark.parametrize(
    ("login", "status"),
    [
        ("worker1", 200),
        ("worker2", 200),
        ("officer", 200),
        ("worker9", 404),
        ("contractor1", 404),
        ("resident01", 404),
        ("auditor", 404),
        ("admin", 404),
        (None, 404),
    ],
)
def test_private_file_requires_role_in_its_area(client, keep, login, status):
    token = keep(public=False)
    if login:
        sign_in(client, login)
    answer = client.get(f"/files/{token}/480")
    assert answer.status_code == status
    if status == 200:
        assert "no-store" in answer.headers["Cache-Control"]


def test_owner_can_open_private_file(client, keep):
    token = keep(by="resident01", public=False)
    sign_in(client, "resident01")
    assert client.get(f"/files/{token}/960").status_code == 200


def test_photo_without_description_is_refused(keep):
    with pytest.raises(Refused) as caught:
        keep(alt="  ")
    assert caught.value.refusal.code == "no_alt"


def test_public_file_row_cannot_be_hidden_altered_or_deleted(keep):
    token = keep()
    for statement in ("UPDATE file SET public = false", "DELETE FROM file", "UPDATE file SET sha256 = token"):
        with pytest.raises(Exception, match="refused"), begin_write():
            db.session.execute(db.text(statement))
    assert queries.file(token).public


def test_orphan_files_are_detected(keep):
    keep()
    left = prepare(BytesIO(PDF))
    assert queries.find_orphaned_tokens() == {left.token}
    assert queries.lost() == set()


def test_pre_upgrade_backup_queries_no_new_columns(keep):
    token = keep()
    with record_statements() as seen:
        assert (queries.lost(), [file.token for file in queries.list_recorded_files()]) == (set(), [token])
    assert "sealed_alt" not in str(seen)


class Report(Form):
    """A form of another package."""

    photo = PhotoField("照片")
    alt = AltField(of="photo")


@pytest.mark.parametrize(
    ("body", "alt", "wrong"),
    [(picture(), "楼道", set()), (picture(), "", {"alt"}), (PDF, "楼道", {"photo"}), (None, "", set())],
)
def test_form_validates_photo_and_description_together(app, body, alt, wrong):
    data = {"alt": alt} | ({"photo": (BytesIO(body), "x.exe")} if body else {})
    with app.test_request_context(method="POST", data=data):
        form = Report(meta={"csrf": False})
        form.validate()
        assert set(form.errors) == wrong
        assert (form.photo.prepared is not None) == bool(body and "photo" not in wrong)


@pytest.mark.each_database
@pytest.mark.parametrize(
    ("login", "role"), [("worker1", "worker"), ("officer", "officer"), ("auditor", "auditor")]
)
def test_uploader_loses_access_to_official_file_after_term(client, keep, founded, clock, login, role):
    address = f"/files/{keep(PDF, by=login, public=False)}/document"
    sign_in(client, login)
    assert client.get(address).status_code == 200
    end_staff_role(founded, login, role)
    clock.forward(timedelta(days=1))
    own = f"/files/{keep(PDF, by=login, public=False)}/document"
    sign_in(client, login)
    assert [client.get(url).status_code for url in (address, own)] == [404, 200]
