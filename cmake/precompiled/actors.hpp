/// Precompiled for the actor library: the headers that most of its units read.
#pragma once

#include <filesystem>
#include <future>
#include <random>
#include <sstream>

#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/messages/messages.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/actors.hpp"
#include "seam/mailbox.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
