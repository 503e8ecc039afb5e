/// Precompiled for the actor library: the headers that most of its units read.
#pragma once

#include <filesystem>
#include <future>
#include <random>
#include <sstream>

#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/directory/actor_directory.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/error.hpp"
#include "actors/links/remoting.hpp"
#include "actors/messages.hpp"
#include "actors/state/shared_gossiper.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/actors.hpp"
#include "seam/mailbox.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
