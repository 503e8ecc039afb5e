#include "actors/test_kit/virtual_letters.hpp"

#include <caf/resumable.hpp>

#include "actors/cluster/serialization/node_identity.hpp"
#include "actors/remoting/relay/relay_frame.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip::detail {

namespace {

/// Something that an actor system does in its turn.
class task final : public compat::job {
public:
  explicit task(std::function<void()> what) : what_(std::move(what)) {}

  resume_result resume(detail::execution_unit*, std::size_t) override {
    what_();
    return awaiting_message;
  }

private:
  const std::function<void()> what_;
};

} // namespace

/// One side of a connection. What it sends arrives when the other system has its turn.
class virtual_stream final : public net::letter_stream,
                             public std::enable_shared_from_this<virtual_stream> {
public:
  virtual_stream(caf::actor_system& sys, virtual_wires& wires) : system_(sys), wires_(wires) {}

  void join(std::weak_ptr<virtual_stream> other) { other_ = std::move(other); }
  void start(std::shared_ptr<net::letter_reader> reader) { reader_ = std::move(reader); }

  expected<bool> send(wire::letter what, std::vector<char>& content) override {
    const auto other = other_.lock();
    if (!other)
      return fail(errc::send_failed, "the connection is closed");
    ++wires_.letters;
    const bool asks_for_relay =
        what.target == relay_target && relay_frame_of(what).type == relay_frame_type::open;
    if (drops_to(*other) || (asks_for_relay && !wires_.allows_relaying))
      return false;
    what.bytes = content.size();
    what.content = {reinterpret_cast<const std::uint8_t*>(content.data()), content.size()};
    const auto packed = wire::pack(what);
    // Aligned, as on a socket.
    std::vector<std::uint64_t> data(wire::aligned_size(packed.size()) / sizeof(std::uint64_t));
    std::copy(packed.begin(), packed.end(), reinterpret_cast<std::uint8_t*>(data.data()));
    const auto bring = [other, data = std::move(data)] { other->soon([=] { other->take(data); }); };
    const std::pair between{what.sender, what.target};
    if (!wires_.holds_long)
      lanes_.clear();
    else if (content.size() > std::size_t{64} << 10U)
      lanes_.insert(between);
    if (lanes_.contains(between) || (what.is_last && !lanes_.empty())
        || wires_.stalled.contains(other->node_))
      wires_.held.emplace_back(bring);
    else
      bring();
    return false;
  }

  void flush() override {}
  void jam() { is_broken_ = true; }

  void close(const std::string& why) override {
    if (const auto other = std::exchange(other_, {}).lock(); other && !drops_to(*other))
      other->soon([other, why] { other->end(why); });
    soon([self = shared_from_this(), why] { self->end(why); });
  }

  void later(std::function<void()> what) override {
    if (wires_.holds_later)
      wires_.held.push_back(std::move(what));
    else
      soon(std::move(what));
  }

private:
  /// A stream that has dropped a message into a black hole never recovers, so it has no gaps.
  bool drops_to(const virtual_stream& other) {
    is_broken_ = is_broken_ || wires_.black_holes.contains({node_, other.node_});
    return is_broken_ || wires_.silent.contains(node_);
  }

  void soon(std::function<void()> what) { compat::schedule(system_, new task(std::move(what))); }

  void take(const std::vector<std::uint64_t>& data) {
    std::span<const std::uint8_t> from{reinterpret_cast<const std::uint8_t*>(data.data()),
                                       data.size() * sizeof(std::uint64_t)};
    const auto letter = wire::take_letter(from);
    if (!reader_ || !letter)
      return;
    const auto reader = reader_;
    reader->on_letter(*letter);
    if (const auto rest = reader->on_turn_done())
      rest->run();
  }

  void end(const std::string& why) {
    other_.reset();
    if (const auto reader = std::exchange(reader_, nullptr))
      reader->on_end(why);
  }

  caf::actor_system& system_;
  virtual_wires& wires_;
  const caf::node_id node_ = system_.node();
  bool is_broken_ = false;
  std::shared_ptr<net::letter_reader> reader_;
  std::weak_ptr<virtual_stream> other_;
  /// Senders and targets of the long letters that are held.
  std::set<std::pair<std::uint64_t, std::uint64_t>> lanes_;
};

void virtual_wires::cut(const caf::node_id& one, const caf::node_id& other) {
  connected.erase({one, other});
  connected.erase({other, one});
  std::erase_if(streams, [&](const auto& each) {
    const bool is_hit =
        each.between == std::pair{one, other} || each.between == std::pair{other, one};
    if (const auto stream = each.calling.lock(); is_hit && stream)
      stream->close("cut by the test");
    return is_hit;
  });
}

void virtual_wires::jam(const caf::node_id& from, const caf::node_id& to) {
  for (const auto& ends : streams)
    if (ends.between == std::pair{from, to} || ends.between == std::pair{to, from})
      if (const auto stream = (ends.between.first == from ? ends.calling : ends.called).lock())
        stream->jam();
}

virtual_letters::virtual_letters(std::shared_ptr<virtual_wires> wires, const letters_context& with)
    : wires_(std::move(wires)),
      system_(with.system),
      node_(with.system.node()),
      self_(with.self),
      is_client_(is_client(with.cfg)) {
  wires_->systems.insert_or_assign(node_, this);
}

// NOLINTNEXTLINE(bugprone-exception-escape): a test cannot continue after a failed teardown
virtual_letters::~virtual_letters() {
  stop();
}

void virtual_letters::stop() {
  if (const auto found = wires_->systems.find(node_);
      found != wires_->systems.end() && found->second == this)
    wires_->systems.erase(found);
  for (const auto& [node, other] : std::map{wires_->systems})
    wires_->cut(node_, node);
}

bool virtual_letters::reaches(const caf::node_id& node) const {
  return !wires_->unreachable.contains(node) && wires_->systems.contains(node)
         && !wires_->black_holes.contains({node_, node})
         && !wires_->black_holes.contains({node, node_});
}

void virtual_letters::probe(const member_ref& to, probed done) {
  const auto is_frozen = [this](const caf::node_id& node) {
    return wires_->silent.contains(node)
           || (wires_->stalled.contains(node) && !wires_->busy.contains(node));
  };
  const auto node = caf_node_of(to.id);
  if (!reaches(node) || is_frozen(node) || is_frozen(node_))
    return done(fail(errc::unreachable, "cut by the test"));
  done({});
}

void virtual_letters::connect(const member_ref& to, std::shared_ptr<net::letter_reader> reader,
                              opened done) {
  const auto node = caf_node_of(to.id);
  if (!reaches(node))
    return done(fail(errc::unreachable, "cut by the test"));
  auto& other = *wires_->systems.at(node);
  if (auto allowed = other.host_.may_come({self_(), is_client_}); !allowed)
    return done(tl::unexpected<error>{allowed.error()});
  const auto here = std::make_shared<virtual_stream>(system_, *wires_);
  const auto there = std::make_shared<virtual_stream>(other.system_, *wires_);
  here->join(there);
  there->join(here);
  here->start(std::move(reader));
  there->start(other.host_.come({self_(), is_client_}, there));
  wires_->connected.insert({node_, node});
  wires_->connected.insert({node, node_});
  wires_->streams.push_back({{node_, node}, here, there});
  done(std::shared_ptr<net::letter_stream>{here});
}

letters_factory virtual_letters_on(std::shared_ptr<virtual_wires> wires) {
  return [wires = std::move(wires)](const letters_context& context) {
    return std::make_shared<virtual_letters>(wires, context);
  };
}

} // namespace caf_gossip::detail
