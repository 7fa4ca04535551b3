"""Answer a form with only what it changes on its page.

`static/js/in_place.js` sends a `<form data-in-place>`. Each `<template data-replaces="selector">` of the answer
replaces an element, and `data-news` gets the focus.
"""

from flask import Response, request


def wants_parts() -> bool:
    return "X-Page-Parts" in request.headers


def ask_to_reload() -> Response:
    """Answer that the form was accepted, and changed more than a few parts."""
    return Response(status=205)
