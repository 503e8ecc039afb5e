/// Message types of namespace std for the integration tests and the benchmarks, with CAF 1.x.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include <caf/actor_system_config.hpp>
#include <caf/init_global_meta_objects.hpp>
#include <caf/type_id.hpp>

namespace caf_gossip::test {
using seat_id = std::tuple<std::string, std::int16_t>;
}

CAF_BEGIN_TYPE_ID_BLOCK(standard_types, first_custom_type_id)
CAF_ADD_TYPE_ID(standard_types, (caf_gossip::test::seat_id))
CAF_ADD_TYPE_ID(standard_types, (std::vector<char>))
CAF_ADD_TYPE_ID(standard_types, (std::vector<double>))
CAF_END_TYPE_ID_BLOCK(standard_types)

namespace caf_gossip::test {

inline const bool has_standard_types =
    (caf::init_global_meta_objects<caf::id_block::standard_types>(), true);

/// All types are known when the program starts.
inline void add_number_lists(caf::actor_system_config&) {}

} // namespace caf_gossip::test
