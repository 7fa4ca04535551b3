"""Deliberation before the vote: public discussion, forums, viewpoint surveys and the residents' council.

Start with `discussion` (comments, questions and opinions on proposals) or `council` (sessions, motions and
minutes). `forums` records residents' meetings, `viewpoints` holds arguments and opinion groups, and `moderation`
moderates what people post in any of them.
"""
