#pragma once
/// \file
/// What a member of a group does atomically. The list of pending entries is the group's lock: who
/// has a fresh entry in it is the active member, and nobody else gets anything.
///
/// KEYS[1] is the stream; ARGV begins with the group, the member and an idle time in milliseconds.

#include <string_view>

namespace postrider::redis {

/// Takes up to ARGV[4] entries: those that were idle for the given time before any new one.
/// Returns {entries, 1 if they are redeliveries, number of pending entries that were deleted}.
inline constexpr std::string_view fetch_script = R"lua(
local stream, group, me, idle, count = KEYS[1], ARGV[1], ARGV[2], ARGV[3], ARGV[4]
local function idle_entries(most, ...)
  return redis.call('XPENDING', stream, group, 'IDLE', idle, '-', '+', most, ...)
end

if ARGV[5] == 'ordered' then
  for _, member in ipairs(redis.call('XPENDING', stream, group)[4] or {}) do
    local name, pending = member[1], tonumber(member[2])
    if name ~= me and #idle_entries(pending, name) < pending then return {} end
  end
end
local first = idle_entries(1)[1]
if first then
  local claimed = redis.call('XAUTOCLAIM', stream, group, me, idle, first[1], 'COUNT', count)
  return {claimed[2], 1, #claimed[3]}
end
local read = redis.call('XREADGROUP', 'GROUP', group, me, 'COUNT', count, 'STREAMS', stream, '>')
return read and {read[1][2], 0, 0} or {}
)lua";

/// Sets the idle time of the member's entries, and returns their ids. A bare XCLAIM would steal
/// back what another member has taken over.
inline constexpr std::string_view set_idle_script = R"lua(
local stream, group, me, idle = KEYS[1], ARGV[1], ARGV[2], ARGV[3]
local all = redis.call('XPENDING', stream, group)[1]
local ids = {}
for i, entry in ipairs(redis.call('XPENDING', stream, group, '-', '+', all, me)) do
  redis.call('XCLAIM', stream, group, me, 0, entry[1], 'IDLE', idle, 'JUSTID')
  ids[i] = entry[1]
end
return ids
)lua";

/// Removes our members that hold nothing, so that restarts do not pile up names. One that is alive
/// is added again by its next read.
inline constexpr std::string_view prune_script = R"lua(
for _, member in ipairs(redis.call('XINFO', 'CONSUMERS', KEYS[1], ARGV[1])) do
  local name, pending = member[2], member[4]
  if pending == 0 and name:find('^postrider%-') then
    redis.call('XGROUP', 'DELCONSUMER', KEYS[1], ARGV[1], name)
  end
end
)lua";

}  // namespace postrider::redis
