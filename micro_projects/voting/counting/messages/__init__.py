"""Turn counting results and explanations into translated sentences.

Start with `texts.py`; `formatter.py` supplies the language and number formats.
"""
