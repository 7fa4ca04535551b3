"""Reports that an office holder has died. `onboarding.deaths` confirms and reverses them.

Start with `actions.py`.
"""
