// A saga declared in TOML, run by `postrider relay` and repaired with `postrider saga`. The test
// is the participants: it reads commands from a file and writes replies with `postrider emit`.

#include <csignal>
#include <regex>

#include <gtest/gtest.h>

#include "golden/golden.hpp"
#include "support/program.hpp"

namespace postrider::testing {
namespace {

class SagaCli : public ::testing::Test {
 protected:
  void SetUp() override {
    for (const std::string name : {"postrider.toml", "sagas.toml"}) {
      std::filesystem::copy_file(POSTRIDER_TEST_SOURCE_DIR "/examples/python/declared_saga/" + name,
                                 folder_.path(name));
    }
    folder_.variables["POSTRIDER_OPERATOR"] = "ann";
    run({"migrate"});
  }

  std::string run(const std::vector<std::string>& words, const std::string& input = {}) {
    const auto finished = folder_.run(words, input);
    EXPECT_EQ(finished.code, 0) << finished.err;
    return finished.out;
  }

  /// The first pass gives a message to the saga, the second sends what that wrote.
  void relay() {
    run({"relay"});
    run({"relay"});
  }

  void emit(const std::string& type, const std::string& headers = {}) {
    run({"emit", "--jsonl"},
        R"({"type":")" + type + R"(","payload":"{\"order\":17}","headers":{)" + headers + "}}\n");
  }

  void place() {
    emit("order.placed");
    relay();
    id_ = latest("saga-id");
  }

  std::string latest(const std::string& header) {
    const auto commands = folder_.read("commands.jsonl");
    const auto name = '"' + header + "\":\"";
    return commands.substr(commands.rfind(name) + name.size(), 36);
  }

  void reply(const std::string& answer, const std::string& code = {}) {
    emit("saga.place_order.reply", R"("saga-id":")" + id_ + R"(","saga-command-id":")" +
                                       latest("saga-command-id") + R"(","saga-answer":")" + answer +
                                       R"(","saga-code":")" + code + '"');
    relay();
  }

  /// Runs `postrider saga WORDS…` for the transcript.
  void saga(std::vector<std::string> words) {
    words.insert(words.begin(), "saga");
    transcript_ += "$ postrider";
    for (const auto& word : words)
      transcript_ += " " + word;
    const auto finished = folder_.run(words);
    transcript_ += "\n" + finished.out + finished.err;
    transcript_ += finished.code == 0 ? "\n" : "(exit " + std::to_string(finished.code) + ")\n\n";
  }

  void expect_transcript(const std::string& name) {
    auto text = std::regex_replace(transcript_, std::regex("[0-9a-f]{8}-[0-9a-f-]{27}"),
                                   "00000000-0000-0000-0000-000000000000");
    text = std::regex_replace(text, std::regex(R"(\d{4}-\d\d-\d\dT[0-9:.]+Z)"),
                              "2026-01-01T00:00:00.000000Z");
    expect_golden("saga_cli_" + name + ".txt", text);
  }

  void edit_sagas(const std::string& pattern, const std::string& replacement) {
    folder_.write("sagas.toml",
                  std::regex_replace(folder_.read("sagas.toml"), std::regex(pattern), replacement));
  }

  Workshop folder_;
  std::string id_;
  std::string transcript_;
};

TEST_F(SagaCli, ST44_show_names_what_waits_since_when_for_what_and_the_next_timer) {
  place();
  reply("ok");
  saga({"show", id_});
  saga({"show", id_, "--format", "mermaid"});
  saga({"cancel", id_});
  saga({"answer", id_, "payment", "ok", "--reason", "seen at the bank"});
  relay();
  saga({"show", id_, "--format", "json", "--data"});
  saga({"signal", id_, "packing"});
  relay();
  for (const auto* payload : {"{parcel", R"({"parcel":7})"}) {
    saga({"reply", id_, "--command-id", latest("saga-command-id"), "--answer", "ok", "--payload",
          payload});
  }
  relay();
  saga({"show", id_, "--data"});
  saga({"trace", id_});
  saga({"versions"});
  saga({"purge", "--older-than", "0s"});
  saga({"show", id_});
  expect_transcript("completed");
}

TEST_F(SagaCli, F143_a_failed_undo_is_found_and_repaired) {
  place();
  reply("ok");
  reply("refused", "card_declined");
  reply("refused", "already_picked");
  saga({"list", "--stuck"});
  saga({"skip-step", id_, "stock"});
  saga({"retry-step", id_, "stok"});
  saga({"retry-step", id_, "shipping"});
  saga({"abandon", id_, "--reason", "gone", "--dry-run"});
  saga({"show", id_});
  saga({"retry-step", id_, "stock", "--reason", "back on the shelf"});
  relay();
  reply("ok");
  saga({"list", "--format", "json"});
  saga({"trace", id_});
  expect_transcript("compensated");
}

TEST_F(SagaCli, F145_a_changed_definition_parks_the_instance_and_says_so) {
  place();
  edit_sagas("stock.release", "stock.free");
  reply("ok");
  saga({"show", id_});
  saga({"abandon", id_, "--reason", "a test order"});
  saga({"trace", id_});
  expect_transcript("parked");
}

TEST_F(SagaCli, a_waiting_instance_is_migrated_and_goes_on_with_the_new_version) {
  place();
  reply("ok");
  reply("ok");
  edit_sagas("version = 1", "version = 2");
  edit_sagas("shipping.ship", "shipping.express");
  saga({"migrate", id_, "--to", "2"});
  saga({"migrate", id_, "--to", "2", "--file", "sagas.toml"});
  emit("parcel.packed");
  relay();
  EXPECT_NE(folder_.read("commands.jsonl").find("shipping.express"), std::string::npos);
  saga({"versions", "--format", "json"});
  expect_transcript("migrated");
}

TEST_F(SagaCli, the_daemon_fires_timers_by_itself) {
  edit_sagas("timeout = \"1h\"", "timeout = \"100ms\"\nretry_delays = [\"100ms\"]");
  emit("order.placed");
  folder_.variables["POSTRIDER_RELAY_SLEEP"] = "50ms";
  const auto daemon = folder_.start({"relay", "--loop"});
  EXPECT_TRUE(folder_.will_hold("commands.jsonl", "stock.release")) << daemon->err();
  daemon->signal(SIGTERM);
  EXPECT_EQ(daemon->finish().code, 0);
}

TEST_F(SagaCli, the_daemon_deletes_a_finished_saga_after_the_retention_of_receipts) {
  place();
  reply("refused");
  const auto aged = folder_.run_program(
      {"sqlite3", "app.db",
       "UPDATE saga_instances SET finished_at = '2020-01-01T00:00:00.000000Z'"});
  ASSERT_EQ(aged.code, 0) << aged.err;
  folder_.variables["POSTRIDER_RELAY_SLEEP"] = "50ms";
  const auto daemon = folder_.start({"relay", "--loop"});
  EXPECT_TRUE(daemon->says("receipts")) << daemon->err();
  EXPECT_EQ(run({"saga", "list"}), "No results.\n");
}

TEST_F(SagaCli, a_file_is_drawn_and_its_faults_are_named_with_their_lines) {
  saga({"--help"});
  saga({"locks"});
  saga({"graph", "place_order"});
  saga({"graph", "place_order", "--file", "sagas.toml", "--format", "dot"});
  edit_sagas("undo =", "udno =");
  edit_sagas("\"pivot\"", "\"last\"");
  edit_sagas("\"2d\"", "\"soon\"");
  saga({"graph", "place_order", "--file", "sagas.toml"});
  EXPECT_EQ(folder_.run({"relay"}).code, 78);
  folder_.write("sagas.toml", "[[sagas]\n");
  saga({"graph", "place_order", "--file", "sagas.toml"});
  saga({"graph", "place_order", "--file", "missing.toml"});
  expect_transcript("files");
}

}  // namespace
}  // namespace postrider::testing
