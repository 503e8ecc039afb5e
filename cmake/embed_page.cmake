# cmake -DOUTPUT=FILE -DFOLDER=FOLDER -P embed_page.cmake: writes a source with the files of the live
# page, so that a node needs no files of its own to show it.
set(files
    "/|text/html|index.html"
    "/page/page.css|text/css|page.css"
    "/page/uplot.css|text/css|vendor/uplot.css"
    "/page/uplot.js|text/javascript|vendor/uplot.js")
file(GLOB scripts RELATIVE "${FOLDER}" "${FOLDER}/*.js")
foreach(name IN LISTS scripts)
  list(APPEND files "/page/${name}|text/javascript|${name}")
endforeach()
set(text "#include \"actors/cluster/admin/page.hpp\"\n\nnamespace caf_gossip {\n\nnamespace {\n\n")
string(APPEND text "constexpr page_file files[] = {\n")
foreach(entry IN LISTS files)
  string(REPLACE "|" ";" parts "${entry}")
  list(GET parts 0 path)
  list(GET parts 1 type)
  list(GET parts 2 name)
  file(READ "${FOLDER}/${name}" content)
  string(APPEND text "    {\"${path}\", \"${type}; charset=utf-8\",\n     R\"page(${content})page\"},\n")
endforeach()
string(APPEND text "};\n\n} // namespace\n\nconst page_file* find_page_file(std::string_view path) {\n"
                   "  for (const auto& one : files)\n    if (one.path == path)\n      return &one;\n"
                   "  return nullptr;\n}\n\n} // namespace caf_gossip\n")
file(WRITE "${OUTPUT}" "${text}")
