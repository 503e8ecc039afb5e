#include "actors/cluster/serialization/value_search.hpp"

#include <cstddef>
#include <cstdint>
#include <string>

#include <caf/scoped_execution_unit.hpp>
#include <caf/sec.hpp>
#include <caf/serializer.hpp>

#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/detail/for_each_value.hpp"
#include "caf_gossip/detail/number_lists.hpp"
#include "caf_gossip/net/stack_end.hpp"

namespace caf_gossip {

namespace {

/// Without a context, CAF writes nothing for a `caf::message` and reports no error. That includes
/// the context of a `caf::error`. With one, it begins an object.
class message_finder final : public for_each_value<caf::serializer, message_finder>,
                             public detail::number_list_sink {
public:
  using for_each_value::for_each_value;

  caf::error begin_object(std::uint16_t&, std::string& types) override {
    has_found_ |= types != "@<>";
    return has_found_ ? caf::error{caf::sec::no_context} : caf::error{};
  }
  caf::error end_object() override { return {}; }
  caf::error begin_sequence(std::size_t&) override {
    return has_stack() ? caf::error{} : caf::error{caf::sec::invalid_argument};
  }
  caf::error end_sequence() override { return {}; }
  caf::error apply_raw(std::size_t, void*) override { return {}; }
  bool take_list(detail::number_list_ptr) override { return has_stack(); }

  template <class T>
  caf::error pass_on(T&) {
    return {};
  }

  [[nodiscard]] bool has_found() const { return has_found_; }

private:
  static bool has_stack() {
    constexpr std::uintptr_t stack_reserve = 64U << 10U;
    return net::stack_position() - net::stack_end() >= stack_reserve;
  }

  bool has_found_ = false;
};

} // namespace

bool holds_handle(const value_writer& write) {
  message_finder without_context;
  caf::error failure;
  (void)thrown_by([&] { failure = write(without_context); });
  return failure == caf::sec::no_context;
}

bool holds_message(caf::actor_system& sys, const value_writer& write) {
  caf::scoped_execution_unit unit{&sys};
  message_finder finder{&unit};
  (void)thrown_by([&] { (void)write(finder); });
  return finder.has_found();
}

} // namespace caf_gossip
