// The installed test kit needs no test framework.
#include <caf_gossip/test_kit.hpp>

namespace {

caf::behavior counter(caf::stateful_actor<int>* self, int /*id*/) {
  return {[self](int amount) { return caf_gossip::compat::state_of(self) += amount; }};
}

} // namespace

int main() {
  caf_gossip::test_cluster cluster{[](caf_gossip::cluster& node, const auto& store) {
    return node.entities<int>("counter", counter, {.store = store});
  }};
  const auto counters = cluster.entities<int>("counter");
  cluster.call(counters, 1, 5);
  cluster.restart_all();
  const bool is_stored = cluster.node().describe_entity<int>("counter", 1).value().exists;
  return is_stored && cluster.call<int>(counters, 1, 2) == 7 ? 0 : 1;
}
