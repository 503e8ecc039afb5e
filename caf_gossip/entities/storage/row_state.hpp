/// The state machines of one row of a `storage_queue`.
#pragma once

#include <cassert>
#include <cstdint>
#include <utility>

namespace caf_gossip::detail {

/// What the entity's activation needs of its row.
///
///     inactive -> [loading ->] active <-> reloading        any -> inactive
///
/// A loan is independent of these states, because an inactive entity can be lent too.
class row_use {
public:
  void activate(bool needs_load) {
    assert(state_ == state::inactive);
    state_ = needs_load ? state::loading : state::active;
  }
  void deactivate() { state_ = state::inactive; }
  void finish_load() {
    assert(needs_load());
    state_ = state::active;
  }
  void set_lent(bool is_lent) { is_lent_ = is_lent; }
  void end_loan(bool reloads) {
    assert(!reloads || has_state());
    is_lent_ = false;
    if (has_state())
      state_ = reloads ? state::reloading : state::active;
  }

  [[nodiscard]] bool has_activation() const { return state_ != state::inactive; }
  [[nodiscard]] bool has_state() const { return has_activation() && !is_loading(); }
  [[nodiscard]] bool is_loading() const { return state_ == state::loading; }
  [[nodiscard]] bool is_reloading() const { return state_ == state::reloading; }
  [[nodiscard]] bool needs_load() const { return is_loading() || is_reloading(); }
  [[nodiscard]] bool is_lent() const { return is_lent_; }
  [[nodiscard]] bool may_change() const { return state_ == state::active && !is_lent_; }

private:
  enum class state : std::uint8_t { inactive, loading, active, reloading };

  state state_ = state::inactive;
  bool is_lent_ = false;
};

/// The store's last verdict on a write. A write with an unknown outcome changes nothing.
///
///     accepted <-> refused        accepted, refused -> conflicted -> accepted
///
/// Whether a write is due or in flight is no state, because both can hold at once.
class row_save {
public:
  void accept() { finish_write(state::accepted); }
  /// The row's tag has to be read before the next write.
  void conflict() { finish_write(state::conflicted); }
  /// Returns false if the previous write was refused too.
  bool refuse(bool keeps_state) {
    return finish_write(keeps_state ? state::refused : state::accepted) != state::refused;
  }
  /// The tag has been read. Returns whether that ends a conflict.
  bool resolve() {
    const bool had_conflict = has_conflict();
    if (had_conflict)
      state_ = state::accepted;
    return had_conflict;
  }

  [[nodiscard]] bool has_conflict() const { return state_ == state::conflicted; }
  [[nodiscard]] bool is_refused() const { return state_ == state::refused; }

private:
  enum class state : std::uint8_t { accepted, conflicted, refused };

  state finish_write(state next) {
    assert(!has_conflict());
    return std::exchange(state_, next);
  }

  state state_ = state::accepted;
};

} // namespace caf_gossip::detail
