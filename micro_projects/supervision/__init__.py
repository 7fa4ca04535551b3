"""Oversight of projects and procedure: resident supervisors, evaluations, audits and lessons learnt.

The subpackages are `oversight`, `evaluations`, `audits` and `library`. Start with `oversight`.
"""
