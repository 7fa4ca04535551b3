"""A fault stays on the warranty page and in the dossier until somebody confirms its repair."""

from datetime import timedelta

import pytest

from builders import papers
from builders.corrections import CorrectionForms
from builders.projects import SUPERVISOR
from micro_projects.neighbourhood.service_requests.fault_queries import list_faults
from micro_projects.web.formatting import day

pytestmark = [pytest.mark.founded, pytest.mark.integration]
BROKEN = "东侧长椅断了一根木条"


@pytest.mark.parametrize("told", [{}, {"helping": True, "name": "王阿姨"}], ids=["seen", "told"])
def test_worker_records_a_fault_and_its_repair_late_and_a_second_person_confirms_it(works, told):
    works.born()
    contract = papers.paper(works, "contract", yuan=16_000, warranty_months=12)
    papers.record(works, contract, papers.paper(works, "acceptance"))
    works.pass_days(20)
    forms, code = CorrectionForms(works), works.code
    found_on, repaired_on = (works.today() - timedelta(days=days) for days in (14, 7))
    warranty, dossier = f"/projects/{code}/warranty", f"/projects/{code}/dossier"
    worker = forms.sign_in("worker1")
    worker.submit(f"/matters/new?about={code}", topic="work", text=BROKEN, found_on=str(found_on), **told)
    assert f"/matters/{code}-M1" in worker.get("/desk").html
    page = forms.read(warranty).text
    assert BROKEN in page
    assert "暂无待修复的缺陷" not in page
    assert f"{day(found_on)}（{day(works.today())}录入）" in page.replace(" （", "（")

    worker.submit(f"/matters/{code}-M1", "answer", text="厂家已更换木条", done_on=str(repaired_on))
    assert "/warranty/confirm/1" not in worker.get(warranty).html
    works.pass_days(29)
    works.pass_days(15)
    [fault] = list_faults(works.project.id)
    assert (fault.request.state, fault.repair.day, fault.is_repaired) == ("silent", repaired_on, False)
    assert "暂无待修复的缺陷" not in forms.read(warranty).text
    assert "1件尚未确认修复" in forms.read(dossier).text

    checker = forms.sign_in(SUPERVISOR if told else "officer")
    page = checker.submit(checker.get(warranty).link("/warranty/confirm/"), text="长椅已修好").text
    assert "暂无待修复的缺陷" in page
    assert "现场确认" in page
    assert "报修和修复记录" in forms.read(dossier).text
    assert "尚未确认修复" not in forms.read(dossier).text
