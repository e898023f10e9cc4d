# The front door. CMake does the building (CMakePresets.json); this file only names the usual tasks.

# The preset that `make`, `make demo` and `make test` use; the result is in build/$(PRESET).
PRESET ?= release
# For `make test`: one label or several, separated by commas. Empty: all tests.
T ?=
# For `make test-full`: one of tests/parts.txt. Empty: those that have not passed on this commit.
PART ?=
# For `make dist`: arm64 also cross-builds into build/dist-arm64. Empty: only this machine's packages.
ARCH :=
# For `make check`: a test program, and a GoogleTest filter.
P ?=
F ?= *
# For `make bench`: options such as --pairs 3 or --only writer.
B ?=
# For `make soak`: how long faults go on.
MINUTES ?= 60

# Instrumented programs are slow, so they run what finds most.
sanitized_labels := unit,conformance,scenarios
# What `make test-full` runs once more, on current servers.
server_labels := conformance,scenarios,consumers,sagas

comma := ,
labels := $(subst $(comma), ,$(T))
# $(call if_testing,LABEL...,COMMAND) is the command if one of these labels is going to run.
if_testing = $(if $(if $(labels),$(filter $(1),$(labels)),all),$(2))

# The architecture to cross-build for: empty if ARCH is this machine's, by Debian's or the kernel's name.
debian_name = $(patsubst x86_64,amd64,$(patsubst aarch64,arm64,$(1)))
cross := $(filter-out $(call debian_name,$(shell uname -m)),$(call debian_name,$(ARCH)))
ifneq ($(filter-out arm64,$(cross)),)
$(error ARCH=$(ARCH) cannot be cross-built. Use ARCH=arm64, or run make on such a machine)
endif

configure := cmake --preset $(PRESET) -DPOSTRIDER_BUILD_TESTS=OFF
configure_tests = cmake --preset $(PRESET) -DPOSTRIDER_BUILD_TESTS=ON
build_targets := cmake --build --preset $(PRESET) --target

.DEFAULT_GOAL := build
.PHONY: build demo dist dist-native deb reference docs check test test-full soak bench
.PHONY: test-deps test-build current-servers bench-peers analyze lint format asan tsan clean help

build: ## Build the program: build/release/bin/postrider (the default)
	$(configure)
	$(build_targets) all

# It builds a part of the library, with the flags and in the folder of the other targets, which reuse it.
demo: ## Install what is needed, build, and show two services, a relay between them, and faults
	scripts/install-deps library
	$(configure) -DPOSTRIDER_BUILD_PROGRAM=OFF
	$(build_targets) example_demo
	build/$(PRESET)/examples/demo
	@echo
	@echo 'Next, run `make dist`. It builds the postrider program and its packages, in about 15 minutes on'
	@echo 'two cores. "Install" in README.md goes on from there.'

dist: dist-native ## Build the tarball, .deb, image, wheels, npm packages and jars: build/dist; ARCH=arm64 adds arm64
ifdef cross
	scripts/install-deps $(cross)
	scripts/fetch-sysroot $(cross)
	scripts/fetch-librdkafka $(cross)
	cmake --preset $(cross) -DPOSTRIDER_BUILD_TESTS=OFF
	cmake --build --preset $(cross) --target dist_inputs
	scripts/dist build/$(cross) build/dist-$(cross) build/dist
endif

dist-native:
	scripts/install-deps run build dist
	scripts/fetch-librdkafka
	$(configure)
	$(build_targets) dist_inputs
	scripts/dist build/$(PRESET) build/dist

deb: ## Build Debian packages that use this system's libraries: build/release/packages
	scripts/install-deps run build deb
	$(MAKE) build
	cpack --config build/$(PRESET)/CPackConfig.cmake

check: ## Build and run one test program, unoptimised: P=core_unit_test F='*lease*'
	scripts/check '$(P)' '$(F)'

test-deps: ## Install the packages, servers and drivers that the tests need
	scripts/run-tests --check-labels $(T)
	scripts/install-deps run build test $(call if_testing,package browser,dist) \
	  $(call if_testing,compile,lint)
	$(call if_testing,conformance scenarios chaos consumers,scripts/fetch-kafka)
	$(call if_testing,conformance process chaos jobs consumers sagas cli security clients,scripts/fetch-mysql)
	$(call if_testing,clients package,scripts/fetch-clients)
	$(call if_testing,clients package browser,scripts/build-java --fetch clients/java tests/clients/java)
	$(call if_testing,clients,scripts/fetch-orms || [ $$? = 69 ]) # 69: no micromamba, so a skip
	$(call if_testing,conformance scenarios consumers cli,scripts/fetch-moto)
	$(call if_testing,consumers chaos process,scripts/fetch-venv producers)
	$(call if_testing,sagas,scripts/fetch-mermaid)
	$(call if_testing,cli,scripts/fetch-recipes)
	$(call if_testing,package,scripts/fetch-kubernetes)
	$(call if_testing,package browser,scripts/fetch-librdkafka)

test: test-deps ## Install what is needed, build, and run the tests; T=unit,cli for some labels only
	$(configure_tests)
	$(build_targets) $(if $(labels),$(addprefix tests_,$(labels)),all)
	scripts/run-tests --build-dir build/$(PRESET) $(T)

test-full: ## Run the slower tests, in parts of at most 25 minutes; PART=soak for one of tests/parts.txt
	MAKE='$(MAKE)' scripts/run-parts $(PART)

# What every part needs: the build of `make test`, and the downloads that only parts use.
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

part-package:
	scripts/install-deps recipes
	$(call run_part,package)

part-arm64:
	scripts/install-deps images
	$(MAKE) dist ARCH=arm64
	$(call run_part,arm64)

part-sanitizers: analyze ;

current-servers: test-build
	scripts/fetch-current-servers
	scripts/fetch-mysql 9

run_on_current_servers = PATH="$(CURDIR)/build/servers/bin:$$PATH" POSTRIDER_TEST_KAFKA_MAJOR=4 \
  POSTRIDER_TEST_MYSQL_MAJOR=9 LD_LIBRARY_PATH="$$(scripts/fetch-librdkafka --where)" \
  scripts/run-tests --build-dir build/$(PRESET)

part-current-servers: current-servers
	$(run_on_current_servers) $(server_labels)

part-current-brokers: current-servers
	$(build_targets) tests_part_brokers
	$(run_on_current_servers) --part brokers $(server_labels)

soak: ## Run relays and workers under random faults, then check the guarantees; MINUTES=60
	scripts/install-deps run build test
	$(configure_tests)
	$(build_targets) postrider chaos-proxy postgres-supervisor
	cd tests/faults && POSTRIDER_TEST_BUILD_DIR="$(CURDIR)/build/$(PRESET)" \
	  POSTRIDER_SOAK_MINUTES=$(MINUTES) /usr/bin/python3 -B -m unittest chaos_test

reference: ## Generate docs/reference and the tables of metrics from the source
	$(configure_tests)
	$(build_targets) postrider postrider-manual
	POSTRIDER_UPDATE_GOLDEN=1 ctest --test-dir build/$(PRESET)/tests/operate --output-on-failure \
	  -R 'the_reference_is_current|lists_exactly_the_exported'

docs: ## Build the documentation site, with search and the clients' reference: build/docs/site
	scripts/install-deps run build test lint
	scripts/build-docs

bench: ## Measure against pollers and bare clients; B="--only writer" for one block
	scripts/install-deps run build test
	scripts/fetch-kafka
	scripts/fetch-mysql
	scripts/fetch-venv producers
	$(configure_tests)
	$(build_targets) bench
	build/$(PRESET)/bench/bench --out build/$(PRESET)/bench/results.json $(B)
	scripts/bench-report build/$(PRESET)/bench/results.json

bench-peers: ## Measure beside Debezium, River, graphile-worker and a poller; B="jobs" for one block
	scripts/install-deps run build test go
	scripts/fetch-kafka
	$(configure)
	$(build_targets) postrider
	POSTRIDER=build/$(PRESET)/bin/postrider bench/peers/run $(B)

analyze: ## Sanitizers on core, engine, services, runners and stores, and clang's warnings on core and engine
	scripts/install-deps run build test lint
	scripts/analyze

lint: ## Check structure, documents and format, and lint the files that are new since the release
	scripts/install-deps run build test lint
	scripts/lint

format: ## Format all C++ files in place
	scripts/install-deps lint
	scripts/lint --format

asan: ## Build with address and undefined-behaviour sanitizers and run the fast tests
	$(MAKE) test PRESET=asan T=$(sanitized_labels)

# Where addresses are randomised over more bits than ThreadSanitizer of g++ 12 can map, it aborts at
# start; setarch -R switches that off for the tests.
tsan: ## Build with the thread sanitizer and run the fast tests
	setarch -R $(MAKE) test PRESET=tsan T=$(sanitized_labels)

clean: ## Remove everything that was built
	rm -rf build

help: ## Show this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-12s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
