"""The message and the stack of an exception. They can quote the payload, so Postrider stores and never logs them."""

import traceback

MAX_MESSAGE_BYTES = 4 * 1024
MAX_STACK_BYTES = 16 * 1024
GAP = "\n[...]\n"


def error_text(error: BaseException, whole: BaseException | None = None) -> dict[str, str]:
    """`whole` is the exception that wraps `error`, if there is one."""
    try:
        message = str(error)
    except Exception:
        message = "<the exception's __str__ has failed>"
    try:
        stack = "".join(traceback.format_exception(error if whole is None else whole))
    except Exception:  # The result must arrive, whatever the exception's attributes do.
        stack = ""
    return {"type": type(error).__name__[:200], "message": shortened(message, MAX_MESSAGE_BYTES),
            "stack": shortened(stack, MAX_STACK_BYTES)}


def shortened(text: str, limit: int) -> str:
    """Keeps both ends, which have the first cause and the last exception."""
    data = text.encode(errors="replace")
    if len(data) <= limit:
        return data.decode()
    half = (limit - len(GAP)) // 2
    return data[:half].decode(errors="ignore") + GAP + data[-half:].decode(errors="ignore")
