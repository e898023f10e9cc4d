#include "config/load.hpp"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "config/check.hpp"
#include "config/document.hpp"
#include "config/keys.hpp"
#include "config/schedule_check.hpp"
#include "config/secret_files.hpp"
#include "config/settings_check.hpp"
#include "config/store_url.hpp"
#include "config/stores.hpp"
#include "config/toml_file.hpp"
#include "config/typed_text.hpp"
#include "config/unknown_key.hpp"
#include "config/warnings.hpp"
#include "registry/registry.hpp"

namespace postrider::config {
namespace {

constexpr std::size_t max_file_mebibytes = 1;
constexpr std::size_t max_reported_problems = 100;
constexpr auto to_variable = "POSTRIDER_TO";
constexpr auto default_queues_variable = "POSTRIDER_DEFAULT_QUEUES";
constexpr auto application_store_variable = "DATABASE_URL";

class Loader {
 public:
  /// With a `store_name`, the configuration is a template. An empty one stands for all stores.
  /// The file's text is left in `request`.
  explicit Loader(LoadRequest& request, std::optional<std::string> store_name = {})
      : request_(&request), store_name_(std::move(store_name)) {}

  Loaded run() {
    if (request_->path) read_file(*request_->path);
    const auto in_file = loaded_.settings.receive;
    read_environment();
    for (const auto& override : request_->overrides)
      read_override(override);
    choose_consumer(in_file);
    read_store();
    read_route_without_file();
    if (store_name_) finish_template();
    read_worker_queues();
    read_queue_concurrency();
    take_implied_settings();
    check_settings();
    check_schedules();
    for (auto& finding :
         check_variable_names(request_->variable_names, known_variables_, request_->environment))
      warn(std::move(finding));
    return std::move(loaded_);
  }

 private:
  void problem(std::string origin, std::string message) {
    loaded_.problems.push_back({std::move(origin), std::move(message)});
  }

  void warn(std::optional<Finding> finding) {
    if (finding) loaded_.findings.push_back(std::move(*finding));
  }

  std::string at(int line) const {
    return line > 0 ? fmt::format("{}:{}", *request_->path, line) : *request_->path;
  }

  void read_file(const std::string& path) {
    const auto text = request_->text ? Result<std::string>(*request_->text)
                                     : read_toml_file(path, max_file_mebibytes);
    if (!text) {
      const bool missing = text.error().code == ErrorCode::not_found;
      return problem(path, text.error().message + (missing ? " `postrider init` writes one." : ""));
    }
    request_->text = *text;
    if (!request_->document) request_->document = std::make_shared<Document>(read_document(*text));
    const auto& document = *request_->document;
    if (!document.fault.empty()) {
      return problem(at(document.fault_line),
                     document.fault + ". Correct the line; the file is written in TOML.");
    }
    read(document);
  }

  void read(const Document& document) {
    for (const int line : document.route_lines)
      add_route(at(line));
    schedules_.resize(document.schedule_lines.size());
    loaded_.settings.schedules.resize(schedules_.size());
    for (std::size_t i = 0; i < schedules_.size(); ++i)
      schedules_[i].line = document.schedule_lines[i];
    for (const auto& entry : document.entries) {
      if (loaded_.problems.size() >= max_reported_problems) return give_up_on_file();
      read_entry(entry);
    }
    for (std::size_t i = 0; i < route_origins_.size(); ++i)
      finish_route(i);
    for (auto& schedule : schedules_)
      check_required(schedule);
  }

  void give_up_on_file() {
    problem(*request_->path, "the rest of the file was not checked. Correct these lines first.");
    route_has_problem_.assign(route_has_problem_.size(), true);
    for (auto& schedule : schedules_)
      schedule.faulty = true;
  }

  void add_route(std::string origin) {
    route_origins_.push_back(std::move(origin));
    route_has_problem_.push_back(false);
    route_names_.emplace_back();
    loaded_.settings.routes.emplace_back();
  }

  void finish_route(std::size_t number) {
    auto& route = loaded_.settings.routes[number].route;
    route.destination = tidy_url(route.destination);
    check_required(number);
    if (!route_has_problem_[number]) check_kind(number);
    take_defaults_of_destination(number);
    if (route_names_[number].count("job") != 0) make_job_route(number);
  }

  void read_entry(const Entry& entry) {
    const auto before = loaded_.problems.size();
    const auto* key = find_key(entry.section, entry.name);
    if (key == nullptr) {
      problem(at(entry.line), unknown_key(entry));
    } else {
      set(*key, entry.value, entry.element, at(entry.line));
    }
    if (entry.element < 0) return;
    const auto element = static_cast<std::size_t>(entry.element);
    const bool faulty = loaded_.problems.size() > before;
    if (entry.section == "schedules") {
      schedules_[element].key_lines.emplace(entry.name, entry.line);
      schedules_[element].faulty |= faulty;
      return;
    }
    if (entry.section == "routes") route_names_[element].emplace(entry.name, at(entry.line));
    if (faulty) route_has_problem_[element] = true;
  }

  void read_environment() {
    for (const auto& key : all_keys())
      read_variable(key, environment_name, -1);
  }

  /// Returns the name of the key's variable if that is set.
  std::optional<std::string> read_variable(const Key& key, std::string (*name_of)(const Key&),
                                           int element) {
    auto name = name_of(key);
    if (name.empty()) return std::nullopt;
    known_variables_.push_back(name);
    const auto text = request_->environment(name);
    if (!text) return std::nullopt;
    set(key, value_from_text(key, *text), element, name);
    return name;
  }

  /// Several consumers may share a file, and only one of them may have the former name's receipts.
  void choose_consumer(const ReceiveSettings& in_file) {
    auto& own = loaded_.settings.receive;
    const bool is_another =
        !in_file.given_consumer.empty() && own.given_consumer != in_file.given_consumer;
    if (is_another && own.renamed_from == in_file.renamed_from && !own.renamed_from.empty() &&
        own.given_consumer != own.renamed_from) {
      problem(origin_of(*request_, loaded_, "receive", "renamed_from"),
              fmt::format("the file says that '{}' was renamed from '{}', so '{}' would share its "
                          "receipts. Move renamed_from to the flags or the environment of the "
                          "renamed consumer.",
                          in_file.given_consumer, own.renamed_from, own.given_consumer));
    }
    own.consumer = own.renamed_from.empty() ? own.given_consumer : own.renamed_from;
  }

  void read_store() {
    const auto& key = *find_key("", "store");
    auto reader = WrittenFor::postrider;
    if (const auto own = own_url())
      set(key, {*own}, -1, origin_of(*request_, loaded_, "stores", "urls"));
    const auto url = request_->environment(application_store_variable).value_or("");
    if (find_value(loaded_, key, -1) == nullptr && loaded_.problems.empty()) {
      if (!url.empty()) set(key, value_from_text(key, url), -1, application_store_variable);
      reader = WrittenFor::application;
    }
    auto& settings = loaded_.settings;
    if (have_same_secret(url, settings.store))
      loaded_.secret_variables.names.insert(application_store_variable);
    settings.receive.from = tidy_url(settings.receive.from);
    settings.worker_source.url = tidy_url(settings.worker_source.url);
    if (settings.store.empty() || (is_for_all_stores() && varies("store"))) return;
    const auto origin = origin_of(*request_, loaded_, "", "store");
    const auto store = translate_store_url(settings.store, reader);
    // A URL that cannot be used is an error of the configuration, even when a flag gives it.
    if (!store) return problem(origin == "--store" ? "store" : origin, store.error().message);
    settings.store = store->url;
    for (auto& value : settings.file_values) {
      if (value.key == &key) translate_when_read(value, reader);
    }
    if (!store->schema.empty() && settings.names.schema.empty()) {
      set(*find_key("", "schema"), {store->schema}, -1, origin);
      schema_is_in_url_ = store->schema != "public";
    }
    if (auto fault = sqlite_path_fault(settings.store))
      problem(origin == "--store" ? "store" : origin, std::move(*fault));
    if (store->ignored.empty()) return;
    warn(Finding{"url_parameter_ignored", FindingSeverity::note, origin,
                 fmt::format("these parameters of the URL are ignored: {}.",
                             fmt::join(store->ignored, ", ")),
                 "They only concern the application's own database driver.",
                 "No action is needed."});
  }

  [[nodiscard]] bool is_for_all_stores() const { return store_name_ && store_name_->empty(); }
  [[nodiscard]] bool varies(const char* name) const {
    return varying_.contains({find_key("", name), -1});
  }
  /// A URL on the command line takes precedence over `stores.urls`.
  [[nodiscard]] bool uses_listed_urls() const {
    return !loaded_.settings.stores.urls.empty() &&
           std::ranges::count(request_->overrides, std::string("store"), &Override::key) == 0;
  }
  [[nodiscard]] std::optional<std::string> own_url() const {
    if (!store_name_ || !uses_listed_urls()) return std::nullopt;
    return listed_url(loaded_.settings.stores, *store_name_);
  }

  void finish_template() {
    const bool differ = varies("store") || varies("schema") || varies("prefix");
    const auto needs_name = [](const auto& value) {
      return !value.first->section.starts_with("routes");
    };
    if (is_for_all_stores() && (differ || uses_listed_urls())) {
      describe_process();
    } else if (is_for_all_stores() && loaded_.problems.empty() &&
               (request_->destinations || std::ranges::any_of(varying_, needs_name))) {
      // Otherwise the URL is enough, as for a client's worker that is given one store's URL.
      problem(origin_of(*request_, loaded_, "", "store"),
              "all [stores] would have the same tables. Put {store} into store, schema or prefix, "
              "or name this store with POSTRIDER_STORE_NAME.");
    }
    loaded_.settings.pool.serves_many_stores = request_->among_many || loaded_.for_each_store;
    if (auto& pool = loaded_.settings.pool; pool.serves_many_stores) {
      const auto* const given = find_value(loaded_, *find_key("pool", "max_connections"), -1);
      pool.scope = given != nullptr ? PoolScope::server : PoolScope::url_within_server;
    }
    loaded_.shares_database =
        request_->among_many && (varies("schema") || varies("prefix") || schema_is_in_url_);
    if (loaded_.for_each_store) loaded_.shares_database = !varies("store") && !uses_listed_urls();
    check_stores(*request_, loaded_);
    check_own_archive();
  }

  /// A line of an archive does not say which store has written it.
  void check_own_archive() {
    const auto& settings = loaded_.settings;
    const bool is_alone = settings.stores.query.empty() && listed_stores(settings.stores).empty();
    if (is_alone || settings.archive_file.empty() ||
        varying_.contains({find_key("retention", "archive_file"), -1}))
      return;
    problem(origin_of(*request_, loaded_, "retention", "archive_file"),
            "all [stores] would share one archive, so a replay would send the events of other "
            "stores. Put {store} into retention.archive_file.");
  }

  void describe_process() {
    auto& settings = loaded_.settings;
    if (settings.stores.query_url.empty() && !varies("store")) {
      settings.stores.query_url = settings.store;
      for (auto& value : settings.file_values) {
        if (value.key == find_key("", "store")) value.key = find_key("stores", "query_url");
      }
    }
    settings.store.clear();
    settings.names = {};
    loaded_.for_each_store = std::make_shared<const LoadRequest>(*request_);
  }

  /// Makes the route of --to or POSTRIDER_TO.
  void read_route_without_file() {
    const auto flag = std::ranges::find(request_->overrides, std::string("to"), &Override::key);
    const bool by_flag = flag != request_->overrides.end();
    const auto url = by_flag ? flag->value : request_->environment(to_variable).value_or("");
    const bool referenced = std::ranges::count(known_variables_, to_variable) > 0;
    known_variables_.emplace_back(to_variable);
    if (url.empty()) return;
    const std::string origin = by_flag ? flag->origin : to_variable;
    if (!route_origins_.empty()) {
      if (!by_flag && (referenced || !request_->destinations)) return;
      return problem(origin,
                     fmt::format("{} has routes of its own. Set `to` in the file instead of "
                                 "{}, or remove the routes from it.",
                                 *request_->path, origin));
    }
    const auto before = loaded_.problems.size();
    add_route(origin);
    const auto& to = *find_key("routes", "to");
    set(*find_key("routes", "name"), {std::string("all")}, 0, origin);
    set(to, value_from_text(to, url), 0, origin);
    route_names_[0] = {{"name", origin}, {"to", origin}};
    for (const auto& key : all_keys()) {
      const auto variable = read_variable(key, route_environment_name, 0);
      if (variable && key.section == "routes") route_names_[0][key.name] = *variable;
    }
    route_has_problem_[0] = loaded_.problems.size() > before;
    finish_route(0);
  }

  void read_override(const Override& override) {
    for (const auto& key : all_keys()) {
      if (full_name(key) != override.key) continue;
      const bool has_queues =
          override.key == "worker.queues" && find_value(loaded_, key, -1) != nullptr;
      const auto text = has_queues ? without_default_queues(override.value) : override.value;
      if (!has_queues || !text.empty()) set(key, value_from_text(key, text), -1, override.origin);
    }
  }

  /// A client passes its default queues with the first --queue flags, which every version of the
  /// program understands, and repeats them in a variable to say that a setting may replace them.
  [[nodiscard]] std::string without_default_queues(const std::string& queues) const {
    const auto defaults = request_->environment(default_queues_variable).value_or("");
    if (queues == defaults) return {};
    return queues.starts_with(defaults + ",") ? queues.substr(defaults.size() + 1) : queues;
  }

  void set(const Key& key, Value value, int element, const std::string& origin) {
    if (request_->among_many && store_name_ && key.section == "stores" &&
        !keep_only_store(value, *store_name_))
      return key.set(target_of(key, element), std::vector<std::string>());
    const auto written = value;
    varying_.erase({&key, element});
    // For all stores together, a short name stands in, so that the value can be checked.
    if (store_name_ && key.section != "stores" &&
        put_store_name(value, is_for_all_stores() ? "x" : *store_name_))
      varying_.emplace(&key, element);
    auto checked = check_value(key, value);
    if (!checked) return problem(origin, checked.error().message);
    const auto shown = is_for_all_stores() ? as_written(key, written, *checked) : *checked;
    remember({&key, element, value_text(key, shown), origin});
    remember_files(key, *checked, element);
    for (const auto& text : strings_in(*checked))
      add_secret_variables(key, text, origin, *request_, loaded_.secret_variables);
    if (key.expands && !expand_in_place(key, *checked, element, origin)) return;
    key.set(target_of(key, element), *checked);
  }

  static Checked as_written(Key key, const Value& written, const Checked& otherwise) {
    key.identifier = false;
    const auto checked = check_value(key, written);
    return checked ? *checked : otherwise;
  }

  void remember_files(const Key& key, const Checked& written, int element) {
    const auto target = target_of(key, element);
    auto& values =
        target.route != nullptr ? target.route->file_values : loaded_.settings.file_values;
    std::erase_if(values, [&](const FileValue& earlier) { return earlier.key == &key; });
    if (!is_used(key, element)) return;
    if (auto value = file_value_of(key, written, request_->environment))
      values.push_back(std::move(*value));
  }

  /// Replaces the references in `value` if this command uses the key. Returns false on a problem.
  bool expand_in_place(const Key& key, Checked& value, int element, const std::string& origin) {
    for (auto& text : strings_in(value)) {
      for (auto& name : references_in(text, "${"))
        known_variables_.push_back(std::move(name));
      if (!is_used(key, element)) continue;
      auto expansion = expand(text, request_->environment);
      if (!expansion) {
        problem(origin, fmt::format("{}: {}", full_name(key), expansion.error().message));
        return false;
      }
      if (store_name_ && (put_store_name(expansion->text, *store_name_) ||
                          expansion->text.find("%7Bstore%7D") != std::string::npos)) {
        problem(origin, full_name(key) +
                            ": {store} is not replaced inside a variable or a file, or when it is "
                            "percent-encoded. Write it directly into this key's value.");
        return false;
      }
      for (const auto& path : references_in(text, "${file:"))
        warn_of_spaces(path, origin);
      for (const auto& reference : expansion->encoded_paths) {
        warn(Finding{"url_value_encoded", FindingSeverity::warning, origin,
                     fmt::format("{} holds '/' or '?', which is sent as %2F or %3F.", reference),
                     "If the value is meant as a path, requests go to the wrong address.",
                     "In that case, put the whole URL into the variable or file."});
      }
      if (key.section == "routes" && key.name == "to") {
        target_of(key, element).route->masked_destination = tidy_url(expansion->with_masked_path);
      }
      text = std::move(expansion->text);
    }
    return true;
  }

  void warn_of_spaces(const std::string& path, const std::string& origin) {
    std::error_code unreadable;
    if (!std::filesystem::is_regular_file(path, unreadable)) return;  // A pipe can be read once.
    const auto secret = expand("${file:" + path + "}", request_->environment);
    if (!secret || trimmed(secret->text) == secret->text) return;
    warn(Finding{"secret_with_spaces", FindingSeverity::warning, origin,
                 fmt::format("the value in the file '{}' begins or ends with a space.", path),
                 "The space counts as part of the secret.", "Remove it, unless it is intended."});
  }

  [[nodiscard]] bool is_used(const Key& key, int element) const {
    if (key.section == "stores") return key.name == "query_url" && is_for_all_stores();
    if (is_for_all_stores() && varying_.contains({&key, element})) return false;
    if (element >= 0) return request_->destinations;
    if (key.section == "alerts" || key.section == "tracing")
      return request_->destinations || request_->worker;
    if (key.section == "receive") return request_->receiver;
    return key.section != "worker" || request_->worker;
  }

  Target target_of(const Key& key, int element) {
    auto& settings = loaded_.settings;
    if (element < 0) return {&settings};
    const auto number = static_cast<std::size_t>(element);
    if (key.section == "schedules") return {&settings, nullptr, &settings.schedules[number]};
    return {&settings, &settings.routes[number]};
  }

  void remember(SetValue value) {
    std::erase_if(loaded_.values, [&](const SetValue& known) {
      return known.key == value.key && known.element == value.element;
    });
    loaded_.values.push_back(std::move(value));
  }

  void check_required(std::size_t route) {
    for (const auto& key : all_keys()) {
      if (key.section != "routes" || !key.required) continue;
      if (route_names_[route].count(key.name) != 0) continue;
      route_has_problem_[route] = true;
      problem(route_origins_[route],
              fmt::format("this route has no {}. Give {}.", key.name, range_text(key)));
    }
  }

  // A route publishes, or it makes jobs.
  void check_kind(std::size_t route) {
    const auto& names = route_names_[route];
    const auto before = loaded_.problems.size();
    const bool job = names.count("job") != 0;
    if (job && names.count("queue") == 0) {
      problem(route_origins_[route],
              "this route has a job and no queue. Give the queue in which its tasks wait.");
    }
    if (!job && names.count("to") == 0) {
      problem(route_origins_[route],
              fmt::format("this route has no to. Give {}, or a job and a queue.",
                          range_text(*find_key("routes", "to"))));
    }
    for (const auto& [name, origin] : names) {
      const auto* key = find_key("routes", name);
      if (key->route_kind == (job ? RouteKind::publish : RouteKind::job)) {
        problem(origin, job ? without_job(name) : with_job(name));
      }
    }
    // Whoever writes "fail" wants no second run, not even of a job that may be innocent.
    if (auto& policy = loaded_.settings.routes[route].job;
        job && names.count("on_worker_death") != 0 && policy.on_worker_death == OnWorkerDeath::fail)
      policy.max_deaths = 0;
    if (job && names.count("max_deaths") != 0 &&
        loaded_.settings.routes[route].job.on_worker_death == OnWorkerDeath::fail) {
      problem(names.at("max_deaths"),
              "routes.max_deaths needs on_worker_death = \"retry\". Add it, or remove max_deaths.");
    }
    route_has_problem_[route] = loaded_.problems.size() > before;
  }

  void take_defaults_of_destination(std::size_t number) {
    auto& route = loaded_.settings.routes[number].route;
    const auto& given = route_names_[number];
    const auto defaults = registry::route_defaults(route.destination);
    if (!given.contains("timeout")) route.timeout = defaults.timeout;
    if (!given.contains("window")) route.window = defaults.window;
    if (!given.contains("on_failed")) route.on_failed = defaults.on_failed;
    if (!given.contains("on_unknown")) route.on_unknown = defaults.on_unknown;
  }

  static std::string without_job(const std::string& name) {
    return fmt::format("routes.{} cannot be given on a route with a job. Remove it.", name);
  }

  static std::string with_job(const std::string& name) {
    return fmt::format("routes.{} needs job. Add job = \"NAME\", or remove it.", name);
  }

  void make_job_route(std::size_t number) {
    auto& route = loaded_.settings.routes[number].route;
    auto& job = loaded_.settings.routes[number].job;
    const auto& names = route_names_[number];
    const auto timeout = names.count("timeout") != 0 ? route.timeout : JobPolicy::default_timeout;
    if (names.count("timeout_limit") == 0) job.timeout_limit = std::max(job.timeout_limit, timeout);
    auto made = job_route(route.name, route.events, job, route.order);
    made.destination = route.destination;
    made.renamed_from = route.renamed_from;
    made.aggregate_types = route.aggregate_types;
    made.match_headers = route.match_headers;
    if (names.contains("retry_delays")) made.retry_delays = route.retry_delays;
    made.outage_counts = route.outage_counts;
    made.timeout = timeout;
    if (names.contains("on_failed")) made.on_failed = route.on_failed;
    route = std::move(made);
  }

  // An operator who sets a polling interval and no source means to poll.
  void take_implied_settings() {
    const auto is_given = [&](const char* name) {
      return find_value(loaded_, *find_key("relay", name), -1) != nullptr;
    };
    auto& settings = loaded_.settings;
    loaded_.shares_listener =
        request_->among_many && loaded_.shares_database &&
        (!is_given("source") || settings.read.source == EventSource::automatic);
    // A listener for each store would cost a connection, and hundreds of schemas are too many to
    // poll quickly.
    if (request_->among_many && !is_given("source"))
      settings.read.source = loaded_.shares_database ? EventSource::poll : EventSource::adaptive;
    // Renewals go before deliveries, and would be most of what idle stores cost their database.
    // Under a limit for the server, they may also have to wait for a connection.
    const bool is_crowded = loaded_.shares_database || settings.pool.scope == PoolScope::server;
    if (request_->among_many && is_crowded && !is_given("lease_time")) {
      settings.relay.lease_time *= 3;
      if (!is_given("lease_renewal")) settings.relay.lease_renewal *= 3;
    }
    if (is_given("sleep") && !is_given("source")) settings.read.source = EventSource::poll;
    settings.worker.store_timeout = settings.relay.store_timeout;
  }

  void check_settings() {
    check_relay(*request_, loaded_);
    check_horizon(*request_, loaded_);
    check_worker(*request_, loaded_);
    std::map<std::size_t, std::string> well_formed;
    for (std::size_t i = 0; i < route_origins_.size(); ++i)
      if (!route_has_problem_[i]) well_formed.emplace(i, route_origins_[i]);
    check_routes(*request_, well_formed, loaded_);
  }

  // "mail", or "mail:3" with a weight.
  void read_worker_queues() {
    for (const auto& text : loaded_.settings.worker_queues) {
      QueueShare share{text, 1};
      if (const auto colon = text.find(':'); colon != std::string::npos) {
        share.queue = text.substr(0, colon);
        const auto* const end = text.data() + text.size();
        const auto [rest, fault] = std::from_chars(text.data() + colon + 1, end, share.weight);
        if (fault != std::errc() || rest != end) {
          problem(
              origin_of(*request_, loaded_, "worker", "queues"),
              fmt::format("the queue '{}' has a weight that is not a number. Write mail or mail:3.",
                          text));
        }
      }
      loaded_.settings.worker.queues.push_back(std::move(share));
    }
  }

  void read_queue_concurrency() {
    for (const std::string_view text : loaded_.settings.worker_queue_concurrency) {
      const auto name = text.substr(0, text.find('='));
      const auto number = text.substr(std::min(name.size() + 1, text.size()));
      std::size_t limit = 0;
      const auto read = std::from_chars(number.data(), number.data() + number.size(), limit);
      if (name.empty() || read.ptr != number.data() + number.size() || limit < 1 || limit > 1000) {
        problem(origin_of(*request_, loaded_, "worker", "queue_concurrency"),
                fmt::format("'{}' is not a queue with a number from 1 to 1000. Write it as "
                            "reports=2.",
                            text));
        continue;
      }
      for (auto& share : loaded_.settings.worker.queues) {
        if (share.queue == name) share.concurrency = limit;
      }
    }
  }

  void check_required(ScheduleText& schedule) {
    for (const auto& key : all_keys()) {
      if (key.section != "schedules" || !key.required || schedule.key_lines.contains(key.name)) {
        continue;
      }
      schedule.faulty = true;
      problem(at(schedule.line),
              fmt::format("this schedule has no {}. Give {}.", key.name, range_text(key)));
    }
  }

  void check_schedules() {
    for (auto& fault : find_faults(loaded_.settings.schedules, schedules_))
      problem(at(fault.line), std::move(fault.message));
  }

  LoadRequest* request_;
  const std::optional<std::string> store_name_;
  std::set<std::pair<const Key*, int>> varying_;  // the keys and elements whose value has {store}
  bool schema_is_in_url_ = false;
  Loaded loaded_;
  std::vector<std::string> route_origins_;
  std::vector<bool> route_has_problem_;
  std::vector<std::map<std::string, std::string>> route_names_;  // each route's keys, with origins
  std::vector<std::string> known_variables_{"POSTRIDER_CONFIG", "POSTRIDER_OPERATOR",
                                            "POSTRIDER_SAGA_UNDOS", default_queues_variable};
  std::vector<ScheduleText> schedules_;
};

}  // namespace

const SetValue* find_value(const Loaded& loaded, const Key& key, int element) {
  for (const auto& value : loaded.values) {
    if (value.key == &key && value.element == element) return &value;
  }
  return nullptr;
}

Loaded load(const LoadRequest& request) {
  auto own = request;
  auto plain = Loader(own).run();
  const auto& stores = plain.settings.stores;
  auto name = plain.settings.store_name;
  if (name.empty() && stores.query.empty() && listed_stores(stores).empty()) return plain;
  if (const auto fault = store_name_fault(name); fault && !name.empty()) {
    plain.problems = {{origin_of(own, plain, "", "store_name"), *fault}};
    return plain;
  }
  for (auto& override : own.overrides) {
    if (override.key != "store" || store_name_fault(override.value)) continue;
    override.key = "store_name";
    name = override.value;
  }
  return Loader(own, name).run();
}

Loaded load_store(LoadRequest request, const std::string& name) {
  request.overrides.push_back({"store_name", name, "[stores]"});
  request.among_many = true;
  return store_name_fault(name) ? load(request) : Loader(request, name).run();
}

}  // namespace postrider::config
