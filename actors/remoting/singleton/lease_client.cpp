#include "actors/remoting/singleton/lease_client.hpp"

#include <utility>

#include <caf/actor_system.hpp>
#include <caf/behavior.hpp>

#include "actors/cluster/messages/messages.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "actors/remoting/messages/type_ids.hpp"
#include "actors/remoting/singleton/storage_worker.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

std::string unique_holder_prefix(const std::string& node) {
  return node + '/' + std::to_string(detail::random_bits()) + '/';
}

} // namespace

lease_client::lease_client(caf::actor_system& sys, std::shared_ptr<conditional_store> store,
                           std::string name, const std::string& node,
                           std::chrono::milliseconds length)
    : store_(std::move(store)),
      name_(std::move(name)),
      holder_prefix_(unique_holder_prefix(node)),
      length_(length),
      worker_(spawn_storage_worker(sys)) {}

void lease_client::acquire(std::uint64_t tenure, caf::actor manager, callback done) {
  call([store = store_, name = name_, holder = holder_prefix_ + std::to_string(tenure),
        length = length_] { return store->acquire_lease(name, holder, length); },
       std::move(manager), std::move(done));
}

void lease_client::release(std::uint64_t tenure, caf::actor manager, callback done) {
  call(
      [store = store_, name = name_, holder = holder_prefix_ + std::to_string(tenure)] {
        return store->release_lease(name, holder).map([] {
          return std::optional<fencing_token>{};
        });
      },
      std::move(manager), std::move(done));
}

void lease_client::call(std::function<result()> request, caf::actor manager, callback done) {
  auto job = [request = std::move(request), manager = std::move(manager), done = std::move(done)] {
    result outcome;
    if (const auto thrown = thrown_by([&] { outcome = request(); }))
      outcome = fail(errc::invalid_state, "the store of the lease has thrown: " + *thrown);
    compat::tell(manager, directory_call{[done, outcome] { done(outcome); }});
  };
  compat::tell(worker_, directory_call{std::move(job)});
}

} // namespace caf_gossip
