"""Sagas that are written as functions, by the contract of docs/internals/saga-journal.md.

`api` has what users call. `turn` runs a function once, `steps` and `user_steps` perform its steps, `ledger` stores
what they do, `journal` has the SQL, and `runtime` hides whether the function is plain or `async`.
"""
