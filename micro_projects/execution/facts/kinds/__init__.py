"""The kinds of paper. A new one is a subclass of `base.Kind`, listed in `facts.rules.KINDS`."""
