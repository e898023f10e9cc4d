#pragma once
/// \file
/// What a member of a group does atomically. The list of pending entries is the group's lock: who
/// has a fresh entry in it is the active member, and nobody else gets anything.
///
/// KEYS[1] is the stream; ARGV begins with the group, the member and an idle time in milliseconds.

#include <string_view>

namespace postrider::redis {

/// Takes up to ARGV[4] entries: those that were idle for the given time before any new one.
/// Returns {entries, 1 if they are redeliveries, number of entries that were deleted unhandled}.
///
/// Once all that the group has read is gone, the stream has lost as many unread entries as it has
/// lost more than the group has read. The group's counter is then corrected, so that they are
/// reported once and its lag is right again. It is also corrected when the group has read the last
/// entry, because Redis 7.0 forgets reads when it restarts from its append-only file.
inline constexpr std::string_view fetch_script = R"lua(
local stream, group, me, idle, count = KEYS[1], ARGV[1], ARGV[2], ARGV[3], ARGV[4]
local function idle_entries(most, ...)
  return redis.call('XPENDING', stream, group, 'IDLE', idle, '-', '+', most, ...)
end
local function named(list)
  local fields = {}
  for i = 1, #list, 2 do fields[list[i]] = list[i + 1] end
  return fields
end
local function has_entries_up_to(id)
  local first = redis.call('XREAD', 'COUNT', 1, 'STREAMS', stream, '0')
  if not first then return false end
  local time, number = first[1][2][1][1]:match('(%d+)-(%d+)')
  local last_time, last_number = id:match('(%d+)-(%d+)')
  if time ~= last_time then return tonumber(time) < tonumber(last_time) end
  return tonumber(number) <= tonumber(last_number)
end
local function count_missed()
  local state
  for _, each in ipairs(redis.call('XINFO', 'GROUPS', stream)) do
    if each[2] == group then state = named(each) end
  end
  local read, last = state['entries-read'], state['last-delivered-id']
  if read and state['lag'] == 0 then return 0 end
  local has_read_entries = has_entries_up_to(last)
  if read and has_read_entries and redis.call('XREAD', 'COUNT', 1, 'STREAMS', stream, last) then
    return 0
  end
  local info = named(redis.call('XINFO', 'STREAM', stream))
  local added = info['entries-added']
  if not added then return 0 end
  local is_at_end = last == info['last-generated-id']
  if has_read_entries and not is_at_end then return 0 end
  local passed = is_at_end and added or added - info['length']
  if read and read >= passed then return 0 end
  redis.call('XGROUP', 'SETID', stream, group, last, 'ENTRIESREAD', string.format('%d', passed))
  return read and not is_at_end and passed - read or 0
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
local missed = count_missed()
local read = redis.call('XREADGROUP', 'GROUP', group, me, 'COUNT', count, 'STREAMS', stream, '>')
return {read and read[1][2] or {}, 0, missed}
)lua";

/// Sets the idle time of the member's entries, and returns their ids. A bare XCLAIM would steal
/// back what another member has taken over.
///
/// XCLAIM drops a deleted entry from the pending list without a trace, so such an entry is left to
/// age until `fetch_script` reports it. ARGV[6] and later are the ids that the member holds. Those
/// that are deleted and pending nowhere are returned too, as the member has their only copy.
inline constexpr std::string_view set_idle_script = R"lua(
local stream, group, me, idle = KEYS[1], ARGV[1], ARGV[2], ARGV[3]
local function minus_one(digits) -- as text, because Lua's numbers have only 53 bits
  local head, digit, zeros = digits:match('^(.-)([1-9])(0*)$')
  return head .. (digit - 1) .. ('9'):rep(#zeros)
end
local function exists(id) -- with XREAD, so that the user needs no right to XRANGE
  local time, number = id:match('(%d+)-(%d+)')
  local before = number == '0' and minus_one(time) .. '-18446744073709551615'
    or time .. '-' .. minus_one(number)
  local found = redis.call('XREAD', 'COUNT', 1, 'STREAMS', stream, before)
  return found and found[1][2][1][1] == id
end

local all = redis.call('XPENDING', stream, group)[1]
local ids = {}
for i, entry in ipairs(redis.call('XPENDING', stream, group, '-', '+', all, me)) do
  if exists(entry[1]) then
    redis.call('XCLAIM', stream, group, me, 0, entry[1], 'IDLE', idle, 'JUSTID')
  end
  ids[i] = entry[1]
end
for i = 6, #ARGV do
  local id = ARGV[i]
  if #redis.call('XPENDING', stream, group, id, id, 1) == 0 and not exists(id) then
    ids[#ids + 1] = id
  end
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
