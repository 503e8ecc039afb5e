// Durable messages, reminders and receipts across releases of a program.
#include "caf_gossip/message_versions.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/messages/call_messages.hpp"
#include "actors/entities/serialization/message_schemas.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "actors/entities/serialization/request_hashes.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "caf_gossip/portable.hpp"
#include "caf_gossip/reminders.hpp"
#include "tests/actors/entities/keyed/bank_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// The highest version of the fields below that the program has.
int release = 0;

struct fare {
  int cents = 0;
  std::string currency = "EUR";
  int tax = 7;

  friend bool operator==(const fare&, const fare&) = default;
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, fare& x) {
  if (release == 0)
    return compat::fields(f, x, "cents", x.cents, not_stored(x.currency), not_stored(x.tax));
  auto currency = added_in<1>("currency", x.currency, "EUR");
  if (release == 1)
    return compat::fields(f, x, "cents", x.cents, currency, not_stored(x.tax));
  return compat::fields(f, x, added_in<2>("tax", x.tax, 7), "cents", x.cents, currency);
}
CAF_GOSSIP_TEST_TYPE("fare", fare)

struct journey {
  std::vector<fare> legs;
  int seat = 0;

  friend bool operator==(const journey&, const journey&) = default;
};
CAF_GOSSIP_TEST_FIELDS(journey, x.legs, x.seat)
CAF_GOSSIP_TEST_TYPE("journey", journey)

/// The bytes 1, 0 are a value in both of its versions.
struct seat_wish {
  bool is_firm = false;
  std::optional<bool> window{};
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, seat_wish& x) {
  if (release == 0)
    return compat::fields(f, x, not_stored(x.is_firm), "window", x.window);
  return compat::fields(f, x, added_in<1>("is_firm", x.is_firm, false), "window", x.window);
}
CAF_GOSSIP_TEST_TYPE("seat_wish", seat_wish)

/// Was an empty struct.
struct boarding {
  int gate = 0;
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, boarding& x) {
  return compat::fields(f, x, added_in<1>("gate", x.gate, 0));
}
CAF_GOSSIP_TEST_TYPE("boarding", boarding)

/// Version 3 has the fields of version 2, but counts cents instead of euros.
message_options in_cents(bool has_downgrade = false) {
  const auto to_cents = [](const fare& old) -> expected<fare> {
    if (old.cents == -1)
      return fail(errc::invalid_argument, "no price");
    return fare{old.cents * 100, old.currency, old.tax};
  };
  message_options options{3, {upgrade(0, 3, to_cents)}};
  if (has_downgrade)
    options.downgrade = downgrade(3, 0, [](const fare& x) { return fare{x.cents / 100}; });
  return options;
}

struct ticket_office : bank_nodes {
  ticket_office() {
    become(0);
    world.configure = add_type<fare, journey, seat_wish, boarding>;
    add_node();
  }
  ~ticket_office() { message_schemas::instance().clear(); }

  static void become(int next, const std::optional<message_options>& fares = {}) {
    release = next;
    message_schemas::instance().clear();
    if (fares)
      BOOST_TEST_REQUIRE(error_text(caf_gossip::message_versions<fare>(*fares)) == "");
  }

  caf::actor_system& sys() { return nodes[1]->sys(); }
  template <class T>
  std::string stored(const T& value) {
    return encode_durable(sys(), caf::make_message(1, value, "last")).value();
  }
  template <class T = fare>
  T loaded(const std::string& payload) {
    const auto values = decode_durable(sys(), payload);
    BOOST_TEST_REQUIRE(error_text(values) == "");
    BOOST_TEST(values->get_as<std::string>(1) == "last");
    return values->get_as<T>(0);
  }
  std::string why_kept(const std::string& payload) {
    const auto values = decode_durable(sys(), payload);
    BOOST_CHECK(!values && values.error().code == errc::wrong_interface);
    return error_text(values);
  }

  template <class... Values>
  detail::keyed_call keyed(const Values&... values) {
    const keyed_request request{
        "key", 0, true, encode_reminder_message(sys(), caf::make_message(values...)).value()};
    return with_equivalent_hashes(sys(), request.call(), request.message);
  }

  /// An account pays the accounts 2 and 3, of which 3 refuses, and later itself.
  void host_fares() {
    const auto make = [](ledger_actor* self, int id) -> caf::behavior {
      return {[self](int) { return balance_of(self); },
              [self](const fare& price, bool) {
                for (const int payee : {2, 3})
                  (void)send_durable(self, entities_handle_of(self), payee, price);
                set_reminder(self, "refund", 1s, price);
                return price;
              },
              [self, id](const fare& price) -> caf::result<int> {
                if (id == 3)
                  return to_caf({errc::application_error, "closed"});
                return balance_of(self) += price.cents;
              },
              [self](returned, int, const fare& price) { balance_of(self) += price.cents; }};
    };
    hosted = facade(1).entities<int>("account", make, options).value();
    const auto book = [](participant<ledger, int> account, const fare& price) {
      ++account->balance;
      return price;
    };
    booking = transaction(facade(1), "book", book, hosted).value();
    world.advance(1s);
    region(1).set_wakeups_paused(true, nullptr);
  }
  void pay_and_book(const fare& price) {
    BOOST_CHECK(await(nodes[1]->ask<fare>(once(hosted, "pay"), 1, price, true)).value() == price);
    BOOST_CHECK(await(nodes[1]->ask<fare>(once(booking, "book"), 4, price)).value() == price);
  }
  void resume() {
    BOOST_TEST(rows("inbox") == 2);
    region(1).set_wakeups_paused(false, nullptr);
    world.advance(10s);
  }
  void check_paid_once(int cents) {
    BOOST_TEST(rows("inbox") == 0);
    BOOST_TEST(balance(1) == 2 * cents);
    BOOST_TEST(balance(2) == cents);
    BOOST_TEST(balance(4) == 1);
  }

  caf::actor hosted;
  caf::actor booking;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(message_versions, ticket_office)

BOOST_AUTO_TEST_CASE(add_fields_to_waiting_messages_reminders_and_receipts) {
  host_fares();
  pay_and_book({5});
  become(2);
  pay_and_book({5});
  resume();
  check_paid_once(5);
}

BOOST_AUTO_TEST_CASE(upgrade_waiting_messages_reminders_and_receipts) {
  become(1);
  host_fares();
  pay_and_book({5, "USD"});
  become(2, in_cents());
  pay_and_book({500, "USD"});
  resume();
  check_paid_once(500);
}

BOOST_AUTO_TEST_CASE(wait_in_the_store_during_a_rollback) {
  become(2, in_cents());
  host_fares();
  pay_and_book({500});
  become(2);
  resume();
  BOOST_TEST(balance(1) + balance(2) == 0);
  become(2, in_cents());
  BOOST_REQUIRE(world.advance_until([&] { return balance(1) + balance(2) == 1500; }));
  check_paid_once(500);
}

BOOST_AUTO_TEST_CASE(read_nested_fields_of_each_earlier_release) {
  for (const int writer : {0, 1, 2}) {
    become(writer);
    const journey value{{{1}, {2, writer > 0 ? "USD" : "EUR", writer > 1 ? 19 : 7}}, 3};
    const auto payload = stored(value);
    for (const int reader : {0, 1, 2}) {
      become(reader);
      if (reader >= writer)
        BOOST_CHECK(loaded<journey>(payload) == value);
      else
        BOOST_TEST(mentions(why_kept(payload), "stored with other fields"));
    }
  }
}

BOOST_AUTO_TEST_CASE(leave_an_undeclared_type_with_all_fields_and_no_version) {
  become(1);
  fare price{5};
  const auto saved = state_format{class_of_state<fare>}.save(&price).value();
  BOOST_TEST(saved.bytes == std::string("\0\0\0\5\3EUR", 8));
  BOOST_TEST(encode_reminder_message(sys(), caf::make_message(price)).value()
             == join_stored_values({{"fare", saved.fingerprint, saved.bytes}}).value());
}

BOOST_AUTO_TEST_CASE(write_a_declared_type_in_the_lowest_version_that_loses_nothing) {
  const auto oldest = stored(fare{5});
  become(2, in_cents(true));
  BOOST_TEST(stored(fare{500}) == oldest);
  BOOST_TEST(loaded(stored(fare{501})).cents == 501);
  become(2, message_options{});
  BOOST_REQUIRE(caf_gossip::message_versions<boarding>());
  BOOST_TEST(durable_type_names(stored(boarding{})).value().front() == "boarding");
  BOOST_TEST(stored(fare{5}) == oldest);
  const auto in_dollars = stored(fare{5, "USD"});
  become(1);
  BOOST_TEST(loaded(in_dollars).currency == "USD");
  become(0);
  BOOST_TEST(mentions(why_kept(in_dollars), "a newer program wrote it"));
}

BOOST_AUTO_TEST_CASE(never_guess_between_two_versions) {
  const auto old_wish = stored(seat_wish{false, false});
  become(1);
  BOOST_TEST(mentions(why_kept(old_wish), "fit the versions 0 and 1"));
  const auto new_wish = stored(seat_wish{true});
  become(0);
  BOOST_TEST(mentions(why_kept(new_wish), "a newer program wrote it"));
  become(1);
  BOOST_REQUIRE(caf_gossip::message_versions<seat_wish>({.assumed_version = 0}));
  BOOST_CHECK(loaded<seat_wish>(old_wish).window == false);
  BOOST_TEST(loaded<seat_wish>(new_wish).is_firm);
}

BOOST_AUTO_TEST_CASE(keep_a_value_whose_upgrade_fails_or_is_missing) {
  const auto payload = stored(fare{-1});
  become(0, in_cents());
  BOOST_TEST(mentions(why_kept(payload), "no price"));
  become(0, message_options{.version = 3});
  BOOST_TEST(mentions(why_kept(payload), "an upgrade from version 0"));
  become(0, message_options{.version = 3, .assumed_version = 3});
  BOOST_TEST(loaded(payload).cents == -1);
}

BOOST_AUTO_TEST_CASE(refuse_a_late_or_contradictory_declaration) {
  const auto declare = [](const message_options& versions) {
    return error_text(caf_gossip::message_versions<fare>(versions));
  };
  BOOST_TEST(mentions(declare({2, in_cents().upgrades}), "at most to `version` = 2"));
  stored(fare{});
  BOOST_TEST(mentions(declare(in_cents()), "already stored or read the type 'fare'"));
  become(0, in_cents());
  BOOST_TEST(declare(in_cents()) == "");
  BOOST_TEST(mentions(declare({}), "other versions"));
}

BOOST_AUTO_TEST_CASE(still_tell_a_retry_from_a_different_request) {
  const auto first = encode_receipt(keyed(fare{5}, fare{6}), "done");
  become(2, message_options{});
  const auto second = encode_receipt(keyed(fare{5, "USD"}, fare{6}), "done");
  become(2);
  BOOST_CHECK(read_receipt(keyed(fare{5}, fare{6}), first));
  BOOST_CHECK(read_receipt(keyed(fare{5, "USD"}, fare{6}), second));
  BOOST_TEST(mentions(error_text(read_receipt(keyed(fare{5, "USD"}, fare{6}), first)), "was used"));
  BOOST_TEST(mentions(error_text(read_receipt(keyed(fare{5}), "")), "a purge has erased"));
  BOOST_CHECK(read_receipt(keyed(fare{5}), "").error().outcome == call_outcome::unknown);
  const fare free;
  BOOST_TEST(keyed(free, free, free, free, free, free).equivalent_hashes.size()
             == request_encodings_max);
  become(2, in_cents());
  const auto third = encode_receipt(keyed(fare{500}), "done");
  BOOST_TEST(mentions(error_text(read_receipt(keyed(fare{600}), third)), "was used"));
  BOOST_CHECK(read_receipt(keyed(fare{500}, fare{600}), first));
  BOOST_CHECK(!read_receipt(keyed(fare{500}), encode_receipt(keyed(1), "done")));
  BOOST_REQUIRE(caf_gossip::message_versions<journey>({.version = 5}));
  BOOST_TEST(mentions(error_text(read_receipt(keyed(fare{600}), third)), "was used"));
  become(2);
  BOOST_TEST(mentions(error_text(read_receipt(keyed(fare{5}), third)), "the outcome is unknown"));
}

BOOST_AUTO_TEST_CASE(show_unknown_values_and_tell_them_from_corrupt_bytes) {
  auto payload = stored(fare{5});
  BOOST_TEST(mentions(durable_to_json(sys(), payload).value(), R"([{"type":"fare","value":)"));
  payload.replace(payload.find("fare"), 4, "gone");
  BOOST_TEST(mentions(why_kept(payload), "not registered"));
  BOOST_TEST(mentions(why_kept("w"), "upgrade caf_gossip"));
  BOOST_TEST(durable_type_names(detail::as_returned(payload)).value()
             == (std::vector<std::string>{"gone", "@str"}));
  BOOST_TEST(mentions(durable_to_json(sys(), payload).value(), R"("hex":"00000005"},{"type")"));
  const auto short_number = 'r' + join_stored_values({{"@i32", 0, "abc"}}).value();
  for (const auto& corrupt : {std::string{}, payload.substr(0, 20), payload + 'x', short_number}) {
    const auto values = decode_durable(sys(), corrupt);
    BOOST_CHECK(!values && values.error().code == errc::invalid_argument);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
