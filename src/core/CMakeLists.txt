# Decisions only. No thread, clock, I/O or log: whoever drives the core has those.
postrider_library(core
  SUBJECTS failure housekeeping sagas jobs receiver relay routes worker
  DEPENDS base values schedule postrider_dep_boost)
