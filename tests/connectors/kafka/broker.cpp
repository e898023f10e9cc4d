#include "connectors/kafka/broker.hpp"

#include <unistd.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <stdexcept>
#include <thread>

#include <fmt/format.h>

namespace postrider::testing {
namespace {

constexpr std::chrono::minutes start_patience{4};

constexpr std::string_view settings_template = R"(
process.roles=broker,controller
node.id=1
log.dirs={folder}/data
controller.quorum.voters=1@127.0.0.1:{controller}
controller.listener.names=CONTROLLER
inter.broker.listener.name=DIRECT
listeners=DIRECT://127.0.0.1:{direct},PROXIED://127.0.0.1:{proxied},\
  SECURED://127.0.0.1:{secured},NAMED://127.0.0.1:{named},CONTROLLER://127.0.0.1:{controller}
advertised.listeners=DIRECT://127.0.0.1:{direct},PROXIED://127.0.0.1:{proxy},\
  SECURED://localhost:{secured},NAMED://broker.test:{named_proxy}
listener.security.protocol.map=DIRECT:PLAINTEXT,PROXIED:PLAINTEXT,SECURED:SASL_SSL,\
  NAMED:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT

ssl.keystore.type=PEM
ssl.keystore.location={keystore}
ssl.truststore.type=PEM
ssl.truststore.location={ca}
listener.name.secured.ssl.client.auth=required
sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512,OAUTHBEARER
listener.name.secured.oauthbearer.sasl.jaas.config=\
  org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required \
  unsecuredLoginStringClaim_sub="broker";
listener.name.secured.plain.sasl.jaas.config=\
  org.apache.kafka.common.security.plain.PlainLoginModule required user_relay="sesame";
listener.name.secured.scram-sha-512.sasl.jaas.config=\
  org.apache.kafka.common.security.scram.ScramLoginModule required;
listener.name.named.sasl.enabled.mechanisms=SCRAM-SHA-512
listener.name.named.scram-sha-512.sasl.jaas.config=\
  org.apache.kafka.common.security.scram.ScramLoginModule required;

auto.create.topics.enable=false
message.max.bytes=8388608
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
group.initial.rebalance.delay.ms=0
group.min.session.timeout.ms=1000
initial.broker.registration.timeout.ms=240000

log.cleaner.enable=false
log.index.size.max.bytes=65536
num.network.threads=1
num.io.threads=2
background.threads=2
)";

std::string read_file(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

std::string jar_folder() {
  // NOLINTNEXTLINE(cert-env33-c): a script of this tree, which needs our environment
  auto* const script = popen("'" POSTRIDER_TEST_SOURCE_DIR "/scripts/fetch-kafka' --where", "r");
  if (script == nullptr) return {};
  std::array<char, 4096> buffer{};
  const std::string output(buffer.data(), std::fread(buffer.data(), 1, buffer.size(), script));
  pclose(script);
  return output.substr(0, output.find('\n'));
}

/// Flags for a short life: no optimising compiler, no verifier, no collector threads.
std::vector<std::string> java(const std::string& folder, std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(),
                   {find_program("java"), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
                    "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-BytecodeVerificationRemote", "-XX:-UsePerfData", "-Xms256m", "-Xmx1g",
                    "-Djava.net.preferIPv4Stack=true", "-Djava.io.tmpdir=" + folder,
                    "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", jar_folder() + "/*"});
  return arguments;
}

/// Sends a request of the admin API and waits for its answer.
template <class Send>
void administer(const std::string& servers, Send send) {
  const auto client = open_kafka_client(RD_KAFKA_PRODUCER, {{"bootstrap.servers", servers}});
  auto* const queue = rd_kafka_queue_new(client.get());
  send(client.get(), queue);
  auto* const answer = rd_kafka_queue_poll(queue, kafka_patience_ms);
  const auto error =
      answer != nullptr ? rd_kafka_event_error(answer) : RD_KAFKA_RESP_ERR__TIMED_OUT;
  rd_kafka_event_destroy(answer);
  rd_kafka_queue_destroy(queue);
  throw_on_error(error, "an admin request");
}

void skip_or_fail(const std::string& why) {
  if (std::getenv("CI") != nullptr) FAIL() << why;  // NOLINT(concurrency-mt-unsafe)
  GTEST_SKIP() << why;
}

}  // namespace

std::string why_no_kafka() {
  if (find_program("java").empty()) return "no Java; `scripts/install-deps test` brings it";
  return jar_folder().empty() ? "no Kafka broker; `scripts/fetch-kafka` brings it" : "";
}

KafkaBroker::KafkaBroker() {
  folder_.write("server.properties", settings());
  format_storage();
  start();
}

std::string KafkaBroker::settings() {
  const auto files = authority_.issue("broker", {{"localhost"}, {}});
  const auto keystore =
      folder_.write("keystore.pem", read_file(files.key_file) + read_file(files.certificate_file));
  return fmt::format(fmt::runtime(settings_template), fmt::arg("folder", folder_.path()),
                     fmt::arg("direct", direct_port_), fmt::arg("proxied", proxied_port_),
                     fmt::arg("secured", secured_port_), fmt::arg("controller", controller_port_),
                     fmt::arg("proxy", proxy_.port()), fmt::arg("keystore", keystore),
                     fmt::arg("named", named_port_), fmt::arg("named_proxy", named_proxy_.port()),
                     fmt::arg("ca", authority_.ca_file()));
}

void KafkaBroker::format_storage() const {
  ChildProcess tool(
      java(folder_.path(), {"kafka.tools.StorageTool", "format", "--cluster-id",
                            "cG9zdHJpZGVyLXRlc3RzLg", "--config", folder_.file("server.properties"),
                            "--add-scram", "SCRAM-SHA-512=[name=relay,password=sesame]",
                            "--add-scram", "SCRAM-SHA-512=[name=named,password=s3cret]"}),
      {}, folder_.file("log"));
  if (tool.wait(start_patience) != 0) throw std::runtime_error("cannot format Kafka: " + log());
}

void KafkaBroker::start() {
  if (process_) return;
  process_.emplace(java(folder_.path(), {"kafka.Kafka", folder_.file("server.properties")}),
                   Environment{}, folder_.file("log"));
  // A KRaft broker opens its ports last, when it has recovered its logs and is unfenced.
  const auto deadline = Deadline::after(start_patience);
  for (const int port : {direct_port_, proxied_port_, secured_port_, named_port_}) {
    while (close(connect_to_loopback(port)) != 0) {
      if (!process_->running() || deadline.passed()) {
        throw std::runtime_error("Kafka did not start: " + log());
      }
      std::this_thread::sleep_for(milliseconds(50));  // Polls an external process.
    }
  }
}

std::string KafkaBroker::log() const {
  return read_file(folder_.file("log"));
}

std::string KafkaBroker::url() const {
  return fmt::format("kafka://127.0.0.1:{}", proxy_.port());
}

std::string KafkaBroker::servers() const {
  return fmt::format("127.0.0.1:{}", direct_port_);
}

KafkaCluster KafkaBroker::secured() const {
  KafkaCluster cluster;
  cluster.url = fmt::format("kafkas://localhost:{}", secured_port_);
  cluster.username = "relay";
  cluster.password = "sesame";
  cluster.ca_file = authority_.ca_file();
  cluster.certificate_file = client_files_.certificate_file;
  cluster.key_file = client_files_.key_file;
  cluster.connect_timeout = milliseconds(kafka_patience_ms);
  return cluster;
}

void KafkaBroker::create_topic(const std::string& topic, int partitions) {
  create_topic(topic, partitions, {});
}

void KafkaBroker::create_topic(const std::string& topic, int partitions,
                               const KafkaSettings& settings) {
  administer(servers(), [&](rd_kafka_t* client, rd_kafka_queue_t* answers) {
    auto* request = rd_kafka_NewTopic_new(topic.c_str(), partitions, 1, nullptr, 0);
    for (const auto& [name, value] : settings)
      rd_kafka_NewTopic_set_config(request, name.c_str(), value.c_str());
    rd_kafka_CreateTopics(client, &request, 1, nullptr, answers);
    rd_kafka_NewTopic_destroy(request);
  });
  for (int partition = 0; partition < partitions; ++partition)
    end_offset(topic, partition);
}

void KafkaBroker::grow_topic(const std::string& topic, int partitions) {
  administer(servers(), [&](rd_kafka_t* client, rd_kafka_queue_t* answers) {
    auto* request =
        rd_kafka_NewPartitions_new(topic.c_str(), static_cast<std::size_t>(partitions), nullptr, 0);
    rd_kafka_CreatePartitions(client, &request, 1, nullptr, answers);
    rd_kafka_NewPartitions_destroy(request);
  });
  end_offset(topic, partitions - 1);
}

void KafkaBroker::set_password(const std::string& user, const std::string& password) const {
  ChildProcess tool(
      java(folder_.path(), {"kafka.admin.ConfigCommand", "--bootstrap-server", servers(), "--alter",
                            "--entity-type", "users", "--entity-name", user, "--add-config",
                            "SCRAM-SHA-512=[password=" + password + "]"}),
      {}, folder_.file("log"));
  if (tool.wait(start_patience) != 0) throw std::runtime_error("cannot set a password: " + log());
}

void KafkaBroker::set_down(bool down) {
  proxy_.tell(down ? "refuse" : "accept");
  if (down) proxy_.tell("both reset");
}

void KafkaBroker::set_frozen(bool frozen) {
  proxy_.tell(frozen ? "down hold" : "down release");
}

std::shared_ptr<KafkaBroker> need_kafka() {
  static const auto why = why_no_kafka();
  if (!why.empty()) {
    skip_or_fail(why);
    return nullptr;
  }
  static const auto broker = std::make_shared<KafkaBroker>();
  broker->start();
  broker->set_down(false);
  broker->proxy().tell("both pass");
  return broker;
}

}  // namespace postrider::testing
