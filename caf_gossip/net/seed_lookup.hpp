/// What the seeds that are names or files stand for.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/seed_function.hpp"
#include "caf_gossip/membership/admission/seed_list.hpp"
#include "caf_gossip/net/transport.hpp"

namespace caf_gossip::net {

/// An address that a seed stands for.
struct found_seed {
  authority where;
  /// The host name that led to it, for the check of its certificate; empty if there was none.
  std::string name;

  friend auto operator<=>(const found_seed&, const found_seed&) = default;
};

struct found_seeds {
  /// Each once, in an order that is the same on all nodes: as the sources are configured, then by
  /// the priority of SRV records, then by address.
  std::vector<found_seed> found;
  std::vector<missing_seed> missing;

  friend bool operator==(const found_seeds&, const found_seeds&) = default;
};

/// Looks up names in the background, one at a time per name, until the system's resolver answers or
/// gives up. So an answer counts whenever it comes. It is remembered until the next one. A bad
/// entry of a file or of the function stands for nobody, and the other entries count.
class seed_lookup {
public:
  /// `told` is called on any thread when an answer has come. It must not call this object. Without
  /// `look_up` the system looks up hosts. `function` is a last source, and is called like a name
  /// server.
  seed_lookup(std::vector<seed_source> sources, std::function<void()> told,
              host_lookup look_up = {}, seed_function function = {});
  /// Leaves look-ups behind that are under way.
  ~seed_lookup() { stop(); }

  seed_lookup(const seed_lookup&) = delete;
  seed_lookup& operator=(const seed_lookup&) = delete;

  /// Reads the files, and begins to look up each name that is not being looked up already. Errors:
  /// invalid_config for a file that cannot be read, or has only lines that are no addresses.
  expected<void> begin();

  /// Returns what is known now.
  [[nodiscard]] found_seeds known() const;

  /// `told` and `function` are not called any more. Waits for a running call of `function`.
  void stop();

private:
  struct shared;

  std::shared_ptr<shared> shared_;
};

} // namespace caf_gossip::net
