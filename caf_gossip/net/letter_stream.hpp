/// Letters between the actors of two processes, as those who send and get them see it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/signatures/node_signatures.hpp"
#include "caf_gossip/net/key_rotation.hpp"
#include "caf_gossip/wire/frame.hpp"
#include "caf_gossip/wire/letter.hpp"

namespace caf_gossip::net {

/// One stream. Any thread may call it, and no call waits.
class letter_stream {
public:
  virtual ~letter_stream() = default;

  /// Adds a letter whose content is `content`, and may take that from the caller. Letters from one
  /// sender to one target keep their order; long ones let others overtake, but not the end of their
  /// sender. Returns true if the caller should `flush` when it has no more work; otherwise the
  /// stream flushes within a millisecond. Errors: limit_reached naming the
  /// bound, which for a notice also ends the stream; send_failed after the end.
  virtual expected<bool> send(wire::letter what, std::vector<char>& content) = 0;
  virtual void flush() = 0;
  /// Calls `what` in the thread that reads, after that has done what is due.
  virtual void later(std::function<void()> what) = 0;
  virtual void close(const std::string& why) = 0;
  /// Does the key still count with which the other end has proven its id?
  [[nodiscard]] virtual bool is_trusted() const { return true; }
  /// Grows while the peer takes bytes that had to wait for the network, and at no other time.
  [[nodiscard]] virtual std::uint64_t backlog_progress() const { return 0; }
};

/// What follows from letters, and may take long.
class letter_work {
public:
  virtual ~letter_work() = default;

  virtual void run() = 0;
  /// Lets other threads do all that has not begun. Called instead of `run`, or beside it.
  virtual void give_away() = 0;
};

/// Gets what comes on a stream, on one thread at a time. All streams of one peer share that thread;
/// those of other peers may be read at the same time. An exception closes the stream.
class letter_reader {
public:
  virtual ~letter_reader() = default;

  /// Lives during the call. If the content is not whole, it was too long for this node.
  virtual void on_letter(const wire::letter& what) = 0;
  /// Everything that had arrived was passed on. Returns what follows from it; empty = nothing.
  /// Another thread may bring letters while that runs.
  virtual std::unique_ptr<letter_work> on_turn_done() = 0;
  /// Nothing comes after that.
  virtual void on_end(const std::string& why) = 0;
};

/// Who asks for a stream.
struct caller {
  member_ref who;
  bool is_client = false;
  /// Has it proven its id with a key that may come, if this node requires that?
  bool is_trusted = true;
};

/// How streams come about.
class letter_network {
public:
  using opened = std::function<void(expected<std::shared_ptr<letter_stream>>)>;
  using probed = std::function<void(const expected<void>&)>;

  /// What happens when another node has called.
  struct host {
    /// Errors: why it gets no stream.
    std::function<expected<void>(const caller&)> may_come;
    /// Returns who reads the new stream.
    std::function<std::shared_ptr<letter_reader>(const caller&, std::shared_ptr<letter_stream>)>
        come;
  };

  virtual ~letter_network() = default;

  /// Opens a stream to a member. `done` is called later, on any thread. Errors: those of
  /// `delivery_failed`, not_authentic if the member does not prove its id, and what the other side
  /// says.
  virtual void connect(const member_ref& to, std::shared_ptr<letter_reader> reader,
                       opened done) = 0;
  /// Checks that a member responds on a new TCP connection, without any effect on its streams.
  /// `done` is called on any thread. Errors: those of `delivery_failed`.
  virtual void probe(const member_ref& to, probed done) = 0;
  /// Before the first stream.
  virtual void accept(host how) = 0;
  /// Ends everything, and all threads. No call may follow.
  virtual void stop() = 0;
};

class transport;

/// Calls its argument, which is the whole life of a thread.
using thread_wrapper = std::function<void(const std::function<void()>&)>;

struct letter_config {
  std::string cluster_name;
  /// As the transport does with its frames.
  bool is_encrypted = false;
  /// This node, as others know it now.
  std::function<member_ref()> self;
  bool is_client = false;
  /// Nothing = the nodes of this cluster do not sign.
  std::shared_ptr<const node_signatures> signatures;
  /// The longest content, in both directions.
  std::size_t message_bytes_max = std::size_t{64} << 20U;
  /// What may wait to be written, on one stream and on all. A single letter is always taken.
  std::size_t waiting_bytes_max = std::size_t{64} << 20U;
  std::size_t all_waiting_bytes_max = std::size_t{128} << 20U;
  /// What this node offers in its hellos. `tls_only` is for nodes that have neither a keyring nor
  /// signatures: only the encryption of the records binds a connection to those.
  std::uint8_t features = wire::link_hello::rekeying | wire::link_hello::tls;
  /// The same on all nodes.
  std::uint64_t bytes_per_key = default_bytes_per_key;
  /// Peers are spread over at most so many reader threads.
  std::size_t reader_threads = 1;
  /// Does a reader thread run the `letter_work` itself, or give all of it away?
  bool runs_work_inline = true;
  /// Around each thread that calls a `letter_reader`. May be empty.
  thread_wrapper wrap_thread{};
};

/// Returns streams over the port of a transport, and under its keys. Reads an inbox of the
/// transport, which must not run yet.
[[nodiscard]] std::shared_ptr<letter_network>
make_letter_network(std::shared_ptr<transport> network, letter_config how);

} // namespace caf_gossip::net
