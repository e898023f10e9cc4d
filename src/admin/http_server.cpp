#include "admin/http_server.hpp"

#include <algorithm>
#include <array>
#include <list>
#include <optional>
#include <sstream>
#include <thread>
#include <utility>

#include <fmt/format.h>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/write.hpp>
// Beast uses std::aligned_storage, which C++23 deprecates.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>
#pragma GCC diagnostic pop

#include "base/shortage.hpp"

namespace postrider::admin {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;

constexpr std::uint32_t most_header_bytes = 16 * 1024;
constexpr std::size_t read_buffer_bytes = 80U << 10U;
// Far below the usual limit of 1024 descriptors, which the relay shares.
constexpr std::size_t most_connections = 128;
constexpr std::size_t most_deferred = 32;                // per pool
constexpr std::size_t most_streams = most_deferred / 2;  // so that they cannot fill a pool
constexpr std::chrono::seconds stream_interval{1};
constexpr std::chrono::seconds transfer_timeout{10};  // of a whole request, or a whole response
constexpr std::chrono::milliseconds accept_pause{100};

constexpr const char* content_security_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'";

Request request_of(http::request<http::string_body> message, std::string peer) {
  Request request;
  request.method = message.method_string();
  const std::string_view target = message.target();
  const auto mark = target.find('?');
  request.path = target.substr(0, mark);
  if (mark != target.npos) request.query = target.substr(mark + 1);
  for (const auto& field : message) {
    const auto [entry, first] = request.headers.try_emplace(lower_case(field.name_string()));
    if (!first) entry->second += ',';
    entry->second += std::string_view(field.value());
  }
  request.body = std::move(message.body());
  request.peer = std::move(peer);
  return request;
}

std::string serialized(const Response& response, bool with_body) {
  http::response_header<> header;
  header.result(response.status);
  header.set("Content-Type", response.content_type);
  if (response.content_type != event_stream_type)
    header.set("Content-Length", std::to_string(response.body.size()));
  header.set("Connection", "close");
  header.set("Cache-Control", "no-store");
  header.set("Content-Security-Policy", content_security_policy);
  header.set("Cross-Origin-Resource-Policy", "same-origin");
  header.set("Referrer-Policy", "no-referrer");
  header.set("X-Content-Type-Options", "nosniff");
  for (const auto& [name, value] : response.headers)
    header.set(name, value);
  std::ostringstream text;
  text << header;
  if (with_body) text << response.body;
  return std::move(text).str();
}

std::string server_sent_event(std::string_view body) {
  std::string event;
  for (const auto& line : split(body, '\n'))
    event += fmt::format("data: {}\n", line);
  return event + "\n";
}

Response refusal_of(error_code error, std::size_t max_body_bytes) {
  if (error == http::error::header_limit) return problem(431, "The headers exceed 16 KiB.");
  if (error == http::error::body_limit)
    return problem(413, fmt::format("The body exceeds {} KiB.", max_body_bytes >> 10U));
  return problem(400, "The request is not valid HTTP/1.1.");
}

// A defect in a handler must not take the relay with it.
template <class Make>
auto guarded(const Make& make) -> decltype(make()) {
  try {
    return make();
  } catch (const std::exception& thrown) {
    if (const auto shortage = describe_shortage(thrown); !shortage.empty())
      return problem(503, "The request failed: " + std::string(shortage));
    return problem(500, "Internal error. Please report this.");
  }
}

/// Threads for deferred work. `pending` belongs to the event loop.
struct WorkPool {
  asio::thread_pool threads;
  std::size_t pending = 0;
};

/// What the connections of a server share. The pools end before the loop that they post to.
struct Shared {
  explicit Shared(const ServerOptions& options)
      : max_body_bytes(options.max_body_bytes),
        commands{asio::thread_pool(options.command_threads)} {}

  const std::size_t max_body_bytes;
  Handler handler;
  std::size_t streams = 0;
  std::optional<asio::ssl::context> tls;
  asio::io_context loop;
  WorkPool monitoring{asio::thread_pool(1)};
  WorkPool commands;
};

/// handshake → read → handle → write → drain; a stream goes from write back to handle. Kept alive
/// by its pending operation.
class Connection : public std::enable_shared_from_this<Connection> {
 public:
  Connection(tcp::socket socket, Shared& shared)
      : shared_(shared), socket_(std::move(socket)), timer_(shared.loop) {
    parser_.header_limit(most_header_bytes);
    parser_.body_limit(shared.max_body_bytes);
  }

  ~Connection() {
    if (last_event_) --shared_.streams;
  }

  void start() {
    start_timer();
    if (!shared_.tls) return read();
    tls_.emplace(socket_, *shared_.tls);
    tls_->async_handshake(asio::ssl::stream_base::server,
                          [self = shared_from_this()](error_code error) {
                            if (!error) self->read();
                          });
  }

  void close() {
    error_code ignored;
    socket_.close(ignored);
  }

  [[nodiscard]] bool waits_for_client() const { return !deferred_; }

 private:
  void start_timer() {
    timer_.expires_after(transfer_timeout);
    timer_.async_wait([weak = weak_from_this()](error_code error) {
      if (const auto self = weak.lock(); self && !error) self->close();
    });
  }

  void read() {
    auto done = [self = shared_from_this()](error_code error, std::size_t) {
      if (error) return self->write(refusal_of(error, self->shared_.max_body_bytes));
      self->invite_body();
    };
    if (tls_) return http::async_read_header(*tls_, input_, parser_, std::move(done));
    http::async_read_header(socket_, input_, parser_, std::move(done));
  }

  // A client that sends `Expect: 100-continue` holds its body back until it is asked for it.
  void invite_body() {
    constexpr unsigned http_1_1 = 11;
    if (parser_.is_done()) return handle();
    const auto& header = parser_.get();
    if (header.version() < http_1_1 || lower_case(header[http::field::expect]) != "100-continue")
      return read_body();
    send("HTTP/1.1 100 Continue\r\n\r\n", &Connection::read_body);
  }

  void read_body() {
    auto done = [self = shared_from_this()](error_code error, std::size_t) {
      if (error) return self->write(refusal_of(error, self->shared_.max_body_bytes));
      self->handle();
    };
    if (tls_) return http::async_read(*tls_, input_, parser_, std::move(done));
    http::async_read(socket_, input_, parser_, std::move(done));
  }

  void handle() {
    error_code ignored;
    auto request =
        request_of(parser_.release(), socket_.remote_endpoint(ignored).address().to_string());
    with_body_ = request.method != "HEAD";
    if (!with_body_) request.method = "GET";
    // One framing only, so that no proxy can disagree with us about where a request ends.
    const bool chunked = !request.headers.contains("content-length") &&
                         lower_case(request.header("transfer-encoding")) == "chunked";
    if ((request.headers.contains("transfer-encoding") && !chunked) ||
        request.header("content-length").find(',') != std::string_view::npos) {
      return write(problem(400, "Send the body either in chunks or with one Content-Length."));
    }
    request_ = std::move(request);
    answer();
  }

  void answer() {
    auto reply = guarded([&] { return shared_.handler(request_); });
    if (const auto* response = std::get_if<Response>(&reply)) return write(*response);
    defer(std::get<Deferred>(std::move(reply)));
  }

  void defer(Deferred work) {
    auto& pool = work.pool == Pool::commands ? shared_.commands : shared_.monitoring;
    if (pool.pending == most_deferred) {
      return write(problem(503, "Too many requests are waiting. Try again later."));
    }
    ++pool.pending;
    deferred_ = true;
    wants_stream_ = work.stream && with_body_;
    timer_.cancel();  // database calls have deadlines of their own
    asio::post(pool.threads,
               [self = shared_from_this(), make = std::move(work.make), &pool]() mutable {
                 auto& loop = self->shared_.loop;
                 asio::post(loop, [self = std::move(self), response = guarded(make), &pool] {
                   --pool.pending;
                   self->deferred_ = false;
                   self->write(response);
                 });
               });
  }

  void write(const Response& response) {
    if (wants_stream_ && response.status == 200) return write_event(response.body);
    if (last_event_) return close();
    send(serialized(response, with_body_), &Connection::finish);
  }

  void write_event(const std::string& body) {
    // An empty comment tells each side whether the other is still there.
    auto text = body == last_event_ ? ":\n\n" : server_sent_event(body);
    if (!last_event_) {
      if (shared_.streams == most_streams)
        return write(problem(503, "Too many streams are open. Poll instead."));
      ++shared_.streams;
      text = serialized({200, event_stream_type, text, {{"X-Accel-Buffering", "no"}}}, true);
    }
    last_event_ = body;
    send(std::move(text), &Connection::answer_later);
  }

  void answer_later() {
    timer_.expires_after(stream_interval);
    timer_.async_wait([self = shared_from_this()](error_code error) {
      if (!error) self->answer();
    });
  }

  void send(std::string text, void (Connection::*then)()) {
    start_timer();
    output_ = std::move(text);
    auto done = [self = shared_from_this(), then](error_code error, std::size_t) {
      if (!error) (*self.*then)();
    };
    if (tls_) return asio::async_write(*tls_, asio::buffer(output_), std::move(done));
    asio::async_write(socket_, asio::buffer(output_), std::move(done));
  }

  void finish() {
    error_code error;
    socket_.shutdown(tcp::socket::shutdown_send, error);
    if (!error) drain();
  }

  // Closing with unread input would reset the connection, and the client could lose the response.
  void drain() {
    socket_.async_read_some(asio::buffer(discarded_),
                            [self = shared_from_this()](error_code error, std::size_t) {
                              if (!error) self->drain();
                            });
  }

  Shared& shared_;
  tcp::socket socket_;
  std::optional<asio::ssl::stream<tcp::socket&>> tls_;
  asio::steady_timer timer_;
  boost::beast::flat_buffer input_{read_buffer_bytes};
  http::request_parser<http::string_body> parser_;
  std::string output_;
  std::array<char, 4096> discarded_{};
  Request request_;
  std::optional<std::string> last_event_;  // set once a stream has begun
  bool wants_stream_ = false;
  bool with_body_ = true;
  bool deferred_ = false;
};

class BeastServer final : public HttpServer {
 public:
  BeastServer(const ServerOptions& options, Handler handler) : shared_(options) {
    shared_.handler = std::move(handler);
  }

  ~BeastServer() override {
    shared_.loop.stop();
    if (thread_.joinable()) thread_.join();
  }

  Result<void> use_tls(const ServerOptions& options) {
    using Context = asio::ssl::context;
    auto& tls = shared_.tls.emplace(Context::tls_server);
    tls.set_options(Context::no_sslv3 | Context::no_tlsv1 | Context::no_tlsv1_1);
    error_code error;
    tls.use_certificate_chain_file(options.certificate_file, error);
    if (!error) tls.use_private_key_file(options.key_file, Context::pem, error);
    if (!error) return {};
    return config_error(
        fmt::format("the certificate '{}' with the key '{}' cannot be used: {}. Give two readable "
                    "PEM files that belong together.",
                    options.certificate_file, options.key_file, error.message()));
  }

  Result<void> listen(const ListenAddress& address) {
    error_code error;
    const tcp::endpoint endpoint(asio::ip::make_address(address.ip, error), address.port);
    const auto host = endpoint.address().is_v6() ? fmt::format("[{}]", address.ip) : address.ip;
    if (!error) acceptor_.open(endpoint.protocol(), error);
    if (!error) acceptor_.set_option(tcp::acceptor::reuse_address(true), error);
    if (!error) acceptor_.bind(endpoint, error);
    if (!error) acceptor_.listen(tcp::acceptor::max_listen_connections, error);
    if (error) {
      return Error{ErrorCode::unavailable, Disposition::stop,
                   fmt::format("cannot listen on {}:{}: {}. Choose another address.", host,
                               address.port, error.message()),
                   "admin", ""};
    }
    url_ = fmt::format("{}://{}:{}", shared_.tls ? "https" : "http", host,
                       acceptor_.local_endpoint(error).port());
    accept();
    thread_ = std::thread([this] { shared_.loop.run(); });
    return {};
  }

  std::string url() const override { return url_; }

 private:
  void accept() {
    acceptor_.async_accept([this](error_code error, tcp::socket socket) {
      if (error) return accept_later();
      make_room();
      const auto connection = std::make_shared<Connection>(std::move(socket), shared_);
      connections_.push_back(connection);
      connection->start();
      accept();
    });
  }

  // Without free descriptors the next accept would fail at once, and the loop would spin.
  void accept_later() {
    pause_.expires_after(accept_pause);
    pause_.async_wait([this](error_code) { accept(); });
  }

  // The oldest slow client makes way: refusing new ones would let it lock everybody out.
  void make_room() {
    static_assert(2 * most_deferred < most_connections, "some connection waits for its client");
    connections_.remove_if([](const auto& each) { return each.expired(); });
    if (connections_.size() < most_connections) return;
    const auto oldest =
        std::find_if(connections_.begin(), connections_.end(),
                     [](const auto& each) { return each.lock()->waits_for_client(); });
    oldest->lock()->close();
    connections_.erase(oldest);
  }

  Shared shared_;
  tcp::acceptor acceptor_{shared_.loop};
  asio::steady_timer pause_{shared_.loop};
  std::list<std::weak_ptr<Connection>> connections_;  // oldest first
  std::string url_;
  std::thread thread_;
};

}  // namespace

Result<std::unique_ptr<HttpServer>> serve(const ServerOptions& options, Handler handler) {
  auto server = std::make_unique<BeastServer>(options, std::move(handler));
  if (!options.certificate_file.empty()) {
    if (auto usable = server->use_tls(options); !usable) return usable.error();
  }
  if (auto listening = server->listen(options.address); !listening) return listening.error();
  return std::unique_ptr<HttpServer>(std::move(server));
}

}  // namespace postrider::admin
