#include "store/common/pool/borrower.hpp"

#include <atomic>
#include <map>
#include <utility>

#include "base/try.hpp"
#include "base/urgent_scope.hpp"

namespace postrider {

class ConnectionPool {
 public:
  using ByUrl = std::map<std::string, std::shared_ptr<store::LinkPool>>;

  explicit ConnectionPool(const PoolOptions& options) : options_(options) {}

  std::shared_ptr<store::LinkPool> of(const std::string& url, store::OpenLink probe) {
    const MutexLock lock(mutex_);
    auto& pool = pools_[url];
    if (!pool) pool = std::make_shared<store::LinkPool>(options_, std::move(probe), url);
    return pool;
  }
  ByUrl all() {
    const MutexLock lock(mutex_);
    return pools_;
  }
  std::uint64_t next_borrower() { return ++borrowers_; }

 private:
  const PoolOptions options_;
  std::atomic<std::uint64_t> borrowers_ = 0;
  Mutex mutex_;
  ByUrl pools_ POSTRIDER_GUARDED_BY(mutex_);
};

std::shared_ptr<ConnectionPool> make_connection_pool(PoolOptions options) {
  return std::make_shared<ConnectionPool>(options);
}

PoolReport maintain(ConnectionPool& pool) {
  PoolReport report;
  for (const auto& [url, links] : pool.all())
    links->maintain(report);
  return report;
}

namespace store {

Borrower::Borrower(ConnectionPool* pool, const std::string& url, OpenLink probe,
                   const SchemaNames& names) {
  if (pool == nullptr) return;
  pool_ = pool->of(url, std::move(probe));
  request_ = {Loan::ordinary, pool->next_borrower()};
  if (pool_->serves_many_stores())
    request_.tables = std::hash<std::string>()(names.schema + '.' + names.prefix);
}

Result<Link*> Borrower::borrow(const OpenLink& open, Deadline deadline) {
  close(false);
  if (!pool_) {
    own_ = POSTRIDER_TRY(open(own_host_, deadline));
    own_host_ = own_->host;
    return own_.get();
  }
  auto request = request_;
  if (request.loan == Loan::ordinary && UrgentScope::is_active()) request.loan = Loan::urgent;
  for (;; close(false)) {
    borrowed_ = POSTRIDER_TRY(pool_->borrow(request, open, deadline));
    if (!borrowed_->is_closed_by_server()) return borrowed_;
  }
}

void Borrower::give_back() noexcept {
  pool_->give_back(*std::exchange(borrowed_, nullptr));
}

void Borrower::close(bool doubts_host) noexcept {
  own_.reset();
  if (borrowed_ != nullptr) pool_->close(*std::exchange(borrowed_, nullptr), doubts_host);
}

}  // namespace store
}  // namespace postrider
