/// A base for serializers and deserializers that treat all of CAF's primitive types in one
/// template.
#pragma once

#include "caf_gossip/caf_version.hpp"

// Only CAF 0.17 needs it.
#if !CAF_GOSSIP_CAF_1

#  include <cstdint>
#  include <string>

#  include <caf/error.hpp>

namespace caf_gossip {

/// Hands all kinds of values to one function of `Self`.
template <class Base, class Self>
class for_each_value : public Base {
public:
  using Base::Base;

private:
  template <class T>
  caf::error pass_on(T& what) {
    return static_cast<Self*>(this)->pass_on(what);
  }

  caf::error apply_impl(std::int8_t& what) override { return pass_on(what); }
  caf::error apply_impl(std::uint8_t& what) override { return pass_on(what); }
  caf::error apply_impl(std::int16_t& what) override { return pass_on(what); }
  caf::error apply_impl(std::uint16_t& what) override { return pass_on(what); }
  caf::error apply_impl(std::int32_t& what) override { return pass_on(what); }
  caf::error apply_impl(std::uint32_t& what) override { return pass_on(what); }
  caf::error apply_impl(std::int64_t& what) override { return pass_on(what); }
  caf::error apply_impl(std::uint64_t& what) override { return pass_on(what); }
  caf::error apply_impl(float& what) override { return pass_on(what); }
  caf::error apply_impl(double& what) override { return pass_on(what); }
  caf::error apply_impl(long double& what) override { return pass_on(what); }
  caf::error apply_impl(std::string& what) override { return pass_on(what); }
  caf::error apply_impl(std::u16string& what) override { return pass_on(what); }
  caf::error apply_impl(std::u32string& what) override { return pass_on(what); }
};

} // namespace caf_gossip

#endif
