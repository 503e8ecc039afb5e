#include "actors/links/content.hpp"

#include <bit>
#include <cmath>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include <caf/binary_deserializer.hpp>
#include <caf/binary_serializer.hpp>
#include <caf/sec.hpp>

#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

namespace {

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

/// CAF's serializer never ends when a number is infinite. This one writes the bytes that CAF reads
/// as infinite.
class wary_writer final : public for_each_value<caf::serializer, wary_writer> {
public:
  wary_writer(caf::execution_unit& unit, std::vector<char>& to)
      : for_each_value(&unit), sink_(&unit, to) {}

  caf::error begin_object(std::uint16_t& number, std::string& name) override {
    return sink_.begin_object(number, name);
  }
  caf::error end_object() override { return {}; }
  caf::error begin_sequence(std::size_t& size) override { return sink_.begin_sequence(size); }
  caf::error end_sequence() override { return {}; }
  caf::error apply_raw(std::size_t size, void* from) override {
    return sink_.apply_raw(size, from);
  }

private:
  friend class for_each_value<caf::serializer, wary_writer>;

  template <class T>
  caf::error pass_on(T& what) {
    if constexpr (std::is_same_v<T, float> || std::is_same_v<T, double>)
      if (std::isinf(what)) {
        auto bits =
            std::bit_cast<std::conditional_t<sizeof(T) == 4, std::uint32_t, std::uint64_t>>(what);
        return sink_.apply(bits);
      }
    return sink_.apply(what);
  }

  caf::binary_serializer sink_;
};

/// CAF's deserializer believes what it reads: a length takes memory before there are bytes for it,
/// lists in lists use up the stack, and an error inside of an inner message is forgotten. This one
/// looks at each of them first, and remembers.
class wary_reader final : public for_each_value<caf::deserializer, wary_reader> {
public:
  static constexpr int depth_max = 64;

  wary_reader(caf::execution_unit& unit, caf::span<const caf::byte> from)
      : for_each_value(&unit), source_(&unit, from) {}

  /// Was everything read, without an error?
  [[nodiscard]] bool has_read_all() const { return !has_failed_ && source_.remaining() == 0; }

  caf::error begin_object(std::uint16_t& number, std::string& name) override {
    if (auto failed = note(source_.begin_object(number, name)))
      return failed;
    // CAF does not tell the end of an empty message.
    if (std::string_view{name} == "@<>")
      return {};
    for (auto at = name.find('@'); at != std::string::npos; at = name.find('@', at + 1))
      if (const auto rest = std::string_view{name}.substr(at);
          rest.starts_with("@group") || rest.starts_with("@open_stream_msg")
          || rest.starts_with("@upstream_msg") || rest.starts_with("@downstream_msg"))
        return note(caf::sec::unknown_type);
    return enter();
  }
  caf::error end_object() override { return leave(); }

  caf::error begin_sequence(std::size_t& size) override {
    if (auto failed = note(source_.begin_sequence(size)))
      return failed;
    return size > source_.remaining() ? note(caf::sec::end_of_stream) : enter();
  }
  caf::error end_sequence() override { return leave(); }

  caf::error apply_raw(std::size_t size, void* to) override {
    return note(source_.apply_raw(size, to));
  }

private:
  friend class for_each_value<caf::deserializer, wary_reader>;

  template <class T>
  caf::error pass_on(T& to) {
    return note(source_.apply(to));
  }

  caf::error note(caf::error what) {
    has_failed_ = has_failed_ || static_cast<bool>(what);
    return what;
  }

  caf::error enter() {
    if (has_failed_ || ++depth_ > depth_max)
      return note(caf::sec::invalid_argument);
    return {};
  }

  caf::error leave() {
    --depth_;
    return {};
  }

  caf::binary_deserializer source_;
  int depth_ = 0;
  bool has_failed_ = false;
};

} // namespace

caf::error save_content(caf::execution_unit& unit, const caf::type_erased_tuple& what,
                        std::vector<char>& to) {
  to.clear();
  wary_writer sink{unit, to};
  return caf::message::save(sink, what);
}

caf::expected<caf::message> load_content(caf::execution_unit& unit, std::span<const char> from) {
  wary_reader source{unit, caf::as_bytes(caf::make_span(from.data(), from.size()))};
  caf::message result;
  caf::error failed;
  // Some types of CAF throw when they are not what they say.
  if (thrown_by([&] { failed = result.load(source); }))
    return caf::sec::invalid_argument;
  if (failed)
    return failed;
  if (!source.has_read_all())
    return caf::sec::invalid_argument;
  return result;
}

} // namespace caf_gossip
