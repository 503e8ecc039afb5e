/// Messages for entities and their responses. The core routes them without looking inside.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/keyed_call.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip {

/// The shell's representation of a message or a response.
class entity_payload {
public:
  virtual ~entity_payload() = default;
  /// Otherwise its sender does not learn when it is rejected.
  [[nodiscard]] virtual bool is_request() const { return true; }
  /// A command is for the library. It is no activity of its entity, and displaces no other entity.
  [[nodiscard]] virtual bool is_command() const { return false; }
  /// Of the content; 0 if that is unknown.
  [[nodiscard]] virtual std::size_t bytes() const { return 0; }
  /// For the output of a traced turn, the encoded trace context of its commit.
  [[nodiscard]] virtual std::string commit_trace() const { return {}; }

  /// When a message has first reached its owner in this process.
  time_point arrival = never;
  /// Set for a request with an idempotency key. Each message has an object of its own.
  std::shared_ptr<const detail::keyed_call> call;
};

struct entity_header {
  /// The entity id as bytes.
  std::string key;
  /// The sending process, and the message's sequence number there.
  std::uint64_t origin = 0;
  std::uint64_t number = 0;
  /// Nanoseconds on the origin's clock. The origin buffers the message until then.
  std::int64_t deadline = 0;
  /// For the shell: another actor has delegated the message.
  bool may_be_seen = false;

  /// An activation has terminated without reading the message, which now belongs to its shard. Such
  /// a message has no origin, and `number` is the epoch of the shard that it was left in.
  [[nodiscard]] bool is_inherited() const { return origin == 0 && number != 0; }
};

struct entity_message {
  entity_header header;
  std::unique_ptr<entity_payload> payload;
};

/// A process asks for its messages that are still buffered for these shards. `number` is
/// acknowledged after them. Without shards, it is acknowledged once no earlier message is buffered.
struct message_recall {
  std::uint64_t origin = 0;
  std::uint64_t number = 0;
  std::vector<shard_id> shards;
};

} // namespace caf_gossip
