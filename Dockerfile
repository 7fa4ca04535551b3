# See docs/admin/containers.md. Any Debian image with Python 3.15 will do as the base; its apt and pip mirrors are used.
ARG BASE_IMAGE=python:3.15-slim-bookworm

FROM ${BASE_IMAGE} AS build
COPY requirements/run.txt /source/requirements/
RUN python3.15 -m venv /opt/micro-projects \
    && /opt/micro-projects/bin/pip install --no-cache-dir --only-binary :all: \
        --require-hashes -r /source/requirements/run.txt
COPY . /source
RUN /opt/micro-projects/bin/pip install --no-cache-dir --no-deps /source

FROM ${BASE_IMAGE}
# `backup` and `restore` need the PostgreSQL client.
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        ca-certificates postgresql-client \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 10001 --user-group --home-dir /data --shell /usr/sbin/nologin micro-projects \
    && install -d -m 700 -o micro-projects -g micro-projects /data
COPY --from=build /opt/micro-projects /opt/micro-projects
ENV PATH=/opt/micro-projects/bin:/usr/local/bin:/usr/bin:/bin \
    LANG=C.UTF-8 \
    MALLOC_ARENA_MAX=1 \
    MICRO_PROJECTS_HOME=/data \
    MICRO_PROJECTS_LISTEN=0.0.0.0
USER 10001:10001
WORKDIR /data
VOLUME /data
EXPOSE 8000
# Not /readyz: it fails until first setup, which is done in the browser.
HEALTHCHECK --interval=30s --timeout=10s --start-period=5m \
    CMD python3 -c "from http.client import HTTPConnection; \
server = HTTPConnection('127.0.0.1', ${MICRO_PROJECTS_PORT:-${PORT:-8000}}); \
server.request('GET', '/healthz'); raise SystemExit(server.getresponse().status != 200)"
CMD ["micro-projects", "serve"]
