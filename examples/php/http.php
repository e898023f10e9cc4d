<?php

// The endpoint for --http, which runs one attempt.

declare(strict_types=1);

// [http]
require __DIR__ . '/vendor/autoload.php';
Postrider\Handlers::http(getenv('JOB_TOKEN'), fn () => require __DIR__ . '/handlers.php');
// [http]
