#pragma once
/// \file
/// Lets the code that inspects adopted tables run without a write transaction.

#include <span>

#include <postrider/saga/store.hpp>
#include <postrider/table_reader.hpp>

#include "store/adoption/mapping.hpp"

namespace postrider::adoption {

/// Each statement has a snapshot of its own, so one that fails does not end the others, and none
/// keeps writers out of an SQLite file. Ownership: borrows the reader.
class ReadingSession final : public SqlSession {
 public:
  ReadingSession(TableReader& reader, Deadline deadline) : reader_(reader), deadline_(deadline) {}

  [[nodiscard]] SqlDialect dialect() const override { return reader_.dialect(); }
  Result<SqlAnswer> run(const SqlCall& call) override { return reader_.select(call, deadline_); }
  Result<void> add(std::span<const NewEvent> /*events*/) override {
    return adoption_refused("this session cannot write.", ErrorCode::internal);
  }

 private:
  TableReader& reader_;
  Deadline deadline_;
};

}  // namespace postrider::adoption
