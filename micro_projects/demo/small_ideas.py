"""Ten fictional proposals under the simplified limit. The first is the tea party, the last the step repair."""

from __future__ import annotations

from micro_projects.demo.ideas import Idea

SUMMARY = "提案已在网上和社区服务窗口公开讨论，收到的意见附后，请表决时一并考虑。"
VENUE = "社区党群服务中心"

SMALL_IDEAS = tuple(
    Idea(title, problem, wish, VENUE, beneficiaries, kind, yuan)
    for title, problem, wish, beneficiaries, kind, yuan in (
        ("长者茶话会", "独居老人很少出门。", "办一场茶话会，志愿者接送。", "60 位老人", "service", 6000),
        ("智能手机课堂", "老人不会网上挂号。", "开四次小班课。", "40 位老人", "service", 4800),
        ("暑期儿童托管", "暑假孩子没人照看。", "托管两周。", "30 个孩子", "service", 18000),
        ("急救知识培训", "会心肺复苏的人太少。", "请急救员教两场。", "80 位居民", "service", 5200),
        ("露天电影之夜", "新老邻居互不认识。", "周末放三场电影。", "300 位居民", "service", 7500),
        ("小家电义务维修", "附近没有维修点。", "请师傅来摆两天摊。", "150 户", "service", 3000),
        ("共享轮椅", "看病时借不到轮椅。", "买六辆，免费借用。", "行动不便的居民", "goods", 5400),
        ("图书角添绘本", "孩子的书又少又旧。", "买三百册绘本。", "200 个孩子", "goods", 9000),
        ("便民工具箱", "小修小补缺工具。", "买电钻和梯子供借用。", "全体居民", "goods", 2600),
        ("修补门前台阶", "台阶缺角，容易绊倒。", "请师傅补好三级台阶。", "来办事的居民", "works", 3400),
    )
)
