"""A log that cannot be written costs lines, and nothing else."""

import fcntl
import os

from harness import BUILD, PATIENCE, Deployment, eventually


class LogFaults(Deployment):
    def pipe(self):
        reader, writer = os.pipe()
        return self.enterContext(open(reader, "rb", 0)), self.enterContext(open(writer, "wb", 0))

    def relay_that_has_delivered(self, log):
        """Its first record, which it could not write, comes before its first delivery."""
        relay = self.spawn(BUILD / "bin/postrider", "relay", "--loop", stderr=log)
        self.emit()
        eventually(lambda: self.receiver.accepted)
        return relay

    def stop(self, relay):
        relay.terminate()
        self.assertEqual(relay.wait(PATIENCE), 0)

    def test_F146_delivery_goes_on_when_the_volume_is_full(self):
        with open("/dev/full", "wb") as full:
            self.stop(self.relay_that_has_delivered(full))

    def test_F146_delivery_goes_on_when_the_reader_is_gone(self):
        reader, writer = self.pipe()
        reader.close()
        self.stop(self.relay_that_has_delivered(writer))

    def test_F146_a_reader_that_stalls_is_told_how_many_lines_it_has_lost(self):
        reader, writer = self.pipe()
        capacity = fcntl.fcntl(writer, fcntl.F_GETPIPE_SZ)
        writer.write(bytes(capacity))
        relay = self.relay_that_has_delivered(writer)
        writer.close()

        reader.read(capacity)
        self.stop(relay)

        self.assertRegex(reader.read(), rb'"kind":"log_dropped".*"lines":[1-9]')
