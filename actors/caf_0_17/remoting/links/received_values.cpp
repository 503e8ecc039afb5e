#include "actors/caf_0_17/remoting/links/received_values.hpp"

#include <atomic>
#include <memory>
#include <type_traits>

#include <caf/deserializer.hpp>
#include <caf/detail/dynamic_message_data.hpp>
#include <caf/detail/type_erased_value_impl.hpp>
#include <caf/make_type_erased_value.hpp>
#include <caf/serializer.hpp>

namespace caf_gossip {

namespace {

/// Unlike `std::visit`, it cannot throw by itself. The first alternative is the box.
template <std::size_t Index = 1, class Variant, class InPlace, class Boxed>
auto visit_received(Variant& value, const InPlace& in_place, const Boxed& boxed) {
  if constexpr (Index == std::variant_size_v<Variant>)
    return boxed(**std::get_if<0>(&value));
  else
    return value.index() == Index ? in_place(*std::get_if<Index>(&value))
                                  : visit_received<Index + 1>(value, in_place, boxed);
}

std::atomic<received_value::box_factory> make_frequent_box{nullptr};

} // namespace

void received_value::set_box_factory(box_factory make) {
  make_frequent_box = make;
}

bool received_value::emplace(std::string_view type_name) {
  if (!type_name.starts_with('@')) { // It is not built in.
    const auto make = make_frequent_box.load(std::memory_order_relaxed);
    auto value = make != nullptr ? make(type_name) : nullptr;
    if (!value)
      return false;
    box(std::move(value));
    return true;
  }
  const auto is = [&]<class T>(std::string_view name, std::type_identity<T>) {
    if (type_name != name)
      return false;
    value_.emplace<T>();
    return true;
  };
  using std::type_identity;
  return is("@str", type_identity<std::string>{}) || is("@atom", type_identity<caf::atom_value>{})
         || is("@i32", type_identity<std::int32_t>{}) || is("@i64", type_identity<std::int64_t>{})
         || is("@u32", type_identity<std::uint32_t>{}) || is("@u64", type_identity<std::uint64_t>{})
         || is("double", type_identity<double>{})
         || is("bool", type_identity<bool>{})
         // If libcaf_io is loaded before libcaf_core, CAF's box for this type reads and writes
         // nothing.
         || is("@timespan", type_identity<caf::timespan>{});
}

caf::rtti_pair received_value::type() const {
  return visit_received(
      value_,
      []<class T>(const T&) {
        return caf::rtti_pair{caf::type_nr<T>::value, nullptr};
      },
      [](auto& boxed) { return boxed.type(); });
}

const void* received_value::get() const {
  return visit_received(
      value_, [](auto& value) -> const void* { return &value; },
      [](auto& boxed) { return boxed.get(); });
}

caf::type_erased_value_ptr received_value::copy() const {
  return visit_received(
      value_, []<class T>(const T& value) { return caf::make_type_erased_value<T>(value); },
      [](auto& boxed) { return boxed.copy(); });
}

caf::error received_value::save(caf::serializer& sink) const {
  return visit_received(
      value_, [&]<class T>(const T& value) { return sink.apply(const_cast<T&>(value)); },
      [&](auto& boxed) { return boxed.save(sink); });
}

caf::error received_value::load(caf::deserializer& source) {
  return visit_received(
      value_, [&](auto& value) { return source.apply(value); },
      [&](auto& boxed) { return boxed.load(source); });
}

caf::detail::message_data* copy_values(const caf::type_erased_tuple& values) {
  caf::detail::dynamic_message_data::elements copies;
  copies.reserve(values.size());
  for (std::size_t at = 0; at < values.size(); ++at)
    copies.push_back(values.copy(at));
  return new caf::detail::dynamic_message_data(std::move(copies));
}

} // namespace caf_gossip
