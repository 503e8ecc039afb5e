/// Keeps the control characters in names from reaching a terminal.
#pragma once

#include <cstddef>
#include <ios>
#include <ostream>
#include <streambuf>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::tools {

/// Applies `escape_unicode_controls` to each write to a stream, while it lives. A write must not
/// split a character.
class escaped_stream final : private std::streambuf {
public:
  explicit escaped_stream(std::ostream& stream) : stream_(stream), target_(stream.rdbuf(this)) {}
  escaped_stream(const escaped_stream&) = delete;
  escaped_stream& operator=(const escaped_stream&) = delete;
  ~escaped_stream() override { stream_.rdbuf(target_); }

private:
  std::streamsize xsputn(const char* text, std::streamsize size) override {
    const auto escaped = escape_unicode_controls({text, static_cast<std::size_t>(size)});
    const auto escaped_size = static_cast<std::streamsize>(escaped.size());
    return target_->sputn(escaped.data(), escaped_size) == escaped_size ? size : 0;
  }

  int_type overflow(int_type byte) override {
    return byte == traits_type::eof() ? 0 : target_->sputc(traits_type::to_char_type(byte));
  }

  int sync() override { return target_->pubsync(); }

  std::ostream& stream_;
  std::streambuf* const target_;
};

} // namespace caf_gossip::tools
