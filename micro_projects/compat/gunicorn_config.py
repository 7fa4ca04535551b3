"""An empty Gunicorn configuration, so that ``gunicorn -c python:micro_projects.cores wsgi:app`` still starts.

Workers are no longer pinned to CPUs.
"""
