#include "actors/serialization/json_writer.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <caf/sec.hpp>
#include <caf/serializer.hpp>

#include "actors/serialization/json_builder.hpp"
#include "caf_gossip/for_each_value.hpp"
#include "caf_gossip/std_optional.hpp"
#include "seam/errors.hpp"

namespace caf_gossip::detail {

namespace {

/// Cheaper than a `dynamic_cast` for each optional of each message.
thread_local const caf::serializer* active_json_sink = nullptr;

/// CAF passes a `std::vector<bool>` as a list that never ends. Unless that is empty, it holds one
/// list of bytes. Other values can begin alike, so only a second attempt assumes bit vectors.
class positional_writer final : public for_each_value<caf::serializer, positional_writer> {
public:
  explicit positional_writer(bool assumes_bit_vectors)
      : assumes_bit_vectors_(assumes_bit_vectors), outer_(std::exchange(active_json_sink, this)) {}
  ~positional_writer() override { active_json_sink = outer_; }

  expected<std::string> run(const value_writer& write) {
    json_.begin();
    if (const auto failure = write(*this); failure && !json_.has_failed())
      return fail(errc::invalid_argument, "its `inspect` has failed: " + compat::render(failure));
    before_value();
    json_.end_array();
    return json_.finish();
  }

  caf::error begin_object(std::uint16_t&, std::string&) override {
    before_value();
    return checked(json_.begin());
  }

  caf::error end_object() override {
    before_value();
    return checked(json_.end_value());
  }

  caf::error begin_sequence(std::size_t& size) override {
    end_empty_bit_vector();
    sizes_.push_back(size);
    ++fresh_lists_;
    return checked(json_.begin());
  }

  caf::error end_sequence() override {
    end_list();
    if (std::exchange(is_in_bit_vector_, false)) {
      sizes_.pop_back();
      json_.end_value();
    }
    return checked(!json_.has_failed());
  }

  caf::error apply_raw(std::size_t size, void* data) override {
    const std::string_view bytes{static_cast<const char*>(data), size};
    const bool is_list = fresh_lists_ > 0 && size > 0 && sizes_.back() == size;
    is_in_bit_vector_ = assumes_bit_vectors_ && is_list && fresh_lists_ > 1
                        && (sizes_[sizes_.size() - 2] + 7) / 8 == size;
    before_value();
    if (!is_list)
      return checked(json_.add_bytes(bytes));
    if (is_in_bit_vector_)
      sizes_.back() = sizes_[sizes_.size() - 2];
    for (std::size_t index = 0; index < sizes_.back() && !json_.has_failed(); ++index) {
      const unsigned byte =
          static_cast<unsigned char>(bytes[is_in_bit_vector_ ? index / 8 : index]);
      json_.add(is_in_bit_vector_ ? (byte >> (index % 8)) & 1U : byte);
    }
    return checked(!json_.has_failed());
  }

  template <class T>
  caf::error pass_on(T& value) {
    before_value();
    return checked(json_.add(value));
  }

private:
  static caf::error checked(bool is_done) {
    return is_done ? caf::error{} : caf::error{caf::sec::end_of_stream};
  }

  void end_list() {
    json_.end_array(sizes_.empty() ? 0 : sizes_.back());
    if (!sizes_.empty())
      sizes_.pop_back();
    fresh_lists_ = 0;
  }

  void end_empty_bit_vector() {
    if (fresh_lists_ > 0 && sizes_.back() == 0)
      end_list();
  }

  void before_value() {
    end_empty_bit_vector();
    fresh_lists_ = 0;
  }

  const bool assumes_bit_vectors_;
  const caf::serializer* const outer_;
  json_builder json_;
  /// Of the open lists.
  std::vector<std::size_t> sizes_;
  /// The innermost lists that have no value yet.
  std::size_t fresh_lists_ = 0;
  bool is_in_bit_vector_ = false;
};

} // namespace

bool writes_json(const caf::serializer& sink) {
  return &sink == active_json_sink;
}

bool json_has_names() {
  return false;
}

expected<std::string> write_json(const value_writer& write) {
  if (auto json = positional_writer{false}.run(write))
    return json;
  return positional_writer{true}.run(write);
}

} // namespace caf_gossip::detail
