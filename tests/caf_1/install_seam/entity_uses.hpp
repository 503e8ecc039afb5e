/// What diagnostics.cpp writes differently for CAF 1.x.
#pragma once

#include <optional>

#include <caf/deserializer.hpp>
#include <caf/serializer.hpp>

/// A state whose `inspect` accepts only CAF's two abstract inspectors.
struct handmade {
  bool save(caf::serializer&);
  bool load(caf::deserializer&);
};

template <class Inspector>
bool inspect(Inspector& f, handmade& x) {
  if constexpr (Inspector::is_loading)
    return x.load(f);
  else
    return x.save(f);
}

template <class T>
using caf_optional = std::optional<T>;

template <class Self, class Receiver, class... Values>
auto pass_on(Self* self, const Receiver& receiver, Values... values) {
  return self->mail(values...).delegate(receiver);
}
