#include "seam/errors.hpp"

#include <array>
#include <string_view>
#include <utility>

#include <caf/binary_deserializer.hpp>
#include <caf/detail/meta_object.hpp>
#include <caf/exit_reason.hpp>
#include <caf/init_global_meta_objects.hpp>
#include <caf/pec.hpp>

#include "actors/caf_1/cluster/stream_items.hpp"
#include "actors/cluster/messages/type_ids.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/member_access.hpp"

static_assert(caf::id_block::caf_gossip_transport::end
              <= caf::id_block::caf_gossip_stream_items::begin);

void caf_gossip::member_module::init_global_meta_objects() {
  caf::core::init_global_meta_objects();
  caf::init_global_meta_objects<public_cluster_types>();
  caf::init_global_meta_objects<caf::id_block::caf_gossip_internal>();
  caf::init_global_meta_objects<caf::id_block::caf_gossip_local>();
  caf::init_global_meta_objects<caf::id_block::caf_gossip_transport>();
  caf::init_global_meta_objects<caf::id_block::caf_gossip_stream_items>();
  caf::init_global_meta_objects<caf::id_block::caf_gossip_seam>();
}

namespace caf_gossip::compat {

namespace {

/// Without the table of types, CAF crashes when it prints or destroys an error that has a text. A
/// program may get one from `to_caf` or `from_bytes` before it has an actor system.
// NOLINTNEXTLINE(bugprone-throwing-static-initialization): only if there is no memory
[[maybe_unused]] const bool has_types = (member_module::init_global_meta_objects(), true);

constexpr std::array<std::pair<caf::type_id_t, std::uint64_t>, 4> known_categories{
    {{caf::type_id_v<caf::sec>, atom_number("system")},
     {caf::type_id_v<caf::exit_reason>, exit_category},
     {caf::type_id_v<caf::pec>, atom_number("parser")},
     {caf::type_id_v<errc>, gossip_category}}};

/// A type with a short name meets the category of that name in CAF 0.17.
std::uint64_t category_of(caf::type_id_t type) {
  for (const auto& [id, category] : known_categories)
    if (id == type)
      return category;
  const auto name = caf::query_type_name(type);
  return fits_into_atom(name) ? atom_number(name) : hash_bytes(name.data(), name.size());
}

/// Converts in both directions. Only `connection_timeout` has another number in CAF 0.17.
std::uint8_t swap_system_code(std::uint8_t code) {
  constexpr auto present = static_cast<std::uint8_t>(caf::sec::connection_timeout);
  constexpr std::uint8_t on_the_wire = 53;
  if (code == present)
    return on_the_wire;
  return code == on_the_wire ? present : code;
}

/// The constructor that takes numbers is private.
caf::error make_error_of_kind(error_kind kind, caf::message context) {
  const std::array<std::uint8_t, 5> bytes{1, kind.code,
                                          static_cast<std::uint8_t>(kind.category >> 8U),
                                          static_cast<std::uint8_t>(kind.category), 0};
  caf::error result;
  if (caf::binary_deserializer source{bytes.data(), bytes.size()}; !source.apply(result))
    return caf::sec::runtime_error;
  const_cast<caf::message&>(result.context()) = std::move(context);
  return result;
}

} // namespace

std::string to_string(wire_atom atom) {
  std::string text;
  for (auto rest = static_cast<std::uint64_t>(atom); rest > 0xF; rest >>= 6U)
    text.insert(text.begin(), atom_alphabet[rest & 0x3FU]);
  return "'" + text + "'";
}

/// CAF 1.x lacks the first exit reason of CAF 0.17, so the others are one lower.
error_number number_of(error_kind kind) {
  if (kind.category == caf::type_id_v<caf::exit_reason>)
    return {static_cast<std::uint8_t>(kind.code + 1), exit_category};
  const bool is_system = kind.category == caf::type_id_v<caf::sec>;
  return {is_system ? swap_system_code(kind.code) : kind.code, category_of(kind.category)};
}

std::optional<error_kind> kind_of(error_number number) {
  if (number.category == exit_category)
    return number.code == unhandled_exception.code
               ? runtime_error_kind
               : error_kind{static_cast<std::uint8_t>(number.code - 1),
                            caf::type_id_v<caf::exit_reason>};
  for (const auto& [id, category] : known_categories)
    if (category == number.category)
      return error_kind{
          id == caf::type_id_v<caf::sec> ? swap_system_code(number.code) : number.code, id};
  const auto types = caf::detail::global_meta_objects();
  for (caf::type_id_t id = caf::id_block::core_module::end; id < types.size(); ++id)
    if (!types[id].type_name.empty() && types[id].simple_size == 1
        && category_of(id) == number.category)
      return error_kind{number.code, id};
  return std::nullopt;
}

error_number number_of(const caf::error& failure) {
  return failure ? number_of(error_kind{failure.code(), failure.category()}) : error_number{};
}

caf::error error_of(error_number number, caf::message context) {
  if (number.code == 0)
    return {};
  return make_error_of_kind(kind_of(number).value_or(runtime_error_kind), std::move(context));
}

caf::error with_context(const caf::error& failure, caf::message context) {
  if (!failure)
    return {};
  return make_error_of_kind({failure.code(), failure.category()}, std::move(context));
}

} // namespace caf_gossip::compat
