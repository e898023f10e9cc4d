# The toolchain file of the environment of scripts/packages/conda.yml. scripts/toolchain copies it into
# that environment.
set(conda "${CMAKE_CURRENT_LIST_DIR}")
if(NOT CMAKE_CXX_COMPILER)
  set(CMAKE_C_COMPILER "${conda}/bin/gcc")
  set(CMAKE_CXX_COMPILER "${conda}/bin/g++")
endif()
set(POSTRIDER_TEST_CLANG OFF CACHE FILEPATH "One compiler builds everything")

# Both compilers use the standard library of conda-forge's GCC.
file(GLOB CMAKE_CXX_STANDARD_INCLUDE_DIRECTORIES
     "${conda}/include" "${conda}/lib/gcc/*/*/include/c++" "${conda}/lib/gcc/*/*/include/c++/*-conda-*")

# These compilers bring their own C library, which does not mix with the system's libraries.
file(GLOB conda_sysroot "${conda}/*-conda-linux-gnu/sysroot")
foreach(kind IN ITEMS EXE SHARED MODULE)
  set(CMAKE_${kind}_LINKER_FLAGS_INIT "--sysroot=${conda_sysroot} -L${conda}/lib -Wl,-rpath,${conda}/lib")
endforeach()
set(CMAKE_INSTALL_RPATH_USE_LINK_PATH ON) # MariaDB's library has a folder of its own.
list(APPEND CMAKE_PREFIX_PATH "${conda}")
set(CMAKE_FIND_USE_CMAKE_SYSTEM_PATH OFF)
set(CMAKE_IGNORE_PREFIX_PATH / /usr /usr/local)
set(ENV{PKG_CONFIG_LIBDIR} "${conda}/lib/pkgconfig:${conda}/share/pkgconfig")
