// The step that runs child sagas, and waits for their results.

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <postrider/content_hash.hpp>

#include "base/digest.hpp"
#include "saga/code_journal.hpp"
#include "saga/turn_step.hpp"

namespace postrider {
namespace saga_turns {
namespace {

constexpr std::size_t max_children = 10'000;
constexpr std::int64_t max_child_result_bytes = 4 << 20;
constexpr std::size_t children_per_query = 500;

struct Child {
  std::string state;
  std::string failure_code;
  std::string queue;
  bool can_be_undone = false;
  std::int64_t result_bytes = 0;
};

class ChildrenStep final : public Step {
 public:
  ChildrenStep(Turn& turn, const std::string& name, const UntypedSaga& saga,
               const std::vector<Encoded>& inputs)
      : Step(turn, name, "children", true), saga_(saga), inputs_(inputs) {
    client::check_saga(saga);
    for (const auto& input : inputs)
      client::check_saga_value("the input of a child", input.value()).value();
  }

  // The children have their inputs, so the parent keeps only a hash of each.
  void check_input(const std::string* stored) override {
    if (inputs_.size() > max_children || (stored == nullptr && !is_new())) return;
    const auto before = stored == nullptr ? Json::array() : Json::parse(*stored);
    auto hashes = Json::array();
    for (std::size_t i = 0; i < inputs_.size() && (before.empty() || i < before.size()); ++i) {
      const auto hash =
          to_string(ContentHash{sha256({saga_.name(), " ", *inputs_[i]})}).substr(0, 16);
      refuse_displaced(before.empty() ? std::nullopt : std::optional(before[i].get<std::string>()),
                       hash);
      hashes.push_back(hash);
    }
    if (is_new() && ledger_.has_room_for_input(hashes.dump())) stored_input_ = hashes.dump();
  }

 private:
  void perform(Entry entry) override {
    if (is_new()) {
      if (inputs_.size() > max_children)
        throw stuck("limit_exceeded", name_, "A step can have 10000 children. Give each a batch.");
      entry.child_saga = saga_.name();
      entry.children = std::ssize(inputs_);
    }
    ids_.clear();
    while (std::ssize(ids_) < entry.children)
      ids_.push_back(client::saga_id(entry.child_saga, key_of_child(ids_.size())));
    ledger_.fenced(work(), [&] {
      if (is_new()) return start(entry);
      follow_reruns(entry);
      return is_undo_ ? undo_all(entry) : collect(entry);
    });
  }

  // An operator has replaced the failed children by new ones.
  void follow_reruns(const Entry& entry) {
    if (entry.round == 0) return;
    if (const auto row = ledger_.read_row(std::string(core::children_row_prefix) + name_))
      ids_ = saga_sql::decode_child_ids(row->reply);
  }

  void start(Entry entry) {
    if (ids_.empty()) return succeed(entry, "[]");
    const auto queue = saga_.settings().queue.value_or(ledger_.address().queue);
    for (std::size_t i = 0; i < ids_.size(); ++i) {
      client::insert_saga(ledger_.session(), {saga_.name(), ids_[i], queue},
                          saga_.settings().version, key_of_child(i), *inputs_[i], ledger_.id());
    }
    const auto change = begin(entry);
    wait_for(entry, ids_, change);
  }

  void collect(const Entry& entry) {
    const auto children = read_children();
    std::vector<std::string> live;
    std::optional<std::string> failure;
    std::int64_t bytes = 0;
    for (const auto& id : ids_) {
      const auto& child = children.at(id);
      bytes += child.result_bytes;
      if (!is_final_state(child.state)) {
        live.push_back(id);
      } else if (child.state != "completed" && !failure) {
        failure = child.state == "abandoned" ? child.state : child.failure_code;
      }
    }
    if (failure && (live.empty() || !ledger_.is_past_pivot())) return give_up(entry, *failure);
    if (!live.empty()) return wait_for(entry, live, {});
    if (bytes > max_child_result_bytes)
      throw stuck("limit_exceeded", name_, "The results of a step's children can have 4 MiB.");
    std::map<std::string, std::string> found;
    read_all("turn_results", [&](const store::Query& row) { found[row.text(0)] = row.text(1); });
    std::vector<std::string_view> results;
    for (const auto& id : ids_)
      results.emplace_back(found.try_emplace(id, "null").first->second);
    succeed(entry, fmt::format("[{}]", fmt::join(results, ",")));
  }

  void undo_all(Entry entry) {
    std::vector<std::string> live;
    bool is_any_kept = false;
    for (const auto& [id, child] : read_children()) {
      if (child.state == "completed" && !child.can_be_undone) {
        is_any_kept = true;
      } else if (child.state == "completed" || !is_final_state(child.state)) {
        live.push_back(id);
        if (!is_waiting())
          client::deliver(ledger_.session(), {entry.child_saga, id, child.queue}, {"local/undo"});
      }
    }
    if (live.empty()) return is_any_kept ? give_up(entry, "child_past_pivot") : succeed(entry);
    const auto change = begin(entry);
    wait_for(entry, live, change);
  }

  // Ids are hashes, so the lowest is a random child, and about half of the others end before it.
  void wait_for(const Entry& entry, const std::vector<std::string>& live, Change change) {
    const auto child = std::ranges::min(live);
    if (is_waiting() && field(ledger_.progress("wait"), "child") == child)
      return keep_waiting(entry);
    change.wait = {{"for", "children"}, {"child", child}};
    save(entry, std::move(change));
  }

  [[nodiscard]] std::map<std::string, Child> read_children() const {
    std::map<std::string, Child> children;
    read_all("turn_children", [&](const store::Query& row) {
      const auto progress = Json::parse(row.text(3));
      children[row.text(0)] = {
          row.text(1), row.text(2), field(progress, "queue").get<std::string>(),
          field(progress, "pivot") != true && field(progress, "erased") != true, row.integer(4)};
    });
    if (children.size() == ids_.size()) return children;
    throw stuck("journal_damaged", name_,
                "A child's row in saga_instances is missing. Restore it.");
  }

  void read_all(std::string_view statement,
                const std::function<void(const store::Query&)>& read) const {
    for (std::span<const std::string> rest = ids_; !rest.empty();) {
      const auto part = rest.first(std::min(rest.size(), children_per_query));
      rest = rest.subspan(part.size());
      auto rows = client::statement(ledger_.session(), statement);
      rows.bind_list(":ids", part);
      while (rows.next())
        read(rows);
      rows.result().value();
    }
  }

  [[nodiscard]] std::string key_of_child(std::size_t index) const {
    return core::child_key(ledger_.id(), name_, index);
  }

  const UntypedSaga& saga_;
  const std::vector<Encoded>& inputs_;
  std::vector<std::string> ids_;  ///< in the order of the inputs
};

}  // namespace
}  // namespace saga_turns

std::vector<std::string> SagaSteps::run_children(const std::string& name, const UntypedSaga& saga,
                                                 const std::vector<saga_turns::Encoded>& inputs) {
  const auto entry = turn_.reach(saga_turns::ChildrenStep(turn_, name, saga, inputs));
  std::vector<std::string> results;
  if (entry.result == "null") return results;  // An operator has skipped the step.
  const auto all = json_codec().decode(entry.result).value();
  const auto* const items = items_from(all).value();
  for (const auto& item : *items)
    results.push_back(json_codec().encode(item).value());
  return results;
}

}  // namespace postrider
