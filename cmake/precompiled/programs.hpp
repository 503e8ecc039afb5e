/// Precompiled for the examples and the node programs of the tests.
#pragma once

#include <iostream>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
