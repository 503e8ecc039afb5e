/// Precompiled for the cluster library: the headers that most of its units read.
#pragma once

#include <filesystem>
#include <future>
#include <random>
#include <sstream>

#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/messages/messages.hpp"
#include "actors/cluster/messages/type_ids.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"
#include "caf_gossip/member_access.hpp"
#include "seam/actors.hpp"
#include "seam/mailbox.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
