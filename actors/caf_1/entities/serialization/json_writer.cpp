#include "actors/entities/serialization/json_writer.hpp"

#include "actors/caf_1/entities/serialization/named_writer.hpp"
#include "actors/entities/serialization/json_builder.hpp"
#include "seam/errors.hpp"
#include "seam/messages.hpp"

namespace caf_gossip::detail {

bool json_has_names() {
  return true;
}

expected<std::string> write_json(const value_writer& write, bool) {
  json_builder json;
  named_writer sink{json};
  if (const auto failure = write(sink); failure && !json.has_failed())
    return fail(errc::invalid_argument, "its `inspect` has failed: " + compat::render(failure));
  return json.finish();
}

expected<std::string> write_named_json(const value_writer& write) {
  return write_json(write);
}

expected<std::string> write_json_at(const caf::message& values, std::size_t index) {
  return write_json([&](caf::serializer& sink) { return compat::save_at(values, index, sink); });
}

} // namespace caf_gossip::detail
