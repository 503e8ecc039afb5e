// Registers a service as an entity type without entities.
#include "caf_gossip/service.hpp"

#include <stdexcept>

#include "actors/cluster/threads/spawn_blocking.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/node/service_actor.hpp"
#include "actors/entities/region/service_provider.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/services/actor_provider.hpp"
#include "actors/entities/services/blocking_pool.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/stores/store_backend.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

namespace {

constexpr std::size_t service_concurrency_max = 1024;
constexpr double service_rate_min = 0.0001;
constexpr double service_rate_max = 1'000'000;
constexpr const char* service_misuse =
    "a service takes no ordinary or durable messages; call it with request_durable from an entity";

class function_provider final : public detail::service_provider {
public:
  function_provider(const detail::call_settings& chosen, detail::service_function function)
      : service_provider(chosen),
        function_(std::make_shared<const detail::service_function>(std::move(function))) {}

  void call(shard_region& region, caf::message request, completion finish) override {
    const auto attempt = std::make_shared<invocation>(invocation{function_, std::move(request)});
    auto& sys = region.system();
    if (is_deterministic(sys)) // No other thread may use a virtual clock.
      service_actor::post<service_actor>(region.services().entities().retrier(sys),
                                         [attempt, finish, &sys, type = region.name()](auto&) {
                                           attempt->run();
                                           detail::report_test_step(sys, "a call of " + type);
                                           finish(attempt->response());
                                         });
    else if (const auto submitted =
                 pool_->submit({[attempt] { attempt->run(); },
                                [attempt, finish] { finish(attempt->response()); }});
             !submitted)
      finish(caf::make_message(to_caf(submitted.error())));
  }
  std::size_t close() override {
    function_ = nullptr;
    return pool_->close();
  }

private:
  struct invocation {
    std::shared_ptr<const detail::service_function> function;
    caf::message request;
    std::optional<caf::message> result{};
    std::optional<std::string> thrown{};
    trace_context trace = detail::trace_scope::current();

    void run() {
      const detail::trace_scope scope{trace};
      thrown = thrown_by([this] { result = (*function)(request); });
    }
    [[nodiscard]] caf::message response() const {
      if (thrown)
        return caf::make_message(
            to_caf({errc::entity_failed, "its function has thrown: " + *thrown}));
      return result ? *result : caf::make_message(caf::make_error(caf::sec::unexpected_message));
    }
  };

  std::shared_ptr<const detail::service_function> function_;
  const std::shared_ptr<detail::blocking_pool> pool_ =
      std::make_shared<detail::blocking_pool>(settings.concurrency);
};

/// Takes the place of a factory in `entities`.
struct service_declaration {
  actor_interface interface;
  std::shared_ptr<detail::service_provider> provider{};
};

expected<void> check_service(const detail::service_code& code, const service_options& options) {
  if (!std::visit([](const auto& given) { return static_cast<bool>(given); }, code))
    return fail(errc::invalid_argument, "its function is null");
  if (store_traits::of(options.store.get()).transactional == nullptr)
    return fail(errc::invalid_argument, "`store` must be the sqlite_store, postgres_store or other "
                                        "transactional_store of the entities that call it");
  if (options.concurrency < 1 || options.concurrency > service_concurrency_max)
    return fail(errc::invalid_argument,
                "`concurrency` must be 1 to " + std::to_string(service_concurrency_max));
  if (options.timeout.count() <= 0 || options.retry_max.count() <= 0)
    return fail(errc::invalid_argument, "`timeout` and `retry_max` must be 1ms or more");
  const auto rate = options.calls_per_second;
  if (const bool is_in_range = rate >= service_rate_min && rate <= service_rate_max;
      rate != 0 && !is_in_range)
    return fail(errc::invalid_argument,
                "`calls_per_second` must be 0.0001 to 1000000, or 0 for no limit");
  return {};
}

} // namespace

template <>
struct entities_made_by<bool, service_declaration, void> {
  using handle = caf::actor;

  static expected<entity_kind_type> type(caf::actor_system&, const std::string& name,
                                         service_declaration declared,
                                         const entity_options& options) {
    entity_kind_type result;
    result.key_of = [](const detail::message_content&) -> expected<byte_buffer> {
      return fail(errc::invalid_argument, service_misuse);
    };
    result.interface = std::move(declared.interface);
    result.key_type = key_type_of<bool>();
    result.is_key = is_key_of<bool>;
    result.is_service = true;
    result.provider = std::move(declared.provider);
    if (result.provider)
      result.make = [](caf::actor_system&, const auto&) -> caf::strong_actor_ptr {
        throw std::invalid_argument{service_misuse};
      };
    return declare_state<bool>(std::move(result), name, options);
  }
};

namespace {

expected<caf::strong_actor_ptr> declare_service(caf::actor_system& sys, const std::string& name,
                                                service_declaration declared,
                                                const entity_options& options) {
  const auto type = std::string{detail::service_type_prefix} + name;
  if (name.empty() || !check_actor_name(region_name(type)))
    return fail(errc::invalid_argument,
                "the name of a service must have 1 to 234 bytes and no control characters");
  return cluster::of(sys)
      .entities<bool>(type, std::move(declared), options)
      .map([](const caf::actor& handle) { return caf::actor_cast<caf::strong_actor_ptr>(handle); })
      .map_error([&](error failure) {
        if (failure.code == errc::already_started)
          failure.text = "this node already hosts the service " + in_quotes(name);
        return failure;
      });
}

} // namespace

expected<caf::strong_actor_ptr>
detail::find_service(caf::actor_system& sys, const std::string& name, actor_interface interface) {
  return declare_service(sys, name, {std::move(interface)}, {});
}

expected<caf::strong_actor_ptr> detail::add_service(caf::actor_system& sys, const std::string& name,
                                                    actor_interface interface, service_code code,
                                                    const service_options& options) {
  if (const auto valid = check_service(code, options); !valid)
    return fail(valid.error().code, "service " + in_quotes(name) + ": " + valid.error().text);
  auto* const function = std::get_if<service_function>(&code);
  const call_settings settings{.concurrency = options.concurrency,
                               .timeout = clamp_limit(options.timeout),
                               .retry_max = clamp_limit(options.retry_max),
                               .is_blocking = function != nullptr,
                               .calls_per_second = options.calls_per_second};
  service_declaration declared{std::move(interface)};
  if (function != nullptr)
    declared.provider = std::make_shared<function_provider>(settings, std::move(*function));
  else
    declared.provider =
        std::make_shared<actor_provider>(settings, std::get<service_spawner>(std::move(code)));
  entity_options hosting{.store = options.store};
  hosting.handoff_timeout = clamp_limit(options.timeout) + hosting.wait;
  return declare_service(sys, name, std::move(declared), hosting);
}

} // namespace caf_gossip
