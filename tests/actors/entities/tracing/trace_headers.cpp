// The W3C headers, and the stored form of a context.
#include <string>

#include <boost/test/unit_test.hpp>

#include "actors/entities/tracing/trace_data.hpp"

namespace caf_gossip::test {

namespace {

const std::string trace = "0123456789abcdef00000000000000ff";
const std::string ids = trace + "-00000000000000a1";
const std::string parent = "00-" + ids + "-01";

std::string list_of(int count, const std::string& value = "v") {
  std::string text;
  for (int i = 0; i < count; ++i)
    text.append(i == 0 ? "k" : ",k").append(std::to_string(i)).append("=").append(value);
  return text;
}

std::string kept_state(const std::string& header) {
  return trace_context{parent, header}.tracestate();
}

std::string kept_baggage(const std::string& header) {
  return trace_context{parent, "", header}.baggage();
}

} // namespace

BOOST_AUTO_TEST_SUITE(trace_headers)

BOOST_AUTO_TEST_CASE(a_traceparent_is_normalized) {
  for (const auto& header : {parent, " \t" + parent + " ", "cc-" + ids + "-01",
                             "cc-" + ids + "-01-more", "00-" + ids + "-f1"})
    BOOST_TEST(trace_context{header}.traceparent() == parent);
  BOOST_TEST(trace_context{parent}.trace_id() == trace);
  BOOST_TEST(trace_context{parent}.is_sampled());
  const trace_context random_id{"00-" + ids + "-02"};
  BOOST_TEST(!random_id.is_sampled());
  BOOST_TEST(random_id.traceparent().ends_with("-02"));
}

BOOST_AUTO_TEST_CASE(a_malformed_traceparent_leaves_only_the_baggage) {
  const auto check = [](const std::string& header) {
    const trace_context context{header, "a=b", "c=d"};
    BOOST_TEST((context.traceparent() + context.tracestate()).empty(), header);
    BOOST_TEST(context.baggage() == "c=d");
  };
  for (const auto& header : {"ff-" + ids + "-01", parent + "-more", parent + "," + parent,
                             "cc-" + ids + "-01x", "00-" + trace + "-0000000000000000-01",
                             "00-" + std::string(32, '0') + "-00000000000000a1-01"})
    check(header);
  for (std::size_t i = 0; i < parent.size(); ++i) {
    check(parent.substr(0, i));
    for (const char wrong : {'A', 'g', '+', ' ', '\0', '\xff'})
      check(std::string{parent}.replace(i, 1, 1, wrong));
  }
}

BOOST_AUTO_TEST_CASE(one_invalid_entry_drops_the_tracestate) {
  BOOST_TEST(kept_state("a=1 ,,\t1t@v= x y") == "a=1,1t@v= x y");
  for (const std::string wrong :
       {"A=1", "b", "b=", "=1", "b =1", "b=1=2", "@b=1", "b=\xff", "b=1\r\nX: y"})
    BOOST_TEST(kept_state("a=1," + wrong).empty(), wrong);
}

BOOST_AUTO_TEST_CASE(the_first_entry_of_a_repeated_key_stays) {
  BOOST_TEST(kept_state("a=1,a=1") == "a=1");
  BOOST_TEST(kept_state("a=2,b=1,a=1") == "a=2,b=1");
  BOOST_TEST(kept_state("t@v=1, b=1 ,b=2,t@v=3,b=4,c=5") == "t@v=1,b=1,c=5");
  const auto full = list_of(9, std::string(53, 'v'));
  BOOST_TEST(kept_state("k0=" + std::string(53, 'v') + "," + full) == full);
}

BOOST_AUTO_TEST_CASE(a_baggage_value_is_decoded_as_utf8) {
  const auto value = [](const std::string& encoded) {
    const trace_context context{"", "", "k=" + encoded};
    BOOST_TEST(context.baggage() == "k=" + encoded);
    return context.baggage("k").value_or("missing");
  };
  BOOST_TEST(value("%C3%A4%F0%9F%98%80%00") == std::string{"\u00e4\U0001F600"} + '\0');
  BOOST_TEST(value("x%FEy%80") == "x\uFFFDy\uFFFD");
  BOOST_TEST(value("%E2%82x%F0%9F%98") == "\uFFFDx\uFFFD");
  BOOST_TEST(value("%C0%AF") == "\uFFFD\uFFFD");
  BOOST_TEST(value("%ED%A0%80") == "\uFFFD\uFFFD\uFFFD");
}

BOOST_AUTO_TEST_CASE(the_tracestate_has_limits) {
  BOOST_TEST(kept_state(list_of(32)) == list_of(32));
  BOOST_TEST(kept_state(list_of(33)).empty());
  BOOST_TEST(kept_state("a=" + std::string(257, 'v')).empty());
  const auto full = list_of(9, std::string(53, 'v'));
  BOOST_TEST(kept_state(full).size() == 512U);
  BOOST_TEST(kept_state(full + ",z=1") == full);
  BOOST_TEST(kept_state("long=" + std::string(200, 'v') + "," + full) == full);
}

BOOST_AUTO_TEST_CASE(baggage_keeps_its_valid_entries) {
  const trace_context context{"", "",
                              "a = x%20y ; p ; q = 1,b,c=\xff,d=1 2,e=,f=1=2,g=1\r\nX,h;i=1"};
  BOOST_TEST(context.baggage() == "a=x%20y;p;q=1,e=,f=1=2");
  BOOST_TEST(context.baggage("a").value() == "x y");
  BOOST_TEST(context.baggage("e").value().empty());
  BOOST_TEST(!context.baggage("b").has_value());
  const auto changed = context.with_baggage("a", "%,;\n").value();
  BOOST_TEST(changed.baggage() == "e=,f=1=2,a=%25%2C%3B%0A");
  BOOST_TEST(changed.baggage("a").value() == "%,;\n");
  BOOST_TEST(!context.with_baggage("a=1,b", "").has_value());
}

BOOST_AUTO_TEST_CASE(baggage_has_limits) {
  const auto full = "a=" + std::string(8190, 'v');
  BOOST_TEST(kept_baggage(list_of(181)) == list_of(180));
  BOOST_TEST(kept_baggage(full + ",b=1") == full);
  BOOST_TEST(kept_baggage(full + "v,b=1") == "b=1");
  for (const auto& header : {full, list_of(180)})
    BOOST_TEST(!trace_context("", "", header).with_baggage("b", "1").has_value());
}

BOOST_AUTO_TEST_CASE(the_stored_form_is_stable) {
  const auto stored = parent + " 7 c=d a=x y";
  const auto context = detail::decode_context(stored);
  BOOST_TEST(context.tracestate() == "a=x y");
  BOOST_TEST(detail::trace_data::of(context).durable_hops == 7U);
  BOOST_TEST(detail::encode_context(context) == stored);
  BOOST_TEST(detail::encode_context({}).empty());
  for (const auto& wrong : {std::string{}, parent, parent + " x  ", stored.substr(1)})
    BOOST_TEST(!detail::decode_context(wrong), wrong);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
