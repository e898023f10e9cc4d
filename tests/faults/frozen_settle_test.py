"""A lease that has run out is of no use to a standby while the old owner's fence locks its row."""

import signal

from own_servers import PROGRAM, Mariadb, Mysql, ProgramTest, database_server, eventually, running


class FrozenSettle(ProgramTest):
    def test_a_relay_frozen_inside_a_settle_on_mariadb_is_replaced(self):
        self.freeze_and_replace(Mariadb(self.enterContext(database_server("mariadb"))))

    def test_a_relay_frozen_inside_a_settle_on_mysql_is_replaced(self):
        self.freeze_and_replace(Mysql(self.enterContext(database_server("mysql"))))

    def freeze_and_replace(self, database):
        self.enterContext(database)
        self.configure(f"""store = "{database.url()}"
                           admin.listen = "off"
                           relay.store_timeout = "2m"
                           [[routes]]
                           name = "all"
                           to = "stdout:"
                           """)
        self.cli("migrate")
        self.cli("emit", "--type", "order.placed", "--payload", "{}")
        sql = self.enterContext(database.session())
        sql.run("BEGIN")
        sql.run("SELECT seq FROM outbox_events FOR UPDATE")

        with running(PROGRAM, "relay", "--loop", cwd=self.folder) as owner:
            # The server refreshes this table only when it was not read for 0.1 s.
            eventually(lambda: sql.count("information_schema.innodb_trx WHERE trx_state = 'LOCK WAIT'"),
                       interval=0.2)
            owner.send_signal(signal.SIGSTOP)
            sql.run("ROLLBACK")
            with running(PROGRAM, "relay", "--loop", cwd=self.folder):
                eventually(lambda: sql.count("outbox_events WHERE routed_at IS NOT NULL"))
        self.cli("verify")
