#include "connectors/http/http_transfer.hpp"

#include <fcntl.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstdlib>
#include <new>
#include <utility>

#include <fmt/format.h>

#include "base/assert.hpp"
#include "base/system.hpp"
#include "connectors/http/http_errors.hpp"

namespace postrider::http {
namespace {

constexpr int first_final_status = 200;
// A connection is used again for no longer than that: its name may have moved on.
constexpr long most_age_s = 300;

long milliseconds_of(milliseconds time) {
  return static_cast<long>(time.count());
}

// libcurl's error buffer keeps only the first message of a request, which can be about an old
// connection that it has closed on the way. The debug callback sees every message.
int keep_certificate_alert(CURL* /*handle*/, curl_infotype kind, char* bytes, std::size_t size,
                           void* buffer) noexcept {
  const std::string_view message(bytes, size);
  if (kind == CURLINFO_TEXT && is_certificate_alert(message)) {
    auto* const kept = static_cast<char*>(buffer);
    kept[message.copy(kept, CURL_ERROR_SIZE - 1)] = '\0';
  }
  return 0;
}

}  // namespace

Transfer::Transfer(const RequestSettings& settings) : settings_(settings) {
  handle_.reset(curl_easy_init());
  if (!handle_) throw std::bad_alloc();
  set_up();
  set_up_tls();
}

// Setting an option fails only for want of memory, or for one that this libcurl does not know. The
// build is made against 7.88, and what is set here guards others: nothing is sent without it.
template <class Value>
void Transfer::set(CURLoption option, Value value) {
  const auto done = curl_easy_setopt(handle_.get(), option, value);
  if (done == CURLE_OUT_OF_MEMORY) throw std::bad_alloc();
  POSTRIDER_ASSERT(done == CURLE_OK);
}

void Transfer::set_up() {
  const auto& options = settings_.options;
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_DEBUGFUNCTION, &keep_certificate_alert);
  set(CURLOPT_DEBUGDATA, error_message_.data());
  // A look-up of a name cannot be ended; with this it is left to itself and not waited for.
  set(CURLOPT_QUICK_EXIT, 1L);
  set(CURLOPT_PATH_AS_IS, 1L);
  set(CURLOPT_PROTOCOLS_STR, "http,https");
  set(CURLOPT_FOLLOWLOCATION, 0L);
  if (!settings_.uses_proxy_variables) {
    set(CURLOPT_PROXY, options.proxy.c_str());  // An empty one turns off that of the environment.
    set(CURLOPT_NOPROXY, "");
    set(CURLOPT_HTTPPROXYTUNNEL, 1L);
  }
  set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
  set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
  set(CURLOPT_USERAGENT, "postrider/" POSTRIDER_VERSION);
  set(CURLOPT_CONNECTTIMEOUT_MS, milliseconds_of(options.connect_timeout));
  set(CURLOPT_MAXAGE_CONN, static_cast<long>(settings_.max_idle.count()));
  set(CURLOPT_MAXLIFETIME_CONN, most_age_s);
  set(CURLOPT_OPENSOCKETFUNCTION, &Transfer::open_socket);
  set(CURLOPT_OPENSOCKETDATA, this);
  set(CURLOPT_PREREQFUNCTION, &Transfer::on_connected);
  set(CURLOPT_PREREQDATA, this);
  set(CURLOPT_HEADERFUNCTION, &Transfer::on_header);
  set(CURLOPT_HEADERDATA, this);
  set(CURLOPT_WRITEFUNCTION, &Transfer::on_body);
  set(CURLOPT_WRITEDATA, this);
}

void Transfer::set_up_tls() {
  const auto& options = settings_.options;
  set(CURLOPT_SSL_VERIFYPEER, 1L);
  set(CURLOPT_SSL_VERIFYHOST, 2L);
  set(CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
  if (!options.ca_file.empty()) {
    set(CURLOPT_CAINFO, options.ca_file.c_str());
    set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  } else {
    // OpenSSL reads these variables for the other destinations, but libcurl does not.
    for (const auto& [option, name] :
         {std::pair(CURLOPT_CAINFO, "SSL_CERT_FILE"), std::pair(CURLOPT_CAPATH, "SSL_CERT_DIR")}) {
      // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing in Postrider changes the environment
      const char* const path = std::getenv(name);
      if (path != nullptr && *path != '\0') set(option, path);
    }
  }
  if (!options.certificate_file.empty()) {
    set(CURLOPT_SSLCERT, options.certificate_file.c_str());
    set(CURLOPT_SSLKEY, options.key_file.c_str());
  }
}

// Parsed once: libcurl would do it for each request, which is an eighth of its work. What it cannot
// parse is left to it as text, and fails as a request.
void Transfer::set_url(std::string url) {
  if (url == url_) return;
  url_ = std::move(url);
  parsed_url_.reset(curl_url());
  if (!parsed_url_) throw std::bad_alloc();
  const auto parsed =
      curl_url_set(parsed_url_.get(), CURLUPART_URL, url_.c_str(), CURLU_PATH_AS_IS);
  set(CURLOPT_URL, url_.c_str());
  set(CURLOPT_CURLU, parsed == CURLUE_OK ? parsed_url_.get() : nullptr);
}

void Transfer::set_lines(HeaderLines lines) {
  lines_ = std::move(lines);
  links_.resize(lines_.size());
  curl_slist* next = nullptr;
  for (auto i = lines_.size(); i-- > 0;)
    next = &(links_[i] = {lines_[i].data(), next});
  set(CURLOPT_HTTPHEADER, next);
}

void Transfer::set_body(std::shared_ptr<const std::string> body) {
  body_ = std::move(body);
  if (!body_) return set(CURLOPT_HTTPGET, 1L);
  set(CURLOPT_POSTFIELDS, body_->data());
  set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body_->size()));
}

void Transfer::set_deadline(std::optional<milliseconds> timeout) noexcept {
  deadline_ = timeout ? std::optional(system_clock().steady() + *timeout) : std::nullopt;
}

void Transfer::begin(Request request) {
  attempt_ = request.attempt;
  answer_ = Answer(settings_.max_body_bytes);
  connect_only_ = request.connect_only;
  sent_ = connected_ = refused_address_ = opened_socket_ = false;
  error_message_.front() = '\0';
  set_url(std::move(request.url));
  set_lines(std::move(request.lines));
  set_body(std::move(request.body));
  set(CURLOPT_CUSTOMREQUEST, request.method);
  if (const auto& key = request.signing_key) {
    set(CURLOPT_AWS_SIGV4, key->scope.c_str());
    set(CURLOPT_USERNAME, key->access_key_id.c_str());
    set(CURLOPT_PASSWORD, key->secret_access_key.c_str());
  }
  // To libcurl, 0 means no timeout.
  set(CURLOPT_TIMEOUT_MS,
      request.timeout ? milliseconds_of(std::max(*request.timeout, milliseconds(1))) : 0L);
}

Response Transfer::end(CURLcode code) {
  if (code != CURLE_OK) {
    code = real_cause(code);
    if (code == CURLE_SSL_CLIENTCERT || (code == CURLE_SEND_ERROR && !has_written())) sent_ = false;
  }
  Response response{attempt_, std::nullopt, sent_ ? status() : 0, std::exchange(answer_, {}), code,
                    sent_,    connected_};
  deadline_.reset();
  // Whatever becomes of the rest of the answer: with its status it has been given.
  if (response.status < first_final_status) response.fault = fault_of(code);
  set_lines({});
  if (opened_socket_) set(CURLOPT_VERBOSE, 0L);
  set(CURLOPT_POSTFIELDS, static_cast<const char*>(nullptr));
  body_.reset();
  return response;
}

int Transfer::status() const {
  return static_cast<int>(number(CURLINFO_RESPONSE_CODE));
}

long Transfer::number(CURLINFO info) const {
  long value = 0;
  curl_easy_getinfo(handle_.get(), info, &value);
  return value;
}

// libcurl reports a refused tunnel and a refused client certificate as broken connections.
CURLcode Transfer::real_cause(CURLcode code) const {
  if (!sent_ && !settings_.options.proxy.empty()) {
    constexpr long first_refusal = 300;
    if (code == CURLE_COULDNT_CONNECT || number(CURLINFO_HTTP_CONNECTCODE) >= first_refusal) {
      return CURLE_PROXY;
    }
  }
  // In TLS 1.3 the client finishes its handshake before the server has checked its certificate. The
  // refusal then shows as an alert in place of the response, or as a failure of the first write.
  const bool alert = !(sent_ && status() != 0) && is_certificate_alert(error_message_.data());
  const bool hung_up =
      code == CURLE_SEND_ERROR && opened_socket_ && url_.starts_with("https:") && !has_written();
  return alert || hung_up ? CURLE_SSL_CLIENTCERT : code;
}

bool Transfer::has_written() const {
  return number(CURLINFO_REQUEST_SIZE) > 0;
}

Outcome Transfer::fault_of(CURLcode code) const {
  if (!sent_ && refused_address_ && !opened_socket_) {
    return Outcome::unavailable(
        "address_refused",
        fmt::format("{} leads to an address that is not public. Correct the URL, or name the "
                    "address in `allow`.",
                    settings_.authority));
  }
  return fault_outcome(code, sent_, settings_.authority);
}

curl_socket_t Transfer::open_socket(void* self, curlsocktype /*purpose*/,
                                    curl_sockaddr* address) noexcept {
  auto& transfer = *static_cast<Transfer*>(self);
  const auto target = address_of(address->addr);
  if (!target || !transfer.settings_.guard.allows(*target)) {
    transfer.refused_address_ = true;
    return CURL_SOCKET_BAD;
  }
  transfer.opened_socket_ = true;
  // Only the first request of a connection can meet a refused certificate, and needs the messages.
  curl_easy_setopt(transfer.handle(), CURLOPT_VERBOSE, 1L);
  return os::open_socket(address->family, address->socktype, address->protocol);
}

int Transfer::on_connected(void* self, char* /*their_address*/, char* /*our_address*/,
                           int /*their_port*/, int /*our_port*/) noexcept {
  auto& transfer = *static_cast<Transfer*>(self);
  transfer.connected_ = transfer.connect_only_;
  if (transfer.connect_only_ || (transfer.sent_ && transfer.has_written())) {
    return CURL_PREREQFUNC_ABORT;
  }
  transfer.sent_ = true;
  transfer.set_deadline(transfer.settings_.header_timeout);
  return CURL_PREREQFUNC_OK;
}

std::size_t Transfer::on_header(char* bytes, std::size_t size, std::size_t count,
                                void* self) noexcept {
  const auto total = size * count;
  auto& transfer = *static_cast<Transfer*>(self);
  if (!transfer.answer_.take_header({bytes, total})) return 0;
  if (transfer.answer_.has_all_headers() && transfer.status() >= first_final_status) {
    // Only the body tells a page, which may be streamed, from a plain "OK" with the same label.
    constexpr milliseconds page_timeout{5000};
    const auto timeout = transfer.settings_.body_timeout;
    transfer.set_deadline(timeout && transfer.answer_.is_labelled_html() ? page_timeout : timeout);
  }
  return total;
}

std::size_t Transfer::on_body(char* bytes, std::size_t size, std::size_t count,
                              void* self) noexcept {
  const auto total = size * count;
  return static_cast<Transfer*>(self)->answer_.take_body({bytes, total}) ? total : 0;
}

}  // namespace postrider::http
