# Clusters of databases and brokers whose primary or leader is killed. Each test starts its own.
postrider_test_folder()
