"""Photos, scans, invoices, spreadsheets and dossiers all wait for the host's memory budget."""

import os
import subprocess
import sys
from functools import partial
from io import BytesIO

import openpyxl
import pytest
from sqlalchemy import inspect, select

from builders.pictures import picture
from builders.visitors import Visits
from micro_projects.community.files.decoder_sandbox import decode_photo
from micro_projects.community.files.pages import decode_pile
from micro_projects.community.places.models import Place
from micro_projects.execution.money.invoices.uploads import read_invoice
from micro_projects.extensions import db
from micro_projects.kernel.memory_budget import LARGEST, SMALL, run_task
from micro_projects.kernel.refusal import Refused
from micro_projects.tables import read_workbook, spreadsheet
from micro_projects.web.transactions import begin_write
from support.code import ROOT
from support.memory import is_free, taken_elsewhere, use_budget
from support.work_counter import count_calls

pytestmark = pytest.mark.integration


@pytest.fixture(autouse=True)
def _budget(tmp_path):
    with use_budget(tmp_path):
        yield


def load_heic(name):
    return (ROOT / "tests/community/files" / name).read_bytes()


def write_workbook(last_cell):
    book = openpyxl.Workbook()
    book.active["A1"] = book.active[last_cell] = "姓名"
    book.save(output := BytesIO())
    return output.getvalue()


def decode_sheet(body):
    [outcome] = decode_pile([body], "code")
    if isinstance(outcome, Refused):
        raise outcome


HEICS = partial(load_heic, "phone.heic"), partial(load_heic, "phone_48mp.heic")
SCANS = partial(picture, "PDF"), partial(picture, "PDF", (8000, 8000), "L")
WORKBOOKS = partial(write_workbook, "B2"), partial(write_workbook, "CV50000")
TEXTS = partial(bytes, b"a,b\n"), lambda: b"a,b\n" * 10**6


@pytest.mark.parametrize(
    ("read", "files"),
    [
        *((read, HEICS) for read in (decode_photo, decode_sheet, read_invoice)),
        *((read, SCANS) for read in (decode_sheet, read_invoice)),
        *((read_workbook, files) for files in (WORKBOOKS, TEXTS)),
    ],
)
def test_beside_a_large_job_a_small_file_is_read_and_a_large_one_waits(read, files):
    small, large = (make() for make in files)
    with taken_elsewhere(LARGEST):
        with run_task(is_request=True):
            read(small)
        with pytest.raises(Refused, match="busy"), run_task(is_request=True):
            read(large)


def test_a_large_spreadsheet_is_loaded_elsewhere_and_holds_its_share_until_the_request_ends():
    with run_task(is_request=True), count_calls() as ran:
        [sheet] = read_workbook(write_workbook("CV20000")).sheets
        assert not is_free(SMALL + 1)
    assert (sheet.rows[0][0], sheet.rows[19_999][99]) == ("姓名", "姓名")
    assert not ran[spreadsheet.load_sheets.__code__]
    assert is_free(LARGEST)


@pytest.mark.founded
def test_pages_are_served_while_the_budget_is_taken_and_imports_give_it_back(app, clock):
    client = Visits(app, clock).browser("worker1")

    def upload():
        return client.post("/c/FT-LH/roll/import", data={"file": (BytesIO(b"a,b\n"), "roll.csv")})

    with taken_elsewhere(LARGEST), taken_elsewhere(SMALL):
        assert upload().refusal == "busy"
        assert client.get("/").status_code == 200
    assert upload().status_code == 422
    with taken_elsewhere(SMALL):
        assert is_free(LARGEST)


@pytest.mark.founded
@pytest.mark.each_database
def test_a_job_ends_its_requests_read_which_would_delay_ballots_but_never_a_write(app):
    with app.test_request_context(), run_task(is_request=True):
        place = db.session.scalars(select(Place)).first()
        decode_sheet(picture())
        assert not db.session().in_transaction()
        assert not inspect(place).expired
        with begin_write():
            writing = db.session().get_transaction()
            decode_photo(picture())
            assert db.session().get_transaction() is writing


def test_another_wsgi_server_shares_the_budget_but_its_commands_do_not(tmp_path):
    script = (
        "from wsgi import app; from micro_projects.kernel.memory_budget import reserve\n"
        "for _ in range(2):\n"
        "    with reserve(1): print((app.extensions['settings'].home / 'cache/memory').exists())\n"
        "    app.test_client().get('/healthz')"
    )
    environment = os.environ | {"MICRO_PROJECTS_HOME": str(tmp_path)}
    output = subprocess.check_output([sys.executable, "-c", script], cwd=ROOT, env=environment, text=True)
    assert output.split() == ["False", "True"]
