"""Pure layout of the opinion groups diagram: circles side by side, sized by group.

Their positions carry no meaning.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from math import sqrt

from micro_projects.kernel.refusal import N_

NAMES = (N_("甲组"), N_("乙组"), N_("丙组"), N_("丁组"), N_("戊组"))
"""Group names, largest group first."""
WIDTH = 640
TALLEST = 200
GAP = 16


@dataclass(frozen=True, slots=True)
class Circle:
    """One group's circle, with area proportional to its size."""

    name: str
    size: int
    x: float
    r: float


@dataclass(frozen=True, slots=True)
class Picture:
    """The diagram's dimensions and circles, which share one horizontal centre line."""

    width: int
    height: int
    circles: tuple[Circle, ...]


def picture(sizes: Sequence[int]) -> Picture:
    """Lay out one circle per group, with areas proportional to `sizes` and scaled to fit the diagram."""
    roots = [sqrt(size) for size in sizes]
    space = WIDTH - GAP * (len(sizes) - 1)
    scale = min(space / (2 * sum(roots)), TALLEST / (2 * max(roots))) if roots else 0.0
    width = sum(2 * root * scale for root in roots) + GAP * max(0, len(sizes) - 1)
    left = (WIDTH - width) / 2
    circles = []
    for name, size, root in zip(NAMES, sizes, roots, strict=False):
        radius = root * scale
        circles.append(Circle(name, size, round(left + radius, 1), round(radius, 1)))
        left += 2 * radius + GAP
    height = round(2 * max((circle.r for circle in circles), default=0)) + 40
    return Picture(WIDTH, height, tuple(circles))
