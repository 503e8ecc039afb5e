// The functions of content.hpp for messages, for CAF 1.x.
#include <caf/actor_system.hpp>
#include <caf/proxy_registry.hpp>

#include "actors/caf_1/cluster/serialization/content_reader.hpp"
#include "actors/caf_1/cluster/serialization/content_writer.hpp"
#include "actors/cluster/serialization/content.hpp"
#include "actors/remoting/delivery/exposed_actors.hpp"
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

} // namespace caf_gossip
