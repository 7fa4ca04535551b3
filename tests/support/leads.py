"""Read what the checks for leads see in some areas."""

from micro_projects.supervision.audits.flags import queries


def load_rulesets(paths):
    return queries.cycles(paths)[0]


def load_projects(paths, rulesets):
    return queries.load_projects_and_contracts(paths, rulesets)[0]


def count_channels(paths):
    return queries.counts(paths, ())[0]
