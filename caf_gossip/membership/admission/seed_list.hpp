/// The seeds of this node: those that it was given, those that were looked up, and the members that
/// it knew before.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

/// A seed that has no address now.
struct missing_seed {
  enum class kind : std::uint8_t {
    /// The first answer is still to come.
    awaited,
    /// It could not be looked up, so there may be a whole cluster behind it.
    unknown,
    /// It stands for nobody yet.
    nobody,
  };

  kind what = kind::awaited;
  /// The name, with the port if the seed has one.
  authority seed;
  errc code = errc::none;
  std::string reason;

  friend bool operator==(const missing_seed&, const missing_seed&) = default;
};

/// What name servers and files say of the seeds that are no addresses themselves.
struct seed_answers {
  /// In the order in which they are to be asked.
  std::vector<authority> found;
  std::vector<missing_seed> missing;

  friend bool operator==(const seed_answers&, const seed_answers&) = default;
};

class seed_list {
public:
  /// Begins with addresses that do not change. `self` may be one of them.
  void start(const authority& self, std::vector<authority> given);
  /// Replaces what was looked up.
  void use(seed_answers answers, time_point now);
  /// A member was at this address.
  void add_member(const authority& where);
  /// Somebody else is where a member was. Returns whether it was one of those.
  bool remove_member(const authority& where);

  /// Returns all but this node itself, in the order in which they are to be asked.
  [[nodiscard]] const std::vector<authority>& others() const { return others_; }
  [[nodiscard]] bool contains(const authority& other) const;
  /// Are there no seeds, not even this node itself?
  [[nodiscard]] bool empty() const {
    return given_.empty() && others_.empty() && answers_ == seed_answers{};
  }
  /// Returns the seed that may form the cluster; nothing if there are no seeds.
  [[nodiscard]] std::optional<authority> first() const;
  /// Was this address looked up beside others of this node's family, which it does not share? The
  /// node's network may have no route to it.
  [[nodiscard]] bool is_other_family(const authority& seed) const;
  /// Is this node's address that of its first seed, or has it none?
  [[nodiscard]] bool is_first() const;

  /// Returns from when on this node may form a cluster alone: `never` while there is a seed that
  /// could not be looked up, because a cluster may be behind it. While there is one that stands for
  /// nobody, `patience` after it was so first.
  [[nodiscard]] time_point may_form_from(duration patience) const;
  [[nodiscard]] const std::vector<missing_seed>& missing() const { return answers_.missing; }
  /// Returns why seeds are missing, for people; empty if none are.
  [[nodiscard]] std::string why_missing() const;

private:
  [[nodiscard]] bool has_missing(missing_seed::kind what) const;
  [[nodiscard]] bool is_own(const authority& seed) const;
  void arrange();

  authority self_;
  std::vector<authority> given_;
  seed_answers answers_;
  std::vector<authority> members_;
  std::vector<authority> others_;
  /// Since when all seeds could be looked up and some stand for nobody, or `never`.
  time_point nobody_since_ = never;
};

} // namespace caf_gossip
