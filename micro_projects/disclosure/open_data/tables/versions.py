"""The format versions of open data. docs/reference/open-data.md says what each one changed."""

from enum import IntEnum, auto


class Version(IntEnum):
    """A way of turning the log into files, named after the first release that used it.

    A site writes only the newest. `verify` regenerates the others, mistakes included, to check older bundles.
    """

    V0_1 = auto()
    V0_2 = auto()
    V1_0 = auto()
    V1_2 = auto()
    V1_3 = auto()
    V2_0 = auto()
    V2_1 = auto()


NEWEST = max(Version)
