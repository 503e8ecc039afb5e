/// Stands in for the HTTP client of a payment provider. All nodes share its directory `payments`,
/// which has one file for each business key, so a repeated call charges nothing more.
#pragma once

#include <filesystem>
#include <fstream>
#include <string>

#include "shop.hpp"

namespace shop {

inline payment_result fake_provider(const std::string& /*call_key*/, const charge& request) {
  // An order is paid once. Unlike the key of the call, its id survives a restore of the database.
  const auto key = "order-" + request.order_id;
  if (std::filesystem::exists("payments.down"))
    return fail(errc::unreachable, "the provider is down"); // is retried
  if (request.cents > 1'000'000)
    return refused{"the card's limit is 1000000"}; // is final
  std::filesystem::create_directories("payments");
  std::ofstream file{"payments/" + key};
  if (!(file << request.order_id << ' ' << request.cents << std::endl))
    return fail(errc::unreachable, "cannot write payments/" + key);
  return receipt{key};
}

} // namespace shop
