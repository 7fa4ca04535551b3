"""Access tokens, which an app obtains with a resident's consent (OAuth 2.0 authorization code with PKCE)."""
