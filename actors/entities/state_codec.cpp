#include "actors/entities/state_codec.hpp"

#include <cassert>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <caf/actor_system_config.hpp>
#include <caf/scoped_execution_unit.hpp>
#include <caf/sec.hpp>
#include <caf/serializer.hpp>

#include "actors/entities/state_schema.hpp"
#include "actors/links/content.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/for_each_value.hpp"
#include "caf_gossip/net/stack_end.hpp"

namespace caf_gossip {

namespace {

/// 64 times what the writer may use. Only the pages that are touched take memory.
constexpr std::size_t large_stack_bytes = 64 * state_writer_stack_bytes_max;

/// Without a context, CAF writes nothing for a `caf::message` and reports no error. That includes
/// the context of a `caf::error`. With one, it begins an object.
class message_finder final : public for_each_value<caf::serializer, message_finder> {
public:
  using for_each_value::for_each_value;

  caf::error begin_object(std::uint16_t&, std::string& types) override {
    has_found_ |= types != "@<>";
    return has_found_ ? caf::error{caf::sec::no_context} : caf::error{};
  }
  caf::error end_object() override { return {}; }
  caf::error begin_sequence(std::size_t&) override { return {}; }
  caf::error end_sequence() override { return {}; }
  caf::error apply_raw(std::size_t, void*) override { return {}; }

  template <class T>
  caf::error pass_on(T&) {
    return {};
  }

  [[nodiscard]] bool has_found() const { return has_found_; }

private:
  bool has_found_ = false;
};

bool may_hold_message(const state_schema& schema) {
  const auto& structure = schema.structure();
  return structure.has_handles || structure.has_hidden_types || structure.fingerprint == 0;
}

} // namespace

bool holds_message(caf::actor_system& sys,
                   const std::function<caf::error(caf::serializer&)>& write) {
  caf::scoped_execution_unit unit{&sys};
  message_finder finder{&unit};
  (void)thrown_by([&] { (void)write(finder); });
  return finder.has_found();
}

expected<std::string> save_state(const std::function<caf::error(caf::serializer&)>& write,
                                 list_counts* lists) {
  std::vector<char> bytes;
  bytes.reserve(256); // Most states are small.
  caf::error failure;
  if (const auto thrown =
          thrown_by([&] { failure = save_value(write, bytes, value_kind::entity_state, lists); }))
    return fail(errc::invalid_argument, "the state's `inspect` has thrown: " + *thrown);
  if (failure == caf::sec::no_context)
    return fail(errc::invalid_argument,
                "the state cannot be serialized, because it holds an actor handle or a message; "
                "publish the actor, and keep its name instead");
  if (failure)
    return fail(errc::invalid_argument,
                "the state cannot be serialized: " + caf::actor_system_config::render(failure));
  return std::string(bytes.begin(), bytes.end());
}

expected<void> load_state(const std::function<caf::error(caf::deserializer&)>& read,
                          std::string_view bytes, list_counts* lists) {
  std::string problem;
  bool is_too_deep = false;
  const auto attempt = [&] {
    caf::expected<std::size_t> left{std::size_t{0}};
    const auto thrown =
        thrown_by([&] { left = load_value(read, bytes, value_kind::entity_state, lists); });
    is_too_deep = !left && left.error() == caf::sec::invalid_argument;
    problem = thrown      ? "its `inspect` has thrown: " + *thrown
              : !left     ? caf::actor_system_config::render(left.error())
              : *left > 0 ? std::to_string(*left) + " bytes are left over"
                          : "";
  };
  attempt();
  if (is_too_deep)
    net::call_with_stack(large_stack_bytes, attempt);
  if (problem.empty())
    return {};
  return fail(errc::invalid_argument, "a state of " + std::to_string(bytes.size())
                                          + " bytes is of another type: " + problem);
}

expected<typed_bytes> save_entity_state(entity_body& body, const entity_kind_type& type) {
  assert(type.schema);
  auto saved = type.schema->save(body.state_address());
  const auto write = [&](caf::serializer& sink) {
    return type.schema->write(sink, body.state_address());
  };
  if (saved && may_hold_message(*type.schema) && holds_message(body.as_actor().system(), write))
    return fail(errc::invalid_argument,
                "the state cannot be serialized, because it holds a caf::message, or a caf::error "
                "with a context; keep its values or its text instead");
  return saved;
}

expected<void> load_entity_state(entity_body& body, const entity_kind_type& type,
                                 const entity_record& record) {
  assert(type.schema);
  return type.schema->load(body.state_address(), record.type, record.state);
}

} // namespace caf_gossip
