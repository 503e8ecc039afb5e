/// What diagnostics.cpp writes differently for CAF 0.17.
#pragma once

#include <type_traits>

#include <caf/deserializer.hpp>
#include <caf/error.hpp>
#include <caf/optional.hpp>
#include <caf/serializer.hpp>

/// A state whose `inspect` accepts only CAF's two abstract inspectors.
struct handmade {
  caf::error save(caf::serializer&);
  caf::error load(caf::deserializer&);
};

template <class Inspector>
caf::error inspect(Inspector& f, handmade& x) {
  if constexpr (std::is_same_v<Inspector, caf::deserializer>)
    return x.load(f);
  else
    return x.save(f);
}

template <class T>
using caf_optional = caf::optional<T>;

template <class Self, class Receiver, class... Values>
auto pass_on(Self* self, const Receiver& receiver, Values... values) {
  return self->delegate(receiver, values...);
}
