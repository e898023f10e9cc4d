#pragma once
/// \file
/// Keeps a job store working on a slow link or server, where a whole batch would miss its deadline
/// every time. The batch is halved after a timeout, and grows again by an eighth with each success.
///
/// Thread safety: one thread at a time.

#include <algorithm>
#include <cstddef>
#include <span>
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
    note(batch, request.limit);
    if (batch && batch->more && is_cut) batch->next_in = milliseconds(0);
    return batch;
  }

  /// Calls `run` with the request, or with its parts in turn. The parts before an error stay
  /// recorded, as after a commit whose answer was lost.
  template <class Run>
  Result<std::vector<RecordAnswer>> record(const RecordRequest& request, Run run) {
    std::vector<RecordAnswer> answers;
    for (std::span left(request.updates); !left.empty();) {
      const auto part = left.first(std::min(left.size(), size_));
      auto answered =
          part.size() == request.updates.size()
              ? run(request)
              : run(RecordRequest{{part.begin(), part.end()}, request.now, request.skip_locked});
      // A later part has had only the rest of the time, so its timeout says nothing of its size.
      if (answered || answers.empty()) note(answered, part.size());
      if (!answered) return answered;
      answers.insert(answers.end(), answered->begin(), answered->end());
      left = left.subspan(part.size());
    }
    return answers;
  }

 private:
  static constexpr std::size_t unlimited = 1U << 20U;

  template <class T>
  void note(const Result<T>& result, std::size_t tried) {
    if (result) {
      size_ = std::min(size_ + size_ / 8 + 1, unlimited);
    } else if (result.error().code == ErrorCode::timeout ||
               result.error().code == ErrorCode::commit_unknown) {
      size_ = std::max<std::size_t>(tried / 2, 1);
    }
  }

  std::size_t size_ = unlimited;
};

}  // namespace postrider::store
