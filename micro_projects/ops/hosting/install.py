"""From a fresh Debian to HTTPS. Every step can be repeated, so running the command again resumes or repairs."""

from __future__ import annotations

import re
import secrets
import time
from collections.abc import Mapping
from pathlib import Path

from micro_projects.ops.hosting import preflight, releases, settings_file
from micro_projects.ops.hosting.machine import ACCOUNT, Machine
from micro_projects.ops.hosting.terminal import StepError, ask_question, print_message

PACKAGES = "ca-certificates certbot curl nginx-light openssh-client restic tzdata unattended-upgrades"
_START_SECONDS = 180


def install_site(machine: Machine, source: Path, typed_domain: str) -> None:
    """Install or repair the site, or move it to another domain. An installed release is never replaced."""
    domain = preflight.parse_domain(typed_domain)
    preflight.check_server(machine)
    preflight.check_finished(machine)
    preflight.check_dns(machine, domain)
    old_domain = preflight.read_domain(machine)
    is_moving = old_domain not in ("", domain) and machine.is_founded()
    if is_moving and ask_question("confirm_move", old=old_domain, new=domain).lower() != "yes":
        raise StepError("not_confirmed")
    install_packages(machine)
    install_software(machine, source, domain, machine.read_settings())
    if is_moving:
        machine.run_program("systemctl", "stop", "micro-projects")
        new_address = {"MICRO_PROJECTS_BASE_URL": f"https://{domain}"}
        machine.run_program("micro-projects", "log", "succeed", "--moved", variables=new_address)
    write_settings(machine, domain)
    start_site(machine, domain)
    if old_domain not in ("", domain):  # its renewal would fail for ever
        machine.try_program("certbot", "delete", "--non-interactive", f"--cert-name={old_domain}")
    if machine.is_founded():
        print_message("running", domain=domain)
    else:
        print_message("installed", domain=domain, setup_code=_read_setup_code(machine))
    if not machine.sheet.exists():
        print_message("set_up_offsite")


def install_packages(machine: Machine) -> None:
    """Mark the server as ours, install Debian's packages and create the service's account."""
    machine.write_file(machine.installed_mark, "", 0o644)
    print_message("installing_packages")
    packages = PACKAGES.split()
    if not any((machine.root / "usr/sbin" / name).exists() for name in ("chronyd", "ntpd")):
        packages.append("systemd-timesyncd")  # deadlines depend on the clock
    quietly = {"DEBIAN_FRONTEND": "noninteractive"}
    # A new cloud server is often still running its own first update.
    apt = ("apt-get", "-qy", "-oDPkg::Lock::Timeout=600", "-oDPkg::Options::=--force-confold")
    machine.try_program("dpkg", "--configure", "--pending", variables=quietly)  # after an interruption
    _update_package_lists(machine)
    machine.run_program(
        *apt, "install", "--no-install-recommends", *packages, failure="apt_failed", variables=quietly
    )
    if machine.try_program("id", ACCOUNT).returncode:
        machine.run_program(
            "useradd", "--system", "--user-group", "--shell=/usr/sbin/nologin", "-d", machine.home, ACCOUNT
        )
    machine.run_program("chown", f"{ACCOUNT}:", machine.home)
    machine.home.chmod(0o700)


def _update_package_lists(machine: Machine) -> None:
    """Wait up to ten minutes for the lists' lock, which apt's own timeout does not cover."""
    for tries_left in range(60, -1, -1):
        try:
            machine.run_program("apt-get", "-q", "update", failure="apt_failed", variables={"LC_ALL": "C"})
            return
        except StepError as error:
            if not tries_left or "Could not get lock" not in str(error):
                raise
        machine.run_program("sleep", "10")


def install_software(machine: Machine, source: Path, domain: str, settings: Mapping[str, str]) -> None:
    """Obtain the certificate, which fails most often, and then install a release unless there is one."""
    print_message("obtaining_certificate", domain=domain)
    machine.run_program(
        "systemctl", "start", "nginx"
    )  # Debian's default site serves this folder, as ours does
    machine.run_program(
        *"certbot certonly --non-interactive --agree-tos --register-unsafely-without-email".split(),
        *("--keep-until-expiring", "--webroot", "--webroot-path=/var/www/html"),
        *(f"--cert-name={domain}", f"--domain={domain}"),
        failure="no_certificate",
    )
    if not (machine.config / "certificate.key").exists():
        _link_certificate(machine, domain)  # nginx does not start with our file without one
    is_installed = machine.current.exists()
    release = machine.current.readlink() if is_installed else releases.build_release(machine, source)
    releases.add_sms_package(machine, release, settings)
    (machine.root / "etc/nginx/sites-enabled/default").unlink(missing_ok=True)
    releases.activate_release(machine, release)


def _link_certificate(machine: Machine, domain: str) -> None:
    live = machine.root / "etc/letsencrypt/live" / domain
    machine.config.mkdir(parents=True, exist_ok=True)
    machine.point_link(machine.config / "certificate.pem", live / "fullchain.pem")
    machine.point_link(machine.config / "certificate.key", live / "privkey.pem")


def write_settings(machine: Machine, domain: str) -> None:
    """Create the settings with a new secret, or change only the address in existing ones."""
    if machine.environment.exists():
        text = machine.environment.read_text(encoding="utf-8")
    else:
        shipped = machine.current / "share/micro-projects/etc/micro-projects/environment"
        text = re.sub(r"(?m)^MICRO_PROJECTS_DATABASE_URL=.*\n", "", shipped.read_text(encoding="utf-8"))
        text = settings_file.change_settings(text, {"WORKERS": "1", "SECRET_KEY": secrets.token_hex(32)})
    text = settings_file.change_settings(text, {"BASE_URL": f"https://{domain}"})
    machine.write_file(machine.environment, text)


def start_site(machine: Machine, domain: str) -> None:
    """Start everything, now and at each boot."""
    print_message("starting")
    _link_certificate(machine, domain)
    timers = ("micro-projects-backup.timer", "certbot.timer", "apt-daily.timer", "apt-daily-upgrade.timer")
    machine.run_program("systemctl", "enable", "micro-projects", "nginx", *timers)
    machine.run_program(machine.root / "etc/letsencrypt/renewal-hooks/deploy/micro-projects")
    start_service(machine)
    machine.run_program("systemctl", "start", *timers)


def start_service(machine: Machine) -> None:
    """Restart the application and wait for its answer. Raises `StepError` with its log if there is none."""
    machine.run_program("systemctl", "restart", "micro-projects")
    probe = ("curl", "--fail", "--noproxy", "*", "--header", f"Host: {preflight.read_domain(machine)}")
    deadline = time.monotonic() + _START_SECONDS
    while machine.try_program(*probe, "http://127.0.0.1:8000/healthz", timeout=30).returncode:
        if time.monotonic() > deadline or machine.try_program("systemctl", "is-active", ACCOUNT).returncode:
            raise StepError("not_started", _read_journal(machine, 15))
        time.sleep(1)


def _read_journal(machine: Machine, lines: int) -> str:
    machine.try_program("journalctl", "--sync")
    return machine.run_program("journalctl", "--unit=micro-projects", "--output=cat", f"--lines={lines}")


def _read_setup_code(machine: Machine) -> str:
    """Return the code that the service printed at its latest start."""
    codes: list[str] = re.findall(r"/start\b.*?([0-9A-Z]{4}-[0-9A-Z]{4})", _read_journal(machine, 200))
    if not codes:
        raise StepError("not_started", _read_journal(machine, 15))
    return codes[-1]
