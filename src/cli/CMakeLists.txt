# The frame of the command line: declaring and parsing commands, printing, and the bridge to the API.
postrider_library(cli
  OPTIMIZE -Og
  SOURCES
    api_call.hpp api_call.cpp
    api_endpoints.hpp api_endpoints.cpp
    bulk_change.hpp bulk_change.cpp
    command.hpp command.cpp
    command_line.hpp command_line.cpp
    command_tree.hpp command_tree.cpp
    commands.hpp
    completion.cpp
    console.hpp console.cpp
    every_store.hpp every_store.cpp
    exit_code.hpp exit_code.cpp
    failure.hpp failure.cpp
    fair_turns.hpp
    feature.hpp
    feature_group.hpp
    finding_view.hpp finding_view.cpp
    given.hpp given.cpp
    given_event.hpp given_event.cpp
    guesses.hpp guesses.cpp
    identity_holder.hpp
    input_lines.hpp input_lines.cpp
    json_text.hpp json_text.cpp
    openapi.cpp
    options.hpp
    session.hpp session.cpp
    store_list.hpp
    table.hpp table.cpp
    version.cpp
  DEPENDS admin base config observe registry runtime
  PRIVATE_DEPENDS values postrider_dep_cli11 postrider_dep_fmt postrider_dep_json)
target_compile_definitions(postrider_cli PRIVATE "POSTRIDER_VERSION=\"${PROJECT_VERSION}\"")
