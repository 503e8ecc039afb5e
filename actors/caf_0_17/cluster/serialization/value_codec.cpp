// The functions of content.hpp for values, for CAF 0.17.
#include "actors/caf_0_17/cluster/serialization/content_streams.hpp"

namespace caf_gossip {

caf::error save_value(const std::function<caf::error(caf::serializer&)>& write,
                      std::vector<char>& to, value_kind kind, value_trace* trace) {
  content_writer sink{nullptr, to, use_of(kind)};
  auto failed = write(sink);
  if (trace != nullptr)
    *trace = {sink.lists(), sink.output().fingerprint(), true};
  if (!failed && sink.output().has_too_many_elements())
    return content_errors::too_many_elements();
  return failed;
}

caf::expected<std::size_t> load_value(const std::function<caf::error(caf::deserializer&)>& read,
                                      std::span<const char> from, value_kind kind,
                                      value_trace* trace) {
  content_reader source{nullptr, {}, from, use_of(kind)};
  if (auto failed = read(source))
    return failed;
  if (trace != nullptr)
    *trace = {source.lists(), source.fingerprint(), true};
  return source.remaining();
}

bool has_refilled_bit_vector(const list_counts& loaded,
                             const std::function<caf::error(caf::serializer&)>& write) {
  return has_refilled(nullptr, loaded, write);
}

} // namespace caf_gossip
