<?php

// The command for --exec, which runs one attempt.

declare(strict_types=1);

// [exec]
require __DIR__ . '/vendor/autoload.php';
Postrider\Handlers::exec(fn () => require __DIR__ . '/handlers.php');
// [exec]
