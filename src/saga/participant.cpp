#include <postrider/saga/participant.hpp>

#include "base/try.hpp"
#include "saga/barrier.hpp"
#include "saga/number_header.hpp"
#include "saga/saga_tables.hpp"
#include "saga/turn_ledger.hpp"
#include "store/sql/connection.hpp"

namespace postrider {
namespace {

using Handler = std::function<Result<SagaReply>()>;

/// As in the other clients, a row has this code if its handler has committed halfway.
constexpr const char* unfinished_code = "postrider:unfinished";

/// The row of one step; the table of its decisions is in the header.
class Barrier {
 public:
  Barrier(store::Session& session, const saga_sql::BarrierCommand& command)
      : tables_(session),
        key_{{":saga_id", command.saga_id}, {":step", command.step}},
        round_(command.round) {}

  Result<SagaReply> pass(CommandKind kind, const Handler& handler) {
    const auto row = lock();
    if (!row) return row.error();
    const auto& state = as_text(row->at(0));
    if (kind == CommandKind::undo)
      return state == "done" ? undo(handler) : store("undone", {AnswerKind::ok});
    if (state == "undone") return SagaReply{AnswerKind::refused, "undone"};
    if (state == "done" || (state == "refused" && round_ <= as_integer(row->at(1)))) {
      return SagaReply{state == "done" ? AnswerKind::ok : AnswerKind::refused, as_text(row->at(2)),
                       as_text(row->at(3))};
    }
    if (kind == CommandKind::question) return store("refused", {AnswerKind::refused, "never_ran"});
    return act(handler);
  }

  /// Returns the store that uses this row, which has the step's plain name, as older participants
  /// do. The row `claim` records the answer.
  Result<std::string> owner(Barrier claim, const Headers& command, CommandKind kind) {
    const auto claimed = POSTRIDER_TRY(claim.lock());
    if (as_text(claimed.at(0)) != "open") return as_text(claimed.at(2));
    auto sender = command.at(saga_header::store);
    const auto& step = command.at(saga_header::step);
    auto names = key_;
    const SqlParameter qualified{":qualified", step + "@" + sender};
    names.push_back(qualified);
    const auto rows = POSTRIDER_TRY(tables_.rows("barrier_decided", names, {SqlType::text}));
    if (rows.size() > 1 || (rows.size() == 1 && as_text(rows[0].at(0)) != step)) {
      sender.clear();
    } else if (rows.size() == 1 && kind == CommandKind::action) {
      const SqlParameters reply{{":type", command.at(saga_header::reply_type)},
                                {":pattern", "%" + command.at(saga_header::command_id) + "%"}};
      const auto replies = POSTRIDER_TRY(tables_.rows("barrier_reply", reply, {SqlType::text}));
      if (replies.empty()) sender.clear();
    }
    POSTRIDER_TRY(claim.store("done", {AnswerKind::ok, sender}));
    return sender;
  }

 private:
  Result<SqlRow> lock() {
    using enum SqlType;
    if (auto opened = tables_.write("barrier_open", key_); !opened) return opened.error();
    const auto rows = tables_.rows("barrier_lock", key_, {text, integer, text, text});
    if (!rows) return rows.error();
    if (rows->empty()) return saga_sql::changed_meanwhile();
    if (as_text(rows->front().at(2)) != unfinished_code) return rows->front();
    return Error{ErrorCode::conflict, Disposition::reject,
                 "the step's handler has committed a part of its work. Fix it, repair the data, "
                 "and set code = '' in its row of saga_barrier.",
                 "saga", ""};
  }

  Result<SagaReply> act(const Handler& handler) {
    auto reply = run(handler);
    if (!reply || reply->answer == AnswerKind::unknown) return reply;
    return store(reply->answer == AnswerKind::ok ? "done" : "refused", *reply);
  }

  /// A refused undo is not stored, so that an operator's retry runs it again.
  Result<SagaReply> undo(const Handler& handler) {
    auto reply = run(handler);
    if (!reply || reply->answer != AnswerKind::ok) return reply;
    return store("undone", *reply);
  }

  Result<SagaReply> run(const Handler& handler) {
    if (auto set = tables_.write("barrier_savepoint"); !set) return set.error();
    // A rollback to the savepoint or `store` removes the mark.
    if (tables_.dialect() != SqlDialect::postgres) {
      auto row = key_;
      const SqlParameter code{":code", std::string(unfinished_code)};
      row.push_back(code);
      if (auto marked = tables_.write("barrier_mark", std::move(row)); !marked)
        return marked.error();
    }
    auto reply = handler();
    if (!reply) return reply;
    if (!reply->code.empty()) reply->code = saga_turns::clean_code(reply->code);
    if (reply->answer != AnswerKind::ok) {
      if (auto undone = tables_.write("barrier_rollback"); !undone) return undone.error();
    }
    if (auto released = tables_.write("barrier_release"); !released) return released.error();
    return reply;
  }

  Result<SagaReply> store(const std::string& state, const SagaReply& reply) {
    auto row = key_;
    row.insert(
        row.end(),
        {{":state", state}, {":round", round_}, {":code", reply.code}, {":reply", reply.payload}});
    if (auto stored = tables_.write("barrier_update", std::move(row)); !stored)
      return stored.error();
    return reply;
  }

  Tables tables_;
  SqlParameters key_;
  std::int64_t round_;
};

/// One type, such as a refund, can be the action of one step and the undo of another.
CommandKind kind_of_command(const Event& command, CommandKind registered) {
  if (registered == CommandKind::question) return registered;
  const auto sent = saga_header_of(command.headers, saga_header::kind);
  if (sent == "undo") return CommandKind::undo;
  return sent == "action" ? CommandKind::action : registered;
}

}  // namespace

Result<SagaReply> saga_sql::pass_barrier(store::Session& session, const BarrierCommand& command,
                                         const Handler& handler) {
  return Barrier(session, command).pass(command.kind, handler);
}

Result<void> answer_command(const SagaTransaction& transaction, const Event& command,
                            CommandKind kind, const Handler& handler) {
  if (command.headers.contains(saga_header::replay)) return {};
  const auto address = reply_address(command.headers);
  if (!address) return address.error();
  const auto round = number_header(command, saga_header::round);
  if (!round) return round.error();
  kind = kind_of_command(command, kind);
  auto& session = transaction.session();
  saga_sql::BarrierCommand row{address->saga_id, command.headers.at(saga_header::step), *round,
                               kind};
  if (const auto sender = saga_header_of(command.headers, saga_header::store); !sender.empty()) {
    const Barrier claim(session, {row.saga_id, row.step + "@"});
    const auto owner = POSTRIDER_TRY(Barrier(session, row).owner(claim, command.headers, kind));
    if (owner != sender) row.step += "@" + sender;
  }
  const auto reply = saga_sql::pass_barrier(session, row, handler);
  if (!reply) return reply.error();
  auto event = reply_event(*address, *reply);
  const TraceScope trace(command.headers);
  TraceScope::inject(event.headers);
  if (auto checked = check(event); !checked) return checked;
  return session.add({&event, 1});
}

Error unknown_command(const Event& command) {
  return {ErrorCode::not_found, Disposition::reject,
          "the participant has no handler for " + command.type + ". Add one, or change the route.",
          "saga", ""};
}

}  // namespace postrider
