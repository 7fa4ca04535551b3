"""Demo steps for supervisors: site visits, a finding that holds a payment, and final reports."""

from __future__ import annotations

from collections.abc import Sequence

from micro_projects.demo.executing import SERVICE_SEEN, Work
from micro_projects.demo.pictures import illustrate
from micro_projects.demo.stage import Stage
from micro_projects.web.formatting import ZONE

_POSTS = {
    "before": ("before", "开工前的样子，这两天就进场。"),
    "work": ("progress", "按计划进行，欢迎邻居们来看看。"),
    "after": ("after", "完工了，现场已经清理干净。"),
}


def visit(stage: Stage, work: Work) -> None:
    """Demo step: record an unannounced site visit by a supervisor."""
    page = stage.by(work.supervisors[-1]).submit(
        f"/projects/{work.code}/visits/new",
        visited_on=f"{stage.clock.at.astimezone(ZONE):%Y-%m-%d}",
        text=SERVICE_SEEN if work.kind == "service" else "围挡齐全，材料堆放整齐，没有占用通道。",
    )
    stage.step("X5", "监督员到现场巡查", page)


def post_photo(stage: Stage, work: Work, moment: str = "work") -> None:
    """Demo step: a worker posts a photo from ``before``, during the ``work`` or ``after`` it."""
    shows, text = _POSTS[moment]
    photo = {"photo": ("today.jpg", work.illustrate(moment), "image/jpeg")}
    page = stage.by("worker1").submit(
        f"/projects/{work.code}/photos/new", files=photo, shows=shows, text=text
    )
    stage.step("X5", "社区发布现场照片", page)


def find(stage: Stage, work: Work) -> None:
    """Demo step: simulate a supervisor's finding that holds the next payment, its answer and its closure (X7)."""
    supervisor = stage.by(work.supervisors[-1])
    page = supervisor.submit(
        f"/findings/new/project/{work.code}",
        files={"photo": ("gate.jpg", illustrate(work.title, "work"), "image/jpeg")},
        severity="serious",
        text="东门进料口没有警示牌，放学时有孩子穿过工地。",
        alt="东门进料口，没有警示牌",
        hold="y",
    )
    stage.step("X7", "监督员提出严重问题，暂缓下一笔付款", page)
    stage.by("worker1").submit(
        page.path, "/answer", text="当天加了围挡和警示牌，放学时段停止进料，有专人看守。"
    )
    supervisor.submit(page.path, "/review", outcome="close", text="去看过两次放学，有人守着。")


def report(stage: Stage, works: Sequence[Work]) -> None:
    """Demo step: submit a final report from the first supervisor of each project."""
    for work in works:
        page = stage.by(work.supervisors[0]).submit(
            f"/projects/{work.code}/supervise/report",
            looked="两个节点都到现场查验，平时路过也看。",
            good=SERVICE_SEEN if work.kind == "service" else "材料和合同一致，做得结实。",
            wrong="第一次通知发得晚，提醒后改了。"
            if work.kind == "service"
            else "头几天材料堆在通道边，提醒后才挪走。",
        )
        stage.step("X8", "监督员填写监督小结", page)
