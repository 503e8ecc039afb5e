#include "actors/stores/store_executor.hpp"

#include <algorithm>
#include <random>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/messages/type_ids.hpp"
#include "actors/cluster/threads/spawn_blocking.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "seam/mailbox.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

class store_worker final : public caf::event_based_actor {
public:
  store_worker(caf::actor_config& cfg, std::shared_ptr<store_executor> executor, std::size_t index)
      : caf::event_based_actor(cfg), executor_(std::move(executor)), index_(index) {}

  void on_exit() override { std::exchange(executor_, nullptr)->retire(index_); }
  [[nodiscard]] const char* name() const override { return "caf_gossip.storage_worker"; }

protected:
  caf::behavior make_behavior() override {
    return {[this](caf::tick_atom) {
      if (const auto next = executor_->work(index_); next != never)
        compat::send_at(this, this, next, caf::tick_atom{});
    }};
  }

private:
  std::shared_ptr<store_executor> executor_;
  const std::size_t index_;
};

std::size_t calls_max_of(const store_traits& store, std::size_t threads) {
  // Loads, checks, writes, a retry, a poll, a probe, and the two lanes of transactions.
  constexpr std::size_t lanes_at_once = 8;
  return store.batching == nullptr
             ? threads
             : std::min(store.batching->concurrent_calls_max(), lanes_at_once);
}

} // namespace

store_executor::store_executor(caf::actor_system& sys, std::shared_ptr<store_backend> backend,
                               std::size_t threads)
    : system_(sys),
      backend_(std::move(backend)),
      threads_(calls_max_of(backend_->traits(), threads)),
      scheduler_(
          {threads_, backend_->traits().conditional != nullptr,
           backend_->traits().batching != nullptr ? std::optional<duration>{probe_interval}
                                                  : std::nullopt,
           backend_->traits().batching != nullptr && backend_->traits().batching->has_one_writer()},
          detail::timing_seed(sys)) {}

std::vector<caf::actor> store_executor::start() {
  std::vector<caf::actor> handles(threads_);
  for (std::size_t index = 0; index < handles.size(); ++index)
    handles[index] = spawn_blocking<store_worker>(system_, shared_from_this(), index);
  const std::lock_guard guard{mutex_};
  for (const auto& handle : handles) {
    idle_.push_back(workers_.size());
    workers_.push_back({handle});
  }
  return handles;
}

time_point store_executor::now() const {
  return system_.clock().now();
}

void store_executor::append(client_state client) {
  if (!backend_)
    return;
  auto clients = std::make_shared<client_list>(*clients_);
  clients->push_back(std::move(client));
  clients_ = std::move(clients);
}

detail::store_client_id
store_executor::add_coordinator(const std::shared_ptr<store_client>& client) {
  const std::lock_guard guard{mutex_};
  append({client});
  return scheduler_.add_coordinator();
}

detail::store_client_id store_executor::add(const std::shared_ptr<offering_client>& client) {
  std::unique_lock guard{mutex_};
  append({client, client.get()});
  const auto id = scheduler_.add_client();
  wake_worker(guard);
  return id;
}

void store_executor::set_member_count(std::size_t members) {
  const std::lock_guard guard{mutex_};
  scheduler_.set_member_count(members);
}

void store_executor::offer(detail::store_client_id client, detail::store_lane lane) {
  std::unique_lock guard{mutex_};
  scheduler_.offer(client, lane, now());
  wake_worker(guard);
}

void store_executor::submit(detail::store_client_id client, detail::store_lane lane,
                            detail::store_request request) {
  std::unique_lock guard{mutex_};
  scheduler_.submit(client, lane, std::move(request), now());
  wake_worker(guard);
}

void store_executor::submit(detail::store_client_id client, std::function<void()> job,
                            detail::store_lane lane) {
  std::unique_lock guard{mutex_};
  if (std::ranges::none_of(workers_, [](const auto& worker) { return worker.handle != nullptr; }))
    return;
  jobs_[lane].push_back(std::move(job));
  scheduler_.offer(client, lane, now());
  wake_worker(guard);
}

bool store_executor::has_timer_for(time_point deadline) const {
  return deadline == never || std::ranges::any_of(idle_, [&](std::size_t worker) {
           return workers_[worker].timer <= deadline;
         });
}

void store_executor::wake_worker(std::unique_lock<std::mutex>& guard) {
  caf::actor worker;
  if (!waking_ && !idle_.empty() && !has_timer_for(scheduler_.next_deadline())) {
    waking_ = idle_.back();
    worker = workers_[*waking_].handle;
  }
  guard.unlock();
  if (worker) // It has the priority of an exit message, which must not overtake it.
    compat::enqueue(worker, nullptr, caf::make_message_id(caf::message_priority::high),
                    caf::make_message(caf::tick_atom{}), nullptr);
}

time_point store_executor::work(std::size_t worker) {
  std::unique_lock guard{mutex_};
  std::erase(idle_, worker);
  if (waking_ == worker)
    waking_.reset();
  while (auto ticket = scheduler_.start(now())) {
    call(*ticket, guard);
    scheduler_.finish(*ticket);
  }
  auto& timer = workers_[worker].timer;
  if (timer <= now())
    timer = never;
  idle_.push_back(worker);
  const auto deadline = scheduler_.next_deadline();
  return has_timer_for(deadline) ? never : timer = deadline;
}

void store_executor::call(detail::store_ticket& ticket, std::unique_lock<std::mutex>& guard) {
  if (has_jobs(ticket.lane)) {
    auto job = std::move(jobs_[ticket.lane].front());
    jobs_[ticket.lane].pop_front();
    ticket.served = 1;
    wake_worker(guard);
    std::exchange(job, nullptr)();
    return guard.lock();
  }
  const auto clients = clients_;
  wake_worker(guard);
  exchange(ticket, *clients);
  ticket.exchanges.clear(); // Freeing a batch takes too long for the lock.
  guard.lock();
}

void store_executor::exchange(detail::store_ticket& ticket, const client_list& clients) {
  const auto take = [&](detail::store_client_id client, detail::batch_size room) {
    return clients[client].type->take_request(ticket.lane, room);
  };
  ticket.take_requests(take);
  if (ticket.lane == detail::store_lane::probe)
    for (detail::store_client_id client = 0; client < clients.size(); ++client)
      if (clients[client].type != nullptr)
        ticket.exchanges.push_back({client, take(client, ticket.limit)});
  if (ticket.exchanges.empty())
    return;
  std::vector<typed_request> parts;
  parts.reserve(ticket.exchanges.size());
  for (auto& part : ticket.exchanges) {
    auto& adapter = clients[part.client].client->adapter();
    parts.push_back({adapter.type(), adapter.monitor(), part.request});
  }
  auto replies = backend_->execute(ticket.lane, parts);
  for (std::size_t index = 0; index < replies.size(); ++index)
    ticket.exchanges[index].reply = std::move(replies[index]);
  {
    const std::lock_guard guard{mutex_};
    scheduler_.note_replies(ticket, now());
  }
  for (auto& part : ticket.exchanges)
    clients[part.client].client->on_reply(ticket.lane, part);
}

void store_executor::retire(std::size_t worker) {
  std::unique_lock guard{mutex_};
  const auto handle = std::exchange(workers_[worker].handle, nullptr);
  std::erase(idle_, worker);
  if (waking_ == worker)
    waking_.reset();
  if (std::ranges::any_of(workers_, [](const auto& other) { return other.handle != nullptr; }))
    return wake_worker(guard);
  // Their destructors may send messages.
  const auto backend = std::move(backend_);
  const auto clients = std::exchange(clients_, {});
  const auto jobs = std::exchange(jobs_, {});
  guard.unlock();
}

} // namespace caf_gossip
