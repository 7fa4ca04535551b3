"""Upgrade steps for masks and corrections. Masks come first, so that no rebuilt notice repeats hidden text."""

from micro_projects.disclosure.corrections.upgrade_steps import STEPS as CORRECTION_STEPS
from micro_projects.disclosure.masks.upgrade_steps import STEPS as MASK_STEPS

STEPS = (*MASK_STEPS, *CORRECTION_STEPS)
