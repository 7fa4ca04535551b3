"""A standalone council's pages name no counter or department, while its signed text stays as it was."""

import pytest

from micro_projects.web.i18n.locale import in_english
from micro_projects.web.i18n.standalone import mentions_office, omit_offices, reword_chinese


@pytest.mark.parametrize(
    ("message", "shown"),
    [
        ("请到社区服务窗口，由工作人员代办。", "请找工作人员代办。"),
        ("请带身份证到社区服务窗口，由工作人员当场为您打印。", "请带身份证找工作人员当场为您打印。"),
        ("窗口、写信也可以", "当面、写信也可以"),
        ("等另一个部门确认", "等另一个岗位确认"),
        ("待另一部门确认", "待另一岗位确认"),
        ("到现居住社区的服务窗口登记", "到现居住社区找工作人员登记"),
        ("下载全区数据", "下载本站数据"),
        ("Address of the counter", "Contact address"),
        ("在新窗口登录", "在新窗口登录"),
        ("政府部门或公共机构", "政府部门或公共机构"),
        ("Vote at the community's counter.", "Vote in person."),
        ("Awaiting confirmation by the other office", "Awaiting confirmation by the other role"),
    ],
)
def test_only_pages_lose_the_offices(message, shown):
    assert omit_offices(message) == shown
    assert reword_chinese(message) == message


@pytest.mark.parametrize(
    ("message", "chinese", "english"),
    [
        ("居委会提案", "工作人员提案", "Staff proposal"),
        ("%(title)s（居委会提案）", "%(title)s（工作人员提案）", "%(title)s (staff proposal)"),
        ("允许以居委会名义提案", "允许以工作人员名义提案", "Allow proposals from staff"),
    ],
)
def test_committee_proposals_are_shown_as_staff_proposals(message, chinese, english):
    assert mentions_office(message)
    assert omit_offices(message) == chinese
    assert omit_offices(in_english(message)) == english
    assert reword_chinese(message) == message
