#include "daemon/handler_options.hpp"

#include "cli/command.hpp"

namespace postrider::cli {

void add_handler_options(Command app, HandlerOptions& chosen) {
  auto http = app.option("--http", "URL", chosen.http,
                         "Handler endpoint that receives one POST request per attempt");
  app.option("--http-header", "'NAME: VALUE'", chosen.http_headers,
             "Request header; may be repeated, and may use ${VARIABLE}")
      .repeatable()
      .needs(http);
  app.option("--http-ca-file", "FILE", chosen.http_ca_file,
             "CA certificates for HTTPS [default: the system's]")
      .needs(http);
  app.option("--http-timeout", "DURATION", chosen.http_timeout,
             "Timeout for the response [default: the attempt's timeout]")
      .needs(http);
  app.option("--http-connect-timeout", "DURATION", chosen.http_connect_timeout,
             "Timeout for connecting [default: 10s]")
      .needs(http);
  app.command_line("--exec", chosen.exec, "Handler command that is started once for each attempt")
      .excludes(http);
  app.choice("--exec-output", "discard|tail|inherit", chosen.exec_output,
             "Whether to discard the command's output, show its end after a failure, or show "
             "all of it [default: discard]");
  app.flag("--exec-retry-all", chosen.exec_retry_all,
           "Retry after every exit code other than 0, not only after 75");
  app.command_line("--stdio", chosen.stdio,
                   "Handler command that keeps running and communicates over standard input and "
                   "output, or - for the parent process")
      .excludes(http);
  app.flag("--relay", chosen.relay,
           "Also deliver events from this process, as `postrider relay --loop` does");
  app.option("--log-level", "debug|info|warning|error", chosen.log_level,
             "Minimum log level [default: info]");
  app.option("--log-format", "auto|json|text", chosen.log_format,
             "Log format; auto is text on a terminal and JSON elsewhere [default: auto]");
}

int handler_count(const HandlerOptions& chosen) {
  return int{!chosen.exec.empty()} + int{!chosen.http.empty()} + int{!chosen.stdio.empty()};
}

const char* find_handler_fault(const HandlerOptions& chosen) {
  return chosen.exec_retry_all && chosen.exec.empty() ? "--exec-retry-all requires --exec" : "";
}

}  // namespace postrider::cli
