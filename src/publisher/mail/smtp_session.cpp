#include "publisher/mail/smtp_session.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <new>
#include <set>
#include <string_view>

#include <curl/curl.h>

#include "base/assert.hpp"
#include "base/mutex.hpp"
#include "publisher/common/percent_encoding.hpp"
#include "publisher/mail/smtp_dialogue.hpp"

namespace postrider::mail {
namespace {

/// A connection that was idle for longer is not reused, because it may have died silently.
constexpr long max_idle_s = 30;

Ending ending_of(CURLcode code) {
  switch (code) {
    case CURLE_OK:
      return Ending::success;
    case CURLE_COULDNT_RESOLVE_HOST:
    case CURLE_URL_MALFORMAT:
      return Ending::host_not_found;
    case CURLE_COULDNT_CONNECT:
      return Ending::unreachable;
    case CURLE_OPERATION_TIMEDOUT:
      return Ending::timeout;
    case CURLE_USE_SSL_FAILED:
      return Ending::tls_missing;
    case CURLE_PEER_FAILED_VERIFICATION:
      return Ending::tls_untrusted;
    case CURLE_SSL_CACERT_BADFILE:
      return Ending::tls_ca_file;
    case CURLE_SSL_CONNECT_ERROR:
      return Ending::tls_failed;
    case CURLE_LOGIN_DENIED:
      return Ending::login_failed;
    default:
      return Ending::other;
  }
}

using AddressList = std::unique_ptr<curl_slist, void (*)(curl_slist*)>;

AddressList list_of(const std::vector<std::string>& addresses) {
  AddressList list(nullptr, curl_slist_free_all);
  for (const auto& address : addresses) {
    auto* const first = curl_slist_append(list.get(), address.c_str());
    if (first == nullptr) throw std::bad_alloc();
    if (!list) list.reset(first);
  }
  return list;
}

}  // namespace

class SmtpSession::Impl {
 public:
  explicit Impl(const SmtpSettings& settings) : settings_(settings) {}

  Outcome send(const Letter& letter, milliseconds timeout) {
    const auto deadline = Deadline::after(timeout);
    auto ending = perform(letter, deadline);
    // Servers end a connection that was idle or has carried many mails. That is no outage.
    if (ending == Ending::other && !has_connected_ && dialogue_.is_at_start()) {
      drop_connection();
      ending = perform(letter, deadline);
    }
    auto outcome = dialogue_.outcome(ending, settings_.authority);
    if (dialogue_.was_refused()) outcome.excerpt = dialogue_.refusal();
    // libcurl may keep the connection, and would take a late reply for that of the next mail.
    if (ending != Ending::success && !dialogue_.was_refused()) drop_connection();
    return outcome;
  }

  Outcome check(milliseconds timeout) {
    // libcurl decodes %XX in a custom command.
    const auto command = publisher::percent_encoded("MAIL FROM:<" + settings_.from.address + ">",
                                                    [](char c, std::size_t) { return c != '%'; });
    make_handle();
    set(CURLOPT_UPLOAD, 0L);
    set(CURLOPT_NOBODY, 1L);
    set(CURLOPT_CUSTOMREQUEST, command.c_str());
    const auto ending = perform({}, Deadline::after(timeout));
    auto outcome = dialogue_.outcome(ending, settings_.authority);
    if (ending != Ending::success) shut_down_sockets();
    disconnect();
    return outcome;
  }

  void disconnect() { handle_.reset(); }

  void cut() noexcept {
    is_cut_ = true;
    shut_down_sockets();
  }

 private:
  template <class Value>
  void set(CURLoption option, Value value) {
    const auto result = curl_easy_setopt(handle_.get(), option, value);
    if (result == CURLE_OUT_OF_MEMORY) throw std::bad_alloc();
    POSTRIDER_ASSERT(result == CURLE_OK);
  }
  void use_path(CURLoption option, const char* path) {
    if (path != nullptr && *path != '\0') set(option, path);
  }
  void make_handle();
  void set_callbacks();
  Ending perform(const Letter& letter, Deadline deadline);

  /// Without the shutdown libcurl would say QUIT, and wait for a server that may be silent.
  void drop_connection() {
    shut_down_sockets();
    disconnect();
  }
  void shut_down_sockets() noexcept {
    const MutexLock lock(mutex_);
    for (const auto socket : sockets_)
      ::shutdown(socket, SHUT_RDWR);
  }

  // Called by C, which no exception may cross.
  static curl_socket_t open_socket(void* self, curlsocktype purpose,
                                   curl_sockaddr* address) noexcept;
  static int close_socket(void* self, curl_socket_t socket) noexcept;
  static std::size_t read_content(char* buffer, std::size_t size, std::size_t count,
                                  void* self) noexcept;
  static int observe(CURL* handle, curl_infotype kind, char* bytes, std::size_t size,
                     void* self) noexcept;
  static int check_cut(void* self, curl_off_t /*download_size*/, curl_off_t /*downloaded*/,
                       curl_off_t /*upload_size*/, curl_off_t /*uploaded*/) noexcept {
    return static_cast<Impl*>(self)->is_cut_ ? 1 : 0;
  }

  const SmtpSettings& settings_;
  Mutex mutex_;
  std::set<curl_socket_t> sockets_ POSTRIDER_GUARDED_BY(mutex_);
  std::atomic<bool> is_cut_{false};
  Dialogue dialogue_;
  std::string_view unsent_;
  bool has_connected_ = false;  ///< during the last `perform`; otherwise it reused a connection
  std::unique_ptr<CURL, void (*)(CURL*)> handle_{nullptr, curl_easy_cleanup};  ///< last: calls back
};

void SmtpSession::Impl::make_handle() {
  static const CURLcode initialized = curl_global_init(CURL_GLOBAL_DEFAULT);
  POSTRIDER_ASSERT(initialized == CURLE_OK);
  handle_.reset(curl_easy_init());
  if (!handle_) throw std::bad_alloc();
  set(CURLOPT_URL, settings_.url.c_str());
  set(CURLOPT_PROXY, "");  // The environment's proxy is not used.
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_QUICK_EXIT, 1L);  // A hanging name lookup is not waited for.
  set(CURLOPT_MAXAGE_CONN, max_idle_s);
  set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(settings_.connect_timeout.count()));
  set(CURLOPT_UPLOAD, 1L);
  set(CURLOPT_MAIL_FROM, settings_.from.address.c_str());
  if (!settings_.user.empty()) {
    set(CURLOPT_USERNAME, settings_.user.c_str());
    set(CURLOPT_PASSWORD, settings_.password.c_str());
  }
  set(CURLOPT_USE_SSL, static_cast<long>(settings_.tls ? CURLUSESSL_ALL : CURLUSESSL_NONE));
  set(CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
  if (!settings_.ca_file.empty()) {
    set(CURLOPT_CAINFO, settings_.ca_file.c_str());
    set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  } else {
    // NOLINTBEGIN(concurrency-mt-unsafe): nothing in Postrider changes the environment
    use_path(CURLOPT_CAINFO, std::getenv("SSL_CERT_FILE"));
    use_path(CURLOPT_CAPATH, std::getenv("SSL_CERT_DIR"));
    // NOLINTEND(concurrency-mt-unsafe)
  }
  set_callbacks();
}

void SmtpSession::Impl::set_callbacks() {
  set(CURLOPT_OPENSOCKETFUNCTION, &Impl::open_socket);
  set(CURLOPT_OPENSOCKETDATA, this);
  set(CURLOPT_CLOSESOCKETFUNCTION, &Impl::close_socket);
  set(CURLOPT_CLOSESOCKETDATA, this);
  set(CURLOPT_READFUNCTION, &Impl::read_content);
  set(CURLOPT_READDATA, this);
  set(CURLOPT_XFERINFOFUNCTION, &Impl::check_cut);
  set(CURLOPT_XFERINFODATA, this);
  set(CURLOPT_NOPROGRESS, 0L);
  // Only this callback shows which command a reply belongs to. Nothing is printed.
  set(CURLOPT_DEBUGFUNCTION, &Impl::observe);
  set(CURLOPT_DEBUGDATA, this);
  set(CURLOPT_VERBOSE, 1L);
}

Ending SmtpSession::Impl::perform(const Letter& letter, Deadline deadline) {
  if (!handle_) make_handle();
  dialogue_ = {};
  unsent_ = letter.content;
  has_connected_ = false;
  const auto recipients = list_of(letter.recipients);
  const auto timeout = std::max(deadline.remaining(), milliseconds(1));  // 0 would mean none
  set(CURLOPT_MAIL_RCPT, recipients.get());
  set(CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(unsent_.size()));
  set(CURLOPT_TIMEOUT_MS, static_cast<long>(timeout.count()));
  // libcurl gives each reply two minutes unless it is told otherwise.
  set(CURLOPT_SERVER_RESPONSE_TIMEOUT,
      static_cast<long>(std::chrono::ceil<std::chrono::seconds>(timeout).count()));
  const auto code = curl_easy_perform(handle_.get());
  set(CURLOPT_MAIL_RCPT, static_cast<curl_slist*>(nullptr));
  return ending_of(code);
}

curl_socket_t SmtpSession::Impl::open_socket(void* self, curlsocktype /*purpose*/,
                                             curl_sockaddr* address) noexcept {
  auto& session = *static_cast<Impl*>(self);
  const MutexLock lock(session.mutex_);
  session.has_connected_ = true;
  session.dialogue_ = {};  // libcurl may have said QUIT on an old connection first.
  if (session.is_cut_) return CURL_SOCKET_BAD;
  const auto socket =
      ::socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
  if (socket != CURL_SOCKET_BAD) session.sockets_.insert(socket);
  return socket;
}

int SmtpSession::Impl::close_socket(void* self, curl_socket_t socket) noexcept {
  auto& session = *static_cast<Impl*>(self);
  const MutexLock lock(session.mutex_);
  session.sockets_.erase(socket);
  return ::close(socket);
}

std::size_t SmtpSession::Impl::read_content(char* buffer, std::size_t size, std::size_t count,
                                            void* self) noexcept {
  auto& session = *static_cast<Impl*>(self);
  const auto copied = session.unsent_.copy(buffer, size * count);
  session.unsent_.remove_prefix(copied);
  session.dialogue_.on_content(session.unsent_.empty());
  return copied;
}

int SmtpSession::Impl::observe(CURL* /*handle*/, curl_infotype kind, char* bytes, std::size_t size,
                               void* self) noexcept {
  auto& dialogue = static_cast<Impl*>(self)->dialogue_;
  if (kind == CURLINFO_HEADER_OUT) dialogue.on_command({bytes, size});
  if (kind == CURLINFO_HEADER_IN) dialogue.on_reply({bytes, size});
  return 0;
}

SmtpSession::SmtpSession(const SmtpSettings& settings) : impl_(std::make_unique<Impl>(settings)) {}

SmtpSession::~SmtpSession() = default;

Outcome SmtpSession::send(const Letter& letter, milliseconds timeout) {
  return impl_->send(letter, timeout);
}

Outcome SmtpSession::check(milliseconds timeout) {
  return impl_->check(timeout);
}

void SmtpSession::disconnect() {
  impl_->disconnect();
}

void SmtpSession::cut() noexcept {
  impl_->cut();
}

}  // namespace postrider::mail
