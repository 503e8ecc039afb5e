#include "actors/entities/ids/key_type_trace.hpp"

#include <algorithm>
#include <cstdint>

#include <caf/deserializer.hpp>
#include <caf/serializer.hpp>

#include "caf_gossip/detail/for_each_value.hpp"

namespace caf_gossip {

namespace {

template <class Inspector>
class type_tracer final : public for_each_value<Inspector, type_tracer<Inspector>> {
public:
  explicit type_tracer(key_type_trace& trace) : trace_(trace) {}

  caf::error begin_object(std::uint16_t&, std::string&) override {
    trace_.add("object");
    return {};
  }
  caf::error end_object() override { return {}; }
  caf::error begin_sequence(std::size_t& size) override {
    const auto filled = trace_.add_list();
    if constexpr (Inspector::writes_state)
      size = filled;
    return {};
  }
  caf::error end_sequence() override { return {}; }
  caf::error apply_raw(std::size_t size, void* bytes) override {
    if constexpr (Inspector::writes_state)
      std::fill_n(static_cast<char*>(bytes), size, '\0');
    trace_.add("bytes");
    return {};
  }

  template <class T>
  caf::error pass_on([[maybe_unused]] T& value) {
    if constexpr (Inspector::writes_state)
      value = T{};
    trace_.add_value<T>();
    return {};
  }

private:
  key_type_trace& trace_;
};

} // namespace

void trace_writing(const std::function<caf::error(caf::serializer&)>& write,
                   key_type_trace& trace) {
  type_tracer<caf::serializer> sink{trace};
  (void)write(sink);
}

void trace_reading(const std::function<caf::error(caf::deserializer&)>& read,
                   key_type_trace& trace) {
  type_tracer<caf::deserializer> source{trace};
  (void)read(source);
}

} // namespace caf_gossip
