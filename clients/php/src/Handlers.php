<?php

declare(strict_types=1);

namespace Postrider;

use Postrider\Exception\PartlyCommitted;
use Postrider\Exception\PermanentFailure;
use Postrider\Internal\Values;

/**
 * The entry points for `postrider worker` and `postrider receive`. Each runs one attempt, which succeeds only if its
 * handler returns. $load starts the application, and returns its handlers by the job's name or the event's type.
 * A handler gets the result of Postrider::read(), and the handler "*" gets all names that have no other.
 */
final class Handlers
{
    private const EXIT_RETRY = 75;

    /** @param \Closure(): array<string, callable> $load */
    public static function exec(\Closure $load): void
    {
        $isDone = false;
        register_shutdown_function(function () use (&$isDone): void {
            if (!$isDone) {
                // This runs last, after the application's error reporting.
                register_shutdown_function(fn () => exit(self::EXIT_RETRY));
            }
        });
        Values::check(PHP_SAPI === 'cli' && getenv('POSTRIDER_JOB') !== false, 'Run this script with --exec.');
        $result = 'php://fd/' . getenv('POSTRIDER_RESULT_FD');
        if ($failure = self::dispatch($load, 'php://stdin', getenv())) {
            $code = $failure instanceof PartlyCommitted ? 'partly_committed' : 'permanent_failure';
            file_put_contents($result, Values::json(['outcome' => 'fail', 'code' => $code]) . "\n");
        }
        $isDone = $failure === null;
    }

    /**
     * @param string|false|null $token The worker's bearer token. Without one, no request is served.
     * @param \Closure(): array<string, callable> $load
     */
    public static function http(string|false|null $token, \Closure $load): void
    {
        $status = '500 Internal Server Error';
        http_response_code(500);
        // An error page or a redirect of the application must not decide the job's result.
        header_register_callback(function () use (&$status): void {
            header_remove('Status');
            header("HTTP/1.1 $status");
        });
        $body = '';
        ob_start(function (string $output, int $phase) use (&$body): string {
            return $phase & PHP_OUTPUT_HANDLER_FINAL ? $body : ''; // Output would send the status too soon.
        });
        // The worker keeps the body of a failure as the job's error message.
        $describe = function (\Throwable $error) use (&$body): void {
            $body = $error::class . ": {$error->getMessage()}";
        };
        Values::check((string) $token !== '', "Give Handlers::http() the token of the worker's Authorization header.");
        $status = match (true) {
            !hash_equals("Bearer $token", $_SERVER['HTTP_AUTHORIZATION'] ?? '') => '401 Unauthorized',
            self::dispatch($load, 'php://input', $_SERVER, $describe) !== null => '422 Unprocessable Content',
            default => '204 No Content',
        };
        header("HTTP/1.1 $status"); // The application may have replaced the callback.
    }

    /** @param array<string, mixed> $server */
    private static function dispatch(
        \Closure $load,
        string $input,
        array $server,
        ?\Closure $describe = null,
    ): ?PermanentFailure {
        $message = \Postrider::read(file_get_contents($input), $server);
        $handlers = $load();
        Values::check(is_array($handlers), 'The function must return the handlers as [name => callable].');
        $handler = $handlers[$message['name']] ?? $handlers['*'] ?? null;
        Values::check(is_callable($handler), "No callable handler has the name \"$message[name]\".");
        try {
            Values::check(!$handler($message) instanceof \Generator, 'A handler must not be a generator.');
            return null;
        } catch (PermanentFailure $failure) {
            error_log($failure::class . ": {$failure->getMessage()}");
            $describe?->__invoke($failure);
            return $failure;
        } catch (\Throwable $error) {
            $describe?->__invoke($error);
            throw $error;
        }
    }
}
