#include "runtime/integrity/losses.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "runtime/integrity/event_scan.hpp"
#include "runtime/integrity/witnesses.hpp"
#include "store/common/durations_codec.hpp"

namespace postrider::integrity {
namespace {

constexpr std::int64_t rows_per_page = 500;

using PageVisitor = std::function<Result<void>(const std::vector<LostJob>&)>;

Result<void> scan_all_events(Evidence& evidence, EventScan& scan, const PageVisitor& visit) {
  auto& tables = evidence.tables;
  // The scan would otherwise chase the writers.
  const auto end = POSTRIDER_TRY(tables.first<std::int64_t>("integrity_last_seq")).value_or(0);
  for (std::int64_t after = 0; after < end;) {
    const auto pages = POSTRIDER_TRY(tables.select<std::int64_t, std::int64_t>(
        "integrity_page", {{":after", after}, {":last", end}, {":rows", rows_per_page}}));
    const auto [count, last] = pages.at(0);
    if (count == 0) break;
    const auto lost = POSTRIDER_TRY(scan.examine(std::exchange(after, last), last));
    if (visit) POSTRIDER_TRY(visit(lost));
  }
  return {};
}

Result<Losses> find_lost_jobs(Evidence& evidence, Depth depth) {
  if (!evidence.may_read_events) return Losses();
  EventScan scan(evidence);
  if (depth == Depth::all) {
    POSTRIDER_TRY(scan_all_events(evidence, scan, nullptr));
  } else {
    const auto samples = POSTRIDER_TRY(evidence.tables.select<std::int64_t, std::int64_t>(
        "integrity_sample", {{":rows", rows_per_page}}));
    const auto [first, last] = samples.at(0);
    if (last > 0) POSTRIDER_TRY(scan.examine(first - 1, last));
  }
  auto losses = scan.losses();
  POSTRIDER_TRY(evidence.confirm(losses));
  return losses;
}

// `verify` reports each of these under a rule of its own.
Result<Losses> find_lost_events(Evidence& evidence, Depth depth) {
  if (!evidence.may_read_events || depth == Depth::all) return Losses();
  auto seqs = POSTRIDER_TRY(
      evidence.tables.values<std::int64_t>("integrity_orphans", {{":rows", rows_per_page}}));
  constexpr std::string_view code = "events_missing";
  std::erase_if(seqs, [&](auto seq) { return evidence.is_accepted(code, "", seq, {}); });
  if (seqs.empty()) return Losses();
  return Losses{{code, "",
                 fmt::format("The events of waiting jobs or deliveries are missing from "
                             "outbox_events: at least {}, up to event {}.",
                             seqs.size(), seqs.back()),
                 "Restore all tables from the same backup. Otherwise they become dead letters.", 0,
                 seqs.back()}};
}

Result<Losses> find_lost_sagas(Evidence& evidence, Depth depth) {
  if (!evidence.may_read_sagas) return Losses();
  constexpr std::string_view code = "sagas_missing";
  std::int64_t count = 0;
  std::string example;
  for (std::string after;;) {
    const auto rows = POSTRIDER_TRY(evidence.tables.select<std::string, Timestamp, bool>(
        "integrity_histories", {{":after", after}, {":rows", rows_per_page}}));
    for (const auto& [id, recorded_at, has_instance] : rows) {
      after = id;
      if (has_instance || evidence.is_accepted(code, "", 0, recorded_at)) continue;
      if (count++ == 0) example = id;
    }
    if (rows.empty() || depth == Depth::sample) break;
  }
  if (count == 0) return Losses();
  return Losses{{code, "",
                 fmt::format("Sagas are missing from saga_instances: at least {}, such as {}.",
                             count, example),
                 "Restore all tables from the same backup, or finish their work by hand. "
                 "saga_history has their steps."}};
}

std::int64_t journal_entries_of(const std::string& progress) {
  const auto fields = nlohmann::json::parse(progress, nullptr, false);
  const auto entries = fields.find("entries");
  return entries != fields.end() && entries->is_number_integer() ? entries->get<std::int64_t>() : 0;
}

Result<Losses> find_damaged_sagas(Evidence& evidence, Depth depth) {
  if (!evidence.may_read_sagas) return Losses();
  std::map<std::string_view, std::pair<std::int64_t, std::string>> found;  // a count, an example
  std::string after;
  for (auto until = evidence.now;;) {
    const auto rows = POSTRIDER_TRY(
        evidence.tables.select<std::string, Timestamp, std::string, std::int64_t, bool>(
            "integrity_sagas", {{":until", until}, {":after", after}, {":rows", rows_per_page}}));
    for (const auto& [id, started_at, progress, steps, lacks_key] : rows) {
      std::tie(after, until) = std::tie(id, started_at);
      const std::string_view code = lacks_key ? "saga_keys_missing" : "saga_steps_missing";
      const bool is_damaged =
          lacks_key ? depth == Depth::all : journal_entries_of(progress) > steps;
      if (is_damaged && !evidence.is_accepted(code, "", 0, started_at))
        found[code] = {found[code].first + 1, id};
    }
    if (std::ssize(rows) < rows_per_page || depth == Depth::sample) break;
  }
  Losses losses;
  for (const auto& [code, sagas] : found) {
    losses.push_back(
        {code, "",
         fmt::format("Unfinished sagas lack their rows of {}: at least {}, such as {}.",
                     code == "saga_keys_missing" ? "saga_keys" : "saga_barrier", sagas.first,
                     sagas.second),
         "Restore all tables from the same backup, or end them with `postrider saga abandon`."});
  }
  return losses;
}

/// Returns the losses that no witness is needed for.
Result<Losses> compare_tables(Evidence& evidence, Depth depth) {
  Losses all;
  for (const auto find : {find_lost_jobs, find_lost_events, find_lost_sagas, find_damaged_sagas}) {
    auto found = POSTRIDER_TRY(unless_unavailable(find(evidence, depth)));
    std::ranges::move(found, std::back_inserter(all));
  }
  return all;
}

/// A user's script may delete the oldest jobs once they have finished. The rows that it leaves tell
/// that from an emptied table, unless a witness says that they have come since.
Result<void> doubt_single_jobs(Evidence& evidence, const Losses& witnessed, Losses& losses) {
  const auto is_of_jobs = [](const Loss& loss) { return loss.code.ends_with("jobs_missing"); };
  const auto is_emptied = [](const Loss& loss) { return loss.code == "deliveries_missing"; };
  if (std::ranges::none_of(losses, is_of_jobs) || std::ranges::any_of(witnessed, is_emptied))
    return {};
  const auto may_be_tidied = POSTRIDER_TRY(
      unless_unavailable(evidence.tables.first<std::int64_t>("integrity_may_be_tidied")));
  for (auto& loss : losses)
    loss.is_doubtful = is_of_jobs(loss) && may_be_tidied.value_or(0) > 0;
  return {};
}

Result<Evidence> read_evidence_for_change(const runtime::Session& session) {
  auto evidence = POSTRIDER_TRY(read_evidence(session, session.settings().relay.store_timeout));
  if (evidence.may_read_events) return evidence;
  return Error{ErrorCode::permission_denied, Disposition::stop,
               "this role may not read all tables. Run `postrider migrate --grants`, and use the "
               "role operator.",
               "verify", ""};
}

}  // namespace

Finding Loss::finding() const {
  if (is_doubtful) {
    return {std::string(code),
            FindingSeverity::warning,
            name,
            what,
            "If they were deleted before they had finished, their work is not being done. The "
            "purge keeps their events.",
            fmt::format("Run `postrider verify`, which names the repair. If all had finished, run "
                        "{}, and delete old jobs with `postrider purge` in future.",
                        how_to_accept)};
  }
  return {std::string(code),
          FindingSeverity::error,
          name.empty() ? "tables" : name,
          what,
          "Work that waits, or that was waiting, is not being done.",
          fix};
}

Result<Losses> find_schema_faults(Tables& tables) {
  const auto rows = POSTRIDER_TRY(
      unless_unavailable(tables.select<std::int64_t, std::int64_t, std::string>("schema_faults")));
  Losses faults;
  for (const auto& [partitions, numbered, replaced] : rows) {
    if (partitions == 0 || partitions < numbered) {
      faults.push_back({"partitions_missing", "", "Rows are missing from outbox_partitions.",
                        "Run `postrider migrate`, or no relay reads their events."});
    }
    if (replaced.empty()) continue;
    faults.push_back(
        {"table_replaced", "",
         fmt::format("outbox_events was replaced, but Postrider's views still use {}.", replaced),
         tables.dialect() == SqlDialect::postgres
             ? "Run `postrider migrate`, with --grants if you use the database roles."
             : "Copy the new rows into that table, and give it its name back."});
  }
  return faults;
}

Result<Losses> find_losses(const runtime::Session& session, Depth depth) {
  auto evidence = POSTRIDER_TRY(read_evidence(session, session.settings().relay.store_timeout));
  auto losses = POSTRIDER_TRY(compare_tables(evidence, depth));
  auto witnessed = POSTRIDER_TRY(judge_witnesses(session, evidence, false));
  if (depth == Depth::sample) POSTRIDER_TRY(doubt_single_jobs(evidence, witnessed, losses));
  std::ranges::move(witnessed, std::back_inserter(losses));
  for (auto& loss : losses)
    loss.fix += fmt::format(" If this is still reported, accept the loss with {}.", how_to_accept);
  auto faults = POSTRIDER_TRY(find_schema_faults(evidence.tables));
  std::ranges::move(faults, std::back_inserter(losses));
  return losses;
}

Result<Losses> find_certain_losses(const runtime::Session& session) {
  auto losses = POSTRIDER_TRY(find_losses(session, Depth::sample));
  std::erase_if(losses, std::mem_fn(&Loss::is_doubtful));
  return losses;
}

Result<Losses> accept_losses(const runtime::Session& session, const Operator& who) {
  auto evidence = POSTRIDER_TRY(read_evidence_for_change(session));
  auto losses = POSTRIDER_TRY(compare_tables(evidence, Depth::all));
  auto events = POSTRIDER_TRY(find_lost_events(evidence, Depth::sample));
  std::ranges::move(events, std::back_inserter(losses));
  std::vector<Witness> records;
  for (const auto& loss : losses) {
    Witness record{std::string(accepted_prefix).append(loss.code), loss.name, loss.first_seq,
                   loss.last_seq};
    if (const auto* const earlier = evidence.find(record.subject, record.name)) {
      record.first_seq = std::min(record.first_seq, earlier->first_seq);
      record.last_seq = std::max(record.last_seq, earlier->last_seq);
    }
    record.noted_at = evidence.now;
    records.push_back(std::move(record));
  }
  auto witnessed = POSTRIDER_TRY(judge_witnesses(session, evidence, false));
  std::ranges::move(witnessed, std::back_inserter(losses));
  POSTRIDER_TRY(transact(session, [&](Tables& tables) -> Result<void> {
    for (const auto& record : records)
      POSTRIDER_TRY(put_witness(tables, record));
    for (const auto& witness : evidence.witnesses) {
      if (witness.is_lost) POSTRIDER_TRY(tables.execute_queued("witness_delete", key_of(witness)));
    }
    for (const auto& loss : losses)
      POSTRIDER_TRY(tables.audit(who, "accept_loss", std::string(loss.code), loss.what));
    return {};
  }));
  return losses;
}

Result<std::int64_t> requeue_lost_jobs(const runtime::Session& session, const std::string& queue,
                                       const Operator& who) {
  auto evidence = POSTRIDER_TRY(read_evidence_for_change(session));
  POSTRIDER_TRY(judge_witnesses(session, evidence, true));  // The new rows would hide other losses.
  EventScan scan(evidence);
  const auto delays = store::encode_durations(default_retry_delays());
  std::int64_t total = 0;
  const auto requeue = [&](const std::vector<LostJob>& lost) -> Result<void> {
    std::vector<SqlParameters> jobs;
    for (const auto& job : lost) {
      // A saga's timer or deadline must not come early.
      if (job.was_enqueued && !is_job_of_saga(job.name))
        jobs.push_back({{":seq", job.seq}, {":queue", queue}, {":retry_delays", delays}});
    }
    if (jobs.empty()) return {};
    total += std::ssize(jobs);
    return transact(session, [&](Tables& tables) -> Result<void> {
      POSTRIDER_TRY(tables.run_each("integrity_requeue", jobs));
      return tables.audit(who, "requeue_lost", queue, fmt::format("{} jobs", jobs.size()));
    });
  };
  POSTRIDER_TRY(scan_all_events(evidence, scan, requeue));
  return total;
}

}  // namespace postrider::integrity
