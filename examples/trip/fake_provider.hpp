/// Stands in for the HTTP client of a payment provider. All nodes share its directory `payments`,
/// which has one file for each idempotency key, so a repeated call adds nothing.
#pragma once

#include <filesystem>
#include <fstream>
#include <string>

#include "trip.hpp"

namespace trip::fake_provider {

inline payment_result record(const std::string& key, const std::string& line) {
  if (std::filesystem::exists("payments.down"))
    return caf_gossip::fail(errc::unreachable, "the provider is down"); // is retried
  std::filesystem::create_directories("payments");
  if (std::ofstream file{"payments/" + key}; !(file << line << std::endl))
    return caf_gossip::fail(errc::unreachable, "cannot write payments/" + key);
  return receipt{key};
}

inline payment_result charge_card(const std::string& key, const charge& request) {
  if (request.card == "expired")
    return caf_gossip::refused{"the card was declined"}; // is final
  return record(key, "charge " + request.card + ' ' + std::to_string(request.cents));
}

inline payment_result refund(const std::string& key, const receipt& payment) {
  return record(key, "refund " + payment.id);
}

} // namespace trip::fake_provider
