// What entity_options.hpp declares about the keys of entities.
#include <algorithm>
#include <functional>
#include <string>

#include "actors/entities/ids/key_type_trace.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entity_options.hpp"

namespace caf_gossip {

std::string describe_key_type(const std::function<caf::error(caf::serializer&)>& write,
                              const std::function<caf::error(caf::deserializer&)>& read) {
  key_type_trace written;
  (void)thrown_by([&] { trace_writing(write, written); }); // Every host gets equally far.
  if (written.lists() == 0)
    return written.names().empty() ? "empty" : written.names();
  key_type_trace loaded; // An empty list does not show the type of its elements.
  (void)thrown_by([&] { trace_reading(read, loaded); });
  return written.names() + " (" + loaded.names() + ")";
}

bool is_key_affected(const entity_states_lost& event, const byte_buffer& key) {
  const auto shard = shard_of({reinterpret_cast<const char*>(key.data()), key.size()}, shard_count);
  return std::ranges::find(event.slots, shard) != event.slots.end();
}

} // namespace caf_gossip
