package io.postrider;

/**
 * What has become of a {@link NewJob}. If it was {@code skipped} because of its unique key or its idempotency key,
 * {@code id} is that of the job which has the key.
 */
public record Enqueued(String id, boolean skipped) {}
