/// Message types that CAF_GOSSIP_TEST_TYPE cannot declare: standard containers, and the error codes
/// of a program.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <caf/actor_system_config.hpp>
#include <caf/error.hpp>
#include <caf/init_global_meta_objects.hpp>
#include <caf/is_error_code_enum.hpp>
#include <caf/type_id.hpp>

namespace caf_gossip::test {

enum class till_error : std::uint8_t { locked = 1, empty };

template <class Inspector>
bool inspect(Inspector& f, till_error& code) {
  return f.apply([&code] { return static_cast<std::uint8_t>(code); },
                 [&code](std::uint8_t number) { code = static_cast<till_error>(number); });
}

} // namespace caf_gossip::test

CAF_BEGIN_TYPE_ID_BLOCK(sample_types, 3000)
CAF_ADD_TYPE_ID(sample_types, (caf_gossip::test::till_error), "till")
CAF_ADD_TYPE_ID(sample_types, (std::map<std::string, std::string>))
CAF_ADD_TYPE_ID(sample_types, (std::vector<char>))
CAF_ADD_TYPE_ID(sample_types, (std::vector<double>))
CAF_ADD_TYPE_ID(sample_types, (std::vector<int16_t>))
CAF_ADD_TYPE_ID(sample_types, (std::vector<std::string>))
CAF_ADD_TYPE_ID(sample_types, (std::vector<std::vector<bool>>), "table")
CAF_END_TYPE_ID_BLOCK(sample_types)

CAF_ERROR_CODE_ENUM(caf_gossip::test::till_error)

namespace caf_gossip::test {

inline const bool has_sample_types =
    (caf::init_global_meta_objects<caf::id_block::sample_types>(), true);

/// All types are known when the program starts.
inline void add_sample_types(caf::actor_system_config&) {}

} // namespace caf_gossip::test
