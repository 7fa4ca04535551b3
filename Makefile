# make run               serve the demo at http://127.0.0.1:8000 (PORT=… for another port)
# make tour              play one full cycle with a fast clock
# make test              run the fast tests; needs only Python (TESTS=tests/voting for one folder)
# make test-integration  run the other tests: scenarios, browser, faults, migrations and PostgreSQL
#                        (ROTATION=1/12 for one part of those that rotate; WORKERS=… for any test target)
# make test-all          run both tiers
# make check             lint, type-check, and check imports, templates and translations
# make docs              build the manual as a searchable site in site/
# make bench             run the benchmarks (ONLY=… for one)
# make offline-bundle    pack the wheel and its dependencies in dist/ (ARCH=x86_64 or aarch64)
# make lock              update the lock files from requirements/*.in
# make clean             remove .venv and caches; data in var/ stays
PORT ?= 8000
export PORT
PYTHON ?= python3
BIN = .venv/bin
TESTS ?= tests
PAGES = tests/browser/test_pages.py tests/browser/test_main_paths.py
# Two workers: with more, the browser tests starve each other on small machines.
WORKERS ?= 2
ROTATION ?= $(SHARD)
PYTEST = $(BIN)/python -m pytest -n $(WORKERS) --dist loadgroup --no-loadscope-reorder
CODE = micro_projects config.py $(wildcard wsgi.py)

.PHONY: setup setup-fast setup-test run test test-integration test-all test-pages check docs tour bench offline-bundle lock audit clean
.DEFAULT_GOAL = run

setup:
	@$(PYTHON) scripts/environment.py run

setup-fast:
	@$(PYTHON) scripts/environment.py test

# Everything for both test tiers, the checks and the benchmarks.
setup-test:
	@$(PYTHON) scripts/environment.py dev

run: setup
	@MICRO_PROJECTS_DEMO=1 exec $(BIN)/micro-projects serve

test: setup-fast
	@$(PYTEST) --tier fast $(TESTS)

# These two need a browser, PostgreSQL and more: see scripts/system_packages.sh.
test-integration: setup-test
	@$(PYTEST) --tier integration $(if $(ROTATION),--rotation $(ROTATION)) --durations=20 $(TESTS)

test-all: setup-test
	@$(PYTEST) --tier all --durations=20 $(TESTS)

# Only the browser tests that visit every page and walk the main paths.
test-pages:
	@$(MAKE) --no-print-directory test-all TESTS="$(PAGES)"

check: setup-test
	$(BIN)/python -m ruff check .
	$(BIN)/python -m ruff format --check --quiet .
	$(BIN)/python -m mypy $(CODE)
	@$(BIN)/python $(BIN)/lint-imports --no-logo
	@$(BIN)/python -m djlint templates --lint --quiet
	@$(BIN)/python scripts/translations.py check
	@$(BIN)/python scripts/check_templates.py
	$(BIN)/python -m bandit --quiet --recursive --severity-level medium --configfile pyproject.toml $(CODE)
	@$(MAKE) --no-print-directory audit

# Known vulnerabilities in dependencies. Only a warning: it needs the network and is unrelated to the change.
audit: setup-test
	@sh scripts/audit.sh

docs:
	@$(PYTHON) scripts/environment.py docs
	$(BIN)/zensical build --clean --strict

tour: setup
	@$(BIN)/micro-projects tour

bench: setup-test
	@$(BIN)/python scripts/bench.py $(ONLY)

offline-bundle:
	@$(PYTHON) scripts/offline_bundle.py $(ARCH)

lock: setup-test
	@sh scripts/lock.sh

clean:
	rm -rf .venv site .cache .pytest_cache .mypy_cache .ruff_cache .hypothesis .import_linter_cache
	find micro_projects tests benchmarks scripts -name __pycache__ -type d -prune -exec rm -rf {} +
