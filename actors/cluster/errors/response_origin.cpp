#include "actors/cluster/errors/response_origin.hpp"

#include <utility>

#include "actors/cluster/errors/error.hpp"
#include "seam/type_tests.hpp"

namespace caf_gossip {

namespace {

thread_local const caf::error* delivered_library_error = nullptr;

} // namespace

response_origin::response_origin(const caf::message& content, bool has_responder) {
  if (!has_responder && compat::holds_only<caf::error>(content))
    outer_ =
        std::exchange(delivered_library_error, &failure_.emplace(content.get_as<caf::error>(0)));
}

response_origin::~response_origin() {
  if (failure_)
    delivered_library_error = outer_;
}

bool response_origin::is_library(const caf::error& failure) {
  // A delivery can run further actors on this thread.
  return delivered_library_error != nullptr
         && from_caf(*delivered_library_error) == from_caf(failure);
}

caf::error received_error(const caf::mailbox_element& response) {
  const auto& failure = response.content().get_as<caf::error>(0);
  return failure && response.sender ? as_passed_on(failure) : failure;
}

} // namespace caf_gossip
