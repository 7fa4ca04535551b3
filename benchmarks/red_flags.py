"""Red flags on simulated districts: detection and false alarms. Target: under 5% of honest projects flagged.

Arguments: the first seed and the number of seeds. Adjust rules on seeds below 100 only, and report on others.
"""

from __future__ import annotations

import sys
from collections import Counter

from builders.honest_claims import build_district, count_flagged
from builders.simulated_district import FRAUDS, District
from machine import progress, table


def main(first: int = 1000, seeds: int = 20) -> None:
    """Plant each fraud once in every large district; leave the small ones honest."""
    detected: Counter[str] = Counter()
    alarms = []
    for communities in (1, 10, 100):
        progress(f"{seeds} districts of {communities} communities")
        projects = []
        rounds = []
        for seed in range(first, first + seeds):
            district = District(seed, communities)
            for name in FRAUDS if communities == 100 else ():
                district.plant(name)
            found = district.find()
            detected.update(name for name in district.planted if district.is_detected(name, found))
            projects.append(district.count_false_alarms(found, district.records.works))
            rounds.append(district.count_false_alarms(found, district.records.channels))
        worst = max(flagged / honest for flagged, honest in projects)
        alarms.append([communities, format_rate(projects), f"{worst:.1%}", format_rate(rounds)])
    rows = [[name, f"{detected[name]}/{seeds}"] for name in FRAUDS]
    rows.append(["All", format_rate([(detected.total(), seeds * len(FRAUDS))])])
    print(table(["Planted fraud", "Detected"], rows), end="\n\n")
    print(
        table(["Communities", "Honest projects flagged", "Worst district", "Honest rounds flagged"], alarms)
    )
    claims = [count_flagged(build_district(seed)) for seed in range(first, first + seeds)]
    print(f"\nHonest small projects with a spending flag: {format_rate(claims)}")


def format_rate(counts: list[tuple[int, int]]) -> str:
    """Add up (part, total) pairs and format their ratio."""
    part, total = map(sum, zip(*counts, strict=True))
    return f"{part:,}/{total:,} ({part / total:.1%})"


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
