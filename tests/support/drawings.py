"""Read the cycle diagram and a project's tracker from a page."""

from __future__ import annotations

from lxml import html


def _list_steps(page: str) -> list[html.HtmlElement]:
    first = html.fromstring(page).xpath("//*[starts-with(@class, 'cycle ')]")[0]
    return first.xpath("./ol/li/div")


def read_cycle(page: str) -> str:
    """Return the states of the seven steps, separated by spaces."""
    return " ".join(step.get("class").split()[1].removeprefix("is-") for step in _list_steps(page))


def read_cycle_links(page: str) -> dict[str, str]:
    """Return the URL of each linked step, by its name."""
    return {link.text: link.get("href") for step in _list_steps(page) for link in step.xpath(".//a")}


def read_stops(page: str) -> list[tuple[str, str]]:
    """Return the position and the words of each stop of a project's tracker."""
    stops = html.fromstring(page).xpath("//ol[contains(@class, 'stops')]/li")
    return [(stop.get("class").split()[0].removeprefix("is-"), stop.text_content()) for stop in stops]
