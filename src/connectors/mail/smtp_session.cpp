#include "connectors/mail/smtp_session.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <new>
#include <set>
#include <string_view>
#include <utility>

#include <curl/curl.h>

#include "base/assert.hpp"
#include "base/mutex.hpp"
#include "base/percent_encoding.hpp"
#include "base/system.hpp"

namespace postrider::mail {
namespace {

/// A connection that was idle for longer is not reused, because it may have died silently.
constexpr long max_idle_s = 30;

// Left to itself libcurl prefers Kerberos and NTLM, which fail for the usual login of a mailbox.
constexpr const char* password_mechanisms = "AUTH=PLAIN;AUTH=LOGIN";
constexpr const char* challenge_mechanisms = "AUTH=CRAM-MD5;AUTH=DIGEST-MD5;AUTH=NTLM";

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

  void use_token(const std::string& token) {
    if (std::exchange(token_, token) != token) drop_connection();
  }

  SendResult send(const Letter& letter, milliseconds timeout) {
    const auto deadline = Deadline::after(timeout);
    auto ending = perform(letter, deadline);
    // Servers end a connection that was idle or has carried many mails. That is no outage.
    if (ending == Ending::other && !has_connected_ && dialogue_.is_at_start()) {
      drop_connection();
      ending = perform(letter, deadline);
    }
    if (turn_to_challenge_login(ending)) ending = perform(letter, deadline);
    auto result = dialogue_.result(ending, settings_.authority);
    // libcurl may keep the connection, and would take a late reply for that of the next mail.
    if (ending != Ending::success && !dialogue_.was_refused()) drop_connection();
    return result;
  }

  Result<std::string> check(milliseconds timeout);

  bool is_connected() {
    const MutexLock lock(mutex_);
    return !sockets_.empty();
  }

  /// Without the shutdown libcurl would say QUIT, and wait for a server that may be silent.
  void drop_connection() {
    shut_down_sockets();
    disconnect();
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
  Ending say(const std::string& command, Deadline deadline);
  bool turn_to_challenge_login(Ending ending);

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
  static int check_utf8(void* self, char* /*their_address*/, char* /*our_address*/,
                        int /*their_port*/, int /*our_port*/) noexcept;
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
  std::string token_;
  const char* mechanisms_ = password_mechanisms;
  bool needs_utf8_ = false;     ///< the current mail does
  bool offers_utf8_ = false;    ///< the current connection does
  bool lacks_utf8_ = false;     ///< and so the current mail was stopped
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
  if (!settings_.user.empty()) {
    set(CURLOPT_USERNAME, settings_.user.c_str());
    set(CURLOPT_LOGIN_OPTIONS, settings_.oauth ? "AUTH=XOAUTH2" : mechanisms_);
    if (settings_.oauth) {
      set(CURLOPT_XOAUTH2_BEARER, token_.c_str());
    } else {
      set(CURLOPT_PASSWORD, settings_.password.c_str());
    }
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
  set(CURLOPT_PREREQFUNCTION, &Impl::check_utf8);
  set(CURLOPT_PREREQDATA, this);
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
  has_connected_ = lacks_utf8_ = false;
  const std::string_view content = letter.content;
  needs_utf8_ = !is_ascii(content.substr(0, content.find("\r\n\r\n"))) ||
                !std::ranges::all_of(letter.recipients, is_ascii);
  const auto recipients = list_of(letter.recipients);
  const auto timeout = std::max(deadline.remaining(), milliseconds(1));  // 0 would mean none
  set(CURLOPT_MAIL_FROM, letter.sender.c_str());
  set(CURLOPT_MAIL_RCPT, recipients.get());
  set(CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(unsent_.size()));
  set(CURLOPT_TIMEOUT_MS, static_cast<long>(timeout.count()));
  // libcurl gives each reply two minutes unless it is told otherwise.
  set(CURLOPT_SERVER_RESPONSE_TIMEOUT,
      static_cast<long>(std::chrono::ceil<std::chrono::seconds>(timeout).count()));
  const auto code = curl_easy_perform(handle_.get());
  set(CURLOPT_MAIL_RCPT, static_cast<curl_slist*>(nullptr));
  return lacks_utf8_ ? Ending::utf8_missing : ending_of(code);
}

Ending SmtpSession::Impl::say(const std::string& command, Deadline deadline) {
  // libcurl decodes %XX in a custom command.
  const auto encoded = percent_encoded(command, [](char c, std::size_t) { return c != '%'; });
  if (!handle_) make_handle();
  set(CURLOPT_UPLOAD, 0L);
  set(CURLOPT_NOBODY, 1L);
  set(CURLOPT_CUSTOMREQUEST, encoded.c_str());
  return perform({}, deadline);
}

/// Returns true if the server offers no password login, so that the others are worth a try.
bool SmtpSession::Impl::turn_to_challenge_login(Ending ending) {
  if (ending != Ending::login_failed || dialogue_.tried_login() || settings_.oauth) return false;
  mechanisms_ = mechanisms_ == password_mechanisms ? challenge_mechanisms : password_mechanisms;
  drop_connection();
  return true;
}

Result<std::string> SmtpSession::Impl::check(milliseconds timeout) {
  const auto deadline = Deadline::after(timeout);
  const auto path = ":<" + settings_.from.address + ">";
  auto ending = say("MAIL FROM" + path, deadline);
  if (turn_to_challenge_login(ending)) ending = say("MAIL FROM" + path, deadline);
  const bool logged_in = dialogue_.logged_in();
  const bool has_begun = ending == Ending::success;
  // Postfix judges the client and the sender only when it is given a recipient.
  if (has_begun) ending = say("RCPT TO" + path, deadline);
  const auto outcome = dialogue_.result(ending, settings_.authority).outcome;
  if (ending != Ending::success) shut_down_sockets();
  disconnect();
  const bool is_no_recipient =
      outcome.kind == OutcomeKind::refused || outcome.kind == OutcomeKind::rejected;
  if (ending != Ending::success && !(has_begun && is_no_recipient)) {
    return Error{outcome.code == "auth_failed" ? ErrorCode::auth_failed : ErrorCode::unavailable,
                 Disposition::retry, outcome.detail, "mail", ""};
  }
  auto report = settings_.authority +
                (logged_in ? " accepted the login and the sender." : " accepted the sender.");
  if (!logged_in && !settings_.user.empty()) report += " It offers no login, so none was checked.";
  if (is_no_recipient) report += " It refused the sender's own address as a recipient.";
  return report + " Only sending shows whether it takes a mail.";
}

int SmtpSession::Impl::check_utf8(void* self, char* /*their_address*/, char* /*our_address*/,
                                  int /*their_port*/, int /*our_port*/) noexcept {
  auto& session = *static_cast<Impl*>(self);
  if (session.has_connected_) session.offers_utf8_ = session.dialogue_.offers_utf8();
  session.lacks_utf8_ = session.needs_utf8_ && !session.offers_utf8_;
  return session.lacks_utf8_ ? CURL_PREREQFUNC_ABORT : CURL_PREREQFUNC_OK;
}

curl_socket_t SmtpSession::Impl::open_socket(void* self, curlsocktype /*purpose*/,
                                             curl_sockaddr* address) noexcept {
  auto& session = *static_cast<Impl*>(self);
  const MutexLock lock(session.mutex_);
  session.has_connected_ = true;
  session.dialogue_ = {};  // libcurl may have said QUIT on an old connection first.
  if (session.is_cut_) return CURL_SOCKET_BAD;
  const auto socket = os::open_socket(address->family, address->socktype, address->protocol);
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

void SmtpSession::use_token(const std::string& token) {
  impl_->use_token(token);
}

SendResult SmtpSession::send(const Letter& letter, milliseconds timeout) {
  return impl_->send(letter, timeout);
}

Result<std::string> SmtpSession::check(milliseconds timeout) {
  return impl_->check(timeout);
}

bool SmtpSession::is_connected() const {
  return impl_->is_connected();
}

void SmtpSession::drop_connection() {
  impl_->drop_connection();
}

void SmtpSession::disconnect() {
  impl_->disconnect();
}

void SmtpSession::cut() noexcept {
  impl_->cut();
}

}  // namespace postrider::mail
