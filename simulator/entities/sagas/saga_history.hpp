/// The jobs of the scenario `sagas`, and the checks of their outcomes.
///
/// Each state is a *journal* of the steps that have taken effect there, and so is the provider's.
/// The checks count these entries in the store, so they do not rely on what a handler has seen.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "simulator/entities/actor/model_context.hpp"
#include "simulator/entities/effects/group_store.hpp"
#include "simulator/entities/sagas/saga_scenario.hpp"

namespace caf_gossip::test {

/// What runs the first handler of a job. A trip has one of the first two origins. The last three
/// have no idempotency key, and an entity of their own.
enum class job_origin : std::uint8_t { keyed, request, message, plain, reminder, factory };
enum class job_callee : std::uint8_t { entity, transaction, provider };

/// The first three are durable requests, in the order of `job_callee`.
inline constexpr std::array<std::string_view, 4> trip_steps{"seat", "room", "card", "approval"};
/// The continuation of the first call makes the second call.
inline constexpr std::array<std::string_view, 2> order_steps{"debit", "credit"};

/// The factory of each stock writes it.
inline constexpr std::string_view stock_opening = "[open]";

/// A *trip* is a saga of durable requests. An *order* uses continuations and promises.
struct saga_job {
  /// Names a step in messages and journals.
  [[nodiscard]] std::string label(std::string_view step) const {
    return std::to_string(number).append(" ").append(step);
  }
  /// The journal's entry for the step.
  [[nodiscard]] std::string entry(std::string_view step) const { return '[' + label(step) + ']'; }
  [[nodiscard]] expected<std::string> response_to(std::string_view step) const {
    if (step == refused_step)
      return fail(errc::application_error, "it is declined");
    return label(step);
  }
  [[nodiscard]] bool has_key() const { return origin < job_origin::plain; }

  std::size_t number = 0;
  bool is_trip = false;
  job_origin origin = job_origin::keyed;
  /// The entity that runs the job, and the entity that it calls.
  row_id desk{};
  row_id stock{};
  /// The receiver of this step refuses it.
  std::string_view refused_step{};

  // Of a trip.
  /// It withdraws its charge after this many milliseconds. With 0, it does so in the same turn.
  std::optional<wake_time> withdraws_after{};
  std::size_t charge_attempts = 0;

  // Of an order.
  job_callee callee = job_callee::entity;
  wait_mode mode = wait_mode::then;
  duration retry_for{};
  /// Its handler changes the state, so it cannot run again.
  bool changes_first = false;
  /// Its handler always aborts after its first call.
  bool aborts = false;
  /// A continuation has failed in a way that ends the retries of its key.
  bool has_failed_finally = false;

  /// The last activation that has started the order.
  std::weak_ptr<model_context> activation{};
  /// What the client has got for its key.
  std::optional<expected<std::string>> outcome{};
  std::size_t reports = 0;
};

class saga_history {
public:
  /// Both must outlive this object.
  saga_history(simulator& world, group_store& store);

  /// Other workloads share the store with the jobs.
  [[nodiscard]] static bool is_label(std::string_view text) {
    return text.find_first_of("0123456789") == 0;
  }
  /// These take a `saga_job::label`.
  [[nodiscard]] saga_job& job_of(const std::string& label) { return jobs.at(std::stoul(label)); }
  [[nodiscard]] static std::string step_of(const std::string& label) {
    return label.substr(label.find(' ') + 1);
  }

  /// How often the step is in the store or in the provider's journal.
  [[nodiscard]] std::size_t count(const saga_job& job, std::string_view step) const;
  /// An entity, a transaction or the provider has received a call.
  void check_call(const saga_job& job);
  void set_outcome(saga_job& job, const expected<std::string>& outcome);
  /// Names a message, mark or reminder that is left in the store; empty if there is none.
  [[nodiscard]] std::string unfinished() const;
  /// Requires that nothing is `unfinished`, and that no call is in flight. See
  /// `durable_hosts::uninitialized`.
  saga_totals check(const std::set<row_id>& uninitialized);
  void report(const saga_job& job, const std::string& problem);

  std::deque<saga_job> jobs;
  std::string provider_journal;

private:
  /// All journals.
  [[nodiscard]] std::string entries() const;
  void add_report(const std::string& key, const detail::work_report& interrupted);
  void expect(const saga_job& job, const std::string& step, bool has_effect);
  void check_trip(const saga_job& job);
  /// Returns whether the charge was withdrawn.
  bool check_withdrawal(const saga_job& job, bool is_requested);
  void check_order(const saga_job& job);
  void check_order_calls(const saga_job& job);
  void check_caller(const saga_job& job, bool has_succeeded);

  simulator& world_;
  group_store& store_;
};

} // namespace caf_gossip::test
