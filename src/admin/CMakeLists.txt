# The HTTP side of the daemons: server, access control, and the files of the dashboard.
set(assets index.html style.css icon.svg app.js api.js bulk.js charts.js deliveries.js dialogs.js dom.js
           errors.js events.js fields.js job.js job_actions.js job_causes.js jobs.js lists.js overview.js
           paging.js problems.js queues.js replays.js routes.js sagas.js schedules.js selection.js stores.js
           subscribers.js)
list(TRANSFORM assets PREPEND "${PROJECT_SOURCE_DIR}/web/")

find_file(POSTRIDER_CHART_JS chart.min.js PATHS /usr/share/javascript/chart.js
          DOC "chart.min.js of Chart.js 3, to be embedded in the dashboard")
if(POSTRIDER_CHART_JS)
  list(APPEND assets "${POSTRIDER_CHART_JS}")
else()
  message(STATUS "Chart.js not found: the dashboard will have no charts (POSTRIDER_CHART_JS)")
endif()

set(embed "${PROJECT_SOURCE_DIR}/cmake/embed_assets_script.cmake")
set(embedded "${CMAKE_CURRENT_BINARY_DIR}/embedded_assets.cpp")
add_custom_command(
  OUTPUT "${embedded}"
  COMMAND "${CMAKE_COMMAND}" "-DOUTPUT=${embedded}" "-DFILES=${assets}" -P "${embed}"
  DEPENDS ${assets} "${embed}"
  COMMENT "Embedding the dashboard"
  VERBATIM)

postrider_library(admin
  OPTIMIZE -Og
  SOURCES
    access.hpp access.cpp
    assets.hpp "${embedded}"
    http.hpp http.cpp
    http_server.hpp http_server.cpp
    token.hpp token.cpp
  DEPENDS base
  PRIVATE_DEPENDS
    postrider_dep_boost postrider_dep_fmt postrider_dep_json postrider_dep_openssl Threads::Threads)
