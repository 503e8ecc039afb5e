// Includes the headers of caf_gossip::cluster, forms a cluster alone, and shares a value.

#include <chrono>
#include <iostream>
#include <string>

#include <caf_gossip/caf_error.hpp>
#include <caf_gossip/cluster_main.hpp>
#include <caf_gossip/member_access.hpp>
#include <caf_gossip/messages.hpp>
#include <caf_gossip/portable.hpp>
#include <caf_gossip/program_end.hpp>
#include <caf_gossip/transport_actor.hpp>
#include <caf_gossip/version.hpp>

using caf_gossip::or_throw;

int caf_main(caf::actor_system& sys) {
  auto member = caf_gossip::member_access::of(sys);
  or_throw(member.start());
  or_throw(member.await_joined(std::chrono::seconds{10}));
  or_throw(member.set("greeting", std::string{"hello"}));
  const auto greetings = or_throw(member.get<std::string>("greeting"));
  std::cout << "shared " << greetings.size() << " value\n";
  return greetings.size() == 1 && greetings.begin()->second == "hello" ? 0 : 1;
}

CAF_GOSSIP_CLUSTER_MAIN()
