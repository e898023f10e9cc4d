// Both sides send over the same number of connections, each with a thread. The server accepts and
// discards every mail, because one that stores them would be the bottleneck of both.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <future>
#include <stdexcept>
#include <thread>
#include <vector>

#include <curl/curl.h>

#include <postrider/publisher/mail.hpp>

#include "bench/publishers/race.hpp"
#include "support/servers/loopback.hpp"

namespace postrider::bench {
namespace {

class SmtpSink {
 public:
  SmtpSink() = default;
  ~SmtpSink() {
    ::shutdown(listener_, SHUT_RDWR);
    acceptor_.join();
    ::close(listener_);
  }
  SmtpSink(const SmtpSink&) = delete;
  SmtpSink& operator=(const SmtpSink&) = delete;

  [[nodiscard]] std::string url() const { return "smtp://127.0.0.1:" + std::to_string(port_); }

 private:
  void accept_all() const {
    std::vector<std::jthread> connections;
    for (int socket = 0; (socket = ::accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC)) >= 0;)
      connections.emplace_back(serve, socket);
  }

  // Neither client pipelines, so what has been received is never more than one command or mail.
  static void serve(int socket) {
    const int on = 1;
    ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    testing::send_all(socket, "220 sink\r\n");
    std::array<char, 4096> buffer{};
    std::string received;
    bool in_content = false;
    for (ssize_t size = 0; (size = ::recv(socket, buffer.data(), buffer.size(), 0)) > 0;) {
      received.append(buffer.data(), static_cast<std::size_t>(size));
      if (!received.ends_with(in_content ? "\r\n.\r\n" : "\r\n")) continue;
      in_content = received == "DATA\r\n";
      testing::send_all(socket, in_content ? "354 go on\r\n" : "250 OK\r\n");
      received.clear();
    }
    ::close(socket);
  }

  int port_ = 0;
  int listener_ = testing::listen_on_loopback(port_);
  std::thread acceptor_{[this] { accept_all(); }};
};

std::size_t read_mail(char* buffer, std::size_t size, std::size_t count, void* unsent) {
  auto& rest = *static_cast<std::string_view*>(unsent);
  const auto copied = rest.copy(buffer, size * count);
  rest.remove_prefix(copied);
  return copied;
}

void send_bare_mails(const std::string& url, std::atomic<std::size_t>& next, std::size_t messages) {
  const std::unique_ptr<CURL, void (*)(CURL*)> easy(curl_easy_init(), curl_easy_cleanup);
  const std::unique_ptr<curl_slist, void (*)(curl_slist*)> recipients(
      curl_slist_append(nullptr, "ann@example.com"), curl_slist_free_all);
  std::string_view unsent;
  curl_easy_setopt(easy.get(), CURLOPT_URL, url.c_str());
  curl_easy_setopt(easy.get(), CURLOPT_PROXY, "");
  curl_easy_setopt(easy.get(), CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy.get(), CURLOPT_UPLOAD, 1L);
  curl_easy_setopt(easy.get(), CURLOPT_MAIL_FROM, "shop@example.com");
  curl_easy_setopt(easy.get(), CURLOPT_MAIL_RCPT, recipients.get());
  curl_easy_setopt(easy.get(), CURLOPT_READFUNCTION, &read_mail);
  curl_easy_setopt(easy.get(), CURLOPT_READDATA, &unsent);
  for (auto number = next++; number < messages; number = next++) {
    const auto mail =
        "From: shop@example.com\r\nTo: ann@example.com\r\nSubject: Your order\r\n"
        "Date: Thu, 01 Jan 2026 00:00:00 +0000\r\nMessage-ID: <" +
        std::to_string(number) + "@example.com>\r\n\r\n" + payload + "\r\n";
    unsent = mail;
    if (curl_easy_perform(easy.get()) != CURLE_OK) throw std::runtime_error("the server refuses");
  }
}

}  // namespace

void race_mail(const Race& race) {
  curl_global_init(CURL_GLOBAL_DEFAULT);
  const SmtpSink sink;
  MailOptions options;
  options.url = sink.url();
  options.from = "shop@example.com";
  const auto bare = [&](std::size_t messages) {
    std::atomic<std::size_t> next{0};
    std::vector<std::future<void>> senders;
    for (std::size_t i = 0; i < options.connections; ++i) {
      senders.push_back(
          std::async(std::launch::async, send_bare_mails, options.url, std::ref(next), messages));
    }
    for (auto& sender : senders)
      sender.get();
  };
  race({.bare = bare,
        .publisher = [&] { return make_mail_publisher(options); },
        .divisor = 20,
        .only_payload =
            R"({"to":"ann@example.com","subject":"Your order","text":")" + payload + R"("})"});
}

}  // namespace postrider::bench
