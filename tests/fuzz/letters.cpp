#include <algorithm>
#include <memory>
#include <vector>

#include <caf/actor_config.hpp>
#include <caf/actor_registry.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/make_actor.hpp>
#include <caf/proxy_registry.hpp>

#include "actors/cluster/serialization/content.hpp"
#include "actors/cluster/serialization/node_identity.hpp"
#include "actors/remoting/delivery/exposed_actors.hpp"
#include "caf_gossip/wire/compact_envelope.hpp"
#include "caf_gossip/wire/letter.hpp"
#include "seam/actors.hpp"
#include "test_seam/virtual_system.hpp"
#include "tests/fuzz/targets.hpp"

namespace caf_gossip::fuzz {

namespace {

struct silent_actor final : compat::proxy_base {
  using compat::proxy_base::proxy_base;
  void on_enqueue(caf::mailbox_element_ptr, detail::execution_unit*) override {}
  void on_attach() override {}
  [[nodiscard]] const char* name() const override { return "silent_actor"; }
  void kill_proxy(detail::execution_unit*, caf::error) override {}
};

/// A node with two actors. The sender knows the number of one, and the id of the other.
struct receiver final : caf::proxy_registry::backend {
  receiver() {
    set_node_id(sys, "n244"); // as in the corpus
    exposed = std::make_shared<exposed_actors>(sys);
    exposed->give(make_proxy(sys.node(), 'a'), 0x4242'4242'4242'4242);
    kept = make_proxy(sys.node(), 'b');
    sys.registry().put(kept->id(), kept);
  }

  caf::strong_actor_ptr make_proxy(caf::node_id node, caf::actor_id who) override {
    caf::actor_config made;
    return caf::make_actor<silent_actor, caf::strong_actor_ptr>(who, node, &sys, made);
  }
  void set_last_hop(caf::node_id*) override {}
  [[nodiscard]] std::size_t holders() const { return kept->strong_refs + kept->weak_refs; }

  caf::actor_system_config cfg;
  test::virtual_system sys{cfg};
  std::shared_ptr<exposed_actors> exposed;
  caf::strong_actor_ptr kept;
};

/// Whatever can be decoded passes a second connection unchanged.
void compact_envelopes(input data) {
  wire::detail::compact_decoder first;
  wire::detail::compact_encoder encoder;
  wire::detail::compact_decoder second;
  while (const auto envelope = first.take(data)) {
    wire::bytes encoded;
    encoder.append(*envelope, encoded);
    require(encoded.size() <= wire::detail::compact_encoder::size_max(*envelope),
            "an envelope fits its place in the queue");
    input rest{encoded};
    const auto decoded = second.take(rest);
    require(decoded && rest.empty(), "an encoded envelope can be decoded");
    const auto packed = wire::pack(*envelope);
    const wire::bytes all_fields{packed.begin(), packed.end()};
    require(std::ranges::equal(all_fields, wire::pack(*decoded)), "an envelope keeps its fields");
  }
}

} // namespace

void letters(input data) {
  compact_envelopes(data);
  std::vector<std::uint64_t> aligned(wire::aligned_size(data.size()) / sizeof(std::uint64_t));
  auto* const begin = reinterpret_cast<std::uint8_t*>(aligned.data());
  std::copy(data.begin(), data.end(), begin);
  std::span<const std::uint8_t> left{begin, data.size()};
  while (!left.empty()) {
    const auto size = left.size();
    const auto letter = wire::take_letter(left);
    if (!letter)
      break;
    require(left.size() < size, "a letter has bytes");
    require(letter->is_whole() || letter->content.empty(),
            "a letter has all of its content or none");
  }
}

void content(input data) {
  // CAF cannot end a system after `main`.
  static auto& node = *new receiver;
  caf::proxy_registry others{node.sys, node};
  const auto holders = node.holders();
  const auto read = load_content(node.sys, &others, *node.exposed,
                                 {reinterpret_cast<const char*>(data.data()), data.size()});
  if (!read)
    return;
  require(node.holders() == holders, "no handle of an actor comes about without its number");
  std::vector<char> again;
  require(!save_content(node.sys, *node.exposed, *read, again), "what was read can be written");
}

} // namespace caf_gossip::fuzz
