/// Errors and response promises of CAF 1.x. The header for 0.17 has the comments.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <caf/error.hpp>
#include <caf/fwd.hpp>
#include <caf/message.hpp>
#include <caf/response_promise.hpp>
#include <caf/sec.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/cluster/compat/error_number.hpp"
#include "caf_gossip/detail/type_ids.hpp"

namespace caf_gossip::compat {

enum class wire_atom : std::uint64_t {};

[[nodiscard]] std::string to_string(wire_atom atom);

template <class Inspector>
bool inspect(Inspector& inspector, wire_atom& atom) {
  return inspector.apply([&atom] { return static_cast<std::uint64_t>(atom); },
                         [&atom](std::uint64_t number) { atom = wire_atom{number}; });
}

/// The kind of an error in this program, whose type ids no other program shares.
struct error_kind {
  std::uint8_t code = 0;
  caf::type_id_t category = 0;
};

inline constexpr error_kind runtime_error_kind{static_cast<std::uint8_t>(caf::sec::runtime_error),
                                               caf::type_id_v<caf::sec>};

[[nodiscard]] error_number number_of(error_kind kind);
/// Returns nothing if this program does not know the category.
[[nodiscard]] std::optional<error_kind> kind_of(error_number number);

[[nodiscard]] error_number number_of(const caf::error& failure);
/// An unknown category becomes `caf::sec::runtime_error`, because CAF aborts when it prints one.
[[nodiscard]] caf::error error_of(error_number number, caf::message context = {});
[[nodiscard]] caf::error with_context(const caf::error& failure, caf::message context);

[[nodiscard]] inline bool is_broken_promise(const caf::error& failure) {
  return failure == caf::sec::broken_promise;
}

[[nodiscard]] inline std::string render(const caf::error& failure) {
  return caf::to_string(failure);
}
[[nodiscard]] inline std::string render(const caf::actor_system&, const caf::error& failure) {
  return caf::to_string(failure);
}

inline void fulfil(caf::response_promise& promise) {
  promise.deliver();
}
inline void fulfil(caf::typed_response_promise<void>& promise) {
  promise.deliver();
}

} // namespace caf_gossip::compat

/// The last id of the library's range.
CAF_BEGIN_TYPE_ID_BLOCK(caf_gossip_seam, ::caf_gossip::end_type_id - 1)
CAF_ADD_TYPE_ID(caf_gossip_seam, (caf_gossip::compat::wire_atom), "@atom")
CAF_END_TYPE_ID_BLOCK(caf_gossip_seam)
