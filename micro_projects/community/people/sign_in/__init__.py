"""Sessions, two-step verification (2FA, TOTP) and single sign-on (OIDC).

Start with `sessions.py`. The password sign-in view is in `community.people.views`.
"""
