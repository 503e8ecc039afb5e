// links/content.hpp and value_search.hpp for CAF 1.x.
#include <caf/actor_system.hpp>
#include <caf/proxy_registry.hpp>

#include "actors/caf_1/cluster/serialization/content_reader.hpp"
#include "actors/caf_1/cluster/serialization/content_writer.hpp"
#include "actors/cluster/common/serialization/content.hpp"
#include "actors/cluster/common/value_search.hpp"
#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

namespace {

template <class Inspector>
caf::error serializer_error(const Inspector& inspector) {
  return inspector.get_error() ? inspector.get_error() : caf::error{caf::sec::invalid_argument};
}

} // namespace

caf::error save_content(caf::actor_system& sys, exposed_actors& own, const caf::message& values,
                        std::vector<char>& to, message_types::trace* types, std::size_t bytes_max) {
  content_writer sink{&sys, &own, to, content_use::message, bytes_max};
  bool is_written = false;
  if (const auto thrown = thrown_by([&] { is_written = sink.message(values, types); }))
    return content_errors::thrown(*thrown);
  if (sink.output().is_too_long())
    return content_errors::too_long(bytes_max);
  return is_written ? caf::error{} : serializer_error(sink);
}

caf::expected<caf::message> load_content(caf::actor_system& sys, caf::proxy_registry* proxies,
                                         exposed_actors& own, std::span<const char> from,
                                         message_types::trace* types) {
  content_reader source{&sys, &own, from, content_use::message};
  caf::message values;
  bool is_read = false;
  auto* const previous = caf::proxy_registry::current();
  caf::proxy_registry::current(proxies);
  const auto thrown = thrown_by([&] { is_read = source.message(values, types); });
  caf::proxy_registry::current(previous);
  if (types != nullptr && (is_read || source.get_error() == caf::sec::end_of_stream))
    types->set_fingerprint(source.input().fingerprint().value());
  if (thrown || (is_read && !source.input().rest().empty()))
    return caf::error{caf::sec::invalid_argument};
  if (!is_read)
    return serializer_error(source);
  return values;
}

std::uint64_t fingerprint_of(caf::actor_system& sys, const caf::message& values) {
  std::vector<char> bytes;
  content_writer sink{&sys, nullptr, bytes, content_use::message};
  (void)thrown_by([&] { (void)sink.message(values, nullptr); });
  return sink.output().fingerprint().value();
}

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
