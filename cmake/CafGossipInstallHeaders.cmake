# Runs when the project is installed. Installs the headers of CAF_GOSSIP_PUBLIC and all of ours that
# they include, directly or not, except for those that CAF_GOSSIP_ELSEWHERE brings in the same way.
# They are included by their path from one of CAF_GOSSIP_ROOTS.

cmake_policy(VERSION 3.25)

set(done "")
foreach(group IN ITEMS ELSEWHERE PUBLIC)
  set(waiting ${CAF_GOSSIP_${group}})
  while(waiting)
    list(POP_FRONT waiting header)
    if(header IN_LIST done)
      continue()
    endif()
    list(APPEND done "${header}")
    foreach(root IN LISTS CAF_GOSSIP_ROOTS)
      if(EXISTS "${root}/${header}")
        file(STRINGS "${root}/${header}" lines REGEX "^# *include \"")
        list(TRANSFORM lines REPLACE "^# *include \"([^\"]+)\".*" "\\1")
        list(APPEND waiting ${lines})
        if(group STREQUAL "PUBLIC")
          cmake_path(GET header PARENT_PATH folder)
          file(INSTALL "${root}/${header}"
               DESTINATION "${CMAKE_INSTALL_PREFIX}/${CAF_GOSSIP_INCLUDEDIR}/${folder}")
        endif()
        break()
      endif()
    endforeach()
  endwhile()
endforeach()
