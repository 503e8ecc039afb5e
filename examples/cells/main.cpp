/// A host of accounts in three PostgreSQL databases. Start several, with the same databases:
///
///     export CELL_0=dbname=cell0 CELL_1=dbname=cell1 CELL_2=dbname=cell2   # connection strings
///     cells --gossip.port=4711
///     cells --gossip.seeds=127.0.0.1:4711
///
/// Each line of input starts a call, and its response has the line's number. Ctrl-D leaves.
///
///     limit ACCOUNT AMOUNT           a plain write
///     deposit ACCOUNT AMOUNT         a keyed request
///     pay PAYER PAYEE AMOUNT         a durable message, which takes a relay to another cell
///     transfer PAYER PAYEE AMOUNT    a transaction within one cell
///     show ACCOUNT                   the balance, and the latest payments as PAYER#NUMBER
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <iostream>
#include <sstream>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <caf_gossip/main.hpp>
#include <caf_gossip/postgres_store.hpp>

#include "cells.hpp"

namespace cg = caf_gossip;
using namespace std::chrono_literals;
using cg::or_throw;

std::atomic<int> response_count;

void print(int line_number, const auto& response) {
  std::ostringstream line; // One write, because several actors print.
  line << line_number << ": " << response << '\n';
  std::cout << line.str() << std::flush;
  ++response_count;
}

template <class Result = int>
void call(caf::event_based_actor* self, int line_number, const caf::actor& receiver,
          const auto&... message) {
  cg::compat::mail(self, message...)
      .request(receiver, 6min)
      .then([=](const Result& response) { print(line_number, response); },
            [=](const caf::error& reason) {
              print(line_number, "error: " + cg::from_caf(reason).text);
            });
}

void run_command(caf::event_based_actor* self, int line_number, const std::string& line) {
  std::istringstream words{line};
  std::string command;
  words >> command;
  std::vector<int> values;
  bool is_valid = true;
  for (int value = 0; is_valid && !(words >> std::ws).eof(); values.push_back(value))
    is_valid = words >> value && value >= 0;
  const auto is = [&](const char* name, std::size_t value_count) {
    return is_valid && command == name && values.size() == value_count;
  };
  const int id = values.empty() ? 0 : values[0];
  const auto accounts = cells::type_for(self->system(), id, "account");
  const cg::once_options patient{.retry_for = 5min};
  if (is("limit", 2)) {
    call(self, line_number, accounts, id, cells::set_limit{}, values[1]);
  } else if (is("deposit", 2)) {
    call(self, line_number, cg::once(accounts, patient), id, cells::deposit{}, values[1]);
  } else if (is("pay", 3)) {
    call(self, line_number, cg::once(accounts, patient), id, cells::pay{}, values[1], values[2]);
  } else if (is("transfer", 3)) {
    auto node = cg::cluster::of(self->system());
    const auto name = cells::name_in(cells::cell_of(id), "transfer");
    const caf::actor transfer = or_throw(cg::transaction(node, name));
    call(self, line_number, cg::once(transfer, patient), id, values[1], values[2]);
  } else if (is("show", 1)) {
    call<std::string>(self, line_number, accounts, id, cells::show{});
  } else {
    print(line_number, "error: expected limit or deposit ACCOUNT AMOUNT, pay or transfer PAYER "
                       "PAYEE AMOUNT, or show ACCOUNT, with numbers from 0");
  }
}

struct config : caf::actor_system_config {
  config() { cg::compat::use_work_sharing(*this); }
};

int caf_main(caf::actor_system& sys, const config&) {
  auto node = cg::cluster::of(sys);
  for (std::size_t cell = 0; cell < cells::cell_count; ++cell) {
    const auto variable = "CELL_" + std::to_string(cell);
    const char* const url = std::getenv(variable.c_str());
    if (url == nullptr)
      throw std::runtime_error{"set " + variable + " to a libpq connection string"};
    cells::host_cell(node, cell,
                     or_throw(cg::postgres_store::open(url, {.wait_for_database = 5min})));
  }
  or_throw(node.start());
  or_throw(node.await_joined(60s));
  std::cout << "ready at " << to_string(node.self().address) << '\n' << std::flush;
  int line_number = 0;
  for (std::string line; std::getline(std::cin, line);)
    sys.spawn(run_command, ++line_number, line);
  while (response_count < line_number)
    std::this_thread::sleep_for(10ms);
  return 0;
}

CAF_GOSSIP_MAIN(caf::id_block::cells)
