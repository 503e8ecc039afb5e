# Runs when the project is installed. Installs the headers of CAF_GOSSIP_PUBLIC and all of ours that
# they include, directly or not. They are included by their path from one of CAF_GOSSIP_ROOTS.

cmake_policy(VERSION 3.25)

set(waiting ${CAF_GOSSIP_PUBLIC})
set(done "")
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
      cmake_path(GET header PARENT_PATH folder)
      file(INSTALL "${root}/${header}"
           DESTINATION "${CMAKE_INSTALL_PREFIX}/${CAF_GOSSIP_INCLUDEDIR}/${folder}")
      break()
    endif()
  endforeach()
endwhile()
