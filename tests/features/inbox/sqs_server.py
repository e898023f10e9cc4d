"""moto, with a long poll that ends when a FIFO group becomes free, as that of SQS does.

    sqs_server.py PORT

moto notes the groups that have messages in flight only when a poll starts. A receiver that polls while it
handles messages would therefore wait out the whole 20 seconds after each batch. Run this with the Python
of `scripts/fetch-venv moto`.
"""

import sys
import time

import moto.server
from moto.sqs.models import SQSBackend

short_poll = SQSBackend.receive_message


def long_poll(backend, queue, count, seconds, *rest):
    end = time.monotonic() + seconds
    while not (messages := short_poll(backend, queue, count, 0, *rest)) and time.monotonic() < end:
        time.sleep(0.05)
    return messages


SQSBackend.receive_message = long_poll
moto.server.main(["-H", "127.0.0.1", "-p", sys.argv[1]])
