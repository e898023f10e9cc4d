# The front door. CMake does the building (CMakePresets.json); this file only names the usual tasks.

# The result is in build/$(PRESET). Unless a preset is given, the daily loop does not optimise.
daily := $(or $(PRESET),dev)
PRESET ?= release
# For `make test` and `make test-all`: folders of tests, such as jobs,sagas.
T ?=
# For `make test-full`: one of tests/parts.txt. Empty: those that have not passed on this commit.
PART ?=
# For `make dist`: arm64 also cross-builds into build/dist-arm64. Empty: only this machine's packages.
ARCH :=
# For `make check`: a test program or the name of a test, and a pattern for the cases in it.
P ?=
F ?= *
# For `make bench`: options such as --pairs 3 or --only writer.
B ?=
# For `make install`: the folder that gets bin, include, lib and share. DESTDIR works too.
PREFIX ?= /usr/local
# For `make soak`: how long faults go on.
MINUTES ?= 60

# Instrumented programs are slow, so they run what finds most.
sanitized_labels := unit,stores,scenarios
# What `make test-full` runs once more, on current servers.
server_labels := stores,connectors,scenarios,inbox,sagas

comma := ,
labels := $(subst $(comma), ,$(T))

# The architecture to cross-build for: empty if ARCH is this machine's, by Debian's or the kernel's name.
debian_name = $(patsubst x86_64,amd64,$(patsubst aarch64,arm64,$(1)))
cross := $(filter-out $(call debian_name,$(shell uname -m)),$(call debian_name,$(ARCH)))
ifneq ($(filter-out arm64,$(cross)),)
$(error ARCH=$(ARCH) cannot be cross-built. Use ARCH=arm64, or run make on such a machine)
endif

configure := cmake --preset $(PRESET) -DPOSTRIDER_BUILD_TESTS=OFF
configure_tests = cmake --preset $(PRESET) -DPOSTRIDER_BUILD_TESTS=ON
build_targets := cmake --build --preset $(PRESET) --target

# These run a command with the tools of a build folder, which are conda-forge's where apt cannot serve.
with_tools := scripts/toolchain run build/$(PRESET)
with_daily_tools := scripts/toolchain run build/$(daily)

.DEFAULT_GOAL := build
.PHONY: build install demo dist dist-native deb reference schema docs check test test-all test-full soak bench
.PHONY: test-deps test-build current-servers bench-peers analyze lint format asan tsan clean help

build: ## Build the program: build/release/bin/postrider (the default)
	scripts/toolchain choose build/$(PRESET) --check run build
	$(with_tools) $(configure)
	$(with_tools) $(build_targets) all

install: build ## Install the program and the C++ library; PREFIX=~/.local needs no root
	$(with_tools) cmake --install build/$(PRESET) --prefix '$(patsubst ~/%,$(HOME)/%,$(PREFIX))'

# It builds a part of the library, in the folder of `make test`, which reuses it.
demo: ## Install what is needed, build, and show two services, a relay between them, and faults
	scripts/toolchain choose build/$(daily) demo
	$(with_daily_tools) cmake --preset $(daily) -DPOSTRIDER_BUILD_TESTS=OFF -DPOSTRIDER_BUILD_PROGRAM=OFF
	$(with_daily_tools) cmake --build --preset $(daily) --target example_demo
	$(with_daily_tools) build/$(daily)/examples/demo
	@echo
	@echo 'Next, build the postrider program, in about 15 minutes on two cores. `make install PREFIX=~/.local`'
	@echo 'installs it, and `make dist` makes its packages on Debian. "Install" in README.md goes on from there.'

dist: dist-native ## Build the tarball, .deb, image and the clients' packages: build/dist; ARCH=arm64 adds arm64
ifdef cross
	scripts/install-deps $(cross)
	scripts/fetch-sysroot $(cross)
	scripts/fetch-librdkafka $(cross)
	scripts/fetch-sqlite $(cross)
	cmake --preset $(cross) -DPOSTRIDER_BUILD_TESTS=OFF
	cmake --build --preset $(cross) --target dist_inputs
	scripts/dist build/$(cross) build/dist-$(cross) build/dist
endif

dist-native:
	scripts/install-deps run build dist
	POSTRIDER_DEPS=system scripts/toolchain choose build/$(PRESET) run build dist
	scripts/fetch-librdkafka
	scripts/fetch-sqlite
	$(configure)
	$(build_targets) dist_inputs
	scripts/dist build/$(PRESET) build/dist

deb: ## Build Debian packages that use this system's libraries: build/release/packages
	scripts/install-deps run build deb
	$(MAKE) build POSTRIDER_DEPS=system
	cpack --config build/$(PRESET)/CPackConfig.cmake

check: ## Build and run one test of any language: P=core_unit_test F='*lease*', or P=replay_test.OnSqlite
	$(with_daily_tools) scripts/check '$(daily)' '$(P)' '$(F)'

test: ## Run the quick tests on SQLite and PostgreSQL; T=jobs,sagas for whole folders
ifdef T
	$(MAKE) test-all PRESET=$(daily)
else
	scripts/toolchain choose build/$(daily) run build quick
	$(with_daily_tools) scripts/fetch-python
	$(with_daily_tools) cmake --preset $(daily) -DPOSTRIDER_BUILD_TESTS=ON
	$(with_daily_tools) cmake --build --preset $(daily) --target tests_quick
	$(with_daily_tools) scripts/run-tests --build-dir build/$(daily) --quick
endif

test-deps: ## Install the packages, servers and drivers that `make test-all` needs
	scripts/run-tests --check-labels $(T)
	scripts/install-deps run build test dist lint
	scripts/fetch-python
	scripts/fetch-kafka
	scripts/fetch-mysql
	scripts/fetch-clients
	scripts/build-java --fetch clients/java tests/clients/java
	scripts/fetch-orms
	scripts/fetch-moto
	scripts/fetch-venv producers
	scripts/fetch-mermaid
	scripts/fetch-recipes
	scripts/fetch-kubernetes
	scripts/fetch-librdkafka
	scripts/fetch-sqlite

test-all: test-deps ## Run all tests outside the parts, which add MySQL, the brokers, all clients and the packages
	$(configure_tests)
	$(build_targets) $(if $(labels),$(addprefix tests_,$(labels)),all)
	scripts/run-tests --build-dir build/$(PRESET) $(T)

test-full: ## Run the slower tests, in parts of at most 25 minutes; PART=soak for one of tests/parts.txt
	MAKE='$(MAKE)' scripts/run-parts $(PART)

# What every part needs: the build of `make test-all`, and the downloads that only parts use.
test-build: test-deps
	scripts/fetch-postfix
	scripts/fetch-kafka 4
	scripts/fetch-debian-root
	$(configure_tests)
	$(build_targets) all

# Builds and runs the tests that name the part $(1).
define run_part
	$(MAKE) test-build
	$(build_targets) tests_part_$(1)
	scripts/run-tests --build-dir build/$(PRESET) --part $(1)
endef

part-%:
	$(call run_part,$*)

part-slow: test-build
	scripts/run-tests --build-dir build/$(PRESET) --slow

part-php:
	scripts/install-deps php
	$(call run_part,php)

part-upgrades:
	scripts/install-deps last-release
	$(call run_part,upgrades)

part-clusters:
	scripts/install-deps clusters
	$(call run_part,clusters)

part-drogon:
	scripts/fetch-debian-13
	$(call run_part,drogon)

part-arm64:
	scripts/install-deps images
	$(MAKE) dist ARCH=arm64
	$(call run_part,arm64)

with_conda := scripts/toolchain run build/portable

part-portable:
	POSTRIDER_DEPS=conda scripts/toolchain choose build/portable run build quick
	$(with_conda) scripts/fetch-python
	$(with_conda) cmake --preset dev -B build/portable -DPOSTRIDER_PORTABLE_SYSTEM=ON \
	  -DPOSTRIDER_WITH_SQLITE=ON -DPOSTRIDER_WITH_POSTGRES=ON -DPOSTRIDER_WITH_MARIADB=ON
	$(with_conda) cmake --build build/portable --target tests_app values_unit_test
	CI=true $(with_conda) scripts/run-tests --build-dir build/portable \
	  --named '^(app_|values_)|On(Sqlite|Postgres)' app,unit
	scripts/install-deps run build test
	scripts/check-portable

part-rootless:
	scripts/install-deps test
	scripts/check-rootless

part-sanitizers: analyze ;

part-lint:
	scripts/install-deps run build test lint
	scripts/lint-new --all

current-servers: test-build
	scripts/fetch-current-servers
	scripts/fetch-mysql 9

run_on_current_servers = PATH="$(CURDIR)/build/servers/bin:$$PATH" POSTRIDER_TEST_KAFKA_MAJOR=4 \
  POSTRIDER_TEST_MYSQL_MAJOR=9 LD_LIBRARY_PATH="$$(scripts/fetch-librdkafka --where)" \
  scripts/run-tests --build-dir build/$(PRESET)

part-current-servers: current-servers
	$(run_on_current_servers) $(server_labels)

part-oldest-mysql: test-build
	scripts/fetch-mysql 8.0
	POSTRIDER_TEST_MYSQL_MAJOR=8.0 scripts/run-tests --build-dir build/$(PRESET) --named '[Mm]ysql'

# The writers are the clients, whose suites belong to three parts.
run_on_current_mariadb = PATH="$(CURDIR)/build/sysroot-trixie/runnable:$$PATH" POSTRIDER_TEST_MARIADB=11.8 \
  scripts/run-tests --build-dir build/$(PRESET)

part-current-mariadb: test-build
	scripts/install-deps php
	scripts/fetch-debian-13
	$(run_on_current_mariadb) --part mariadb --named '^clients\..*\.mariadb$$'
	$(run_on_current_mariadb) --part spring --named '^clients\.java\.(starter\.|snapshots\.)?mariadb$$'
	$(run_on_current_mariadb) --part php --named '^clients\.php\..*\.mariadb$$'

part-current-brokers: current-servers
	$(build_targets) tests_part_connectors
	$(run_on_current_servers) --part connectors $(server_labels)

soak: ## Run relays and workers under random faults, then check the guarantees; MINUTES=60
	scripts/install-deps run build test
	scripts/fetch-python
	$(configure_tests)
	$(build_targets) postrider chaos-proxy postgres-supervisor
	cd tests/faults && POSTRIDER_TEST_BUILD_DIR="$(CURDIR)/build/$(PRESET)" \
	  PYTHONPATH=../support/python POSTRIDER_SOAK_MINUTES=$(MINUTES) ../../build/python/bin/python3 -B -m unittest \
	  chaos_test redeployment_test.OnPostgres

# Runs tests in the mode in which they write what they otherwise compare.
regenerate = CI=true POSTRIDER_UPDATE_GOLDEN=1 ctest --test-dir build/$(daily) --output-on-failure -R

reference: ## Generate docs/reference and the tables of metrics from the source
	scripts/fetch-python
	cmake --preset $(daily) -DPOSTRIDER_BUILD_TESTS=ON
	cmake --build --preset $(daily) --target test_tools
	$(regenerate) 'the_reference_is_current|lists_exactly_the_exported'

schema: ## Generate all that follows from the migrations: current.sql, the clients' files, golden files
	scripts/install-deps run build test
	scripts/fetch-python
	scripts/fetch-mysql
	scripts/fetch-clients
	cmake --preset $(daily) -DPOSTRIDER_BUILD_TESTS=ON
	cmake --build --preset $(daily) --target test_tools sqlite_store_test postgres_process_test mariadb_process_test
	$(regenerate) 'current_schema_test|shipped_schema|Schema.*(golden|The_migrations_make)|^mysql/mariadb_process_test$$'

docs: ## Build the documentation site, with search and all references: build/docs/site
	scripts/install-deps run build test lint
	scripts/fetch-python
	cmake --preset $(daily) -DPOSTRIDER_BUILD_TESTS=ON
	cmake --build --preset $(daily) --target postrider-manual
	scripts/build-docs build/$(daily)

bench: ## Measure against pollers and bare clients; B="--only writer" for one block
	scripts/install-deps run build test
	scripts/fetch-python
	scripts/fetch-kafka
	scripts/fetch-mysql
	scripts/fetch-venv producers
	$(configure_tests)
	$(build_targets) bench
	build/$(PRESET)/bench/bench --out build/$(PRESET)/bench/results.json $(B)
	scripts/bench-report build/$(PRESET)/bench/results.json

bench-peers: ## Measure beside Debezium, River, graphile-worker and a poller; B="jobs" for one block
	scripts/install-deps run build test
	scripts/fetch-python
	scripts/fetch-kafka
	$(configure_tests)
	$(build_targets) postrider bench-worker bench-consumer bench-app-sagas bench-example
	POSTRIDER=build/$(PRESET)/bin/postrider build/python/bin/python3 -B bench/peers/run $(B)

analyze: ## Sanitizers on core, engine, services, runners and stores, and clang's warnings on core and engine
	scripts/install-deps run build test lint
	scripts/fetch-python
	scripts/analyze

lint: ## Check structure, documents and format, and lint the files that are new since the release
	scripts/install-deps run build test lint
	scripts/lint

format: ## Format all C++ files in place
	scripts/install-deps lint
	scripts/lint --format

asan: ## Build with address and undefined-behaviour sanitizers and run the fast tests
	$(MAKE) test PRESET=asan T=$(sanitized_labels)

# Where addresses are randomised over more bits than ThreadSanitizer can map, it aborts at
# start; setarch -R switches that off for the tests.
tsan: ## Build with the thread sanitizer and run the fast tests
	setarch -R $(MAKE) test PRESET=tsan T=$(sanitized_labels)

clean: ## Remove everything that was built
	rm -rf build

help: ## Show this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-12s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
