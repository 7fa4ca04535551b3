# A production installation with PostgreSQL, behind the host's HTTPS proxy. See docs/admin/containers.md.
name: micro-projects

services:
  app:
    image: micro-projects
    pull_policy: never
    build:
      context: .
      args:
        BASE_IMAGE: ${BASE_IMAGE:-python:3.15-slim-bookworm}
    env_file: .env
    environment:
      MICRO_PROJECTS_PRODUCTION: "1"
      MICRO_PROJECTS_DATABASE_URL: postgresql+psycopg://district:${DATABASE_PASSWORD:?set it in .env}@database/district
      POSTGRES_PASSWORD: "" # the superuser's password is in .env, but is not for the application
    ports:
      - 127.0.0.1:8000:8000
    volumes:
      - data:/data
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    security_opt:
      - no-new-privileges:true
    init: true
    restart: unless-stopped
    stop_grace_period: 30s
    depends_on:
      create-database:
        condition: service_completed_successfully

  # Creates whatever is missing, and exits. The owner is no superuser, which could bypass the triggers.
  # The SQL is inline because a checkout's files may be unreadable inside a container.
  create-database:
    image: ${POSTGRES_IMAGE:-postgres:15-bookworm}
    environment:
      PGHOST: database
      PGUSER: postgres
      PGPASSWORD: ${POSTGRES_PASSWORD:?set it in .env}
      DATABASE_PASSWORD: ${DATABASE_PASSWORD:?set it in .env}
    entrypoint:
      - sh
      - -c
      - |
        psql --set=ON_ERROR_STOP=1 postgres <<'SQL'
        \getenv password DATABASE_PASSWORD
        SELECT NOT EXISTS (SELECT FROM pg_roles WHERE rolname = 'district') AS lacks_role,
               NOT EXISTS (SELECT FROM pg_database WHERE datname = 'district') AS lacks_database \gset
        \if :lacks_role
          CREATE ROLE district LOGIN PASSWORD :'password';
        \endif
        \if :lacks_database
          CREATE DATABASE district OWNER district TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.UTF-8';
        \endif
        SQL
    depends_on:
      database:
        condition: service_healthy

  database:
    image: ${POSTGRES_IMAGE:-postgres:15-bookworm} # no newer than the application's pg_dump
    environment:
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?set it in .env}
    volumes:
      - database:/var/lib/postgresql/data
    shm_size: 256m
    restart: unless-stopped
    healthcheck:
      # Over TCP, which opens only after the server has been initialised.
      test: [CMD, pg_isready, --host=127.0.0.1, --username=postgres]
      interval: 5s
      retries: 24

volumes:
  data:
  database:
