"""Shapes and props for the demo's illustrations, on a canvas of 120 by 80 units."""

from __future__ import annotations

from io import BytesIO

from PIL import Image, ImageDraw

INK = "#2f3b4a"
WHITE = "#fbfaf6"
GREY = "#8d98a3"
STONE = "#d9d5cb"
RED = "#d9604c"
YELLOW = "#f4c552"
GREEN = "#5c9e6e"
BLUE = "#3f7cac"
WOOD = "#b9814f"
WALL = "#f0dfc2"
GLASS = "#a9d0e6"
SKIN = "#f0c4a0"
SKY = "#d8ecf5"
GRASS = "#b3d49a"
ROAD = "#6e7883"
_PIXELS = 12
"""Per unit. The picture is halved when saved, which smooths its edges."""


class Canvas:
    """A drawing. Props stand with their feet at (x, y)."""

    def __init__(self) -> None:
        """Start with an empty sky."""
        self._image = Image.new("RGB", (120 * _PIXELS, 80 * _PIXELS), SKY)
        self._draw = ImageDraw.Draw(self._image)

    def to_jpeg(self) -> bytes:
        """Return the drawing as a JPEG file."""
        out = BytesIO()
        self._image.reduce(2).save(out, "JPEG", quality=95)
        return out.getvalue()

    def box(self, colour: str, x: float, y: float, width: float, height: float, radius: float = 0) -> None:
        """Fill a rectangle."""
        corners = [round(n * _PIXELS) for n in (x, y, x + width, y + height)]
        self._draw.rounded_rectangle(corners, round(radius * _PIXELS), colour)

    def oval(self, colour: str, x: float, y: float, radius: float, upward: float = 0) -> None:
        """Fill a circle, or an ellipse with the vertical radius `upward`."""
        upward = upward or radius
        self._draw.ellipse([n * _PIXELS for n in (x - radius, y - upward, x + radius, y + upward)], colour)

    def shape(self, colour: str, *points: float) -> None:
        """Fill the polygon through x, y, x, y…"""
        self._draw.polygon([n * _PIXELS for n in points], colour)

    def line(self, colour: str, width: float, *points: float) -> None:
        """Draw a line with round ends through x, y, x, y…"""
        self._draw.line([n * _PIXELS for n in points], colour, round(width * _PIXELS))
        for x, y in zip(points[::2], points[1::2], strict=True):
            self.oval(colour, x, y, width / 2)

    def outdoors(self, ground: str = STONE, sky: str = SKY, skyline: str = "#c3dce9") -> None:
        """Paint sky, distant blocks of flats and the ground."""
        self.box(sky, 0, 0, 120, 80)
        for x, top in ((4, 24), (24, 12), (44, 28), (72, 20), (96, 8)):
            self.box(skyline, x, top, 16, 56 - top)
        self.box(ground, 0, 56, 120, 24)

    def indoors(self, wall: str = WALL) -> None:
        """Paint a room with a window and a potted plant."""
        self.box(wall, 0, 0, 120, 80)
        self.box("#d8b98f", 0, 60, 120, 20)
        self.box(WHITE, 4, 12, 20, 26)
        for x in (5.5, 14.5):
            self.box(GLASS, x, 13.5, 8, 23)
        for lean in (-5, 0, 5):
            self.line(GREEN, 3, 109, 56, 109 + lean, 42 + abs(lean))
        self.shape(RED, 104, 55, 114, 55, 112, 65, 106, 65)

    def building(self, x: int, top: int, width: int, colour: str = WALL) -> None:
        """Draw a house with rows of windows."""
        self.box(colour, x, top, width, 56 - top)
        for left in range(x + 4, x + width - 6, 12):
            for y in range(top + 4, 44, 12):
                self.box(GLASS, left, y, 8, 8)

    def tree(self, x: float, y: float) -> None:
        """Draw a tree."""
        self.line(WOOD, 2.5, x, y, x, y - 20)
        self.oval(GREEN, x, y - 26, 11, 12)
        self.oval("#79b583", x - 5, y - 21, 7)

    def person(self, x: float, y: float, shirt: str, *, old: bool = False, size: float = 1) -> None:
        """Draw a person; an old one has grey hair and a stick."""
        for side in (-size, size):
            self.line(INK, 2.4 * size, x + 1.5 * side, y - 11 * size, x + 2 * side, y)
            self.line(shirt, 2 * size, x + 3 * side, y - 18.5 * size, x + 5.5 * side, y - 12 * size)
            self.oval(SKIN, x + 5.7 * side, y - 11.3 * size, 1.1 * size)
        self.box(shirt, x - 3.5 * size, y - 20 * size, 7 * size, 11 * size, 2 * size)
        self.oval("#b9bec4" if old else INK, x, y - 24.3 * size, 3.6 * size)
        self.oval(SKIN, x, y - 23 * size, 3 * size, 2.8 * size)
        for side in (-size, size):
            self.oval(INK, x + 1.1 * side, y - 23.3 * size, 0.35 * size)
        if old:
            self.line(WOOD, 0.8, x + 6 * size, y - 11 * size, x + 7 * size, y + 0.5)

    def wheel(self, x: float, y: float, radius: float) -> None:
        """Draw a wheel around (x, y)."""
        for colour, share in ((INK, 1), (STONE, 0.7), (INK, 0.2)):
            self.oval(colour, x, y, radius * share)

    def railing(self, colour: str, x: float, y: float, length: float, fall: float, posts: int) -> None:
        """Draw a railing that descends by `fall` over its length."""
        for n in range(posts):
            left = x + length * n / (posts - 1)
            foot = y + fall * n / (posts - 1)
            self.line(colour, 1, left, foot, left, foot - 14)
        for height in (14, 8):
            self.line(colour, 1.4, x, y - height, x + length, y + fall - height)

    def bench(self, x: float, y: float) -> None:
        """Draw a bench with a backrest."""
        for leg in (x - 13, x + 13):
            self.line(INK, 1.3, leg, y, leg, y - 16)
        for height in (17, 13, 8):
            self.box(WOOD, x - 16, y - height, 32, 3, 1)

    def shelter(self, colour: str, left: float, right: float) -> None:
        """Draw a roof on two posts."""
        for x in (left, right):
            self.line(GREY, 1.5, x, 24, x, 66)
        self.shape(colour, left - 6, 26, left + 2, 17, right - 2, 17, right + 6, 26)

    def sheet(self, x: float, y: float, width: float) -> None:
        """Draw a stamped document with its top left corner at (x, y)."""
        unit = width / 10
        self.box(WHITE, x, y, width, 14 * unit)
        self.box(RED, x + 3 * unit, y + 1.5 * unit, 4 * unit, unit)
        for row in (4, 5.5, 7, 8.5):
            self.box(GREY, x + unit, y + row * unit, 8 * unit, 0.3 * unit)
        for colour, radius in ((RED, 1.5), (WHITE, 1.2), (RED, 0.5)):
            self.oval(colour, x + 7 * unit, y + 11.3 * unit, radius * unit)
