#include "actors/entities/tracing/trace_data.hpp"

#include <cassert>
#include <charconv>
#include <iterator>
#include <utility>

#include <boost/algorithm/hex.hpp>

#include "actors/entities/tracing/header_lists.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/base/text/percent_encoding.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/trace_suffix.hpp"

namespace caf_gossip::detail {

namespace {

constexpr std::string_view trace_hex_digits = "0123456789abcdef";

/// Returns zero ids if the header is malformed. A later version may append fields.
trace_data parse_traceparent(std::string_view header) {
  constexpr std::string_view form = "xx-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-xxxxxxxxxxxxxxxx-xx";
  if (header.size() < form.size() || header.starts_with("ff")
      || (header.size() > form.size() && (header.starts_with("00") || header[form.size()] != '-')))
    return {};
  for (std::size_t i = 0; i < form.size(); ++i)
    if (form[i] == '-' ? header[i] != '-' : trace_hex_digits.find(header[i]) == form.npos)
      return {};
  const auto number = [header](std::size_t offset, std::size_t digits) {
    std::uint64_t value = 0;
    std::from_chars(header.data() + offset, header.data() + offset + digits, value, 16);
    return value;
  };
  constexpr std::uint64_t known_flags = trace_data::sampled_flag | trace_data::random_id_flag;
  const trace_data data{{number(3, 16), number(19, 16)},
                        number(36, 16),
                        static_cast<std::uint8_t>(number(53, 2) & known_flags)};
  return data.span_id == 0 || (data.trace_id[0] | data.trace_id[1]) == 0 ? trace_data{} : data;
}

trace_data parse_trace_headers(std::string_view traceparent, std::string_view tracestate,
                               std::string_view baggage) {
  auto data = parse_traceparent(trimmed(traceparent));
  data.was_malformed = data.span_id == 0 && !traceparent.empty();
  const auto share = [&data](valid_list list) {
    data.was_malformed |= list.has_dropped;
    return list.text.empty() ? nullptr : std::make_shared<const std::string>(std::move(list.text));
  };
  if (data.span_id != 0)
    data.tracestate = share(parse_tracestate(tracestate));
  data.baggage = share(parse_baggage(baggage));
  return data;
}

} // namespace

const trace_data& trace_data::of(const trace_context& context) {
  static const trace_data untraced;
  return context ? *context.data_ : untraced;
}

trace_context trace_data::to_context() const {
  assert((span_id == 0) == ((trace_id[0] | trace_id[1]) == 0));
  trace_context context;
  context.data_ = std::make_shared<const trace_data>(*this);
  return context;
}

std::string trace_hex(std::uint64_t value, std::size_t digits) {
  std::string text;
  boost::algorithm::hex_lower(&value, &value + 1, std::back_inserter(text));
  return text.substr(text.size() - digits);
}

std::string encode_context(const trace_context& context) {
  if (!context)
    return {};
  return context.traceparent() + " " + std::to_string(trace_data::of(context).durable_hops) + " "
         + context.baggage() + " " + context.tracestate();
}

trace_context decode_context(std::string_view text) {
  std::array<std::string_view, 3> fields;
  for (auto& field : fields) {
    field = text.substr(0, text.find(' '));
    if (field.size() == text.size())
      return {};
    text.remove_prefix(field.size() + 1);
  }
  const auto [traceparent, hops, baggage] = fields;
  auto data = parse_trace_headers(traceparent, text, baggage);
  const auto parsed = std::from_chars(hops.data(), hops.data() + hops.size(), data.durable_hops);
  return data.was_malformed || parsed.ec != std::errc{} ? trace_context{} : data.to_context();
}

std::string with_trace_id(std::string line, const trace_context& context) {
  if (const auto id = context.trace_id(); !id.empty())
    line.append(trace_id_label).append(id);
  return line;
}

} // namespace caf_gossip::detail

namespace caf_gossip {

trace_context::trace_context(std::string_view traceparent, std::string_view tracestate,
                             std::string_view baggage) {
  auto data = detail::parse_trace_headers(traceparent, tracestate, baggage);
  data.is_incoming = true;
  *this = data.to_context();
}

std::string trace_context::traceparent() const {
  const auto span = span_id();
  return span.empty() ? ""
                      : "00-" + trace_id() + "-" + span + "-" + detail::trace_hex(data_->flags, 2);
}

std::string trace_context::tracestate() const {
  return data_ && data_->tracestate ? *data_->tracestate : "";
}

std::string trace_context::baggage() const {
  return data_ && data_->baggage ? *data_->baggage : "";
}

std::string trace_context::trace_id() const {
  if (!data_ || data_->span_id == 0)
    return {};
  return detail::trace_hex(data_->trace_id[0]) + detail::trace_hex(data_->trace_id[1]);
}

std::string trace_context::span_id() const {
  return data_ && data_->span_id != 0 ? detail::trace_hex(data_->span_id) : "";
}

bool trace_context::is_sampled() const {
  return data_ && (data_->flags & detail::trace_data::sampled_flag) != 0;
}

std::optional<std::string> trace_context::baggage(std::string_view key) const {
  std::optional<std::string> value;
  for (const auto header = baggage(); const auto& entry : detail::split_entries(header))
    if (entry.key == key)
      value = detail::decode_baggage_value(entry.value->substr(0, entry.value->find(';')));
  return value;
}

expected<trace_context> trace_context::with_baggage(std::string_view key,
                                                    std::string_view value) const {
  if (!detail::is_http_token(key))
    return fail(errc::invalid_argument, "invalid baggage key " + in_quotes(key)
                                            + "; expected letters, digits or !#$%&'*+-.^_`|~");
  std::string entries;
  for (const auto header = baggage(); const auto& entry : detail::split_entries(header))
    if (entry.key != key)
      entries.append(entry.text).append(",");
  entries.append(key).append("=").append(detail::encode_url(value));
  if (detail::parse_baggage(entries).has_dropped)
    return fail(errc::invalid_argument,
                "the baggage is too large with " + in_quotes(key) + "; expected at most "
                    + std::to_string(detail::baggage_entries_max) + " entries and "
                    + std::to_string(detail::baggage_bytes_max) + " percent-encoded bytes");
  auto data = detail::trace_data::of(*this);
  data.baggage = std::make_shared<const std::string>(std::move(entries));
  return data.to_context();
}

trace_context current_context() {
  return detail::trace_scope::current();
}

} // namespace caf_gossip
