"""The processes behind ``micro-projects serve``.

Start with `supervisor.py`, which forks the web workers, scheduler, signer and message sender. `scheduler.py` runs
the scheduled jobs that packages declare (see `kernel.jobs`).
"""
