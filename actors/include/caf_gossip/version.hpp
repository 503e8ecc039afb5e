/// The version of caf_gossip. The build reads it from this file. Needs no CAF.
#pragma once

#define CAF_GOSSIP_VERSION_MAJOR 0
#define CAF_GOSSIP_VERSION_MINOR 8
#define CAF_GOSSIP_VERSION_PATCH 0

/// For `#if`: 400 for 0.4.0, 10203 for 1.2.3.
#define CAF_GOSSIP_VERSION_NUMBER                                                                  \
  (CAF_GOSSIP_VERSION_MAJOR * 10000 + CAF_GOSSIP_VERSION_MINOR * 100 + CAF_GOSSIP_VERSION_PATCH)

/// The same as a string literal.
#define CAF_GOSSIP_VERSION_STRING "0.8.0"
