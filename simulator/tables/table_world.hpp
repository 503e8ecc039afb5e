/// The replicas of one table in virtual time, with a network, disks and wall clocks.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "caf_gossip/base/random.hpp"
#include "caf_gossip/tables/replica.hpp"
#include "simulator/tables/table_seats.hpp"

namespace caf_gossip::test {

using table_journal = std::vector<data::journal_record>;

/// Lets a run use the real formats, which the simulator does not link.
struct table_formats {
  /// Replaces a message by its decoded encoding, and returns the size.
  std::function<std::size_t(data::message&)> transmit;
  /// Returns what is read from a file that a crash has cut within its last record. `cut` is random.
  std::function<table_journal(const table_journal&, std::uint64_t cut)> tear;
};

struct table_node {
  member_ref self;
  data::table_options options;
  bool is_running = false;
  /// Null until the table is opened.
  std::unique_ptr<data::replica> table;
  /// What the table was last told.
  detail::table_members members;
  /// Nodes reach each other only on the same side.
  int side = 0;
  std::chrono::milliseconds clock_error{0};

  table_journal disk;
  bool is_disk_full = false;
  /// After a failure, until the next snapshot.
  bool discards_records = false;
  std::vector<data::numbered_record> unsynced;
  time_point sync_at = never;
  /// All that a disk of this node has ever had.
  data::version_vector ever_stored;

  std::map<data::wait_id, expected<void>> completions;
};

/// A shell for each replica. It throws std::logic_error if a replica breaks its contract.
class table_world {
public:
  table_world(std::uint64_t seed, std::size_t size, const data::table_options& options,
              table_formats formats = {});

  /// Starts a node from its disk. The other nodes learn of it in `update_members`.
  void start(std::size_t node, bool opens_table = true);
  void open_table(std::size_t node);
  /// Some unsynced records survive, and the next record is torn.
  void crash(std::size_t node);
  /// A stopped node loses its journal and its voter set.
  void lose_disk(std::size_t node);
  /// The running nodes free the seat of a stopped or distant node.
  void dismiss(std::size_t node);
  /// Gives each node the running nodes of its side as members.
  void update_members();
  /// Starts all stopped nodes, and runs for a second.
  void start_all();
  void run(duration span);
  /// Lets time pass as if all nodes were suspended.
  void skip(duration span) { now_ += span; }

  [[nodiscard]] data::moment at(std::size_t node) const;
  [[nodiscard]] data::replica& operator[](std::size_t node) { return *nodes[node].table; }

  std::vector<table_node> nodes;
  random_source random;
  double loss = 0;
  /// A message takes 1 ms and a random part of this time, so messages overtake each other.
  duration jitter{0};
  duration sync_time = std::chrono::milliseconds{2};
  /// Messages for which it returns true are lost.
  std::function<bool(std::size_t from, std::size_t to, const data::message&)> drops;
  /// Runs after a node has received a push or a page.
  std::function<void(std::size_t node)> on_rows;
  std::size_t bytes_sent = 0;

private:
  struct packet {
    member_ref sender;
    std::size_t from;
    std::size_t to;
    std::uint64_t incarnation;
    data::message content;
  };

  [[nodiscard]] std::vector<member_ref> members_of(std::size_t node) const;
  /// Repeats the vote until no table has a new wish.
  void vote();
  [[nodiscard]] time_point next_event() const;
  void send(std::size_t from, data::outgoing out);
  void deliver(packet arrived);
  void sync(std::size_t node);
  void drain(std::size_t node);

  table_formats formats_;
  table_seats seats_;
  bool is_vote_due_ = false;
  time_point now_{std::chrono::hours{1}};
  std::multimap<time_point, packet> packets_;
};

} // namespace caf_gossip::test
