/// Stores the fields of a state that equal their `.fallback()`. CAF 1.x omits them, so a later
/// program with another fallback would read another value. Docs: guide/serialization.md.
///
/// A serializer never sees an omitted value, and an `inspect` may rely on being called with exactly
/// `caf::serializer`. So this specializes what `f.object(x)` returns for that class. The output of
/// every other serializer stays as it is, and every reader accepts a field that is present.
#pragma once

#include "caf_gossip/caf_version.hpp"

/// @cond
#if CAF_GOSSIP_CAF_1

#  include <string>
#  include <string_view>
#  include <type_traits>
#  include <utility>

#  include <caf/inspector_access.hpp>
#  include <caf/save_inspector.hpp>
#  include <caf/sec.hpp>
#  include <caf/serializer.hpp>

#  include "caf_gossip/detail/caf_distant_times.hpp"

namespace caf_gossip::detail {

/// Does it write the state of an entity, or the message of a reminder?
[[nodiscard]] bool writes_stored_value(const caf::serializer& sink);

template <class Field, class T>
bool save_despite_fallback(caf::serializer& sink, Field& field, T& value) {
  if constexpr (requires { typename caf::inspector_access<T>::container_type; }) {
    // An empty optional has no other form than the absent field, which is read as the fallback.
    if (value || !(value != field.fallback))
      return caf::detail::save_field(sink, field.field_name, value);
    sink.emplace_error(caf::sec::invalid_argument, "the field '" + std::string{field.field_name}
                                                       + "' is empty, but its fallback is not");
    return false;
  } else {
    auto is_present = [] { return true; };
    auto get = [&value]() -> T& { return value; };
    return caf::detail::save_field(sink, field.field_name, is_present, get);
  }
}

template <class Field>
bool save_whole_field(caf::serializer& sink, Field& field) {
  return field(sink);
}

template <class T, class Fallback>
bool save_whole_field(caf::serializer& sink,
                      caf::save_inspector::field_with_fallback_t<T, Fallback>& field) {
  return writes_stored_value(sink) ? save_despite_fallback(sink, field, *field.val) : field(sink);
}

template <class T, class Get, class Fallback>
bool save_whole_field(caf::serializer& sink,
                      caf::save_inspector::virt_field_with_fallback_t<T, Get, Fallback>& field) {
  if (!writes_stored_value(sink))
    return field(sink);
  auto&& value = field.get();
  return save_despite_fallback(sink, field, caf::detail::as_mutable_ref(value));
}

/// The result of `f.object(x).on_save(callback)`. The callback runs after the last field.
template <class Callback>
class object_with_callback {
public:
  object_with_callback(caf::type_id_t type, std::string_view name, caf::serializer* sink,
                       Callback callback)
      : object_{type, name, sink}, callback_(std::move(callback)) {}

  template <class... Fields>
  bool fields(Fields&&... all) {
    return object_.fields(all..., [this](caf::serializer& sink) {
      caf::error failure;
      if constexpr (!std::is_same_v<decltype(callback_()), bool>)
        failure = callback_();
      else if (!callback_())
        failure = caf::sec::save_callback_failed;
      if (failure)
        sink.set_error(failure);
      return !failure;
    });
  }

  template <class Other>
  object_with_callback&& on_load(Other&&) && {
    return std::move(*this);
  }

private:
  caf::save_inspector::object_t<caf::serializer> object_;
  Callback callback_;
};

} // namespace caf_gossip::detail

// Always inlined, so that the linker cannot choose CAF's definition from a source file that does
// not include this header.
template <>
template <class... Fields>
[[gnu::always_inline]] inline bool
caf::save_inspector::object_t<caf::serializer>::fields(Fields&&... all) {
  if (!f->begin_object(object_type, object_name))
    return false;
  return (caf_gossip::detail::save_whole_field(*f, all) && ... && f->end_object());
}

// Clang cannot specialize a member template that returns `auto`. GCC refuses to specialize the
// class if an earlier header has used it.
#  ifdef __clang__

template <class Callback>
struct caf::save_inspector::object_with_save_callback_t<caf::serializer, Callback>
    : caf_gossip::detail::object_with_callback<Callback> {
  using caf_gossip::detail::object_with_callback<Callback>::object_with_callback;
};

#  else

template <>
template <class Callback>
[[gnu::always_inline]] inline auto
caf::save_inspector::object_t<caf::serializer>::on_save(Callback callback) && {
  return caf_gossip::detail::object_with_callback<Callback>{object_type, object_name, f,
                                                            std::move(callback)};
}

#  endif

#endif
/// @endcond
