"""Fictional proposals of Lianhua's first two batches this year."""

from __future__ import annotations

from micro_projects.demo.ideas import Idea

IN_DELIVERY = (
    Idea(
        "五号楼楼道加装扶手",
        "五号楼没有电梯，老人上下楼只能扶着墙走。",
        "一到六楼靠墙一侧装上连续的扶手。",
        "第1网格五号楼",
        "五号楼 48 户",
        "works",
        estimate=36000,
        price=34000,
        liked=8,
        counted=("楼梯扶手", "米", 85),
    ),
    Idea(
        "西门垃圾桶站加雨棚和洗手池",
        "下雨天投垃圾要淋雨，投完也没处洗手。",
        "搭一个雨棚，接一个洗手池。",
        "小区西门",
        "西区约 300 户",
        "works",
        estimate=42000,
        price=40000,
        liked=7,
        counted=("雨棚", "平方米", 28),
    ),
    Idea(
        "修补菜市场门口的路面",
        "地砖松动积水，买菜的人常被绊到。",
        "换掉松动的地砖，重新找坡排水。",
        "菜市场门口",
        "每天买菜的居民",
        "works",
        estimate=28000,
        price=26000,
        liked=7,
        counted=("透水砖", "平方米", 130),
    ),
)
ON_BALLOT = (
    Idea(
        "篮球场加装照明灯",
        "下班后天已经黑了，球场用不上。",
        "装四盏灯，晚上九点半自动关闭。",
        "社区篮球场",
        "约 150 位球友",
        "works",
        estimate=18000,
        price=16000,
        liked=7,
        counted=("球场灯", "盏", 4),
    ),
    Idea(
        "居民急救培训",
        "遇到有人晕倒，身边很少有人会急救。",
        "请急救员上六次课，每人都动手练。",
        "社区党群服务中心一楼",
        "约 120 位居民",
        "service",
        estimate=9000,
        price=9000,
        liked=6,
        counted=("急救课", "次", 6),
    ),
    Idea(
        "服务大厅添两台自助血压计",
        "量一次血压要到社康中心排队。",
        "买两台自助血压计，随到随量。",
        "社区党群服务中心一楼",
        "约 200 位高血压居民",
        "goods",
        estimate=12000,
        price=11000,
        liked=8,
        counted=("血压计", "台", 2),
    ),
)
