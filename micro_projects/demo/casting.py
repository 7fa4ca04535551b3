"""The demo's communities and the mapping from script roles to their logins."""

from __future__ import annotations

from dataclasses import dataclass

_SHARED_LOGINS = frozenset(
    "officer officer2 district finance contractor1 contractor2 contractor3 contractor4 auditor admin".split()
)
"""Script roles played by the same account in all communities."""


@dataclass(frozen=True, slots=True)
class Cast:
    """A demo community. `mark` prefixes its logins and `numbers` its identity numbers."""

    code: str
    name: str
    name_en: str
    address: str
    phone: str
    mark: str
    numbers: str
    first_name: int
    """The offset of its people's names in `names.py`."""

    @property
    def number(self) -> str:
        """The marker that distinguishes this demo community's document numbers; empty for the first community."""
        return self.numbers.removeprefix(LIANHUA.numbers)

    def login(self, part: str) -> str:
        """Return the login of the demo account that plays the generic role name `part` (such as ``worker1``) in
        this community.
        """
        return part if not part or part in _SHARED_LOGINS else f"{self.mark}{part}"

    def identity(self, number: int) -> str:
        """Return the fictional identity number of the person at zero-based position `number` on this demo
        community's roll.
        """
        return f"{self.numbers}{number:0{12 - len(self.numbers)}d}"


LIANHUA = Cast(
    "FT-LH",
    "莲花社区",
    "Lianhua Community",
    "莲花路 18 号社区党群服务中心一楼",
    "0000-1234567",
    "",
    "DEMO",
    0,
)
GUIYUAN = Cast("FT-GY", "桂园社区", "Guiyuan Community", "桂园街 5 号", "0000-2345678", "gy-", "DEMO2", 800)
MEILIN = Cast("FT-ML", "梅林社区", "Meilin Community", "梅林巷 11 号", "0000-3456789", "ml-", "DEMO3", 1200)
ZHUYUAN = Cast("FT-ZY", "竹园社区", "Zhuyuan Community", "竹园路 2 号", "0000-4567890", "zy-", "DEMO4", 1600)
EVERY = (LIANHUA, GUIYUAN, MEILIN, ZHUYUAN)
VISITOR = "resident60"
"""The script login that demo visitors use."""


def find_cast(text: str) -> Cast | None:
    """Return the demo community whose code occurs in a URL or in another code."""
    return next((cast for cast in EVERY if cast.code in text), None)
