/// The responses of all actors of a name. Docs: guide/actors.md.
#pragma once

#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/error.hpp>
#include <caf/message.hpp>

#include "caf_gossip/base/labels.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/detail/inspect.hpp"

namespace caf_gossip {

/// The actors of a name whose members have all these labels.
struct actor_selection {
  // NOLINTBEGIN(google-explicit-constructor)
  actor_selection(std::string actor_name, label_map member_labels = {})
      : name(std::move(actor_name)), labels(std::move(member_labels)) {}
  actor_selection(const char* actor_name) : name(actor_name) {}
  // NOLINTEND(google-explicit-constructor)

  std::string name;
  label_map labels;
};

template <class Result>
struct member_response {
  member_ref member;
  /// Errors: that of the actor or of the delivery; timeout; wrong_interface for another type.
  expected<Result> result;
};

struct collected_response {
  member_ref member;
  /// Empty after an error, and from a `void` handler.
  caf::message response;
  caf::error failure;
};

/// What a `collector` responds: one element for each actor, sorted by member id.
struct collected_responses {
  std::vector<collected_response> responses;

  /// `Result` is the type of the one value of each response, `void`, or `caf::message`.
  template <class Result>
  [[nodiscard]] std::vector<member_response<Result>> as() const {
    std::vector<member_response<Result>> results;
    results.reserve(responses.size());
    for (const auto& collected : responses)
      results.push_back({collected.member, result_of<Result>(collected)});
    return results;
  }

private:
  template <class Result>
  static expected<Result> result_of(const collected_response& collected) {
    const auto& response = collected.response;
    if (collected.failure)
      return tl::unexpected{from_caf(collected.failure)};
    if constexpr (std::is_void_v<Result>) {
      return {};
    } else if constexpr (std::is_same_v<Result, caf::message>) {
      return response;
    } else {
      if (!response.match_elements<Result>())
        return fail(errc::wrong_interface, "the response has another type");
      return response.get_as<Result>(0);
    }
  }
};

CAF_GOSSIP_FIELDS(collected_response, member, response, failure)
CAF_GOSSIP_FIELDS(collected_responses, responses)

} // namespace caf_gossip
