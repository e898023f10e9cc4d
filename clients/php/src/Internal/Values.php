<?php

declare(strict_types=1);

namespace Postrider\Internal;

/** Checks and encodes arguments before a statement could fail the caller's transaction. */
final class Values
{
    public const JSON_TYPE = 'application/json';
    public const MAX_BYTES = 64 << 20;

    private static int $lastTick = 0;

    public static function check(bool $holds, string $message): void
    {
        if (!$holds) {
            throw new \InvalidArgumentException($message);
        }
    }

    /** Lets null pass, which stands for an option that was not given. */
    public static function name(string $what, mixed $value): ?string
    {
        $name = is_scalar($value) || $value instanceof \Stringable ? (string) $value : '';
        $isValid = $value === null || strlen($name) <= 255 && preg_match('/^[^\x00-\x1f\x7f]+$/Du', $name);
        self::check($isValid, "$what must have 1 to 255 bytes of UTF-8 and no control characters.");
        return $value === null ? null : $name;
    }

    public static function range(string $what, int|float $value, int $minimum, int $maximum): int|float
    {
        self::check($value >= $minimum && $value <= $maximum, "$what must be from $minimum to $maximum.");
        return $value;
    }

    public static function milliseconds(string $what, mixed $seconds, float $minimum, int $days): int
    {
        $isValid = (is_int($seconds) || is_float($seconds)) && $seconds >= $minimum && $seconds <= $days * 86400;
        self::check($isValid, "$what must be a number of seconds, from $minimum seconds to $days days.");
        return (int) round($seconds * 1000);
    }

    public static function json(mixed $value): string
    {
        $readable = JSON_UNESCAPED_SLASHES | JSON_UNESCAPED_UNICODE;
        $json = json_encode($value, JSON_THROW_ON_ERROR | JSON_PRESERVE_ZERO_FRACTION | $readable);
        if (str_contains($json, '{}')) {
            self::refuseOpaqueObjects($value);
        }
        return $json;
    }

    /**
     * Returns the content hash of the SQL contracts, in hexadecimal.
     *
     * @param array<string, mixed> $event Its type, aggregate and content type, by the names of their columns.
     * @param array<string, string> $headers
     */
    public static function hash(array $event, string $body, array $headers = []): string
    {
        $part = fn (string|int $bytes): string => strlen("$bytes") . ":$bytes";
        $text = $part($event['type'])
            . (isset($event['aggregate_id']) ? $part($event['aggregate_type']) . $part($event['aggregate_id']) : '-')
            . $part($event['content_type']) . $part(count($headers));
        ksort($headers, SORT_STRING);
        foreach ($headers as $name => $value) {
            $text .= $part($name) . $part($value);
        }
        return hash('sha256', $text . $part($body));
    }

    /** Returns ascending UUIDs of version 7, because jobs that are due together run in the order of their ids. */
    public static function newId(): string
    {
        $tick = self::$lastTick = max(self::$lastTick + 1, (int) (microtime(true) * 1000 * 4096));
        $hex = sprintf('%012x7%03x%x', $tick >> 12, $tick & 0xfff, random_int(8, 11)) . bin2hex(random_bytes(8));
        return implode('-', sscanf($hex, '%8s%4s%4s%4s%12s'));
    }

    /** Finds an object that has content, but for which json_encode() writes {}. */
    private static function refuseOpaqueObjects(mixed $value): void
    {
        while ($value instanceof \JsonSerializable && ($serialized = $value->jsonSerialize()) !== $value) {
            $value = $serialized;
        }
        if (is_object($value)) {
            $fields = $value instanceof \Closure ? [] : (array) $value;
            $public = array_filter($fields, fn ($name) => !str_starts_with("$name", "\0"), ARRAY_FILTER_USE_KEY);
            $hasContent = $value instanceof \Countable ? count($value) > 0
                : $fields || $value instanceof \Traversable || $value instanceof \Closure;
            self::check($public || !$hasContent, 'The payload has a ' . get_debug_type($value) . ' without public'
                . ' properties, which would be stored as {}. Pass an array, or implement JsonSerializable.');
            $value = $public;
        }
        foreach (is_array($value) ? $value : [] as $element) {
            self::refuseOpaqueObjects($element);
        }
    }
}
