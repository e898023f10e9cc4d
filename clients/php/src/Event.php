<?php

declare(strict_types=1);

namespace Postrider;

use Postrider\Internal\Values;

/** An event to be written. The constructor checks its arguments, and the properties are internal. */
final class Event
{
    /** @var array<string, string|int|null> By the names that postrider_emit_events gives them. */
    public readonly array $fields;
    public readonly string $body;

    /**
     * @param array{string, string|int|\Stringable}|null $aggregate Its type and id. Its events stay in order.
     * @param array<string, string> $headers
     * @param string|null $contentType With it, the payload is a string that is stored as it is.
     */
    public function __construct(
        string $type,
        mixed $payload,
        ?array $aggregate = null,
        public readonly array $headers = [],
        ?int $version = null,
        ?string $id = null,
        int|float $delay = 0,
        ?\DateTimeInterface $at = null,
        ?string $contentType = null,
        public readonly ?string $idempotencyKey = null,
        public readonly string $idempotencyScope = 'default',
    ) {
        Values::check($aggregate === null || isset($aggregate[0], $aggregate[1]), 'Give the aggregate as [type, id].');
        Values::check($version === null || $aggregate !== null, 'A version needs an aggregate.');
        $uuid = '/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/Di';
        Values::check($id === null || preg_match($uuid, $id), 'The id must be a UUID with hyphens.');
        Values::name('The idempotency key', $idempotencyKey);
        Values::name('The idempotency scope', $idempotencyScope);
        foreach ($headers as $name => $value) {
            Values::name('The name of a header', $name);
            $isText = is_string($value) && preg_match('/\x00/u', $value) === 0;
            Values::check($isText, 'The value of a header must be a string of UTF-8 without a zero byte.');
        }
        Values::check($at === null || !$delay, 'Give either a time or a delay.');
        $utc = $at ? \DateTimeImmutable::createFromInterface($at)->setTimezone(new \DateTimeZone('UTC')) : null;
        Values::range('The year', (int) ($utc?->format('Y') ?? 1), 1, 9999);
        Values::check($contentType === null || is_string($payload), 'With a content type, pass a string as payload.');
        if ($contentType === Values::JSON_TYPE) {
            json_decode($payload, true, flags: JSON_THROW_ON_ERROR);
        }
        $this->body = $contentType === null ? Values::json($payload) : $payload;
        Values::check(strlen($this->body) <= Values::MAX_BYTES, 'A payload can have at most 64 MiB.');
        $this->fields = [
            'id' => $id === null ? null : strtolower($id),
            'type' => Values::name("An event's type", $type),
            'aggregate_type' => Values::name("The aggregate's type", $aggregate[0] ?? null),
            'aggregate_id' => Values::name("The aggregate's id", $aggregate[1] ?? null),
            'aggregate_version' => $version,
            'content_type' => Values::name('The content type', $contentType ?? Values::JSON_TYPE),
            'available_at' => $utc?->format('Y-m-d\TH:i:s.u\Z'),
            'delay_ms' => Values::milliseconds('The delay', $delay, 0, 3650) ?: null,
        ];
    }
}
