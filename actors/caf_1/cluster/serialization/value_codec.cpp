// The functions of content.hpp for values, and value_search.hpp, for CAF 1.x.
#include "actors/caf_1/cluster/serialization/content_reader.hpp"
#include "actors/cluster/serialization/content.hpp"
#include "actors/cluster/serialization/value_search.hpp"
#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

caf::error save_value(const std::function<caf::error(caf::serializer&)>& write,
                      std::vector<char>& to, value_kind kind, value_trace* trace) {
  content_writer sink{nullptr, nullptr, to, use_of(kind)};
  auto failure = write(sink);
  if (trace != nullptr)
    *trace = {{}, sink.output().fingerprint()};
  if (!failure && sink.output().has_too_many_elements())
    return content_errors::too_many_elements();
  return failure;
}

caf::expected<std::size_t> load_value(const std::function<caf::error(caf::deserializer&)>& read,
                                      std::span<const char> from, value_kind kind,
                                      value_trace* trace) {
  content_reader source{nullptr, nullptr, from, use_of(kind)};
  if (auto failure = read(source))
    return failure;
  if (trace != nullptr)
    *trace = {{}, source.input().fingerprint()};
  return source.input().rest().size();
}

bool has_refilled_bit_vector(const list_counts&,
                             const std::function<caf::error(caf::serializer&)>&) {
  return false;
}

/// The writer refuses both handles and messages by itself.
bool holds_handle(const value_writer& write) {
  std::vector<char> bytes;
  caf::error failure;
  (void)thrown_by([&] { failure = save_value(write, bytes, value_kind::entity_state); });
  return failure == caf::sec::no_context || failure == caf::sec::state_not_serializable;
}

bool holds_message(caf::actor_system&, const value_writer&) {
  return false;
}

} // namespace caf_gossip
