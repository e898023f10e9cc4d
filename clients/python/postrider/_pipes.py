"""Connects the pipes of the program to the event loop."""

import asyncio
import contextlib
import os
import queue
import sys
import threading
from typing import IO, Protocol


class Pipes(Protocol):
    def write(self, data: bytes) -> None:
        """Never blocks. It drops the data if the program has gone, which the end of the input reports."""

    def close(self) -> None:
        """Closes the output after all that was written."""


async def connect(reader: asyncio.StreamReader, input: IO[bytes], output: IO[bytes]) -> Pipes:
    """Feeds `reader` with what arrives on `input`."""
    loop = asyncio.get_running_loop()
    if sys.platform == "win32":
        return ThreadPipes(loop, reader, input, output)
    reading, _ = await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), input)
    writing, _ = await loop.connect_write_pipe(asyncio.Protocol, output)
    return LoopPipes(reading, writing)


class LoopPipes:
    def __init__(self, reading: asyncio.ReadTransport, writing: asyncio.WriteTransport) -> None:
        self._reading, self._writing = reading, writing

    def write(self, data: bytes) -> None:
        if not self._writing.is_closing():
            self._writing.write(data)

    def close(self) -> None:
        self._reading.close()
        self._writing.close()


class ThreadPipes:
    """No event loop of Windows can watch an anonymous pipe, so each pipe gets a thread.

    The protocol bounds what waits in either direction, because only `concurrency` attempts are open at once.
    """

    def __init__(self, loop: asyncio.AbstractEventLoop, reader: asyncio.StreamReader, input: IO[bytes],
                 output: IO[bytes]) -> None:
        self._unsent: queue.SimpleQueue[bytes | None] = queue.SimpleQueue()
        threading.Thread(target=self._read, args=(loop, reader, input), name="postrider-read", daemon=True).start()
        threading.Thread(target=self._write, args=(output,), name="postrider-write", daemon=True).start()

    def write(self, data: bytes) -> None:
        self._unsent.put(data)

    def close(self) -> None:
        self._unsent.put(None)

    @staticmethod
    def _read(loop: asyncio.AbstractEventLoop, reader: asyncio.StreamReader, input: IO[bytes]) -> None:
        with input, contextlib.suppress(RuntimeError):  # The loop is closed.
            with contextlib.suppress(OSError):
                while data := os.read(input.fileno(), 1 << 16):
                    loop.call_soon_threadsafe(reader.feed_data, data)
            loop.call_soon_threadsafe(reader.feed_eof)

    def _write(self, output: IO[bytes]) -> None:
        with contextlib.suppress(OSError), output:
            while (data := self._unsent.get()) is not None:
                output.write(data)
                output.flush()
