"""The base URL: Chinese domain names, non-default ports and HTTPS in production."""

from __future__ import annotations

from dataclasses import replace

import pytest
from flask import Flask

from config import Settings, WrongSetting, from_environment
from micro_projects.app import create_app
from micro_projects.community.people.activation import slip_pdf
from micro_projects.disclosure.printouts.template_blocks import Proof
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.hostnames import host_of, readable, to_ascii_url

CHINESE = "https://微实事.莲花.中国"
REAL = {"MICRO_PROJECTS_PRODUCTION": "1", "MICRO_PROJECTS_SECRET_KEY": "k" * 32}


@pytest.mark.parametrize(
    ("read", "sent"),
    [
        (CHINESE, f"https://{CHINESE[8:].encode('idna').decode()}"),
        ("https://微实事.cn:8443/", f"https://{'微实事.cn'.encode('idna').decode()}:8443/"),
        ("https://projects.example.cn", "https://projects.example.cn"),
        ("http://[::1]:8000", "http://[::1]:8000"),
        ("http://127.0.0.1:8000", "http://127.0.0.1:8000"),
    ],
)
def test_url_converts_between_unicode_and_punycode(read: str, sent: str) -> None:
    assert to_ascii_url(read) == sent
    assert readable(sent) == read
    assert to_ascii_url(sent) == sent


def served_at(app: Flask, settings: Settings, clock: ManualClock, address: str) -> Flask:
    configured = from_environment(
        {"MICRO_PROJECTS_HOME": str(settings.home), "MICRO_PROJECTS_BASE_URL": address}
    )
    return create_app(replace(settings, base_url=configured.base_url), clock)


@pytest.mark.integration
@pytest.mark.parametrize("address", [CHINESE, "http://[::1]:8000", "https://Projects.Example.cn"])
def test_only_configured_host_is_served(
    app: Flask, settings: Settings, clock: ManualClock, address: str
) -> None:
    served = served_at(app, settings, clock, address)
    sent = served.extensions["settings"].base_url
    assert served.test_client().get("/healthz", base_url=sent).status_code == 200
    assert served.test_client().get("/healthz", base_url="https://elsewhere.cn").status_code == 400


def test_printouts_show_unicode_domain_name(app: Flask, settings: Settings, clock: ManualClock) -> None:
    served = served_at(app, settings, clock, CHINESE)
    proof = Proof(served.extensions["settings"].base_url, "QH", 7, bytes(32), 9, bytes(32), bytes(32))
    assert proof.short_address == f"{CHINESE}/v/QH/7"
    assert proof.address.isascii()
    with served.test_request_context():
        assert CHINESE[8:] in slip_pdf._build_instructions(clock.now())["way"]


def test_invalid_domain_in_base_url_is_refused() -> None:
    with pytest.raises(WrongSetting, match="MICRO_PROJECTS_BASE_URL"):
        from_environment({"MICRO_PROJECTS_BASE_URL": f"https://{'微' * 80}.cn"})
    assert host_of("[::1") == ""


def test_production_is_https_only(tmp_path: object) -> None:
    real = REAL | {"MICRO_PROJECTS_HOME": str(tmp_path)}
    with pytest.raises(WrongSetting, match="needs https"):
        from_environment(real | {"MICRO_PROJECTS_BASE_URL": "http://projects.example.cn"})
    assert from_environment(real | {"MICRO_PROJECTS_BASE_URL": "https://projects.example.cn"}).production


@pytest.mark.parametrize("more", ["/projects", "/?from=city", "/#top"])
def test_base_url_with_anything_after_host_is_refused(tmp_path: object, more: str) -> None:
    environment = {
        "MICRO_PROJECTS_HOME": str(tmp_path),
        "MICRO_PROJECTS_BASE_URL": f"https://example.cn{more}",
    }
    with pytest.raises(WrongSetting, match=r"BASE_URL.*nothing after the host"):
        from_environment(environment)


@pytest.mark.integration
@pytest.mark.founded
@pytest.mark.parametrize(("proxies", "scheme"), [(1, "https"), (2, "https"), (2, "https, http")])
def test_forwarded_https_is_trusted_whether_proxies_replace_or_append(
    app: Flask, settings: Settings, clock: ManualClock, proxies: int, scheme: str
) -> None:
    served = create_app(replace(settings, base_url="https://example.cn", trusted_proxies=proxies), clock)
    as_nginx = {"X-Forwarded-For": "192.0.2.1, 192.0.2.2", "X-Forwarded-Proto": scheme}
    answer = served.test_client().get(
        "/open-data/catalog.jsonld", base_url="http://example.cn", headers=as_nginx
    )
    assert answer.json["@id"] == "https://example.cn/open-data/catalog.jsonld"
