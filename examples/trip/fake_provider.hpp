/// Stands in for the HTTP client of a payment provider. All nodes share its directory `payments`,
/// which has one file for each business key, so a repeated call adds nothing.
#pragma once

#include <filesystem>
#include <fstream>
#include <functional>
#include <string>

#include "trip.hpp"

namespace trip::fake_provider {

inline std::filesystem::path file_of(const std::string& key) {
  return "payments/" + std::to_string(std::hash<std::string>{}(key));
}

inline payment_result record(const std::string& key, const std::string& line) {
  if (std::filesystem::exists("payments.down"))
    return caf_gossip::fail(errc::unreachable, "the provider is down"); // is retried
  std::filesystem::create_directories("payments");
  if (std::ofstream file{file_of(key)}; !(file << line << std::endl))
    return caf_gossip::fail(errc::unreachable, "cannot write " + file_of(key).string());
  return receipt{key};
}

inline payment_result charge_card(const std::string& /*key*/, const charge& request) {
  if (request.card == "expired")
    return caf_gossip::refused{"the card was declined"}; // is final
  if (std::filesystem::exists(file_of("refund " + request.trip_id)))
    return caf_gossip::refused{"the trip is cancelled"};
  const auto key = "charge " + request.trip_id;
  return record(key, key + ' ' + request.card + ' ' + std::to_string(request.cents));
}

inline payment_result refund_card(const std::string& /*key*/, const refund& request) {
  const bool is_charged = std::filesystem::exists(file_of("charge " + request.trip_id));
  return record("refund " + request.trip_id, (is_charged ? "refund " : "void ") + request.trip_id);
}

} // namespace trip::fake_provider
