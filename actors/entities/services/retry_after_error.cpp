#include "actors/entities/services/retry_after_error.hpp"

#include <chrono>
#include <cstdint>
#include <string>

#include <caf/message.hpp>

#include "actors/cluster/compat/error_number.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "caf_gossip/caf_error.hpp"

namespace caf_gossip {

namespace {

/// Stands in the context of an error between its text and the milliseconds.
constexpr std::uint64_t retry_after_mark = atom_number("retry");

} // namespace

caf::error detail::retry_after_to_error(const retry_after& pause) {
  return caf::make_error(errc::limit_reached, pause.text, retry_after_mark,
                         std::int64_t{pause.delay.count()});
}

std::optional<retry_after> retry_after_in(const caf::message& response) {
  if (response.match_elements<retry_after>())
    return response.get_as<retry_after>(0);
  if (!response.match_elements<caf::error>()
      || response.get_as<caf::error>(0) != errc::limit_reached)
    return std::nullopt;
  const auto& context = response.get_as<caf::error>(0).context();
  if (!context.match_elements<std::string, std::uint64_t, std::int64_t>()
      || context.get_as<std::uint64_t>(1) != retry_after_mark)
    return std::nullopt;
  return retry_after{std::chrono::milliseconds{context.get_as<std::int64_t>(2)},
                     context.get_as<std::string>(0)};
}

} // namespace caf_gossip
