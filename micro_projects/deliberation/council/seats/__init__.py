"""Council seats, members' terms, vacancies and by-elections.

Read `models.py` first. `member_actions.py` starts and ends terms, and `election_actions.py` runs by-elections. This
package also holds the forms and permissions for interests, recusals and the standing committee.
"""
