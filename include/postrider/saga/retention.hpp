#pragma once
/// \file
/// Lets a relay delete finished sagas.

#include <functional>
#include <memory>

#include <postrider/purger.hpp>
#include <postrider/saga/store.hpp>

namespace postrider {

/// A finished saga is a receipt: it stays so that late messages and repeated keys are recognised.
/// The purger returned here deletes it after `Retention::receipts`, and counts it among those.
/// A database role without rights on the tables of sagas leaves them alone, as does a dry run.
///
/// `connect` calls a function of postrider/store/sagas.hpp.
/// Ownership: a connection from `connect` lasts for one slice. Borrows `clock`.
[[nodiscard]] std::unique_ptr<Purger> with_saga_retention(
    std::unique_ptr<Purger> purger, std::function<std::shared_ptr<store::Database>()> connect,
    const Clock& clock = system_clock());

}  // namespace postrider
