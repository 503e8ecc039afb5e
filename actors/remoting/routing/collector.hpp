/// The actor behind `cluster::collector`.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include <caf/actor.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/routing/label_selector.hpp"

namespace caf_gossip {

[[nodiscard]] caf::actor make_collector(caf::actor_system& sys,
                                        std::shared_ptr<actor_directory> directory,
                                        std::string name, label_selector selector,
                                        std::chrono::milliseconds timeout);

} // namespace caf_gossip
