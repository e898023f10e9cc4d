# Long-lived handlers, from outside. conformance.py is also the suite that every client runs.
postrider_test_folder()

postrider_protocol_test(conformance)
postrider_protocol_test(bad_handlers_test)
postrider_protocol_test(starts_test)
# tests/clients compiles the services, and does not exist under a sanitizer.
if(TARGET postrider_consumer_redis AND NOT POSTRIDER_SANITIZE)
  postrider_protocol_test(polyglot_shop_test go_client typescript_client PART clients)
endif()
