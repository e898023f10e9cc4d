#pragma once
/// \file
/// Keeps a job store working on a slow link or server, where a whole batch would miss its deadline
/// every time. The batch is halved after a timeout, and grows to an eighth above the rows that a
/// call has got done. Rows that were not found or were locked prove nothing: the server may still
/// be running the batch that has timed out.
///
/// Thread safety: one thread at a time.

#include <algorithm>
#include <cstddef>
#include <span>
#include <utility>
#include <vector>

#include <postrider/job_store_values.hpp>
#include <postrider/result.hpp>

namespace postrider::store {

class ShrinkingBatch {
 public:
  /// Calls `run` with a `TakeRequest` or `HandOutRequest` whose limit may be lower.
  template <class Request, class Run>
  Result<TaskBatch> fetch(Request request, Run run) {
    const bool is_cut = request.limit > size_;
    request.limit = std::min(request.limit, size_);
    Result<TaskBatch> batch = run(request);
    batch ? grow_past(batch->tasks.size()) : shrink_after(batch.error(), request.limit);
    if (batch && batch->more && is_cut) batch->next_in = milliseconds(0);
    return batch;
  }

  /// Calls `run` with the request, or with its parts in turn. The parts before an error stay
  /// recorded, as after a commit whose answer was lost. So when the request comes again, the part
  /// that has failed goes first, and gets the whole time.
  template <class Run>
  Result<std::vector<RecordAnswer>> record(const RecordRequest& request, Run run) {
    const std::span all(request.updates);
    const auto failed =
        std::ranges::find(all, std::exchange(failed_at_, {}), &JobUpdate::dispatch_id);
    const auto start = failed == all.end() ? 0 : failed - all.begin();
    std::vector<RecordAnswer> answers;
    for (std::size_t locked = 0; answers.size() < all.size();) {
      const auto size = std::max(size_, 2 * locked);
      const auto left =
          all.subspan((static_cast<std::size_t>(start) + answers.size()) % all.size());
      const auto part = left.first(std::min({left.size(), all.size() - answers.size(), size}));
      auto answered =
          part.size() == request.updates.size()
              ? run(request)
              : run(RecordRequest{{part.begin(), part.end()}, request.now, request.skip_locked});
      if (!answered) {
        // A later part has had only the rest of the time, so its timeout says nothing of its size.
        if (answers.empty()) shrink_after(answered.error(), part.size());
        failed_at_ = part.front().dispatch_id;
        return answered;
      }
      locked = static_cast<std::size_t>(std::ranges::count(*answered, RecordAnswer::locked));
      grow_past(part.size() - locked);
      answers.insert(answers.end(), answered->begin(), answered->end());
    }
    std::rotate(answers.begin(), answers.end() - start, answers.end());
    return answers;
  }

 private:
  static constexpr std::size_t unlimited = 1U << 20U;

  void grow_past(std::size_t done) { size_ = std::max(size_, done + done / 8 + 1); }
  void shrink_after(const Error& error, std::size_t tried) {
    if (error.code == ErrorCode::timeout || error.code == ErrorCode::commit_unknown)
      size_ = std::max<std::size_t>(tried / 2, 1);
  }

  std::size_t size_ = unlimited;
  DispatchId failed_at_;
};

}  // namespace postrider::store
