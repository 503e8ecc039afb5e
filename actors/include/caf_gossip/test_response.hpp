/// The response to a request of a `test_cluster`. Docs: guide/testing.md.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <ostream>
#include <stdexcept>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>

#include <caf/detail/implicit_conversions.hpp>
#include <caf/error.hpp>
#include <caf/message.hpp>
#include <caf/response_type.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_error.hpp"

namespace caf_gossip {

/// The test kit throws it for a wrong use, and for a failed call. Test frameworks print its text.
class test_failure : public std::runtime_error {
public:
  using std::runtime_error::runtime_error;
};

/// Lets `BOOST_TEST` print error codes.
inline std::ostream& boost_test_print_type(std::ostream& out, errc code) {
  return out << to_string(code);
}

namespace detail {

struct pending_response {
  /// For error messages.
  caf::message request;
  std::optional<caf::message> response;
  /// Sets `response`, if necessary to a timeout.
  std::function<void(pending_response&)> await;
};

/// Selects the result type of the handle's interface.
struct declared_result {};

template <class Tuple>
struct single_result : std::type_identity<Tuple> {};
template <class Value>
struct single_result<std::tuple<Value>> : std::type_identity<Value> {};
template <>
struct single_result<std::tuple<>> : std::type_identity<void> {};

template <class Result, class Handle, class... Values>
struct test_result {
  using declared =
      caf::response_type<typename Handle::signatures, caf::detail::strip_and_convert_t<Values>...>;
  static_assert(declared::valid, "the typed handle does not accept these values; a message to an "
                                 "entity type starts with the entity id");
  using type =
      std::conditional_t<std::is_same_v<Result, declared_result>,
                         typename single_result<typename declared::tuple_type>::type, Result>;
};

template <class Value>
std::optional<Value> unpack_response(const caf::message& msg, std::type_identity<Value>) {
  return msg.match_elements<Value>() ? std::optional<Value>{msg.get_as<Value>(0)} : std::nullopt;
}

template <class... Values>
std::optional<std::tuple<Values...>> unpack_response(const caf::message& msg,
                                                     std::type_identity<std::tuple<Values...>>) {
  if (!msg.match_elements<Values...>())
    return std::nullopt;
  std::size_t index = 0; // Braces evaluate from left to right.
  const auto next = [&index] { return index++; };
  return std::tuple<Values...>{msg.get_as<Values>(next())...};
}

inline std::optional<caf::message> unpack_response(const caf::message& msg,
                                                   std::type_identity<caf::message>) {
  return msg;
}

} // namespace detail

/// All calls but `is_ready` run the cluster until the response arrives, and advance the clock if
/// that needs time. It must not outlive its cluster.
template <class Result>
class test_response {
public:
  explicit test_response(std::shared_ptr<detail::pending_response> pending)
      : pending_(std::move(pending)) {}

  [[nodiscard]] bool is_ready() const { return pending_->response.has_value(); }

  /// Throws `test_failure` for an error, or a response of another type.
  Result value() const {
    if (error())
      throw failure("has failed: " + error_text());
    if constexpr (!std::is_void_v<Result>) {
      if (auto result = detail::unpack_response(content(), std::type_identity<Result>{}))
        return std::move(*result);
      throw failure("has a response of another type than expected: " + to_string(content()));
    }
  }

  /// These three are empty, or `errc::none`, after a success.
  [[nodiscard]] caf::error error() const {
    return detail::unpack_response(content(), std::type_identity<caf::error>{})
        .value_or(caf::error{});
  }
  [[nodiscard]] errc error_code() const { return error() ? cause_of(error()) : errc::none; }
  [[nodiscard]] std::string error_text() const { return error() ? from_caf(error()).text : ""; }

private:
  [[nodiscard]] const caf::message& content() const {
    if (!is_ready())
      pending_->await(*pending_);
    return *pending_->response;
  }

  [[nodiscard]] test_failure failure(const std::string& text) const {
    return test_failure{"the request " + to_string(pending_->request) + " " + text};
  }

  std::shared_ptr<detail::pending_response> pending_;
};

} // namespace caf_gossip
