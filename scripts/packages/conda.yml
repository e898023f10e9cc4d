# What `make`, `make demo` and `make test` take from conda-forge where apt cannot serve: see
# scripts/toolchain. The libraries' versions are close to Debian's, on which CI runs. This list has no client of
# RabbitMQ or NATS, so these two backends are left out.
channels:
  - conda-forge
  - nodefaults
dependencies:
  # Tools
  - gxx=16
  - clangxx=22
  - binutils
  - mold
  - cmake=4.4
  - ninja
  - pkg-config
  - ccache
  # Libraries
  - cli11=2.3
  - fmt=9
  - libabseil
  - libboost-headers=1.83
  - libhiredis=1
  - libidn2
  - librdkafka>=2.10.1,<3
  - mariadb-connector-c=3
  - nlohmann_json=3.11
  - prometheus-cpp=1
  - spdlog=1.11
  - tomlplusplus>=3.3,<4
  - utfcpp=4
  # Libraries that come with their programs
  - curl=8
  - openssl=3
  - postgresql=17
  - sqlite=3.53
  # Tests
  - gmock=1.14
  - libpqxx=7
  - procps-ng
  - python=3.15
