# Finds CAF, refuses an unsupported version, and selects the folders of version-specific code.

find_package(CAF REQUIRED)

if(CAF_VERSION VERSION_GREATER_EQUAL 1.1 AND CAF_VERSION VERSION_LESS 2)
  set(CAF_GOSSIP_CAF_1 1)
  set(CAF_GOSSIP_SEAM caf_1)
  set(CAF_GOSSIP_OTHER_SEAM caf_0_17)
elseif(CAF_VERSION VERSION_GREATER_EQUAL 0.17.6 AND CAF_VERSION VERSION_LESS 0.18)
  set(CAF_GOSSIP_CAF_1 0)
  set(CAF_GOSSIP_SEAM caf_0_17)
  set(CAF_GOSSIP_OTHER_SEAM caf_1)
else()
  message(FATAL_ERROR "CAF ${CAF_VERSION} is not supported; expected 1.x from 1.1 on, or 0.17.6. "
                      "Select another installation with -DCMAKE_PREFIX_PATH=<prefix>.")
endif()

set(CAF_GOSSIP_CAF_DEFINITIONS CAF_GOSSIP_BUILT_FOR_CAF_1=${CAF_GOSSIP_CAF_1}
                               CAF_GOSSIP_FIRST_TYPE_ID=${CAF_GOSSIP_FIRST_TYPE_ID})
