"""Posts to a URL that a customer has chosen, without letting it reach your own network."""

import asyncio
import ipaddress
import socket
import ssl
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from email.utils import parsedate_to_datetime

import httpx

TIMEOUT_SECONDS = 15.0
MAX_RETRY_AFTER_SECONDS = 24 * 3600
TLS = ssl.create_default_context()
# A lookup cannot be cancelled, so slow name servers would fill the event loop's few threads.
RESOLVERS = ThreadPoolExecutor(100)


class NotDelivered(Exception):
    """Its message is a short code. It has nothing of the URL or the response, which may contain secrets."""

    def __init__(self, code: str, status: int | None = None, retry_after: float = 0) -> None:
        super().__init__(code)
        self.status, self.retry_after = status, retry_after


def seconds_to_wait(retry_after: str) -> float:
    """Reads the header Retry-After, which has a number of seconds or a date. Anything else counts as 0."""
    try:
        if retry_after.isdigit():
            seconds = float(retry_after)
        else:
            date = parsedate_to_datetime(retry_after)
            seconds = (date.replace(tzinfo=date.tzinfo or UTC) - datetime.now(UTC)).total_seconds()
    except (ValueError, OverflowError):
        return 0
    return min(max(seconds, 0), MAX_RETRY_AFTER_SECONDS)


def is_public(text: str) -> bool:
    address = ipaddress.ip_address(text)
    # Several forms of IPv6 address lead to an IPv4 address, which may be private.
    if isinstance(address, ipaddress.IPv6Address) and (address not in ipaddress.ip_network("2000::/3")
                                                       or address.sixtofour):
        return False
    return address.is_global and not address.is_multicast and address not in ipaddress.ip_network("192.0.0.0/24")


async def public_addresses(host: bytes) -> list[str]:
    found = await asyncio.wrap_future(RESOLVERS.submit(socket.getaddrinfo, host, None, type=socket.SOCK_STREAM))
    addresses = [str(address[0]) for *_, address in found]
    if not all(map(is_public, addresses)):
        raise NotDelivered("private_address")
    return addresses


async def response_of(url: httpx.URL, body: str, headers: dict[str, str]) -> httpx.Response:
    """Connects to the addresses that were checked, because a second lookup could return others."""
    if url.scheme != "https" or not url.raw_host or not 0 < (url.port or 443) < 65536:
        raise NotDelivered("invalid_url")
    # A shared client would pass connections and cookies between customers whose hosts have one address.
    async with httpx.AsyncClient(verify=TLS, trust_env=False, follow_redirects=False,
                                 timeout=httpx.Timeout(None, connect=TIMEOUT_SECONDS / 3)) as client:
        for address in await public_addresses(url.raw_host):
            try:
                async with client.stream("POST", url.copy_with(host=address), content=body,
                                         headers=headers | {"host": url.netloc.decode()},
                                         extensions={"sni_hostname": url.raw_host.decode()}) as response:
                    return response  # The body may be endless, so it is not read.
            except (httpx.ConnectError, httpx.ConnectTimeout):
                continue
    raise NotDelivered("connection_failed")


async def post(url: str, body: str, headers: dict[str, str]) -> None:
    """Raises NotDelivered unless the endpoint responds with 2xx in time."""
    try:
        async with asyncio.timeout(TIMEOUT_SECONDS):  # The timeouts of httpx start again with every byte.
            response = await response_of(httpx.URL(url), body, headers)
    except TimeoutError:
        raise NotDelivered("endpoint_timeout") from None
    except (httpx.InvalidURL, ValueError):
        raise NotDelivered("invalid_url") from None
    except (httpx.HTTPError, OSError):
        raise NotDelivered("connection_failed") from None
    if not response.is_success:
        raise NotDelivered(f"http_{response.status_code}", response.status_code,
                           seconds_to_wait(response.headers.get("retry-after", "")))
