# Debian packages: `make deb`. The component `system` has absolute paths, so it is no part of a
# plain `cmake --install`.
set(system COMPONENT system EXCLUDE_FROM_ALL)

function(postrider_unit name description arguments more)
  configure_file(postrider.service.in ${name}.service @ONLY)
  install(FILES "${CMAKE_CURRENT_BINARY_DIR}/${name}.service" DESTINATION /lib/systemd/system
          ${system})
endfunction()

# Not for workers: they do not reload, and a handler may have a JIT compiler.
set(without_handlers "ExecReload=/bin/kill -HUP $MAINPID\nMemoryDenyWriteExecute=yes")
postrider_unit(postrider-relay "relay" "relay --loop" "${without_handlers}")
postrider_unit(postrider-serve "dashboard and admin API" "serve" "${without_handlers}")
# A handler that runs out of memory is the worker's to report.
postrider_unit(postrider-worker@ "worker of the queue %i"
               "worker --queue %i --exec /etc/postrider/handlers/%i" "OOMPolicy=continue")

# Debian's runtime libraries of GCC are older than the compiler, so the package brings its own.
foreach(name IN ITEMS libgcc_s.so.1 libstdc++.so.6)
  execute_process(COMMAND "${CMAKE_CXX_COMPILER}" -print-file-name=${name}
                  OUTPUT_VARIABLE library OUTPUT_STRIP_TRAILING_WHITESPACE)
  get_filename_component(library "${library}" REALPATH)
  install(FILES "${library}" DESTINATION lib/postrider-gcc RENAME ${name} COMPONENT gcc EXCLUDE_FROM_ALL)
endforeach()
install(CODE [[
  file(GLOB libraries "$ENV{DESTDIR}${CMAKE_INSTALL_PREFIX}/lib/postrider-gcc/*")
  execute_process(COMMAND strip --strip-unneeded ${libraries} COMMAND_ERROR_IS_FATAL ANY)
  ]] COMPONENT gcc EXCLUDE_FROM_ALL)
# With INSTALL_RPATH, the built program would get empty entries, which mean the working directory.
target_link_options(postrider PRIVATE "LINKER:-rpath,$ORIGIN/../lib/postrider-gcc")

install(FILES postrider.toml DESTINATION /etc/postrider ${system})
install(FILES sysusers.conf DESTINATION lib/sysusers.d RENAME postrider.conf ${system})
install(FILES completion.bash DESTINATION share/bash-completion/completions RENAME postrider
        ${system})
install(FILES completion.zsh DESTINATION share/zsh/vendor-completions RENAME _postrider ${system})
install(FILES completion.fish DESTINATION share/fish/vendor_completions.d RENAME postrider.fish
        ${system})
install(CODE "set(emulator \"${CMAKE_CROSSCOMPILING_EMULATOR}\")" ${system})
install(CODE [[
  set(man "$ENV{DESTDIR}${CMAKE_INSTALL_PREFIX}/share/man")
  execute_process(COMMAND ${emulator} "$<TARGET_FILE:postrider-manual>" man "${man}"
                  COMMAND_ERROR_IS_FATAL ANY)
  file(GLOB pages "${man}/man[15]/postrider*.[15]")
  execute_process(COMMAND gzip -9 --no-name --force ${pages} COMMAND_ERROR_IS_FATAL ANY)
  ]] ${system})
install(FILES "${PROJECT_SOURCE_DIR}/LICENSE" DESTINATION share/doc/postrider RENAME copyright
        ${system})
install(DIRECTORY "${PROJECT_SOURCE_DIR}/docs" "${PROJECT_SOURCE_DIR}/monitoring"
        DESTINATION share/doc/postrider ${system})

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_CONTACT "The Postrider authors" CACHE STRING "Maintainer of the packages")
set(CPACK_PACKAGE_DIRECTORY "${PROJECT_BINARY_DIR}/packages")
set(CPACK_STRIP_FILES ON)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_COMPRESSION_TYPE zstd)
set(CPACK_COMPONENTS_ALL runtime system gcc development)
set(CPACK_COMPONENT_RUNTIME_GROUP program)
set(CPACK_COMPONENT_SYSTEM_GROUP program)
set(CPACK_COMPONENT_GCC_GROUP program)

set(CPACK_DEBIAN_PROGRAM_PACKAGE_NAME postrider)
set(CPACK_DEBIAN_PROGRAM_DESCRIPTION "The relay, workers, dashboard and command line.")
set(CPACK_DEBIAN_PROGRAM_PACKAGE_SECTION database)
set(CPACK_DEBIAN_PROGRAM_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PROGRAM_PACKAGE_DEPENDS
    "ca-certificates, procps, tzdata, systemd | systemd-standalone-sysusers")
set(CPACK_DEBIAN_PROGRAM_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_PROGRAM_PACKAGE_CONTROL_EXTRA conffiles postinst prerm postrm)
list(TRANSFORM CPACK_DEBIAN_PROGRAM_PACKAGE_CONTROL_EXTRA PREPEND "${CMAKE_CURRENT_SOURCE_DIR}/")

set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME libpostrider-dev)
set(CPACK_DEBIAN_DEVELOPMENT_DESCRIPTION "C++23 headers and static libraries.")
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
# Client libraries are left to the application: find_package names those that its components need.
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS "libfmt-dev, libssl-dev, libabsl-dev")

include(CPack)
