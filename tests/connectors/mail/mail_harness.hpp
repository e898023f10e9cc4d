#pragma once
/// \file
/// Mail as a destination for the suites that send arbitrary events.

#include <memory>

#include <postrider/testing/publisher_conformance.hpp>

namespace postrider::testing {

/// Its publishers put each event into the text of a mail, and `received` takes it out again.
/// Returns null when the SMTP server is not installed.
[[nodiscard]] std::unique_ptr<PublisherHarness> make_mail_harness();

}  // namespace postrider::testing
